using System.Security.Cryptography;
using Confluent.Kafka;
using Quorate.Gateway.Adapters;
using Record = Confluent.Kafka.ConsumeResult<byte[]?, byte[]?>;

namespace Quorate.Gateway.Kafka;

/// <summary>
/// A replay copies one message at a time, so it preserves their order and knows exactly where it failed. It then saves its progress twice: as offsets of
/// a consumer group, which Kafka's tools can show and reset, and as checkpoints, which do not expire.
/// </summary>
internal sealed partial class KafkaSystem
{
    private const string ReplayGroup = "quorate-replay";

    private static string HashOf(Record record) => Convert.ToHexStringLower(
        SHA256.HashData([.. BitConverter.GetBytes(record.Message.Timestamp.UnixTimestampMs), .. record.Message.Key ?? [], .. record.Message.Value ?? []]),
        0, 12);

    private async Task<Plan> PlanReplayAsync(string topic, string to, long count, ReplayCheckpoints checkpoints)
    {
        var destination = await RequireDestinationAsync(to, null);
        var ranges = await RequireAsync(topic, null);
        var (starts, slices) = (await ResumeOffsetsAsync(ranges, await checkpoints.ReadAsync(topic)), new List<(TopicPartitionOffset From, long End)>());
        await RequireCommitAsync(ReplayGroup, topic);
        foreach (var (partition, from) in starts)
        {
            if (Math.Min(count, ranges[partition].Stable - from) is > 0 and var taken)
            {
                slices.Add((new(partition, from), from + taken));
                count -= taken;
            }
        }

        var hasMessages = false;
        await foreach (var (records, _) in BatchesAsync(slices))
        {
            records.ForEach(record => destination.Require(record.Message, $"The message at {record.Partition.Value}:{record.Offset.Value}"));
            hasMessages |= records.Count > 0;
        }

        // Slices that contain only transaction markers must still be passed if messages may follow them.
        var changes = slices.ConvertAll(each => new SystemChange($"{each.From.Partition.Value}:{each.From.Offset.Value}–{each.End - 1}", topic, to));
        return !hasMessages && count > 0 ? throw Plan.Refuse($"'{topic}' has no messages left to replay.") : new Plan(changes, async () =>
        {
            await foreach (var (records, next) in BatchesAsync(slices))
            {
                await CopyAsync(topic, to, records, next, checkpoints);
            }
        });
    }

    /// <summary>The next offset to replay in each partition. A committed offset wins unless a later commit failed, so that operators can reset it.</summary>
    private async Task<Dictionary<TopicPartition, long>> ResumeOffsetsAsync(Dictionary<TopicPartition, OffsetRange> ranges, ReplayCheckpoint[] checkpoints)
    {
        var commits = (await CommitsAsync(ReplayGroup, [.. ranges.Keys])).Where(commit => commit.Offset.Value <= ranges[commit.TopicPartition].High)
            .ToDictionary(commit => commit.TopicPartition, commit => commit.Offset.Value);
        var starts = ranges.ToDictionary(range => range.Key, range => Math.Max(range.Value.Low, commits.GetValueOrDefault(range.Key)));
        var ahead = (from range in ranges
                     join last in checkpoints on range.Key.Partition.Value equals last.Partition
                     where !(last.IsCommitted && commits.ContainsKey(range.Key)) && last.Offset >= starts[range.Key] && last.Offset < range.Value.Stable
                     select (range.Key, last)).ToDictionary();
        var slices = ahead.Select(each => (new TopicPartitionOffset(each.Key, each.Value.Offset), each.Value.Offset + 1)).ToList();
        await foreach (var (records, _) in BatchesAsync(slices))
        {
            records.FindAll(record => HashOf(record) == ahead[record.TopicPartition].Hash)
                .ForEach(record => starts[record.TopicPartition] = record.Offset.Value + 1);
        }

        return starts;
    }

    /// <summary>Reads slices of partitions in batches of bounded size. Each batch comes with the offsets at which its partitions continue.</summary>
    private async IAsyncEnumerable<(List<Record> Records, List<TopicPartitionOffset> Next)> BatchesAsync(List<(TopicPartitionOffset From, long End)> slices)
    {
        while (slices.Count > 0)
        {
            var (records, bytes) = (new List<Record>(), 0L);
            var ends = slices.ToDictionary(each => each.From.TopicPartition, each => each.End);
            var rest = await FetchAsync(slices, aheadKiB: 256, record =>
            {
                if (record.Offset.Value < ends[record.TopicPartition])
                {
                    records.Add(record);
                }

                return (bytes += record.Message.Value?.Length ?? 0) < Inspection.MaxBytes;
            });
            yield return records is [] && rest.Count == slices.Count
                ? throw new SystemFailure(new("Fetch", Budget.TimedOut))
                : (records, rest.UnionBy(ends.Select(end => new TopicPartitionOffset(end.Key, end.Value)), each => each.TopicPartition).ToList());
            slices = rest.ConvertAll(from => (from, ends[from.TopicPartition]));
        }
    }

    private async Task CopyAsync(string topic, string to, List<Record> records, List<TopicPartitionOffset> next, ReplayCheckpoints checkpoints)
    {
        var copied = 0;
        try
        {
            while (copied < records.Count)
            {
                await budget.AskAsync("Produce", async limit =>
                {
                    for (; copied < records.Count && !limit.IsCancellationRequested; copied++)
                    {
                        var message = records[copied].Message;
                        var copy = new Message<byte[]?, byte[]?> { Key = message.Key, Value = message.Value, Headers = IsOld ? null : message.Headers };
                        await _kafka.Producer.ProduceAsync(to, copy, CancellationToken.None);
                    }

                    return copied;
                });
            }
        }
        catch (SystemFailure failure)
        {
            var at = $"{records[copied].Partition.Value}:{records[copied].Offset.Value}";
            throw new SystemFailure(failure.Gap with { Why = $"{failure.Gap.Why.TrimEnd('.')}. The replay stopped at {at}, and the next one resumes there." });
        }
        finally
        {
            var last = records.Take(copied).GroupBy(record => record.TopicPartition, (_, all) => all.Last()).ToList();
            var offsets = copied == records.Count ? next : last.ConvertAll(record => new TopicPartitionOffset(record.TopicPartition, record.Offset + 1));
            await SaveProgressAsync(topic, offsets, last, checkpoints);
        }
    }

    private async Task SaveProgressAsync(string topic, List<TopicPartitionOffset> offsets, List<Record> last, ReplayCheckpoints checkpoints)
    {
        var isCommitted = false;
        try
        {
            await (offsets is [] ? Task.CompletedTask : CommitAsync(ReplayGroup, offsets));
            isCommitted = true;
        }
        finally
        {
            await checkpoints.SaveAsync(
                topic, last.ConvertAll(each => new ReplayCheckpoint(each.Partition.Value, each.Offset.Value, HashOf(each), isCommitted)));
        }
    }
}
