namespace Quorate.Server.Platform.Metrics;

/// <summary>The number of failures in one second.</summary>
/// <param name="At">Unix time in seconds.</param>
internal readonly record struct FailureSecond(long At, long Count);

/// <summary>
/// When the latest failures of one object happened: failed jobs, dead letters or failed runs. The value is immutable.
/// Its source keeps the instance while nothing changes, so that a rule evaluates it only once.
/// </summary>
/// <param name="Seconds">Oldest first, and never empty. The last one has the newest retained failure.</param>
internal sealed record FailureTimes(IReadOnlyList<FailureSecond> Seconds)
{
    public const int MaxSeconds = 1000;

    /// <summary>Whether the object retains failures before the first second.</summary>
    public bool IsCut { get; init; }

    /// <summary>
    /// Up to this second, failures can have been removed before they were read. Null if there is no sign of that.
    /// </summary>
    public long? MissingUntil { get; init; }

    public DateTimeOffset LastAt => DateTimeOffset.FromUnixTimeSeconds(Seconds[^1].At);

    /// <returns>Null if there are no times.</returns>
    public static FailureTimes? Of(IEnumerable<DateTimeOffset> times, bool isCut = false) =>
        Of(times.Select(time => new FailureSecond(time.ToUnixTimeSeconds(), 1)), isCut);

    /// <param name="seconds">In any order. A second can occur more than once.</param>
    /// <returns>Null if there are none.</returns>
    public static FailureTimes? Of(IEnumerable<FailureSecond> seconds, bool isCut = false)
    {
        var all = seconds.GroupBy(second => second.At)
            .Select(same => new FailureSecond(same.Key, same.Sum(second => second.Count)))
            .OrderBy(second => second.At).ToList();
        if (all.Count == 0)
        {
            return null;
        }

        return new([.. all.TakeLast(MaxSeconds)]) { IsCut = isCut || all.Count > MaxSeconds };
    }

    /// <summary>The failures that no wrong clock has dated in the future; null if there are none.</summary>
    public FailureTimes? Until(DateTimeOffset now)
    {
        if (!WrongClock.IsAhead(LastAt, now))
        {
            return this;
        }

        var past = Seconds.Where(each => !WrongClock.IsAhead(DateTimeOffset.FromUnixTimeSeconds(each.At), now)).ToList();
        return past.Count == 0 ? null : this with { Seconds = past };
    }

    public long CountSince(long second) => Seconds.Where(each => each.At >= second).Sum(each => each.Count);
}
