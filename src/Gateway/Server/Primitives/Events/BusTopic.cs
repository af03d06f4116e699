using Quorate.Core.StateMachine.Events;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Node.Hosting;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Primitives.Events;

/// <summary>
/// Events whose topic matches a pattern, one by one and in order. Its versions are the numbers of the cluster's events, so a
/// subscriber may resume at any gateway. Local events travel along: they have no number, and one that is away misses them.
/// One instance serves one subscriber.
/// </summary>
public sealed class BusTopic : ITopic, IReplicatedTopic, ISelectiveTopic, IDisposable
{
    private const int ShownEvents = 100;

    /// <summary>Events of one message, and the bytes of their payloads.</summary>
    private const int MaxEvents = 500;

    private const long MaxBytes = 1L << 20;

    /// <summary>After so many events without interest the subscriber is told how far it is, so that it can resume from there.</summary>
    internal const long Quiet = EventTable.KeptEvents / 4;

    private readonly string _pattern;
    private readonly ClusterClient _cluster;
    private readonly EventBus _bus;
    private PrefixWatchers.Watcher? _watcher;
    private long _local;

    public BusTopic(string name, string pattern, ClusterClient cluster, EventBus bus)
    {
        (Name, _pattern, _cluster, _bus) = (name, pattern, cluster, bus);
        _local = bus.LastLocal;
        bus.Joined();
    }

    public string Name { get; }

    public long Version => _cluster.Peek(state => state.Events.LastSequence);

    public TopicRead Snapshot() => _cluster.Peek(state => Idle(All(state, missed: null), 0, state)!);

    public TopicRead? Since(long version)
    {
        (var local, _local) = _bus.LocalAfter(_local, _pattern);
        var read = _cluster.Peek(state => Idle(Since(version, local, state), version, state));
        CountDeliveries(read);
        return read;
    }

    public void Dispose() => _bus.Left();

    long IReplicatedTopic.VersionAt(RestorePoint restore) => restore.EventPosition;

    // A pattern such as order.# also matches the topic order, so the prefix omits the last separator.
    void ISelectiveTopic.WakeThrough(Pulse? subscriber) =>
        _watcher = _bus.Watchers.Replace(_watcher, _pattern.Split('*', '#')[0].TrimEnd(TopicPattern.Separator), subscriber);

    TopicPosition ISelectiveTopic.PositionAfter(long version)
    {
        var (local, last) = _bus.LocalAfter(_local, _pattern);
        _local = local.Count == 0 ? last : _local;
        return PositionOf(version, local);
    }

    void ISelectiveTopic.Accept(TopicRead read)
    {
        // A read without local events may be older or newer than this subscriber's last look at them.
        _local = read.From is { Local: > 0 } ? read.LastLocal : _local;
        CountDeliveries(read);
        if (_watcher is not null && !read.HasMore && (!_bus.Watchers.TryAdd(_watcher, read.Version) || _bus.LastLocal != _local))
        {
            _watcher.Subscriber.Beat();
        }
    }

    private TopicPosition PositionOf(long version, IReadOnlyList<LocalEvent> local) =>
        new(_watcher is null ? version : _bus.Watchers.UnchangedUntil(_watcher, version), local is [var first, ..] ? first.Number : 0);

    private void CountDeliveries(TopicRead? read)
    {
        if (read is { IsDelta: true, Payload: BusPayload { Events.Count: var count } })
        {
            _bus.Deliver(count);
        }
    }

    /// <summary>Waits for the next matching event, unless there is more to read.</summary>
    private TopicRead? Idle(TopicRead? read, long version, ClusterState state)
    {
        if (_watcher is not null && read is not { HasMore: true })
        {
            _bus.Watchers.Add(_watcher, read?.Version ?? version, state.Events.LastSequence);
            if (_bus.LastLocal != _local)
            {
                // A local event was published during the read, when the watcher could not be woken.
                _watcher.Subscriber.Beat();
            }
        }

        return read;
    }

    private TopicRead? Since(long version, IReadOnlyList<LocalEvent> local, ClusterState state)
    {
        var events = state.Events;
        if (version > events.LastSequence)
        {
            return All(state, missed: 0);
        }

        var position = PositionOf(version, local);
        var from = position.Version;
        if (from < events.FirstSequence - 1)
        {
            return All(state, missed: events.FirstSequence - 1 - from);
        }

        var found = new List<BusEvent>();
        var (reached, bytes) = (from, 0L);
        foreach (var item in events.After(from))
        {
            if (found.Count >= MaxEvents || bytes >= MaxBytes)
            {
                break;
            }

            reached = item.Sequence;
            if (TopicPattern.Matches(_pattern, item.Topic))
            {
                found.Add(item);
                bytes += item.Payload.Length;
            }
        }

        return found.Count > 0 || local.Count > 0 || reached - version >= Quiet
            ? new TopicRead(reached, new BusPayload([.. found.Select(EventViews.Of), .. local.Select(EventViews.Of)]), IsDelta: true)
            {
                HasMore = reached < events.LastSequence,
                From = position,
                LastLocal = _local,
            }
            : null;
    }

    private TopicRead All(ClusterState state, long? missed)
    {
        var newest = state.Events.After(state.Events.FirstSequence - 1).Where(item => TopicPattern.Matches(_pattern, item.Topic)).TakeLast(ShownEvents);
        var shown = new PageBudget().Take(newest.Reverse(), item => item.Payload.Length);
        shown.Reverse();
        return new TopicRead(
            state.Events.LastSequence, new BusPayload([.. shown.Select(EventViews.Of)]), IsDelta: false, missed);
    }
}
