using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;
using Quorate.Server.Platform;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>What a consumer would read first from some offset. Compaction, transaction markers and aborted records leave offsets without a record.</summary>
/// <param name="Offset">The record's offset or, if there was none, the last stable offset at that time.</param>
internal sealed record Probe(DateTimeOffset ReadAt, long Offset, bool IsRecord, DateTimeOffset? Time = null);

/// <summary>Polls the offsets of partitions, and probes them at their starts and at the positions of groups.</summary>
internal sealed class LogPoller(KafkaClient kafka, KafkaTopics topics, BrokerPoller brokers)
{
    private const int UnmovedPerReading = 256;
    private const int ExpiredPerReading = 16;
    private const int OthersPerReading = 32;
    private const int BacklogFetches = 3;
    private const int BacklogsPerFetch = 64;

    /// <summary>Compaction removes a probed record without changing the partition's offsets.</summary>
    private static readonly TimeSpan ProbeMaxAge = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan FirstDenialPause = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LongestDenialPause = TimeSpan.FromHours(1);

    private readonly HashSet<TopicPartition> _unreadable = [];
    private readonly HashSet<string> _fetchedTopics = [];
    private Dictionary<TopicPartition, OffsetRange> _ranges = [];
    private Dictionary<(TopicPartition Partition, long Offset), Probe> _probes = [];
    private Dictionary<string, (int Count, long RetryAt)> _denials = [];
    private HashSet<(TopicPartition Partition, long Offset)> _deferred = [];
    private Dictionary<TopicPartition, OffsetRange> _previous = [];
    private Dictionary<(string Group, TopicPartition Partition), long> _backlogTurns = [];
    private ILookup<TopicPartition, Probe> _dated = Array.Empty<Probe>().ToLookup(_ => new TopicPartition("", 0));
    private Dictionary<string, int> _generations = [];
    private long _turn;
    private string _lastDecisive = "";
    private string _lastUnmoved = "";
    private string _lastOther = "";
    private string _lastExpired = "";

    /// <summary>When the last poll requested the ranges.</summary>
    public DateTimeOffset RangesReadAt { get; private set; }

    public bool HasTransactions => !kafka.IsOld;

    /// <summary>The last known offsets of each partition.</summary>
    public IReadOnlyDictionary<TopicPartition, OffsetRange> Ranges => _ranges;

    public bool IsCurrent(TopicPartition partition) => _ranges.ContainsKey(partition) && !_unreadable.Contains(partition);

    /// <summary>Whether the log's start can have passed an offset only after the previous poll.</summary>
    public bool HasJustPassed(TopicPartition partition, long offset) =>
        IsCurrent(partition) && offset < _ranges[partition].Low && offset >= _previous.GetValueOrDefault(partition).Low;

    public bool IsDenied(string topic) => _denials.ContainsKey(topic);

    /// <summary>Changes when a topic has lost its end or has another record at a probed offset, as if recreated.</summary>
    public int GenerationOf(string topic) => _generations.GetValueOrDefault(topic);

    public Probe? ProbeAt(TopicPartition partition, long offset) => _probes.GetValueOrDefault((partition, offset));

    /// <summary>The earliest time of a probed record after an offset. Many groups can then share one probe.</summary>
    public DateTimeOffset? TimeAfter(TopicPartition partition, long offset) =>
        _dated[partition].Where(probe => probe.Offset >= offset).Min(probe => probe.Time);

    /// <summary>Whether no committed record can be read from this offset.</summary>
    public bool IsDrained(TopicPartition partition, long offset) => (ProbeAt(partition, offset)?.Offset ?? offset) >= _ranges[partition].Stable;

    /// <summary>Whether an unmoved commit still waits for its probe, and no other probe has found a record after it.</summary>
    public bool IsDeferred(TopicPartition partition, long offset) => _deferred.Contains((partition, offset));

    public async Task ReadRangesAsync(Reading reading, Dictionary<string, TopicMetadata> all, IEnumerable<string> names)
    {
        var due = names.Where(all.ContainsKey).Select(name => all[name]).ToList();
        var existing = all.Values.SelectMany(KafkaTopics.PartitionsOf).ToHashSet();
        _ranges = _ranges.Where(range => existing.Contains(range.Key)).ToDictionary();
        _previous = _ranges.ToDictionary();
        _denials = _denials.Where(denial => all.ContainsKey(denial.Key)).ToDictionary();
        _fetchedTopics.IntersectWith(all.Keys);
        if (_denials.Keys.FirstOrDefault(_fetchedTopics.Contains) is { } denied)
        {
            var why = $"The Kafka principal is no longer authorized to Read '{denied}', so record times are unknown.";
            reading.AddLoss(new("Fetch", why, IsDenied: true));
        }

        _unreadable.IntersectWith(existing);
        _unreadable.UnionWith(due.SelectMany(KafkaTopics.PartitionsOf));
        var truncated = new HashSet<TopicPartition>();
        RangesReadAt = kafka.Time.GetUtcNow();
        foreach (var some in due.SelectMany(brokers.Readable).Chunk(KafkaTopics.PartitionsPerRequest))
        {
            foreach (var (partition, range) in await reading.OrGapAsync(topics.RangesAsync(some)) ?? [])
            {
                truncated.UnionWith(range.High < _ranges.GetValueOrDefault(partition).High ? [partition] : []);
                _ranges[partition] = range;
                _unreadable.Remove(partition);
            }
        }

        _probes = _probes.Where(probe => !truncated.Contains(probe.Key.Partition)).ToDictionary();
        _generations = _generations.Where(each => all.ContainsKey(each.Key)).ToDictionary();
        foreach (var partition in truncated)
        {
            _generations[partition.Topic] = GenerationOf(partition.Topic) + 1;
        }
    }

    public async Task ProbeAsync(Reading reading, IEnumerable<PolledGroup> groups)
    {
        var starts = _ranges.Select(range => (range.Key, range.Value.Low)).ToList();
        var kept = Places(groups.SelectMany(group => group.Commits)).Concat(starts).ToHashSet();
        _probes = _probes.Where(probe => kept.Contains(probe.Key)).ToDictionary();

        // A probe decides whether a group that does not move is stalled, so those come first. A fetch reads one place of each partition.
        // A record after the highest commit also decides for the lower ones.
        var polled = groups.Where(group => group.Rows is null).ToList();
        var unmoved = Places(polled.SelectMany(group => group.Unmoved).OrderByDescending(commit => commit.Value)).Where(LacksRecord).ToList();
        var turn = InTurn(DecisivePlaces(polled), UnmovedPerReading, ref _lastDecisive);
        turn.AddRange(InTurn(unmoved, UnmovedPerReading - turn.Count, ref _lastUnmoved));
        var expired = _probes.Where(probe => reading.At - probe.Value.ReadAt >= ProbeMaxAge).OrderBy(probe => probe.Value.ReadAt);
        turn.AddRange(InTurn(expired.Select(probe => probe.Key), ExpiredPerReading, ref _lastExpired));
        var others = starts.Concat(Places(polled.SelectMany(group => group.Commits)));
        turn.AddRange(InTurn(others.Where(LacksRecord), OthersPerReading, ref _lastOther));
        (turn, _deferred) = ([.. turn.DistinctBy(slice => slice.Partition)], []);
        var found = await FetchAsync(reading, turn);

        // Where probes fail, waiting for them would hide every stall.
        var hasTimedOut = turn.Count > 0 && found.Rest.Count == turn.Count && found.Errors.Count == 0;
        if (hasTimedOut)
        {
            var gap = Budget.TimeoutOf("Fetch");
            reading.Gaps.Add(gap);
            reading.Failures.Add(new("Fetch", gap));
        }

        var records = _probes.Where(probe => probe.Value.IsRecord).ToLookup(
            probe => probe.Key.Partition, probe => probe.Value.Offset);
        _deferred = hasTimedOut ? [] : [.. unmoved.Where(place => CanProbe(place.Partition, place.Offset)
            && !found.Errors.ContainsKey(place.Partition)
                && !records[place.Partition].Any(offset => offset >= place.Offset))];
        if (!hasTimedOut)
        {
            await ProbeBacklogsAsync(reading, groups, found);
        }

        _dated = _probes.ToLookup(probe => probe.Key.Partition, probe => probe.Value);
    }

    /// <summary>
    /// Only a timestamp shows the age of a backlog that predates the polls, and each commit needs a new one. Groups
    /// on the same partition need a fetch each, so they take turns.
    /// </summary>
    private async Task ProbeBacklogsAsync(Reading reading, IEnumerable<PolledGroup> groups, Fetched earlier)
    {
        var readers = groups.SelectMany(group => group.Commits.Keys, (group, partition) => (group.Name, partition));
        _backlogTurns = _backlogTurns.IntersectBy(readers, each => each.Key).ToDictionary();
        var backlogs = groups.Where(group => group.Rows is null)
            .SelectMany(group => group.Commits, (group, it) => (Reader: (group.Name, it.Key), it.Key, it.Value))
            .Where(each => !_previous.TryGetValue(each.Key, out var range) || each.Value < range.High)
            .Where(each => !earlier.Errors.ContainsKey(each.Key))
            .OrderBy(each => _backlogTurns.GetValueOrDefault(each.Reader)).ThenByDescending(each => each.Value).ToList();
        for (var fetch = 0; fetch < BacklogFetches; fetch++)
        {
            var due = backlogs.Where(each => ProbeAt(each.Key, each.Value) is null && CanProbe(each.Key, each.Value))
                .DistinctBy(each => each.Key).Take(BacklogsPerFetch).ToList();
            _turn++;
            foreach (var each in due)
            {
                _backlogTurns[each.Reader] = _turn;
            }

            var slices = due.ConvertAll(each => new Slice(each.Key, each.Value, _ranges[each.Key].Stable));
            var found = await FetchAsync(reading, slices);
            if (due.Count == 0 || found.Rest.Count > 0)
            {
                break;
            }
        }

        _deferred.RemoveWhere(_probes.ContainsKey);
    }

    private async Task<Fetched> FetchAsync(Reading reading, List<Slice> turn)
    {
        var found = await topics.FetchAsync(new(turn, turn.Count, AheadKiB: 1) { FirstOnly = true, OmitsData = true });
        foreach (var slice in turn.Except(found.Rest))
        {
            _denials.Remove(slice.Partition.Topic);
            _fetchedTopics.Add(slice.Partition.Topic);
            var earlier = ProbeAt(slice.Partition, slice.From);
            _probes[(slice.Partition, slice.From)] = found.Records.Find(record => record.Partition == slice.Partition) is { } first
                ? new(reading.At, first.Offset, IsRecord: true, first.Time())
                : new(reading.At, slice.End, IsRecord: false);
            var now = _probes[(slice.Partition, slice.From)];
            if (earlier is { IsRecord: true } && now.IsRecord && now.Offset == earlier.Offset && now.Time != earlier.Time)
            {
                _generations[slice.Partition.Topic] = GenerationOf(slice.Partition.Topic) + 1;
            }
        }

        foreach (var (partition, error) in found.Errors.DistinctBy(each => each.Key.Topic))
        {
            // Monitoring works without Read. A denial is a gap once, and afterwards a caveat of the topic's rows.
            reading.Gaps.UnionWith(IsDenied(partition.Topic) ? [] : [Budget.GapOf("Fetch", $"{partition.Topic}: {error.Reason}")]);
            if (error.Code == ErrorCode.TopicAuthorizationFailed)
            {
                var count = _denials.GetValueOrDefault(partition.Topic).Count;
                var pause = Backoff.After(count, FirstDenialPause, LongestDenialPause);
                _denials[partition.Topic] = (count + 1, kafka.Time.GetTickCount() + (long)pause.TotalMilliseconds);
            }
        }

        return found;
    }

    private IEnumerable<(TopicPartition Partition, long Offset)> Places(IEnumerable<KeyValuePair<TopicPartition, long>> commits) =>
        commits.Where(commit => _ranges.ContainsKey(commit.Key)).Select(commit => (commit.Key, commit.Value));

    /// <summary>One unread record proves that a group lags in a topic, so each row without such proof gets one probe first.</summary>
    private IEnumerable<(TopicPartition Partition, long Offset)> DecisivePlaces(List<PolledGroup> groups) =>
        from polled in groups
        from row in Places(polled.Unmoved).Where(place => CanProbe(place.Partition, place.Offset)).GroupBy(place => place.Partition.Topic)
        where row.All(LacksRecord)
        let place = row.MaxBy(each => _ranges[each.Partition].Stable - each.Offset)
        orderby place.Offset descending
        select place;

    private List<Slice> InTurn(IEnumerable<(TopicPartition Partition, long Offset)> places, int most, ref string last)
    {
        var due = places.Where(each => CanProbe(each.Partition, each.Offset)).DistinctBy(each => each.Partition)
            .ToDictionary(each => each.Partition.ToString(), each => new Slice(each.Partition, each.Offset, _ranges[each.Partition].Stable));
        return Budget.InTurn(due.Keys.Order(StringComparer.Ordinal), most, ref last).ConvertAll(name => due[name]);
    }

    private bool LacksRecord((TopicPartition Partition, long Offset) place) => _probes.GetValueOrDefault(place) is not { IsRecord: true };

    private bool CanProbe(TopicPartition partition, long offset) =>
        !kafka.IsOld && IsCurrent(partition) && offset >= _ranges[partition].Low && !IsDrained(partition, offset)
        && kafka.Time.GetTickCount() >= _denials.GetValueOrDefault(partition.Topic).RetryAt;
}
