using Confluent.Kafka;
using Quorate.Gateway.Adapters;
using Quorate.Gateway.Kafka.Calls;
using Quorate.Gateway.Kafka.Worker;

namespace Quorate.Gateway.Kafka;

/// <summary>The data path of an attached Kafka. Its callers are bounded, so it does not use the request budget of monitoring.</summary>
internal sealed class KafkaRecordLog(KafkaClient kafka, KafkaTopics topics) : IRecordLog, IGroupOffsets
{
    /// <summary>Longer than the producer's <c>message.timeout.ms</c>, so that the producer has stopped retrying when a call fails.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(15);

    /// <summary>How long calls continue after the system is detached or shutdown begins. An abandoned write has an unknown outcome.</summary>
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(2);

    private readonly CancellationToken _stopped = AfterGrace(kafka.Stopping);

    public async Task<TopicLayout?> DescribeAsync(string topic) =>
        KafkaTopics.IsName(topic) ? await CallAsync("Metadata", new DescribeLayout(topic)) : null;

    public Task<ProduceResult[]> ProduceAsync(string topic, RawRecord[] records) => CallAsync("Produce", new ProduceBatch(topic, records));

    public async Task<Dictionary<int, long>> OffsetsAsync(string topic, int[] partitions, DateTimeOffset? time)
    {
        if (time is not null && kafka.IsOld)
        {
            throw new InvalidArgumentException("from", "'from' needs timestamps, which Kafka stores from version 0.10.");
        }

        // The ends come first, so that a record that is written between the two requests is not skipped.
        var ends = await ListAsync(topic, partitions, ListOffsets.Latest);
        return time is not { } start ? ends
            : (await ListAsync(topic, partitions, Math.Max(start.ToUnixTimeMilliseconds(), 0)))
                .ToDictionary(each => each.Key, each => each.Value < 0 ? ends[each.Key] : each.Value);
    }

    /// <remarks>The last stable offset is read after the end, so that it is lower only while a transaction is open.</remarks>
    public async Task<(Dictionary<int, long> Ends, int[] Blocked)> StableEndsAsync(string topic, int[] partitions)
    {
        var ends = await ListAsync(topic, partitions, ListOffsets.Latest, IsolationLevel.ReadUncommitted);
        var stable = await ListAsync(topic, partitions, ListOffsets.Latest);
        return (stable, Array.FindAll(partitions, each => stable[each] < ends[each]));
    }

    /// <remarks>
    /// Producers set the timestamps, so older records can follow the first one at the time. The search for them is bounded.
    /// </remarks>
    public async Task<FoundOffsets> BeforeAsync(string topic, Dictionary<int, long> ends, DateTimeOffset time)
    {
        var offsets = await OffsetsAsync(topic, [.. ends.Keys], time);
        List<Slice> slices = [.. offsets.Select(each => new Slice(new(topic, each.Key), each.Value, ends[each.Key]))];
        var later = await topics.FetchAsync(new(slices, NewestRecords.RecordsPerRound, AheadKiB: 256) { OmitsData = true });
        foreach (var record in later.Records.Where(record => record.UnixMs < time.ToUnixTimeMilliseconds()))
        {
            offsets[record.Partition.Partition] = record.Offset + 1;
        }

        var rest = later.Rest.ToDictionary(slice => slice.Partition.Partition.Value, slice => slice.From);
        return new(offsets, ReadWarnings.At("Records with timestamps out of order were not searched from", rest));
    }

    public Task<RecordBatch> FetchAsync(FetchRequest request) => CallAsync("Fetch", new PollRecords(request));

    public async Task<FoundOffsets> NewestAsync(string topic, Dictionary<int, long> ends, int count)
    {
        var current = (await topics.RangesOfAsync(topic))?.Ranges ?? [];
        var ranges = current.Where(each => ends.ContainsKey(each.Key.Partition)).ToDictionary(
            each => each.Key,
            each => each.Value with { Stable = Math.Min(each.Value.Stable, Math.Max(ends[each.Key.Partition], each.Value.Low)) });
        var newest = ranges.Count == ends.Count ? await new NewestRecords(topics, ranges, count).SearchAsync()
            : throw Failure("ListOffsets", "Some partitions did not respond.");
        return new(
            ByNumber(newest.Starts), ReadWarnings.Join(newest.Skipped.Select(gap => $"{gap.Request}: {gap.Why}")), newest.Since);
    }

    public async Task<bool> HasMembersAsync(string group)
    {
        try
        {
            var groups = await CallAsync<Dictionary<string, KafkaGroup>>("DescribeGroups", kafka.IsOld ? new ListGroups() : new DescribeGroups([group]));
            return groups.GetValueOrDefault(group)?.Members > 0;
        }
        catch (SystemFailure)
        {
            // Some Kafka-compatible services cannot describe groups. The coordinator still rejects a commit for a group with members.
            return false;
        }
    }

    public async Task<Dictionary<int, long>> CommittedAsync(string group, string topic, int[] partitions)
    {
        var found = ByNumber(await CallAsync("OffsetFetch", new FetchCommits(group, Named(topic, partitions))));
        return partitions.ToDictionary(partition => partition, partition => found.GetValueOrDefault(partition, IRecordLog.Oldest));
    }

    public Task CommitAsync(string group, string topic, Dictionary<int, long> offsets) =>
        CallAsync("OffsetCommit", new CommitOffsets(group, offsets.ToDictionary(each => new TopicPartition(topic, each.Key), each => each.Value)));

    private static List<TopicPartition> Named(string topic, int[] partitions) => [.. partitions.Select(partition => new TopicPartition(topic, partition))];

    private static Dictionary<int, long> ByNumber(Dictionary<TopicPartition, long> offsets) =>
        offsets.ToDictionary(each => each.Key.Partition.Value, each => each.Value);

    private static SystemFailure Failure(string what, string why) => new(Budget.GapOf(what, why));

    private static CancellationToken AfterGrace(CancellationToken stopping)
    {
        var stopped = new CancellationTokenSource();
        stopping.Register(() => stopped.CancelAfter(StopGrace));
        return stopped.Token;
    }

    private async Task<Dictionary<int, long>> ListAsync(
        string topic, int[] partitions, long at, IsolationLevel isolation = IsolationLevel.ReadCommitted)
    {
        var found = ByNumber(await CallAsync("ListOffsets", new ListOffsets(Named(topic, partitions), at, isolation)));
        return found.Count == partitions.Length ? found
            : throw Failure("ListOffsets", $"These partitions did not respond: {string.Join(", ", partitions.Except(found.Keys))}.");
    }

    private async Task<T> CallAsync<T>(string what, KafkaCall<T> call)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(_stopped);
        deadline.CancelAfter(Deadline);
        try
        {
            return await kafka.CallAsync(call, deadline.Token);
        }
        catch (KafkaException error) when (error.Error.Code is ErrorCode.UnknownMemberId or ErrorCode.IllegalGeneration or ErrorCode.RebalanceInProgress)
        {
            throw Plan.Refuse("The group has other members, so the broker rejected the commit. Stop those consumers, or use another group.");
        }
        catch (OperationCanceledException) when (_stopped.IsCancellationRequested)
        {
            throw Failure(what, "The system was removed, or the gateway is stopping.");
        }
        catch (Exception error) when (error is KafkaException or IOException or OperationCanceledException)
        {
            throw Failure(what, error is OperationCanceledException ? Budget.TimedOut : error.Message);
        }
    }
}
