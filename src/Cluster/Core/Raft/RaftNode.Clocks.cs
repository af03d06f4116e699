namespace Quorate.Core.Raft;

/// <summary>
/// The two times that a leader stamps its entries with: hybrid logical time for people and other regions, from the wall clocks of a
/// majority, and lease time for whatever ends after a while, from a stopwatch.
/// </summary>
public sealed partial class RaftNode
{
    /// <summary>
    /// After a smaller correction of the clocks, the time of entries stands still until they have caught up.
    /// </summary>
    internal const long MaxStandstillMs = 10_000;

    private readonly MajorityClock _clocks = new();
    private readonly LeaseClock _lease;

    private long _wallMs;
    private long _stopwatchUs;

    private long StopwatchMs => _stopwatchUs / 1000;

    /// <summary>What lease time is now, on a leader; elsewhere what the log knows of it.</summary>
    public LeaseTime Lease => Role == RaftRole.Leader ? NextLease() : _log.LastLease;

    /// <summary>What lease time it was at the last entry: all that is left of it when every node stops at once.</summary>
    public LeaseTime LastLease => _log.LastLease;

    /// <summary>On a leader: how far its own wall clock is ahead of a majority's; null when it is not known.</summary>
    public long? ClockAheadMs => Role == RaftRole.Leader ? _clocks.AheadMs(Id) : null;

    /// <summary>Whether every member applies an entry that is dated before its predecessor.</summary>
    public bool CanTurnTimeBack { get; set; }

    /// <summary>
    /// On a leader: whether the next entry returns to the time of a majority's clocks, which have been corrected. Lease
    /// time is never ahead of the true time, so a clock that is behind it is wrong, and is not followed.
    /// </summary>
    public bool TurnsTimeBack => CanTurnTimeBack && _clocks.IsKnown
        && MajorityMs < _log.LastTime.UnixMs - MaxStandstillMs
        && MajorityMs > _log.LastLease.Ms - MaxStandstillMs;

    private long MajorityMs => _clocks.Within(_wallMs, StopwatchMs);

    /// <summary>Tells the clocks. Only a leader uses them, to stamp entries.</summary>
    /// <param name="unixMs">The wall clock, in milliseconds since 1970-01-01 UTC; it need not be right nor monotonic.</param>
    /// <param name="stopwatchUs">Microseconds since some moment; never goes back.</param>
    public void ObserveTime(long unixMs, long stopwatchUs)
    {
        _wallMs = unixMs;
        ObserveStopwatch(stopwatchUs);
        _clocks.Hear(Id, unixMs, StopwatchMs);
    }

    /// <summary>Tells the stopwatch alone. To be called before each proposal: what it begins must not begin before it was asked for.</summary>
    public void ObserveStopwatch(long stopwatchUs)
    {
        _stopwatchUs = stopwatchUs;
        if (Role == RaftRole.Leader)
        {
            _lease.Observe(stopwatchUs);
        }
    }

    private void HearClock(NodeId node, MemberReport report) => _clocks.Hear(node, report.WallMs, StopwatchMs);

    private void BeginClocks()
    {
        _clocks.Settle(Membership);
        var isFirst = _log.LastTime == HlcTimestamp.Zero;
        _lease.Begin(isFirst ? LeaseTime.FromMs(NextTime().UnixMs) : _log.LastLease, _log.LastTerm);
    }

    private void EndClocks() => _lease.Hear(Term, Lease);

    private HlcTimestamp NextTime() =>
        HlcTimestamp.After(TurnsTimeBack ? HlcTimestamp.Zero : _log.LastTime, MajorityMs);

    private LeaseTime NextLease() => _config.Rules.NextLease(_lease.Now, _wallMs, _log.LastLease);
}
