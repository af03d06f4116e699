using Quorate.Node.Hosting;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Primitives.Kv;

/// <summary>
/// Every single change of the keys with a prefix (<see cref="KvWatch"/>), where <see cref="KvTopic"/> tells only what keys hold in the
/// end. Where not all changes are known any more it says so, and begins anew with a snapshot.
/// </summary>
/// <remarks>One instance serves one subscriber.</remarks>
public sealed class KvWatchTopic(string name, string prefix, ClusterClient cluster, KvChangeLog log) : ITopic, IReplicatedTopic, ISelectiveTopic
{
    private const int ShownItems = 1000;

    private readonly KvWatch _watch = new(prefix, log);
    private PrefixWatchers.Watcher? _watcher;

    /// <summary>Null if no live feed follows the topic.</summary>
    internal PrefixWatchers? Watchers { get; init; }

    public string Name => name;

    public long Version => cluster.Peek(state => state.AppliedIndex.Value);

    public TopicRead Snapshot() => cluster.Peek(state =>
    {
        Idle(state.AppliedIndex.Value, state);
        return new TopicRead(state.AppliedIndex.Value, All(state), IsDelta: false);
    });

    public TopicRead? Since(long version) => cluster.Peek(state =>
    {
        var applied = state.AppliedIndex.Value;
        var from = UnchangedUntil(version);
        var step = _watch.Next(state, from) ?? (applied - version >= KvWatch.Quiet ? new KvWatchStep(applied, []) : null);
        var hasMore = step?.Version < applied || step is { HasMore: true };
        if (!hasMore)
        {
            Idle(step?.Version ?? version, state);
        }

        return step switch
        {
            null => null,
            { Changes: { } changes } => new TopicRead(step.Version, Delta(changes, state.Calendar), IsDelta: true) { HasMore = hasMore, From = new(from) },
            _ => new TopicRead(step.Version, All(state), IsDelta: false, Missed: 0),
        };
    });

    void ISelectiveTopic.WakeThrough(Pulse? subscriber) => _watcher = Watchers?.Replace(_watcher, prefix, subscriber);

    TopicPosition ISelectiveTopic.PositionAfter(long version) => new(UnchangedUntil(version));

    void ISelectiveTopic.Accept(TopicRead read)
    {
        if (_watcher is not null && !read.HasMore && !Watchers!.TryAdd(_watcher, read.Version))
        {
            _watcher.Subscriber.Beat();
        }
    }

    private long UnchangedUntil(long version) => _watcher is null ? version : Watchers!.UnchangedUntil(_watcher, version);

    private void Idle(long version, ClusterState state)
    {
        if (_watcher is not null)
        {
            Watchers!.Add(_watcher, version, state.AppliedIndex.Value);
        }
    }

    private KvWatchPayload All(ClusterState state)
    {
        var budget = new PageBudget();
        var views = state.Kv.Range(prefix).Select(item => KvViews.OfWatched(item, state.Calendar)).Take(ShownItems);
        var keys = budget.Take(views, key => key.Truncated ? 0 : key.Size);
        var total = keys.Count < ShownItems && !budget.IsSpent ? keys.Count : state.Kv.CountOf(prefix);
        return new KvWatchPayload(keys, total, []);
    }

    private static KvWatchPayload Delta(IReadOnlyList<StateEvent.KvChanged> changes, LeaseCalendar calendar) =>
        new([], 0, [.. changes.Select(change => KvViews.Of(change, calendar))]);
}
