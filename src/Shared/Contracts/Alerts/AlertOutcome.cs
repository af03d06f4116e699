using System.Text.RegularExpressions;

namespace Quorate.Contracts;

/// <summary>Describes a resolved alert by its peak, in the past tense. A stored alert keeps its first values.</summary>
internal static partial class AlertOutcome
{
    private static readonly Dictionary<string, string> PastTense = new()
    {
        ["is"] = "was", ["are"] = "were", ["has"] = "had", ["have"] = "had", ["does"] = "did", ["can"] = "could",
        ["cannot"] = "could not", ["will"] = "would", ["may"] = "might", ["accepts"] = "accepted", ["affects"] = "affected",
        ["continues"] = "continued", ["denies"] = "denied", ["expires"] = "was due to expire", ["keeps"] = "kept",
        ["lags"] = "lagged", ["reaches"] = "reached", ["rejects"] = "rejected", ["takes"] = "took", ["uses"] = "used",
    };

    /// <summary>Returns an alert that is not resolved unchanged.</summary>
    public static AlertView Of(AlertView alert)
    {
        if (alert.ResolvedAt is null)
        {
            return alert;
        }

        var problem = AtPeak(alert);
        return alert with { Problem = problem with { Message = InPastTense(problem.Message, problem) } };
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
            return peak with { Message = InPastTense(peak.Message, peak) };
        }

        return peak;
    }

    /// <returns>Null if the problem has no value.</returns>
    public static AlertPeak? Measure(HealthProblem problem, DateTimeOffset now) =>
        problem.Value is { } value
            ? new(now, value, problem.Detail, problem.Message) { Failures = problem.Failures, IsAtLeast = problem.IsAtLeast }
            : null;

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

    /// <summary>Changes the verbs of a sentence about a problem. The names and details that it quotes stay as they are.</summary>
    public static string InPastTense(string sentence, HealthProblem problem)
    {
        string?[] quoted = [problem.Target.Name, problem.Target.Source, problem.Detail];
        var names = quoted.OfType<string>().Where(name => name.Contains(' '));
        var kept = names.Select(name => (Start: sentence.IndexOf(name, StringComparison.Ordinal), name.Length))
            .Where(name => name.Start >= 0).ToList();

        // An age would count from a time that the sentence no longer names.
        sentence = LastAge().Replace(sentence, ".");
        return QuoteOrWord().Replace(
            sentence, word => IsInName(word) ? word.Value : PastTense.GetValueOrDefault(word.Value, word.Value));

        bool IsInName(Match word) => kept.Exists(name => word.Index >= name.Start && word.Index < name.Start + name.Length);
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
        peak.Detail == SystemCauses.RecordsLost,
        peak.Failures?.NewSince,
        HarmOf(problem, peak.Value),
        peak.Failures?.NewCount);

    /// <summary>The detail of a custom rule's problem is its comparison.</summary>
    private static double HarmOf(HealthProblem problem, double value) => problem switch
    {
        { Kind: ProblemKinds.Custom } => problem.Detail?.Contains('<') == true ? -value : value,
        { Info.LowerIsWorse: true } => -value,
        _ => Math.Abs(value),
    };

    [GeneratedRegex(@", the last [a-z0-9, ]+ ago\.$")]
    private static partial Regex LastAge();

    /// <summary>A word after a preposition is a name.</summary>
    [GeneratedRegex(@"(?<=^| )'.*?'(?=[ .,:]|$)|(?<= )(?<! (?:in|of|by|to|on|at) )[a-z]+(?= )", RegexOptions.Singleline)]
    private static partial Regex QuoteOrWord();
}
