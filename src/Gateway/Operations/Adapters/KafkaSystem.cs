using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Engines.Connections;

namespace Quorate.Gateway.Adapters;

/// <summary>A Kafka. Commits are read before the ends of their partitions, so that no lag is negative; groups, topics and the times of records take turns.</summary>
internal sealed partial class KafkaSystem(ConnectionString address, Budget budget) : IFrontedSystem
{
    private const int GroupsPerReading = 50;
    private const int TopicsPerReading = 2500;
    private const int PartitionsPerRequest = 2000;
    private const int TimesPerReading = 32;

    private readonly KafkaConnection _kafka = new(address);
    private readonly Dictionary<string, SystemLag[]> _groups = [];

    // Positions behind which nothing but the markers of transactions stood, when the partition had this end.
    private Dictionary<TopicPartitionOffset, Offset> _drained = [];
    private Dictionary<TopicPartition, WatermarkOffsets> _ranges = [];
    private Dictionary<TopicPartitionOffset, DateTimeOffset?> _times = [];
    private string _lastGroup = "";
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
        var shown = topics.Keys.Where(topic => !topic.StartsWith("__", StringComparison.Ordinal)).Order(StringComparer.Ordinal).ToList();
        _ranges = _ranges.Where(range => topics.ContainsKey(range.Key.Topic)).ToDictionary();
        var due = Budget.InTurn(shown, TopicsPerReading, ref _lastTopic).Union(commits.Values.SelectMany(each => each).Select(commit => commit.Topic).Where(topics.ContainsKey));
        foreach (var some in due.SelectMany(topic => Led(topics[topic])).Chunk(PartitionsPerRequest))
        {
            foreach (var (partition, range) in await reading.OrGapAsync(RangesAsync(some)) ?? [])
            {
                _ranges[partition] = range;
            }
        }

        await reading.OrGapAsync(ReadTimesAsync(commits.Values.SelectMany(each => each).Where(IsKnown).Select(NextOf)));
        reading.Rows.AddRange(shown.Select(topic => QueueOf(topics[topic])));
        foreach (var (group, offsets) in commits)
        {
            _groups[group] = [.. offsets.Where(IsKnown).OrderBy(at => at.Partition.Value).GroupBy(at => at.Topic).Select(topic =>
                new SystemLag(group, "group", SystemStates.Ok, topic.Key, "records", members?.GetValueOrDefault(group), [.. topic.Select(PositionOf)]))];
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

    private SystemQueue QueueOf(TopicMetadata topic)
    {
        var known = topic.Partitions.Select(partition => new TopicPartition(topic.Topic, partition.PartitionId)).Where(_ranges.ContainsKey).ToList();
        return new(
            topic.Topic,
            "topic",
            topic.Partitions.Exists(partition => partition.Leader < 0) ? SystemStates.Leaderless : SystemStates.Ok,
            known.Count == 0 ? null : known.Sum(partition => _ranges[partition].High.Value - _ranges[partition].Low.Value),
            known.Min(partition => _times.GetValueOrDefault(new(partition, _ranges[partition].Low))),
            topic.Partitions.Count);
    }

    /// <summary>What was deleted before it was read is no lag.</summary>
    private TopicPartitionOffset NextOf(TopicPartitionOffset commit) => new(commit.TopicPartition, Math.Max(commit.Offset, _ranges[commit.TopicPartition].Low));

    private bool IsKnown(TopicPartitionOffset commit) => _ranges.ContainsKey(commit.TopicPartition);

    /// <summary>A group that is no longer listed is asked for as long as it has commits.</summary>
    private async Task<Dictionary<string, List<TopicPartitionOffset>>> ReadCommitsAsync(Reading reading, Dictionary<string, int>? listed, Dictionary<string, TopicMetadata> topics)
    {
        var read = new Dictionary<string, List<TopicPartitionOffset>>();
        var groups = _groups.Keys.Union(address.List("groups")).Union(listed?.Keys.AsEnumerable() ?? []).Except([ReplayGroup]).Order(StringComparer.Ordinal);

        // Brokers that cannot list groups cannot say "all partitions" either.
        var all = topics.Values.SelectMany(Led).ToList();
        var named = IsOld || (listed is null && all.Count <= PartitionsPerRequest) ? all : null;
        foreach (var group in all is [] ? [] : Budget.InTurn(groups, GroupsPerReading, ref _lastGroup))
        {
            switch (await reading.OrGapAsync(CommitsAsync(group, named)))
            {
                case []:
                    _groups.Remove(group);
                    break;
                case { } commits:
                    read[group] = commits;
                    break;
                case null when !reading.Gaps.Last().IsDenied:
                    // Each further group might take as long to fail.
                    _lastGroup = group;
                    return read;
            }
        }

        return read;
    }

    private SystemPosition PositionOf(TopicPartitionOffset commit)
    {
        var next = NextOf(commit);
        return new(next.Partition, next.Offset, IsDrained(next) ? next.Offset : _ranges[next.TopicPartition].High, _times.GetValueOrDefault(next), commit.Offset.ToString());
    }

    private bool IsDrained(TopicPartitionOffset at) => _ranges.TryGetValue(at.TopicPartition, out var range) && _drained.GetValueOrDefault(at, at.Offset) >= range.High;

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
            _drained[at] = _ranges[at.TopicPartition].High;
        }
    }

    private Task<Metadata> MetadataAsync(string? topic) => budget.AskAsync("Metadata", _ => _kafka.MetadataAsync(topic, Budget.Patience));

    /// <returns>How many members each has.</returns>
    private Task<Dictionary<string, int>> GroupsAsync() => budget.AskAsync("ListGroups, DescribeGroups", _ => KafkaConnection.Blocking(() =>
        _kafka.Admin.ListGroups(Budget.Patience).Where(group => !group.Error.IsError).DistinctBy(group => group.Group).ToDictionary(group => group.Group, group => group.Members.Count)));

    /// <param name="partitions">Null: all.</param>
    private async Task<List<TopicPartitionOffset>> CommitsAsync(string group, List<TopicPartition>? partitions)
    {
        var found = await budget.AskAsync($"OffsetFetch {group}", _ => _kafka.Admin.ListConsumerGroupOffsetsAsync([new(group, partitions)], new() { RequestTimeout = Budget.Patience }));
        return [.. found[0].Partitions.Where(each => each.Offset >= 0).Select(each => new TopicPartitionOffset(each.TopicPartition, each.Offset))];
    }

    private async Task<Dictionary<TopicPartition, WatermarkOffsets>> RangesAsync(IReadOnlyList<TopicPartition> partitions)
    {
        var (starts, ends) = (await OffsetsAsync(partitions, OffsetSpec.Earliest()), await OffsetsAsync(partitions, OffsetSpec.Latest()));
        return partitions.Where(each => starts.ContainsKey(each) && ends.ContainsKey(each)).ToDictionary(each => each, each => new WatermarkOffsets(starts[each], ends[each]));
    }

    private Task<Dictionary<TopicPartition, long>> OffsetsAsync(IReadOnlyList<TopicPartition> partitions, OffsetSpec which) => budget.AskAsync("ListOffsets", async _ =>
    {
        List<ListOffsetsResultInfo> found;
        try
        {
            found = (await _kafka.Admin.ListOffsetsAsync(
                partitions.Select(each => new TopicPartitionOffsetSpec { TopicPartition = each, OffsetSpec = which }),
                new() { RequestTimeout = Budget.Patience, IsolationLevel = IsOld ? IsolationLevel.ReadUncommitted : IsolationLevel.ReadCommitted })).ResultInfos;
        }
        catch (ListOffsetsException partly) when (partly.Result.ResultInfos.Exists(each => !each.TopicPartitionOffsetError.Error.IsError))
        {
            found = partly.Result.ResultInfos;
        }

        return found.Select(each => each.TopicPartitionOffsetError).Where(each => !each.Error.IsError).ToDictionary(each => each.TopicPartition, each => each.Offset.Value);
    });
}
