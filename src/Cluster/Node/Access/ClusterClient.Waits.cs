namespace Quorate.Node.Access;

/// <summary>
/// Writes that wait in the replicated state for their answer. An owner that asks again for the lock that it waits for
/// waits with both requests as one, until the later of their limits; the one with the earlier limit is answered here when that is over.
/// </summary>
public sealed partial class ClusterClient
{
    internal Deadlines Deadlines { get; set; } = new();

    /// <summary>How long a request waits for a quorum.</summary>
    internal long TimeoutMs => (long)Deadlines.Of(_options.Timeout).TotalMilliseconds;

    private const int SpareWaitLimits = 1024;

    // Writes that were answered "waiting", by ticket.
    private readonly Dictionary<long, List<PendingWrite>> _waiting = [];

    // Tickets by the time at which to check their wait limits. A ticket that was answered stays until then, or until the queue is rebuilt.
    private readonly PriorityQueue<long, long> _waitLimits = new();
    private int _rebuildWaitLimitsAt = SpareWaitLimits;

    private void BeginWait(PendingWrite write, long ticket, long waitMs)
    {
        var now = Environment.TickCount64;
        write.WaitFor(ticket, (_mirror.Lease.AddMs(waitMs), now + waitMs), now + waitMs + TimeoutMs);
        if (!_waiting.TryGetValue(ticket, out var wait))
        {
            _waiting[ticket] = wait = [];
        }

        wait.Add(write);
        _waitLimits.Enqueue(ticket, write.Limit.Tick);
        if (_waitLimits.Count > _rebuildWaitLimitsAt)
        {
            _waitLimits.Clear();
            _waitLimits.EnqueueRange(_waiting.SelectMany(pair => pair.Value.Select(each => (pair.Key, each.Limit.Tick))));
            _rebuildWaitLimitsAt = (2 * _waitLimits.Count) + SpareWaitLimits;
        }
    }

    private void AnswerWaiting(long ticket, CommandResult result)
    {
        if (_waiting.Remove(ticket, out var wait))
        {
            wait.ForEach(write => write.Complete(result));
        }
    }

    private void ExpireWaits(long now)
    {
        while (_waitLimits.TryPeek(out var ticket, out var due) && due <= now)
        {
            _waitLimits.Dequeue();
            if (!_waiting.TryGetValue(ticket, out var wait))
            {
                continue;
            }

            foreach (var write in wait.Where(write => write.Limit.Tick <= now).ToArray())
            {
                if (write.Command is IWaitingCommand request && request.Waiting(_mirror, ticket) is var (until, refusal) && until > write.Limit.Time)
                {
                    // Another request of the owner waits for longer.
                    wait.Remove(write);
                    write.Complete(refusal);
                    GiveUp(write);
                }
                else if (write.Deadline <= now)
                {
                    // Only when nobody ends the waiting in time: without a quorum nothing expires.
                    wait.Remove(write);
                    write.Fail(new NoQuorumException(mayHaveHappened: true));
                    GiveUp(write);
                }
            }

            if (wait.Count == 0)
            {
                _waiting.Remove(ticket);
            }
            else if (wait.Exists(write => write.Limit.Tick <= now))
            {
                // The entry that ends the wait has not arrived yet.
                _waitLimits.Enqueue(ticket, now + 1);
            }
        }
    }
}
