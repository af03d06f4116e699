namespace Quorate.Node.Access;

/// <summary>The periodic work: it expires requests, and sends those again that were parked.</summary>
public sealed partial class ClusterClient
{
    private readonly Lock _sweeping = new();

    /// <summary>While a long entry holds the gate, each tick would block another thread of the pool.</summary>
    private void SweepAlone()
    {
        if (!_sweeping.TryEnter())
        {
            return;
        }

        try
        {
            Sweep();
        }
        finally
        {
            _sweeping.Exit();
        }
    }

    private void Sweep()
    {
        lock (_gate)
        {
            var now = Environment.TickCount64;
            RefuseBelowFloor(now);
            ExpireWrites(now);
            ExpireReads(now);
            SendParked();
            SlowSweepsIfIdle();
        }

        Flush();
        FollowMembers(Environment.TickCount64);
    }
}
