namespace Quorate.Node.Hosting;

/// <summary>Detects that a node applies almost no entries. Keepalives and clock entries do not end the idle state. Not thread-safe.</summary>
internal sealed class IdleDetector(long nowMs)
{
    public const long PeriodMs = 2000;

    /// <summary>A period with this much log is busy.</summary>
    public const long BusyBytes = 2 << 10;

    private long _periodBegan = nowMs;
    private long _bytes;

    /// <summary>Counts applied entries, which may be none.</summary>
    /// <returns>True at the end of each idle period.</returns>
    public bool Observe(long bytes, long nowMs)
    {
        _bytes += bytes;
        var isBusy = _bytes >= BusyBytes;
        if (!isBusy && nowMs - _periodBegan < PeriodMs)
        {
            return false;
        }

        (_periodBegan, _bytes) = (nowMs, 0);
        return !isBusy;
    }
}
