using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>Polls a Kafka. Commits are read before the ends of their partitions, so that a commit beyond the end is never an effect of timing.</summary>
internal sealed class KafkaMonitor(
    KafkaTopics topics, BrokerPoller brokers, ReplicaPoller replicas, GroupPoller groups, LogPoller logs,
    ReplayPoller replays, HiddenTopics hidden)
    : ISystemMonitor
{
    private const int TopicsPerReading = 2500;
    private const int NamedGroups = 3;
    private const int MaxIdRequests = 3;

    /// <summary>Kafka's own topics. Other names that begin with two underscores belong to applications.</summary>
    private static readonly string[] Internal =
        ["__consumer_offsets", "__transaction_state", "__share_group_state", "__remote_log_metadata", "__cluster_metadata"];

    private Dictionary<string, (long End, DateTimeOffset? GrewAt)> _ends = [];
    private Dictionary<string, DateTimeOffset> _readAt = [];
    private string _lastTopic = "";
    private string? _clusterId;
    private int _idRequests;

    /// <summary>The groups of the last poll, by topic.</summary>
    public ILookup<string, ReaderObservation> Readers { get; private set; } = Array.Empty<ReaderObservation>().ToLookup(row => row.Reads);

    public async Task ReadAsync(Reading reading)
    {
        var cluster = await topics.MetadataAsync(null);
        var all = cluster.Topics.ToDictionary(topic => topic.Topic);
        await brokers.ReadAsync(reading, cluster);
        await IdentifyAsync(reading, cluster);
        await hidden.ReadAsync(reading, cluster);
        var leaders = await replicas.ReadAsync(reading, cluster, hidden.All);
        await groups.ReadAsync(reading, cluster.Topics);
        await replays.ReadCommitsAsync(groups.HasListedReplays);

        var polled = groups.All.Where(group => group.Rows is null).ToList();
        var shown = all.Keys.Except(Internal).Order(StringComparer.Ordinal).ToList();
        var due = Budget.InTurn(shown, TopicsPerReading, ref _lastTopic).Union(polled.SelectMany(group => group.Topics)).Where(all.ContainsKey).ToList();
        await logs.ReadRangesAsync(reading, all, due);
        await groups.ConfirmLossesAsync(reading, polled, logs);
        due.ForEach(topic => _readAt[topic] = logs.RangesReadAt);
        _readAt = shown.Where(_readAt.ContainsKey).ToDictionary(topic => topic, topic => _readAt[topic]);
        NoteWrites(shown.Select(topic => all[topic]), reading.At);
        var progress = await replays.ResolveAsync(reading, shown);
        await reading.OrGapAsync(logs.ProbeAsync(reading, groups.All.Append(progress)));
        polled.ForEach(group => group.Rows = Array.ConvertAll(KafkaLag.ObservationsOf(group, all, logs), row => row with { ReadAt = reading.At }));

        var readers = Readers = groups.All.SelectMany(group => group.Rows!).ToLookup(row => row.Reads);
        var queues = shown.ConvertAll(topic => QueueOf(all[topic], leaders[topic], readers[topic]));
        reading.Queues.AddRange(queues);
        reading.Readers.AddRange(readers.SelectMany(rows => rows));
        hidden.AddTo(reading);

        var unknown = queues.Count(queue => queue.IsUnread);
        reading.GapIf(unknown > 0, SystemFacets.Queues, $"The offsets of {unknown} of {queues.Count} topics have not been read.");
        var unsupported = groups.All.Where(group => group.IsUnsupported).Select(group => $"'{group.Name}'").ToList();
        var names = string.Join(", ", unsupported.Take(NamedGroups)) + (unsupported.Count > NamedGroups ? $" and {unsupported.Count - NamedGroups} more" : "");
        reading.GapIf(
            unsupported.Count > 0, SystemFacets.Lag,
            $"The lag of share groups, and of Streams groups without offsets or internal topics, cannot be read: {names}.");
        reading.GapIf(
            reading.Gaps.Any(gap => gap.Request == SystemFacets.Lag) && queues.Exists(queue => queue.Counts.Depth > queue.Counts.Backlog),
            SystemFacets.Queues, "Backlogs may be larger, because the lag of some groups is unknown.");
    }

    /// <summary>Whether a topic's end has advanced since a time, as far as the polls show.</summary>
    /// <param name="end">The current sum of the ends of its partitions.</param>
    public bool HasGrown(string topic, long end, DateTimeOffset since) =>
        _ends.TryGetValue(topic, out var last) && (end > last.End || last.GrewAt >= since);

    /// <summary>Previews read the dictionary during a poll, so it is replaced.</summary>
    private void NoteWrites(IEnumerable<TopicMetadata> shown, DateTimeOffset now)
    {
        Dictionary<string, (long End, DateTimeOffset? GrewAt)> ends = [];
        foreach (var topic in shown.Where(topic => KafkaTopics.PartitionsOf(topic).All(logs.Ranges.ContainsKey)))
        {
            var end = KafkaTopics.PartitionsOf(topic).Sum(partition => logs.Ranges[partition].High);
            var last = _ends.GetValueOrDefault(topic.Topic, (End: end, GrewAt: null));
            ends[topic.Topic] = (end, end > last.End ? now : last.GrewAt);
        }

        _ends = ends;
    }

    /// <summary>No row depends on the id, so a failure is no gap.</summary>
    private async Task IdentifyAsync(Reading reading, Metadata cluster)
    {
        if (_clusterId is null && _idRequests < MaxIdRequests)
        {
            _idRequests++;
            _clusterId = await new Reading(reading.At).OrGapAsync(topics.ClusterIdAsync(cluster));
        }

        if (_clusterId is not null)
        {
            reading.ServerIds.Add(_clusterId);
        }
    }

    /// <summary>Empty unless all partitions were read.</summary>
    private List<long> EndsOf(TopicMetadata topic) =>
        KafkaTopics.PartitionsOf(topic).All(logs.IsCurrent) ? [.. KafkaTopics.PartitionsOf(topic).Select(each => logs.Ranges[each].High)] : [];

    private QueueObservation QueueOf(TopicMetadata topic, IEnumerable<SystemLeader> leaders, IEnumerable<ReaderObservation> readers)
    {
        var known = (from partition in KafkaTopics.PartitionsOf(topic).Where(logs.Ranges.ContainsKey)
                     let range = logs.Ranges[partition]
                     let first = logs.ProbeAt(partition, range.Low)
                     select (Id: partition.Partition.Value, Depth: range.High - (first?.Offset ?? range.Low), first?.Time)).ToList();
        var behind = readers.SelectMany(reader => reader.Parts).ToLookup(part => part.Partition, part => part.End - part.Position);
        var rejecting = leaders.Where(leader => leader.RejectsWrites is not null).MaxBy(leader => SystemStates.Rank(leader.State));
        var state = rejecting?.State ?? (known.Count > 0 && KafkaTopics.PartitionsOf(topic).All(logs.IsCurrent) ? SystemStates.Ok : SystemStates.Unknown);
        long? depth = known is [] ? null : known.Sum(each => each.Depth);
        var caveats = new[] { depth > 0 && !readers.Any() ? SystemCaveats.NoGroup : null, logs.IsDenied(topic.Topic) ? SystemCaveats.ReadDenied : null };
        var counts = new SystemQueue(topic.Topic, "topic", state, depth, known.Min(each => each.Time), topic.Partitions.Count)
        {
            IsAtMost = depth > 0,
            Backlog = known is [] ? null : known.Sum(each => Math.Min(behind[each.Id].Append(0).Max(), each.Depth)),
            Unreplayed = replays.CountOf(topic),
            RejectsWrites = rejecting?.RejectsWrites,
            Caveats = caveats.OfType<string>().ToList() is [_, ..] some ? some : null,
        };
        return new(counts)
        {
            Appended = EndsOf(topic) is [_, ..] ends ? ends.Aggregate((sum, end) => unchecked(sum + end)) : null,
            Generation = logs.GenerationOf(topic.Topic),
            AppendedAt = _readAt.TryGetValue(topic.Topic, out var readAt) ? readAt : null,
        };
    }
}
