using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Operations.Health.Recency;

/// <summary>
/// The latest wave of failures of one object, and what is usual for that object. It is a fold over the times of the
/// failures, so a gateway can continue from the value that another gateway has stored. Times are Unix seconds.
/// </summary>
/// <remarks>
/// A wave begins with the first failure after the earlier ones have stopped, or with a <see cref="FailureSurge"/>. All
/// later failures belong to it until the next wave begins. A trickle is therefore one wave. See ADR 43.
/// </remarks>
/// <param name="Count">The failures since the wave began.</param>
/// <param name="LastAt">The second of the last failure that was evaluated.</param>
/// <param name="LastCount">The failures that this second had then.</param>
internal sealed record FailureWave(long Since, long Count, long LastAt, long LastCount)
{
    /// <summary>The shortest time without a failure after which the failures have stopped.</summary>
    public const int MinQuiet = 300;

    private const int Hour = 3600;
    private const int Day = 24 * Hour;

    /// <summary>A longer pause is no part of a trickle.</summary>
    private const int MaxPause = 6 * Hour;

    /// <summary>The time over which the usual rate is taken, and within which a wave repeats an earlier one.</summary>
    private const int Horizon = 2 * Hour;

    /// <summary>After this many repetitions, a wave of the same size is usual, as for a job that cron starts.</summary>
    private const int UsualRepeats = 4;

    /// <summary>Whether the failures before the first known one can belong to the wave.</summary>
    public bool IsStartUnknown { get; init; }

    /// <summary>Whether some failures of the wave were not read.</summary>
    public bool IsAtLeast { get; init; }

    /// <summary>No surge can begin up to this second, because those failures have revealed this wave.</summary>
    public long FoundAt { get; init; } = Since;

    /// <summary>The longest recent time between two failures. It fades within days.</summary>
    public double Pause { get; init; }

    /// <summary>The usual rate is this many failures in <see cref="Span"/>. It begins as one in 4 minutes.</summary>
    public double Usual { get; init; } = 1;

    public double Span { get; init; } = 240;

    /// <summary>The waves in a row that have followed another within the horizon.</summary>
    public int Repeats { get; init; }

    /// <summary>The size of the largest of those waves.</summary>
    public long RepeatedCount { get; init; }

    public long RepeatedAt { get; init; } = Since;

    /// <summary>Evaluates the failures of an object for the first time.</summary>
    public static FailureWave Of(FailureTimes times, long now)
    {
        var last = times.Seconds[^1];
        if (now - last.At > Day)
        {
            return new(last.At, last.Count, last.At, last.Count) { IsStartUnknown = true };
        }

        // A source reads a bounded number of failures. If all of them are recent, they are part of one large wave.
        var first = times.Seconds[0];
        var wave = new FailureWave(first.At, first.Count, first.At, first.Count)
        {
            IsStartUnknown = times.IsCut && now - first.At > HealthRules.Recently.TotalSeconds,
            IsAtLeast = times.IsCut,
        };
        return wave.Advance(times);
    }

    /// <summary>
    /// The time without a failure after which the next one is news. A few failures do not show a pace.
    /// </summary>
    public double Quiet() => Math.Clamp(Math.Max(10 * Pause, (double)Hour / Count), MinQuiet, Day);

    /// <summary>Evaluates the failures that came after <see cref="LastAt"/>.</summary>
    public FailureWave Advance(FailureTimes times)
    {
        var surges = new FailureSurge(times);
        var wave = this;
        for (var index = surges.IndexOf(wave.LastAt); index < times.Seconds.Count; index++)
        {
            wave = wave.Add(times.Seconds[index], surges);
        }

        // A worker's clock can lag, so a failure can be recorded under a second that was already evaluated.
        var count = Math.Max(wave.Count, surges.Count(wave.Since, wave.LastAt + 1));

        // If no known failure remains, as after a restart, the library can have trimmed unknown ones too.
        var first = times.Seconds[0].At;
        var missingUntil = LastAt < first ? Math.Max(first, times.MissingUntil ?? 0) : times.MissingUntil;
        return wave with { Count = count, IsAtLeast = wave.IsAtLeast || missingUntil >= wave.Since };
    }

    private FailureWave Add(FailureSecond second, FailureSurge surges)
    {
        var gap = second.At - LastAt;
        var added = gap == 0 ? second.Count - LastCount : second.Count;
        if (added <= 0)
        {
            return this;
        }

        // An operator has retried or deleted the whole wave, and older failures remain.
        var wasRemoved = surges.Count(Since, second.At) == 0 && surges.Count(long.MinValue, Since) > 0 && gap > 0;
        var hasStopped = gap >= Quiet();
        var next = Learn(second, added, hasStopped, surges);
        if (hasStopped || wasRemoved)
        {
            return next.Begin(second.At, second.Count);
        }

        next = next with { Count = Count + added };
        if (surges.Find(next, usualRate: Usual / Span) is not { } surge)
        {
            return next;
        }

        if (next.Repeats >= UsualRepeats && surge.Count < FailureSurge.Growth * RepeatedCount)
        {
            return next with { RepeatedAt = second.At };
        }

        return (next with { Count = next.Count - surge.Count }).Begin(surge.At, surge.Count);
    }

    private FailureWave Learn(FailureSecond second, long added, bool hasStopped, FailureSurge surges)
    {
        var gap = second.At - LastAt;
        var repeats = second.At - RepeatedAt > Horizon ? 0 : Repeats;
        var pause = Pause * Math.Exp(-(double)gap / Day);

        // The time between two large waves says nothing about a pace, until they keep recurring.
        var isRoutine = Count < FailureSurge.MinCount || repeats >= UsualRepeats - 1;
        if (!hasStopped || (isRoutine && gap <= MaxPause))
        {
            pause = Math.Max(pause, gap);
        }

        // A minute counts only up to three times the usual rate, so that one wave does not hide the next.
        var room = (3 * 60 * Usual / Span) + 3 - surges.Count(second.At - 60, second.At);
        var fading = Math.Min(1, Horizon / (Span + gap));
        return this with
        {
            LastAt = second.At,
            LastCount = second.Count,
            Pause = Math.Round(pause, 3),
            Usual = (Usual + Math.Clamp(room, 0, added)) * fading,
            Span = Math.Min(Span + gap, Horizon),
            Repeats = repeats,
        };
    }

    private FailureWave Begin(long since, long count) => this with
    {
        Since = since,
        Count = count,
        FoundAt = LastAt,
        IsStartUnknown = false,
        IsAtLeast = false,
        Repeats = LastAt - RepeatedAt > Horizon ? 0 : Repeats + 1,
        RepeatedCount = Math.Max(Repeats == 0 ? 0 : RepeatedCount, Count),
        RepeatedAt = LastAt,
    };
}
