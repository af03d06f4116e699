using System.Collections.Concurrent;
using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;
using Commits = System.Collections.Generic.Dictionary<string, System.Collections.Generic.Dictionary<Confluent.Kafka.TopicPartition, long>>;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>A group as of its last poll.</summary>
/// <param name="Description">Null if it could not be read.</param>
internal sealed record PolledGroup(string Name, KafkaGroup? Description, Dictionary<TopicPartition, long> Commits)
{
    /// <summary>The commits that have not moved since the previous poll, or that it did not have.</summary>
    public List<KeyValuePair<TopicPartition, long>> Unmoved { get; init; } = [];

    /// <summary>When a poll last found each commit changed while the group had no members.</summary>
    public Dictionary<TopicPartition, DateTimeOffset> MovedAt { get; init; } = [];

    /// <summary>Null until the offsets of its topics have been read. The same rows are repeated until its next poll.</summary>
    public ReaderObservation[]? Rows { get; set; }

    /// <summary>
    /// Whether the group has had commits, or has internal topics of Kafka Streams. The client library does not report
    /// the type of a group, so nothing else tells a Streams group without commits from a share group.
    /// </summary>
    public bool UsesOffsets { get; init; }

    /// <summary>Whether the broker reports neither members nor commits, as for a share group.</summary>
    public bool IsUnsupported => Description is { Members: null } && Commits.Count == 0 && !UsesOffsets;

    public IEnumerable<string> Topics => Commits.Keys.Select(partition => partition.Topic).Union(Description?.Topics ?? []);
}

/// <summary>Polls consumer groups in turns. A group that is no longer listed is polled for as long as it has rows.</summary>
/// <param name="configured">The option <c>groups</c>.</param>
internal sealed class GroupPoller(KafkaClient kafka, KafkaGroups groups, BrokerPoller brokers, string[] configured)
{
    private const int GroupsPerReading = 500;
    private const int GroupsPerCall = 50;
    private const int MinGroupsPerCall = 5;

    private readonly ConcurrentDictionary<string, PolledGroup> _known = [];
    private string _last = "";
    private bool _canDescribe;

    /// <summary>The groups of the last poll. All commits of any other group are new.</summary>
    private Dictionary<string, KafkaGroup>? _listed;

    public IEnumerable<PolledGroup> All => _known.Values;

    /// <summary>Whether the last poll listed the group of replays; null if it could not list groups.</summary>
    public bool? HasListedReplays => _listed?.ContainsKey(ReplayCheckpoints.Group);

    /// <summary>The time of the first poll; null before it.</summary>
    public DateTimeOffset? Since { get; private set; }

    private bool NeedsPartitions => kafka.IsOld || kafka.SimulatedGroups is not null;

    /// <inheritdoc cref="PolledGroup.UsesOffsets"/>
    public bool UsesOffsets(string group) => _known.GetValueOrDefault(group)?.UsesOffsets == true;

    /// <summary>When the current commits of a group were first seen, if they have changed while it had no members.</summary>
    public Dictionary<TopicPartition, DateTimeOffset> MovesOf(
        string group, Dictionary<TopicPartition, long> commits, DateTimeOffset now)
    {
        Dictionary<TopicPartition, DateTimeOffset> moves = [];

        // Members commit once more when they leave.
        var before = _known.GetValueOrDefault(group) ?? (_listed?.ContainsKey(group) == false ? new(group, null, []) : null);
        if (before is null || before.Description?.Members > 0)
        {
            return moves;
        }

        foreach (var (partition, offset) in commits)
        {
            if (before.Commits.GetValueOrDefault(partition, -1) != offset)
            {
                moves[partition] = now;
            }
            else if (before.MovedAt.TryGetValue(partition, out var at))
            {
                moves[partition] = at;
            }
        }

        return moves;
    }

    public async Task ReadAsync(Reading reading, IEnumerable<TopicMetadata> topics)
    {
        // The list waits for every broker, and fails without one.
        var listed = brokers.Silent.Count > 0 ? null : await reading.OrGapAsync(groups.ListAsync());
        var names = All.Where(group => listed is null || group.Rows is not []).Select(group => group.Name)
            .Union(configured).Union(listed?.Keys.AsEnumerable() ?? []).Except([ReplayCheckpoints.Group])
            .Order(StringComparer.Ordinal).ToList();
        _known.Keys.Except(names).ToList().ForEach(name => _known.TryRemove(name, out _));

        // Brokers that cannot list groups also need the partitions to be named.
        var all = topics.SelectMany(KafkaTopics.PartitionsOf).ToList();
        var named = NeedsPartitions || (listed is null && all.Count <= KafkaTopics.PartitionsPerRequest) ? all : null;
        var turn = all is [] ? names : Budget.InTurn(names, GroupsPerReading, ref _last);
        var commits = all is [] ? [] : await ReadCommitsAsync(reading, turn.FindAll(CanBeRead), named);

        // librdkafka aborts if a coordinator does not implement a request. A broker that can list groups can also describe them.
        _canDescribe |= listed is not null;
        var described = _canDescribe ? await DescribeAsync(reading, listed, commits.Keys) : [];
        var internals = topics.Select(topic => topic.Topic).Where(KafkaTopics.IsOfStreams).ToList();
        foreach (var name in turn)
        {
            var before = _known.GetValueOrDefault(name) ?? new(name, null, []);
            var description = listed?.GetValueOrDefault(name) is { Members: not null } classic ? classic : described.GetValueOrDefault(name);
            _known[name] = commits.TryGetValue(name, out var offsets) && (offsets.Count > 0 || description is not null)
                ? new(name, description, offsets)
                {
                    Unmoved = [.. offsets.Where(it => before.Commits.GetValueOrDefault(it.Key, it.Value) == it.Value)],
                    MovedAt = MovesOf(name, offsets, reading.At),
                    UsesOffsets = offsets.Count > 0 || before.UsesOffsets
                        || (description is { Members: null } && OwnsStreamsTopic(name, names, internals)),
                }
                : before with { Rows = Array.ConvertAll(before.Rows ?? [], row => row.AsUnread()) };
        }

        _listed = listed;
        Since ??= reading.At;
        reading.GapIf(_known.Count < names.Count, SystemFacets.Lag, $"Only {_known.Count} of {names.Count} consumer groups have been read so far.");
        reading.GapIf(
            described.Any(each => each.Value.Members > 0 && listed?.ContainsKey(each.Key) == false),
            "ListGroups", "A broker did not list its groups, so some groups may be missing.");
    }

    /// <summary>
    /// Reads again the commits that the start of a log has just passed. A Streams application deletes what it has
    /// committed, so only a commit that is read after the start shows a loss.
    /// </summary>
    public async Task ConfirmLossesAsync(Reading reading, List<PolledGroup> polled, LogPoller logs)
    {
        var passed = polled.FindAll(group => group.Commits.Any(commit => logs.HasJustPassed(commit.Key, commit.Value)));
        var partitions = passed.SelectMany(group => group.Commits.Keys).Distinct().ToList();
        var again = await ReadCommitsAsync(reading, passed.ConvertAll(group => group.Name), NeedsPartitions ? partitions : null);
        foreach (var group in passed)
        {
            foreach (var (partition, commit) in group.Commits.Where(each => logs.HasJustPassed(each.Key, each.Value)).ToList())
            {
                // The end is older than the new commit. Without a new commit, the next poll decides.
                var range = logs.Ranges[partition];
                var current = again.GetValueOrDefault(group.Name)?.GetValueOrDefault(partition, commit) ?? range.Low;
                group.Commits[partition] = Math.Min(current, range.High);
            }
        }
    }

    private static bool OwnsStreamsTopic(string group, List<string> groups, List<string> internals) => internals
        .Where(topic => topic.StartsWith(group, StringComparison.Ordinal))
        .Any(topic => StreamsApplications.OwnerOf(topic, groups) == group);

    /// <summary>A group whose coordinator does not respond would end the turn of all further groups.</summary>
    private bool CanBeRead(string group) =>
        _known.GetValueOrDefault(group)?.Description?.Coordinator is not { } id || !brokers.Silent.Contains(id);

    private async Task<Dictionary<string, KafkaGroup>> DescribeAsync(
        Reading reading, Dictionary<string, KafkaGroup>? listed, IEnumerable<string> names)
    {
        List<KeyValuePair<string, KafkaGroup>> described = [];
        foreach (var batch in names.Chunk(GroupsPerCall))
        {
            var found = await reading.OrGapAsync(groups.DescribeMissingAsync(listed, batch));
            if (found is null)
            {
                break;
            }

            described.AddRange(found);
        }

        return described.ToDictionary();
    }

    private async Task<Commits> ReadCommitsAsync(Reading reading, List<string> turn, List<TopicPartition>? named)
    {
        var read = new Commits();
        foreach (var batch in turn.Chunk(GroupsPerCall))
        {
            // A batch fails as a whole. Single requests then show which group failed, and why.
            var together = batch.Length < MinGroupsPerCall ? null : await new Reading(reading.At).OrGapAsync(groups.CommitsAsync(batch, named));
            foreach (var (group, commits) in together ?? [])
            {
                read[group] = commits;
            }

            var isResponsive = together is not null || await TryReadEachAsync(reading, batch, named, read);
            if (!isResponsive)
            {
                break;
            }
        }

        return read;
    }

    /// <returns>False if a coordinator did not respond.</returns>
    private async Task<bool> TryReadEachAsync(Reading reading, string[] batch, List<TopicPartition>? named, Commits read)
    {
        foreach (var group in batch)
        {
            var asked = groups.CommitsAsync(group, named);
            if (await reading.OrGapAsync(asked) is { } commits)
            {
                read[group] = commits;
            }
            else if (asked.Exception?.InnerException is SystemFailure { Gap.IsDenied: false })
            {
                // Each further group might take as long to fail.
                _last = group;
                return false;
            }
        }

        return true;
    }
}
