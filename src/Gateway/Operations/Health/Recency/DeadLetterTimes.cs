using Quorate.Core.StateMachine.Queues;

namespace Quorate.Gateway.Health;

/// <summary>Reads when the dead letters of each queue died. They are ordered by id, so each change reads all of them.</summary>
internal sealed class DeadLetterTimes
{
    private readonly Dictionary<string, (Version Version, FailureTimes? Times)> _queues = [];

    /// <summary>Call it while the queue cannot change.</summary>
    /// <returns>Null if the queue has no dead letter.</returns>
    public FailureTimes? Of(MessageQueue queue)
    {
        if (queue.Dead == 0)
        {
            return null;
        }

        var version = new Version(queue.CreatedAt.UnixMs, queue.Dead, queue.Counters.DeadLettered);
        if (!_queues.TryGetValue(queue.Name, out var known) || known.Version != version)
        {
            var seconds = queue.Browse(MessageState.Dead).CountBy(message => message.Since.UnixMs / 1000);
            known = (version, FailureTimes.Of(seconds.Select(second => new FailureSecond(second.Key, second.Value))));
            _queues[queue.Name] = known;
        }

        return known.Times;
    }

    public void KeepOnly(IEnumerable<string> queues)
    {
        foreach (var gone in _queues.Keys.Except(queues).ToList())
        {
            _queues.Remove(gone);
        }
    }

    private readonly record struct Version(long CreatedAt, long Dead, long Ever);
}
