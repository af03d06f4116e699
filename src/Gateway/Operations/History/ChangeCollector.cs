using Quorate.Core.StateMachine.Queues;
using Quorate.Server.Platform.Live;

namespace Quorate.Gateway.Operations.History;

/// <summary>Puts into words what happens too often for the timeline: changes of keys and queues. Every method is called with the mirror locked.</summary>
internal sealed class ChangeCollector
{
    /// <summary>Keys that are named in one minute, each once for being written and once for being gone.</summary>
    private const int KeysPerMinute = 300;

    private readonly HashSet<(string Key, bool Exists)> _named = [];
    private readonly Dictionary<string, (HlcTimestamp First, HlcTimestamp Last)> _touched = [];
    private Dictionary<string, QueueMark>? _queues;
    private List<EventView> _changes = [];
    private long _minute;
    private long _unnamed;

    public void Note(MirrorChange change)
    {
        for (var i = 0; i < change.Events.Count; i++)
        {
            if (change.Events[i] is StateEvent.KvChanged key)
            {
                Note(key, change.Times[i]);
            }
            else if (change.Events[i] is StateEvent.QueueChanged queue)
            {
                _touched[queue.Name] = (_touched.TryGetValue(queue.Name, out var times) ? times.First : change.Times[i], change.Times[i]);
            }
        }
    }

    /// <summary>What changed since the last call. Queues are compared from the first call on.</summary>
    public List<EventView> Take(ClusterState state)
    {
        _queues ??= state.Queues.Range("").ToDictionary(queue => queue.Name, MarkOf);
        foreach (var (name, (first, last)) in _touched)
        {
            _queues.Remove(name, out var before);
            var now = state.Queues.Get(name) is { } queue ? _queues[name] = MarkOf(queue) : null;

            // Gateways look at different moments. Where the entry that did it is not known, they agree on its minute.
            var minute = HlcTimestamp.FromUnixMs(last.UnixMs / 60_000 * 60_000);
            if (now?.Settings != before?.Settings)
            {
                var (at, code) = now is null ? (last, "queue.deleted") : before is null ? (first, "queue.created") : (minute, "queue.reconfigured");
                Add(at, "system.queue.changed", name, CodedMessage.Of(code, ("queue", name)));
            }

            if (now?.DeadLettered > (before?.DeadLettered ?? 0))
            {
                Add(minute, "system.queue.dead", name, CodedMessage.Of("queue.dead_letters", ("queue", name)));
            }
        }

        _touched.Clear();
        (var taken, _changes) = (_changes, []);
        return taken;
    }

    private static QueueMark MarkOf(MessageQueue queue) => new(queue.Settings, queue.Counters.DeadLettered);

    private void Note(StateEvent.KvChanged key, HlcTimestamp at)
    {
        if (at.UnixMs / 60_000 is var minute && minute != _minute)
        {
            (_minute, _unnamed) = (minute, 0);
            _named.Clear();
        }

        if (_named.Count < KeysPerMinute)
        {
            if (_named.Add((key.Key, key.Item is not null)))
            {
                var code = key.Item is null ? "key.removed" : "key.written";
                Add(at, "system.key.changed", key.Key, CodedMessage.Of(code, ("key", key.Key), ("reason", key.Reason)));
            }
        }
        else if (_unnamed++ == 0)
        {
            Add(at, "system.key.changed", null, CodedMessage.Of("key.more_changed"));
        }
    }

    private void Add(HlcTimestamp at, string topic, string? subject, CodedMessage message) =>
        _changes.Add(message.ToEvent(Times.Of(at), topic, Notice.Info, subject));

    private sealed record QueueMark(QueueSettings Settings, long DeadLettered);
}
