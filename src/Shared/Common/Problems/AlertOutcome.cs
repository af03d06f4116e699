namespace Quorate.Common.Problems;

/// <summary>Describes a resolved alert by its peak, in the past tense. A stored alert keeps its first values.</summary>
internal static class AlertOutcome
{
    /// <summary>Returns an alert that is not resolved unchanged.</summary>
    public static AlertView Of(AlertView alert)
    {
        if (alert.ResolvedAt is null)
        {
            return alert;
        }

        var problem = AtPeak(alert);
        return alert with { Problem = problem with { Message = ProblemSentences.Of(problem, Tense.Past) } };
    }

    /// <summary>Whether an alert has ended although its condition was not seen to end.</summary>
    public static bool LeavesCondition(this AlertEnding? ending) => ending is { Detached: true }
        or { Code: AlertEndings.FailuresStopped or AlertEndings.Dormant or AlertEndings.Displaced or AlertEndings.RuleChanged };

    /// <summary>One of the resolved alerts whose condition held at its last end; null without one.</summary>
    public static AlertView? Unrepaired(IEnumerable<AlertView> alerts) => alerts
        .OrderByDescending(alert => alert.ResolvedAt)
        .DistinctBy(alert => (alert.Rule, alert.Problem.Subject))
        .FirstOrDefault(alert => alert.Ending.LeavesCondition());

    public static HealthProblem AtPeak(AlertView alert) => alert.Peak is { } peak
        ? alert.Problem with
        {
            Value = peak.Value,
            Detail = peak.Detail,
            Message = peak.Message,
            Evidence = peak.Evidence,
            Failures = peak.Failures,
            IsAtLeast = peak.IsAtLeast,
        }
        : alert.Problem;

    /// <summary>The problem of a firing alert that has no present measurement.</summary>
    /// <param name="isUnknown">Whether its rule cannot measure it, rather than has not found it.</param>
    public static HealthProblem Unmeasured(AlertView alert, bool isUnknown)
    {
        var peak = AtPeak(alert);
        var isLag = peak.Kind is ProblemKinds.ReaderBehind or ProblemKinds.RegionBehind or ProblemKinds.FollowerBehind;
        if (isUnknown && isLag)
        {
            // A lag changes all the time, so its peak must not read as its present value.
            return peak with { Message = ProblemSentences.Of(peak, Tense.Past) };
        }

        return peak;
    }

    /// <returns>Null if the problem has no value.</returns>
    public static AlertPeak? Measure(HealthProblem problem, DateTimeOffset now)
    {
        if (problem.Value is not { } value)
        {
            return null;
        }

        return new(now, value, problem.Detail, problem.Message)
        {
            Evidence = problem.Evidence,
            Failures = problem.Failures,
            IsAtLeast = problem.IsAtLeast,
        };
    }

    /// <summary>The worse of two measurements of a problem, or the earlier if they are equal.</summary>
    public static AlertPeak? Worst(HealthProblem problem, AlertPeak? one, AlertPeak? other)
    {
        if (one is null || other is null)
        {
            return one ?? other;
        }

        var order = RankOf(problem, Against(one, other)).CompareTo(RankOf(problem, Against(other, one)));
        return order > 0 || (order == 0 && one.At <= other.At) ? one : other;
    }

    /// <summary>A peak of release 0.6.0 has no failure times. Only a wave that began after it is new.</summary>
    private static AlertPeak Against(AlertPeak peak, AlertPeak rival)
    {
        if (rival.Failures is null && peak.Failures?.NewSince <= rival.At)
        {
            return peak with { Failures = null };
        }

        return peak;
    }

    /// <summary>
    /// Deleting unread records can reduce a group's lag, but the loss is worse than any lag. A library that trims its
    /// failed jobs keeps their number the same during a wave.
    /// </summary>
    private static (bool, DateTimeOffset?, double, long?) RankOf(HealthProblem problem, AlertPeak peak) => (
        peak.Evidence.Lag?.HasLostRecords == true,
        peak.Failures?.NewSince,
        HarmOf(problem, peak.Value),
        peak.Failures?.NewCount);

    private static double HarmOf(HealthProblem problem, double value) => problem switch
    {
        { Evidence.Series.Comparison: "<" or "<=" } => -value,
        { Kind: ProblemKinds.Custom } => value,
        { Info.LowerIsWorse: true } => -value,
        _ => Math.Abs(value),
    };
}
