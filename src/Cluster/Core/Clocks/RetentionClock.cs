namespace Quorate.Core.Clocks;

/// <summary>
/// The time by which data is deleted for its age. A wrong wall clock can delay that deletion, but cannot bring it
/// forward.
/// <para>
/// It is never ahead of the wall clock, and otherwise advances by monotonic time. A forward step of the wall clock,
/// which downtime also is, counts only after it has lasted for the retention period. By then, all data from before the
/// step has really reached that age. Data is therefore deleted at most two periods of running time late.
/// </para>
/// </summary>
/// <param name="NowMs">In Unix milliseconds. Data that is one retention period older can be deleted.</param>
/// <param name="CandidateMs">The same time, if it had followed the wall clock when the wait began.</param>
/// <param name="WaitedMs">The monotonic time since then.</param>
public readonly record struct RetentionClock(long NowMs, long CandidateMs, long WaitedMs)
{
    public static RetentionClock At(long unixMs) => new(unixMs, unixMs, 0);

    /// <param name="wallMs">The wall clock, which can be wrong.</param>
    /// <param name="elapsedMs">
    /// The monotonic time since the previous call. It may be too low, but never too high.
    /// </param>
    /// <param name="keptMs">The retention period.</param>
    public RetentionClock Advance(long wallMs, long elapsedMs, long keptMs)
    {
        var candidate = Math.Min(CandidateMs + elapsedMs, wallMs);
        if (WaitedMs + elapsedMs >= keptMs)
        {
            return new(candidate, wallMs, 0);
        }

        return new(Math.Min(NowMs + elapsedMs, wallMs), candidate, WaitedMs + elapsedMs);
    }
}
