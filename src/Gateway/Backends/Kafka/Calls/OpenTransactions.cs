using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka.Calls;

/// <summary>
/// Finds the partitions in which a reader has stopped at an open transaction. To the reader, that offset is the partition's end.
/// </summary>
internal sealed class OpenTransactions(KafkaConnection kafka, string topic)
{
    private const int CheckIntervalMs = 1000;

    private Dictionary<int, (long Offset, long Since)> _blocked = [];
    private long _nextCheck;

    /// <param name="unfinished">The partitions whose end the reader has not reached.</param>
    /// <returns>The offsets at which the reader has been stopped for at least <paramref name="blockedMs"/>.</returns>
    public Dictionary<int, long> Find(
        IConsumer<byte[]?, byte[]?> reader, Dictionary<int, long> next, HashSet<int> unfinished, int blockedMs, bool isIdle)
    {
        var now = RealTime.Clock.GetTickCount();
        _blocked = _blocked.Where(each => next.GetValueOrDefault(each.Key, -1) == each.Value.Offset).ToDictionary();
        if (isIdle || now >= _nextCheck)
        {
            // A higher watermark can also mean that records are in transit. The last stable offset decides.
            _nextCheck = now + CheckIntervalMs;
            var behind = next.Keys.Except(unfinished).Except(_blocked.Keys).Select(each => new TopicPartition(topic, each))
                .Where(each => reader.GetWatermarkOffsets(each).High.Value > next[each.Partition]).ToList();
            foreach (var stable in StableOffsets(behind)
                .Where(each => !each.Error.IsError && each.Offset.Value == next[each.Partition]))
            {
                _blocked[stable.Partition] = (stable.Offset.Value, now);
            }
        }

        return _blocked.Where(each => now - each.Value.Since >= blockedMs)
            .ToDictionary(each => each.Key, each => each.Value.Offset);
    }

    private List<TopicPartitionOffsetError> StableOffsets(List<TopicPartition> partitions)
    {
        if (partitions is [])
        {
            return [];
        }

        try
        {
            var request = kafka.Admin.ListOffsetsAsync(
                partitions.Select(
                    each => new TopicPartitionOffsetSpec { TopicPartition = each, OffsetSpec = OffsetSpec.Latest() }),
                new() { RequestTimeout = KafkaClient.BrokerTimeout, IsolationLevel = IsolationLevel.ReadCommitted });
            return request.GetAwaiter().GetResult().ResultInfos.ConvertAll(each => each.TopicPartitionOffsetError);
        }
        catch (KafkaException)
        {
            // The records that were read are still delivered, and the next read checks again.
            return [];
        }
    }
}
