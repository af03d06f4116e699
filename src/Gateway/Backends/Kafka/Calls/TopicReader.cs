using Confluent.Kafka;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka.Calls;

/// <summary>A consumer of one topic that knows its offsets. It joins no group, and reads only committed records.</summary>
internal sealed class TopicReader(KafkaConnection kafka, string topic, string? logId) : IDisposable
{
    private const int FetchWaitMs = 100;

    /// <summary>A record that was written just before the request can still be in transit.</summary>
    private const int MinWaitMs = 3 * FetchWaitMs;

    private readonly OpenTransactions _transactions = new(kafka, topic);
    private readonly IConsumer<byte[]?, byte[]?> _consumer = kafka.CreateReader(aheadKiB: 1024, FetchWaitMs);

    /// <summary>The partitions whose end has not been reached since their last record.</summary>
    private HashSet<int> _unfinished = [];

    /// <summary>The partitions that have returned neither a record nor their end since they were assigned.</summary>
    private HashSet<int> _silent = [];
    private Dictionary<int, long> _next = [];

    public string Topic => topic;

    public string? LogId => logId;

    /// <summary>Whether the last read ended without a record, and before every partition had responded.</summary>
    public bool HasTimedOut { get; private set; }

    /// <summary>The last request, if it returned nothing. A group's commit stays there, although the reader has passed transaction markers.</summary>
    private Dictionary<int, long>? EmptyFrom { get; set; }

    public bool IsAt(Dictionary<int, long> offsets) => AreEqual(offsets, _next) || AreEqual(offsets, EmptyFrom);

    public RecordBatch Read(FetchRequest request)
    {
        if (!IsAt(request.From))
        {
            _next = new(request.From);
            Assign();
        }

        var records = new List<RawRecord>();
        var jumps = new List<OffsetJump>();
        var bytes = 0;
        var began = RealTime.Clock.GetTimestamp();
        while (records.Count < request.MaxRecords && bytes < request.MaxBytes
            && RealTime.Clock.GetElapsedTime(began) < KafkaClient.BrokerTimeout)
        {
            var read = Poll(WaitMsOf(request, hasRecords: records.Count > 0), jumps);
            if (read is { IsPartitionEOF: false })
            {
                records.Add(RecordOf(read));
                bytes += records[^1].Size();
            }

            var hasWaited = request.IsImmediate
                || RealTime.Clock.GetElapsedTime(began).TotalMilliseconds >= Math.Max(request.WaitMs, MinWaitMs);
            if (records.Count > 0 ? read is null : hasWaited && _unfinished.Count == 0)
            {
                break;
            }
        }

        EmptyFrom = records.Count + jumps.Count == 0 ? request.From : null;
        HasTimedOut = records.Count == 0 && _unfinished.Count > 0;
        var silent = HasTimedOut
            ? $"These partitions returned no records in time: {string.Join(", ", _unfinished.Order())}."
            : null;
        var blocked = request.BlockedMs is { } blockedMs && !kafka.IsOld
            ? _transactions.Find(_consumer, _next, _unfinished, blockedMs, isIdle: records.Count == 0)
            : [];
        return new(records, new(_next), jumps, ReadWarnings.Join(silent, ReadWarnings.OpenTransactions(blocked)))
        {
            IsPartial = records.Count >= request.MaxRecords || bytes >= request.MaxBytes || _silent.Count > 0,
        };
    }

    public void Dispose() => _consumer.Dispose();

    private static bool AreEqual(Dictionary<int, long> left, Dictionary<int, long>? right) => left.Count == right?.Count && left.All(right.Contains);

    private static RawRecord RecordOf(ConsumeResult<byte[]?, byte[]?> read)
    {
        var message = KafkaMessage.Of(read.Message);
        var at = KafkaRecord.TimeOf(read.Message.Timestamp.UnixTimestampMs);
        return new(read.Partition, message.Key, message.Value, message.Headers, read.Offset, at) { Epoch = read.LeaderEpoch ?? -1 };
    }

    /// <summary>
    /// How long one poll waits. A broker holds the fetch of a partition without new records for <see cref="FetchWaitMs"/>.
    /// </summary>
    private int WaitMsOf(FetchRequest request, bool hasRecords)
    {
        if (_unfinished.Count == 0 && (hasRecords || request.IsImmediate))
        {
            return 0;
        }

        if (!hasRecords)
        {
            return FetchWaitMs;
        }

        return request.AwaitsEveryPartition && _silent.Count > 0 ? 2 * FetchWaitMs : FetchWaitMs / 5;
    }

    private void Assign()
    {
        _unfinished = [.. _next.Keys];
        _silent = [.. _next.Keys];
        _consumer.Assign(_next.Select(each => new TopicPartitionOffset(topic, each.Key, each.Value)));
    }

    private ConsumeResult<byte[]?, byte[]?>? Poll(int waitMs, List<OffsetJump> jumps)
    {
        try
        {
            var read = HeaderNames.Read(_consumer, waitMs);
            if (read is not null)
            {
                _next[read.Partition] = Math.Max(_next[read.Partition], read.Offset.Value + (read.IsPartitionEOF ? 0 : 1));
                _ = read.IsPartitionEOF ? _unfinished.Remove(read.Partition) : _unfinished.Add(read.Partition);
                _silent.Remove(read.Partition);
            }

            return read;
        }
        catch (ConsumeException error) when (error.Error.Code is ErrorCode.Local_AutoOffsetReset or ErrorCode.OffsetOutOfRange)
        {
            var partition = error.ConsumerRecord.Partition.Value;
            var (range, wanted) = (_consumer.QueryWatermarkOffsets(new(topic, partition), KafkaClient.BrokerTimeout), _next[partition]);
            if (wanted >= 0 && range.Low.Value >= 0 && range.High.Value >= 0
                && (wanted < range.Low.Value || wanted > range.High.Value))
            {
                jumps.Add(new(partition, wanted, _next[partition] = range.Low.Value));
            }

            Assign();
            return null;
        }
    }
}
