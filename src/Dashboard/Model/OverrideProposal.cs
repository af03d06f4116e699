using System.Globalization;

namespace Quorate.Dashboard.Model;

/// <summary>Proposes an override under which an object would not have raised the alerts that it has.</summary>
/// <param name="Highest">The highest value that the rule has compared with its threshold; null if that is unknown.</param>
/// <param name="Longest">The duration of the longest alert.</param>
internal sealed record OverrideProposal(string Kind, double? Highest, TimeSpan Longest)
{
    /// <summary>The next occurrence can be somewhat worse than this one.</summary>
    private const double Margin = 1.5;

    private const long Day = 86_400;
    private const long MaxDelaySeconds = OverrideScope.MaxDelayMs / 1000;

    private static readonly long[] DelaySteps =
    [
        30, 60, 120, 180, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 43_200,
        Day, 3 * Day / 2, 2 * Day, 3 * Day, 5 * Day, 7 * Day, 11 * Day, 14 * Day, 21 * Day, MaxDelaySeconds,
    ];

    /// <summary>The value of these problems is not what their threshold limits.</summary>
    private static readonly string[] MeasuredApart =
    [
        ProblemKinds.JobsBehind, ProblemKinds.FollowerBehind, ProblemKinds.FollowerAway, ProblemKinds.RegionBehind,
        ProblemKinds.ClockOff, ProblemKinds.LockAwaited, ProblemKinds.MemberSlashed,
    ];

    /// <summary>The length of a group's regular pauses. An alert that still fires has seen only a part of one.</summary>
    public TimeSpan? RegularPause { get; init; }

    /// <summary>Whether the proposal changes the threshold. Otherwise it changes the delay.</summary>
    public bool IsOfThreshold
    {
        get
        {
            var info = ProblemKindInfo.Of(Kind);
            if (Highest is null || ConditionOf(Kind) is not { Comparison: ">" or ">=" } condition)
            {
                return false;
            }

            // A measure that grows for as long as its condition lasts is better limited by a delay. So is a full queue.
            if (Kind is ProblemKinds.LockAwaited or ProblemKinds.FollowerAway
                || (Kind == ProblemKinds.QueueFull && Highest >= 100))
            {
                return false;
            }

            // "More than 0 for a minute" is about the minute, as when workers scale from zero.
            var isOfDuration = double.Parse(condition.Limit, CultureInfo.InvariantCulture) == 0 && info.After > TimeSpan.Zero;
            return !isOfDuration || Longest.TotalSeconds >= MaxDelaySeconds;
        }
    }

    /// <summary>Only the member that the proposal changes. If no delay is long enough, it turns the rule off.</summary>
    public PutAlertOverrideRequest Request
    {
        get
        {
            if (IsOfThreshold)
            {
                var limit = RoundedUp(Math.Max(Highest!.Value * Margin, Highest.Value + 1));
                return new(Threshold: Kind == ProblemKinds.QueueFull ? Math.Min(limit, 100) : limit);
            }

            if (Longest.TotalSeconds >= MaxDelaySeconds)
            {
                return new(Enabled: false);
            }

            var longest = Math.Max(Longest.TotalSeconds, RegularPause?.TotalSeconds ?? 0);
            var seconds = DelaySteps.FirstOrDefault(step => step >= longest * Margin, MaxDelaySeconds);
            return new(ForMs: seconds * 1000);
        }
    }

    /// <param name="alerts">The alerts of one rule and object, open or resolved.</param>
    /// <param name="highest">As in <see cref="AlertOverrideChange.Highest"/>. A gateway that has restarted lacks it.</param>
    public static OverrideProposal Of(IReadOnlyList<AlertView> alerts, double? highest, DateTimeOffset now)
    {
        var kind = alerts[0].Problem.Kind;
        if (!MeasuredApart.Contains(kind))
        {
            highest = alerts.SelectMany(alert => new[] { alert.Peak?.Value, alert.Problem.Value }).Append(highest).Max();
        }

        return new(kind, highest, alerts.Max(alert => (alert.ResolvedAt ?? now) - alert.Problem.Since))
        {
            RegularPause = EvidenceWords.RegularPauseOf(alerts),
        };
    }

    /// <summary>The comparison that an override's threshold completes; null if the rule has no threshold.</summary>
    public static (string Measure, string Comparison, string Limit)? ConditionOf(string kind)
    {
        if (ProblemKindInfo.Of(kind).Expression.Split(' ') is not [var measure, ['<' or '>', ..] comparison, var limit])
        {
            return null;
        }

        return kind == ProblemKinds.QueueUnattended ? (measure, ">", "0") : (measure, comparison, limit);
    }

    /// <summary>The next of 1, 2, 3, 5, 10, 20, 30, 50 and so on.</summary>
    private static double RoundedUp(double value)
    {
        var unit = Math.Pow(10, Math.Floor(Math.Log10(value)));
        double[] steps = [1, 2, 3, 5, 10];
        return unit * steps.First(step => unit * step >= value);
    }
}
