namespace Quorate.Core.Raft;

/// <summary>
/// Derives how long a node tolerates silence from the gaps between messages that it has observed, as an accrual failure
/// detector does. Collector pauses, snapshots and a busy CPU stall a healthy process, and an election would only add
/// to its load.
/// </summary>
/// <remarks>
/// The measure is the longest recent gap. A mean and a deviation would hide a pause among the thousands of appends
/// that a busy leader sends each second.
/// </remarks>
/// <param name="timeoutMs">The shortest election timeout.</param>
/// <param name="maxGraceMs">The most that is added to a timeout.</param>
internal sealed class Patience(long timeoutMs, long maxGraceMs)
{
    /// <summary>Pauses vary, so the next one may be this many times as long as the longest so far.</summary>
    internal const int Margin = 4;

    /// <summary>A gap counts for the rest of its period and for the next one.</summary>
    internal const long PeriodMs = 30_000;

    private long _period;
    private long _longestMs;
    private long _previousLongestMs;

    /// <summary>Records a silence that has just ended with a message of the same term.</summary>
    public void Observe(long gapMs, long nowMs)
    {
        // A longer silence was an outage. Learning it would delay the response to the next one.
        if (gapMs > timeoutMs + maxGraceMs)
        {
            return;
        }

        Advance(nowMs);
        _longestMs = Math.Max(_longestMs, gapMs);
    }

    /// <summary>The time to add to the election timeout, or to the interval of the leader's quorum check.</summary>
    public long GraceMs(long nowMs)
    {
        Advance(nowMs);
        var longestMs = Math.Max(_longestMs, _previousLongestMs);
        return Math.Clamp((Margin * longestMs) - timeoutMs, 0, maxGraceMs);
    }

    private void Advance(long nowMs)
    {
        var period = nowMs / PeriodMs;
        if (period == _period)
        {
            return;
        }

        _previousLongestMs = period == _period + 1 ? _longestMs : 0;
        _longestMs = 0;
        _period = period;
    }
}
