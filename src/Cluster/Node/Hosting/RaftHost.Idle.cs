namespace Quorate.Node.Hosting;

/// <summary>
/// An idle node sleeps through the ticks that only advance counters, and reports them at the start of its next round. Raft sees the same sequence of ticks
/// and inputs as if the node had woken for each tick. Call these methods only with the turn.
/// </summary>
public sealed partial class RaftHost
{
    /// <summary>Bounds the delay of the checks in <see cref="RaftEngine.OnTick"/> when heartbeats are rare.</summary>
    private const int MaxIdleTicks = 11;

    private static readonly Action<RaftNode> Nothing = _ => { };

    private int _idleTicks;
    private long _loopWakesAt;

    private long NextActiveTick => _nextTick + (_idleTicks * _tick);

    private void PassIdleTicks()
    {
        var late = _idleTicks == 0 ? 0 : TicksLate();
        var passed = Math.Min(late, _idleTicks);
        for (var i = 1; i <= passed; i++)
        {
            // The engine's own checks run once, with the last tick that is due.
            if (i == late)
            {
                _engine.OnTick(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), NowUs);
            }
            else
            {
                _engine.Node.Tick();
            }
        }

        _nextTick += passed * _tick;
    }

    private void PlanIdleTicks()
    {
        var node = _engine.Node;
        var ticks = _status.AppliedIndex == node.LastIndex && _status.CommitIndex == node.LastIndex ? Math.Min(node.IdleTicks, MaxIdleTicks) : 0;
        var isLeaseEnding = ticks > 0 && node.Role == RaftRole.Leader && NextDue is { } due && due < node.Lease.AddMs((ticks + 1) * _options.Raft.TickMs);
        _idleTicks = isLeaseEnding ? 0 : ticks;
        if (Thread.CurrentThread == _loop)
        {
            _loopWakesAt = NextActiveTick;
        }
        else if (NextActiveTick < _loopWakesAt)
        {
            // Unlike a plain wake-up, an item also reaches a loop that is about to sleep.
            _inbox.Post(Nothing);
        }
    }
}
