namespace Quorate.Node.Access;

/// <summary>
/// A client without requests has nothing to expire or retry, so it sweeps only to check the membership. Call these with the gate held.
/// </summary>
public sealed partial class ClusterClient
{
    private bool _isIdle;

    private void ResumeSweeps()
    {
        if (_isIdle)
        {
            _isIdle = false;
            _sweeper.Change(SweepInterval, SweepInterval);
        }
    }

    private void SlowSweepsIfIdle()
    {
        if (!_isIdle && _pending.Count + _waiting.Count + _unconfirmed.Count + _confirming.Count + _confirmed.Count == 0)
        {
            _isIdle = true;

            // At multiples of the interval, when other timers of the process are due too.
            _sweeper.Change(MembersInterval - TimeSpan.FromMilliseconds(Environment.TickCount64 % (long)MembersInterval.TotalMilliseconds), MembersInterval);
        }
    }
}
