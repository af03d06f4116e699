using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>The data path of an attached Kafka. Its callers are bounded, so it does not use the request budget of monitoring.</summary>
internal sealed class KafkaRecordLog(KafkaClient kafka, KafkaTopics topics, ReplicaPoller replicas)
    : IRecordLog, IGroupOffsets
{
    /// <summary>Finding an epoch fetches one batch of its partition.</summary>
    private const int MaxEpochs = 1000;

    /// <summary>Longer than the producer's <c>message.timeout.ms</c>, so that the producer has stopped retrying when a call fails.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(15);

    /// <summary>How long calls continue after the system is detached or shutdown begins. An abandoned write has an unknown outcome.</summary>
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(2);

    private readonly CancellationToken _stopped = AfterGrace(kafka.Stopping);

    public async Task<TopicLayout?> DescribeAsync(string topic) =>
        KafkaTopics.IsName(topic) ? await CallAsync("Metadata", new DescribeLayout(topic)) : null;

    public async Task<ProduceResult[]> ProduceAsync(string topic, RawRecord[] records)
    {
        var results = await CallAsync("Produce", new ProduceBatch(topic, records));
        foreach (var (i, result) in results.Index())
        {
            // The library retries a rejected write until it times out, and then reports only that.
            var hasTimedOut = result.Error?.Contains("timed out", StringComparison.OrdinalIgnoreCase) == true;
            if (hasTimedOut && replicas.WhyRejects(topic, records[i].Partition) is { } why)
            {
                results[i] = result with { Error = $"The write timed out. {why}" };
            }
        }

        return results;
    }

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

    public async Task<Dictionary<int, long>> StartsAsync(string topic, int[] partitions)
    {
        var call = new ListOffsets(Named(topic, partitions), ListOffsets.Earliest, IsolationLevel.ReadUncommitted);
        return ByNumber((partitions is [] ? null : await TryCallAsync(call)) ?? []);
    }

    public async Task<Dictionary<int, long>> EpochsAsync(string topic, Dictionary<int, long> offsets) =>
        (await ReadEpochsAsync(topic, offsets)).Epochs;

    /// <returns>Also the partitions that could not be read. A record that retention has deleted is no failure.</returns>
    public async Task<(Dictionary<int, long> Epochs, List<int> Unread)> ReadEpochsAsync(string topic, Dictionary<int, long> offsets)
    {
        Dictionary<int, long> epochs = [];
        var all = offsets.Where(each => each.Value > 0 && !kafka.IsOld).ToList();
        var wanted = all.Take(MaxEpochs).ToList();
        var failed = all.Skip(MaxEpochs).Select(each => each.Key).ToList();

        // The offset before a position can be the marker of a transaction.
        for (var back = 1; back <= 2 && wanted.Count > 0; back++)
        {
            var slices = wanted.ConvertAll(each => new Slice(new(topic, each.Key), Math.Max(each.Value - back, 0), each.Value));
            var found = await TryCallAsync(new FetchRecords(slices, slices.Count) { FirstOnly = true, OmitsData = true });
            foreach (var record in found?.Records.Where(record => record.Epoch >= 0) ?? [])
            {
                epochs[record.Partition.Partition] = record.Epoch;
            }

            var unread = found?.Rest ?? slices;
            failed.AddRange(unread.Where(slice => !IsDeleted(found, slice)).Select(slice => slice.Partition.Partition.Value));
            wanted.RemoveAll(each => epochs.ContainsKey(each.Key) || unread.Exists(slice => slice.Partition.Partition == each.Key));
        }

        return (epochs, failed);

        static bool IsDeleted(Fetched? found, Slice slice) =>
            found?.Errors.GetValueOrDefault(slice.Partition)?.Code is ErrorCode.OffsetOutOfRange or ErrorCode.Local_AutoOffsetReset;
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

        // The timestamps that a broker sets are in order.
        var firsts = await topics.FetchAsync(new(slices, slices.Count) { FirstOnly = true, OmitsData = true });
        slices.RemoveAll(slice => firsts.Records.Exists(record => record.Partition == slice.Partition && record.HasAppendTime));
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

    public async Task<GroupMembership> MembershipAsync(string group)
    {
        try
        {
            var groups = await CallAsync<Dictionary<string, KafkaGroup>>("DescribeGroups", kafka.IsOld ? new ListGroups() : new DescribeGroups([group]));
            return groups.GetValueOrDefault(group) switch
            {
                { Members: > 0 } => GroupMembership.Current,

                // Groups of the newer protocols, and those that never had members, expire each commit by its own age.
                { Members: 0, WasJoinedClassically: true } => GroupMembership.Former,
                _ => GroupMembership.None,
            };
        }
        catch (SystemFailure)
        {
            // Some Kafka-compatible services cannot describe groups. The coordinator still rejects a commit for a group with members.
            return GroupMembership.None;
        }
    }

    public async Task<bool> IsOtherTypeAsync(string group)
    {
        try
        {
            // A Kafka Streams group has unknown members too, but it has commits.
            return !kafka.IsOld && kafka.SimulatedGroups is null
                && await CallAsync("DescribeGroups", new DescribeMembers(group)) is { Members: null }
                && await CallAsync("OffsetFetch", new FetchCommits(group, null)) is { Count: 0 };
        }
        catch (SystemFailure)
        {
            // The coordinator still rejects the commit.
            return false;
        }
    }

    public Task<LogPosition> CommittedAsync(string group, string topic, int[] partitions) =>
        CallAsync("OffsetFetch", new FetchPosition(group, topic, partitions));

    public Task CommitAsync(string group, string topic, LogPosition position)
    {
        var offsets = position.Offsets.ToDictionary(each => new TopicPartition(topic, each.Key), each => each.Value);
        return CallAsync("OffsetCommit", new CommitOffsets(group, offsets) { Epochs = position.Epochs });
    }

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

    private async Task<T?> TryCallAsync<T>(KafkaCall<T> call)
    {
        try
        {
            return await CallAsync("", call);
        }
        catch (SystemFailure)
        {
            return default;
        }
    }

    private async Task<T> CallAsync<T>(string what, KafkaCall<T> call)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(_stopped);
        DeadlineExtension.Current = kafka.Deadlines.Of(Budget.Patience) - Budget.Patience;
        deadline.CancelAfter(Deadline + DeadlineExtension.Current);
        try
        {
            return await kafka.CallAsync(call, deadline.Token);
        }
        catch (KafkaException error) when (error.Error.Code is ErrorCode.UnknownMemberId or ErrorCode.IllegalGeneration or ErrorCode.RebalanceInProgress)
        {
            throw Plan.Refuse("The group has other members, so the broker rejected the commit. Stop those consumers, or use another group.");
        }
        catch (KafkaException error) when (call is CommitOffsets && error.Error.Code == ErrorCode.GroupIdNotFound)
        {
            throw Plan.Refuse("The broker rejected the commit, because the group is not a consumer group. Use another group.");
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
