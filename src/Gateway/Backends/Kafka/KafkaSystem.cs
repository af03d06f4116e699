using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Engines.Connections;
using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Kafka;

/// <summary>A Kafka. Commits are read before the ends of their partitions, so that no lag is negative; groups, topics and the times of records take turns.</summary>
internal sealed partial class KafkaSystem(ConnectionString address, Budget budget) : ISystemMonitor, ISystemInspector, ISystemActions, IDisposable
{
    private const int TopicsPerReading = 2500;
    private const int PartitionsPerRequest = 2000;
    private const int TimesPerReading = 32;

    private readonly KafkaConnection _kafka = new(address);

    // Partitions whose offsets could not be read at the last attempt.
    private readonly HashSet<TopicPartition> _unreadable = [];

    // Positions behind which nothing but the markers of transactions stood, when the partition had this end.
    private Dictionary<TopicPartitionOffset, Offset> _drained = [];
    private Dictionary<TopicPartition, OffsetRange> _ranges = [];
    private Dictionary<TopicPartitionOffset, DateTimeOffset?> _times = [];
    private string _lastTopic = "";
    private string _lastTime = "";

    /// <summary>The records of an old broker have no times, and it lists a group only while that has members.</summary>
    private bool IsOld => _kafka.IsOld;

    public async Task ReadAsync(Reading reading)
    {
        var cluster = await MetadataAsync(null);
        var topics = cluster.Topics.ToDictionary(topic => topic.Topic);
        reading.Rows.AddRange(BrokersAndLeaders(cluster));

        var members = await reading.OrGapAsync(GroupsAsync());
        var commits = await ReadCommitsAsync(reading, members, topics);
        await reading.OrGapAsync(CountMembersAsync(members ?? [], commits.Keys));
        var shown = topics.Keys.Where(topic => !topic.StartsWith("__", StringComparison.Ordinal)).Order(StringComparer.Ordinal).ToList();
        var committed = commits.Values.SelectMany(each => each).Where(commit => topics.ContainsKey(commit.Topic)).ToList();
        await ReadRangesAsync(reading, topics, Budget.InTurn(shown, TopicsPerReading, ref _lastTopic).Union(committed.Select(commit => commit.Topic)));
        await reading.OrGapAsync(ReadTimesAsync(committed.Where(IsKnown).Select(NextOf)));
        var queues = shown.ConvertAll(topic => QueueOf(topics[topic]));
        var unknown = queues.Count(queue => queue.State == SystemStates.Unknown);
        reading.GapIf(unknown > 0, SystemFacets.Queues, $"The offsets of {unknown} of {queues.Count} topics have not been read.");
        reading.Rows.AddRange(queues);
        foreach (var (group, offsets) in commits)
        {
            _groups[group] = [.. offsets.Where(at => topics.ContainsKey(at.Topic)).OrderBy(at => at.Partition.Value).GroupBy(at => at.Topic).Select(topic =>
                LagOf(group, members?.GetValueOrDefault(group, 0), topic))];
            if (offsets is [])
            {
                _groups.Remove(group);
            }
        }

        reading.Rows.AddRange(_groups.Values.SelectMany(rows => rows));
    }

    public void Dispose() => _kafka.Dispose();

    private static IEnumerable<SystemRow> BrokersAndLeaders(Metadata cluster)
    {
        var partitions = cluster.Topics.SelectMany(topic => topic.Partitions, (topic, partition) => (topic.Topic, It: partition)).ToList();
        var brokers = cluster.Brokers.ToDictionary(broker => broker.BrokerId, broker => $"{broker.Host}:{broker.Port}");
        var names = brokers.Keys.Union(partitions.SelectMany(each => each.It.Replicas.Concat(each.It.InSyncReplicas))).ToDictionary(id => id, id => $"broker-{id}");
        return
        [
            .. names.Select(each => new SystemMember(each.Value, "broker", brokers.ContainsKey(each.Key) ? SystemStates.Ok : SystemStates.Unreachable, brokers.GetValueOrDefault(each.Key, ""))),
            .. partitions.Select(each => SystemLeader.Of(
                $"{each.Topic}:{each.It.PartitionId}", "partition", names.GetValueOrDefault(each.It.Leader), Array.ConvertAll(each.It.InSyncReplicas, id => names[id]), each.It.Replicas.Length)),
        ];
    }

    /// <summary>One partition without a leader would hold up a request for all.</summary>
    private static IEnumerable<TopicPartition> Led(TopicMetadata topic) =>
        topic.Partitions.Where(partition => partition.Leader >= 0).OrderBy(partition => partition.PartitionId).Select(partition => new TopicPartition(topic.Topic, partition.PartitionId));

    private static IEnumerable<TopicPartition> PartitionsOf(TopicMetadata topic) =>
        topic.Partitions.Select(each => new TopicPartition(topic.Topic, each.PartitionId));

    private async Task ReadRangesAsync(Reading reading, Dictionary<string, TopicMetadata> topics, IEnumerable<string> names)
    {
        var due = names.Select(name => topics[name]).ToList();
        _ranges = _ranges.Where(range => topics.ContainsKey(range.Key.Topic)).ToDictionary();
        _unreadable.RemoveWhere(partition => !topics.ContainsKey(partition.Topic));
        _unreadable.UnionWith(due.SelectMany(PartitionsOf));
        foreach (var some in due.SelectMany(Led).Chunk(PartitionsPerRequest))
        {
            foreach (var (partition, range) in await reading.OrGapAsync(RangesAsync(some)) ?? [])
            {
                _ranges[partition] = range;
                _unreadable.Remove(partition);
            }
        }
    }

    private bool IsCurrent(TopicPartition partition) => _ranges.ContainsKey(partition) && !_unreadable.Contains(partition);

    private SystemQueue QueueOf(TopicMetadata topic)
    {
        var known = PartitionsOf(topic).Where(_ranges.ContainsKey).ToList();
        return new(
            topic.Topic,
            "topic",
            topic.Partitions.Exists(partition => partition.Leader < 0) ? SystemStates.Leaderless
                : known.Count > 0 && PartitionsOf(topic).All(IsCurrent) ? SystemStates.Ok
                : SystemStates.Unknown,
            known.Count == 0 ? null : known.Sum(partition => _ranges[partition].High - _ranges[partition].Low),
            known.Min(partition => _times.GetValueOrDefault(new(partition, _ranges[partition].Low))),
            topic.Partitions.Count);
    }

    private SystemLag LagOf(string group, int? members, IGrouping<string, TopicPartitionOffset> topic)
    {
        var state = topic.All(commit => IsCurrent(commit.TopicPartition)) ? SystemStates.Ok : SystemStates.Unknown;
        return new(group, "group", state, topic.Key, "records", members, [.. topic.Where(IsKnown).Select(PositionOf)]);
    }

    /// <summary>What was deleted before it was read is no lag.</summary>
    private TopicPartitionOffset NextOf(TopicPartitionOffset commit) => new(commit.TopicPartition, Math.Max(commit.Offset, _ranges[commit.TopicPartition].Low));

    private bool IsKnown(TopicPartitionOffset commit) => _ranges.ContainsKey(commit.TopicPartition);

    /// <summary>Records behind an open transaction count as lag, although a <c>read_committed</c> consumer cannot read them yet.</summary>
    private SystemPosition PositionOf(TopicPartitionOffset commit)
    {
        var (next, range) = (NextOf(commit), _ranges[commit.TopicPartition]);
        var isBlocked = IsDrained(next) && range.Stable < range.High && next.Offset.Value < range.High;
        var end = IsDrained(next) && !isBlocked ? next.Offset.Value : range.High;
        return new(next.Partition, next.Offset, end, _times.GetValueOrDefault(next), commit.Offset.ToString())
        {
            OpenTransactionAt = isBlocked && next.Offset.Value <= range.Stable ? range.Stable : null,
        };
    }

    /// <summary>Whether no committed record can be read from this position.</summary>
    private bool IsDrained(TopicPartitionOffset at) =>
        _ranges.TryGetValue(at.TopicPartition, out var range) && _drained.GetValueOrDefault(at, at.Offset).Value >= range.Stable;

    /// <summary>The times of the records that groups read next, and of the oldest ones.</summary>
    private async Task ReadTimesAsync(IEnumerable<TopicPartitionOffset> positions)
    {
        var wanted = positions.Concat(_ranges.Select(range => new TopicPartitionOffset(range.Key, range.Value.Low))).Where(at => !IsOld && !IsDrained(at)).ToHashSet();
        (_times, _drained) = (_times.Where(time => wanted.Contains(time.Key)).ToDictionary(), _drained.Where(each => IsDrained(each.Key)).ToDictionary());

        // One place of a partition at a time, its start first: that stays, and a group that moves would never let it have its turn.
        var missing = wanted.Except(_times.Keys).OrderBy(at => at.Offset.Value).DistinctBy(at => at.TopicPartition).ToDictionary(at => at.TopicPartition.ToString());
        var turn = Budget.InTurn(missing.Keys.Order(StringComparer.Ordinal), TimesPerReading, ref _lastTime).Select(name => missing[name]).ToDictionary(at => at.TopicPartition);
        var unanswered = await FetchAsync(turn.Values.Select(at => (at, at.Offset.Value + 1)), aheadKiB: 1, record => _times.TryAdd(turn[record.TopicPartition], TimeOf(record)));
        foreach (var at in turn.Values.Except(unanswered).Except(_times.Keys))
        {
            _drained[at] = _ranges[at.TopicPartition].Stable;
        }
    }

    private Task<Metadata> MetadataAsync(string? topic) => budget.AskAsync("Metadata", _ => _kafka.MetadataAsync(topic, Budget.Patience));

    /// <summary>The last stable offset is read after the end, so that it is lower only while a transaction is open.</summary>
    private async Task<Dictionary<TopicPartition, OffsetRange>> RangesAsync(IReadOnlyList<TopicPartition> partitions)
    {
        var (starts, ends) = (await OffsetsAsync(partitions, OffsetSpec.Earliest()), await OffsetsAsync(partitions, OffsetSpec.Latest()));
        var stable = IsOld ? ends : await OffsetsAsync(partitions, OffsetSpec.Latest(), IsolationLevel.ReadCommitted);
        return partitions.Where(each => starts.ContainsKey(each) && ends.ContainsKey(each) && stable.ContainsKey(each))
            .ToDictionary(each => each, each => new OffsetRange(starts[each], stable[each], Math.Max(ends[each], stable[each])));
    }

    private Task<Dictionary<TopicPartition, long>> OffsetsAsync(
        IReadOnlyList<TopicPartition> partitions, OffsetSpec which, IsolationLevel isolation = IsolationLevel.ReadUncommitted) =>
            budget.AskAsync("ListOffsets", async _ =>
    {
        List<ListOffsetsResultInfo> found;
        try
        {
            found = (await _kafka.Admin.ListOffsetsAsync(
                partitions.Select(each => new TopicPartitionOffsetSpec { TopicPartition = each, OffsetSpec = which }),
                new() { RequestTimeout = Budget.Patience, IsolationLevel = isolation })).ResultInfos;
        }
        catch (ListOffsetsException partly) when (partly.Result.ResultInfos.Exists(each => !each.TopicPartitionOffsetError.Error.IsError))
        {
            found = partly.Result.ResultInfos;
        }

        return found.Select(each => each.TopicPartitionOffsetError).Where(each => !each.Error.IsError).ToDictionary(each => each.TopicPartition, each => each.Offset.Value);
    });

    /// <param name="Stable">The first offset of the oldest open transaction, or else <paramref name="High"/>.</param>
    private readonly record struct OffsetRange(long Low, long Stable, long High);
}
