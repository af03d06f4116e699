using Quorate.Core.StateMachine.Events;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Primitives.Events;

/// <summary>An event of local scope.</summary>
/// <param name="Number">Counted by this gateway, from 1.</param>
public sealed record LocalEvent(
    long Number, DateTimeOffset At, string Topic, string? From, ReadOnlyMemory<byte> Payload, string? Reason);

/// <summary>
/// What of the event bus belongs to one gateway: events of local scope, a few of them kept so that they can be handed on in steps, and
/// the count of subscribers and deliveries. Events of the cluster are in the replicated state.
/// </summary>
public sealed class EventBus(ClusterClient cluster, ChangeFeed feed, TimeProvider time)
{
    /// <summary>Local events kept for subscribers who read in larger steps.</summary>
    private const int KeptLocal = 1000;

    /// <summary>All copies of one event must fit.</summary>
    private const long KeptLocalBytes = ClusterState.MaxWorkBytes;

    private readonly ClusterClient _cluster = cluster;
    private readonly Queue<LocalEvent> _local = new();
    private readonly Lock _gate = new();
    private long _localBytes;
    private long _published;
    private long _delivered;
    private int _subscribers;

    /// <summary>The subscribers of the live feed, by the literal beginning of their patterns.</summary>
    internal PrefixWatchers Watchers { get; } = WatchersOf(cluster);

    /// <summary>The newest local event's number.</summary>
    public long LastLocal { get; private set; }

    /// <summary>Local events published, forwarded ones not counted.</summary>
    public long Published => Interlocked.Read(ref _published);

    public long Delivered => Interlocked.Read(ref _delivered);

    public int Subscribers => Volatile.Read(ref _subscribers);

    /// <summary>Publishes an event to those who listen at this gateway, by the routing rules of the cluster.</summary>
    /// <returns>The topics it went to.</returns>
    public IReadOnlyList<string> PublishLocal(string topic, ReadOnlyMemory<byte> payload, string? reason)
    {
        var targets = _cluster.Peek(state => state.Events.Routing).TargetsOf(topic);
        lock (_gate)
        {
            foreach (var target in targets)
            {
                _local.Enqueue(new LocalEvent(++LastLocal, time.GetUtcNow(), target, target == topic ? null : topic, payload, reason));
                _localBytes += payload.Length;
                while (_local.Count > KeptLocal || (_localBytes > KeptLocalBytes && _local.Count > 1))
                {
                    _localBytes -= _local.Dequeue().Payload.Length;
                }
            }
        }

        Interlocked.Increment(ref _published);
        foreach (var target in targets)
        {
            Watchers.Wake(target);
        }

        feed.Changed.Beat();
        return targets;
    }

    /// <summary>
    /// Local events after a number, as far as they are kept, oldest first; and the number to continue after.
    /// </summary>
    public (IReadOnlyList<LocalEvent> Events, long Last) LocalAfter(long number, string pattern)
    {
        lock (_gate)
        {
            if (number == LastLocal)
            {
                return ([], number);
            }

            var budget = new PageBudget();
            var matching = _local.Where(item => item.Number > number && TopicPattern.Matches(pattern, item.Topic));
            var events = budget.Take(matching, item => item.Payload.Length);
            return (events, budget.IsSpent ? events[^1].Number : LastLocal);
        }
    }

    public void Joined() => Interlocked.Increment(ref _subscribers);

    public void Left() => Interlocked.Decrement(ref _subscribers);

    public void Deliver(int events) => Interlocked.Add(ref _delivered, events);

    private static PrefixWatchers WatchersOf(ClusterClient source)
    {
        var watchers = new PrefixWatchers(BusTopic.Quiet);
        source.Changed += change => watchers.Note(change, change.State.Events.LastSequence, item => (item as StateEvent.EventPublished)?.Event.Topic);
        return watchers;
    }
}
