using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Gateway.Operations.Views;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>An open alert in one round.</summary>
/// <param name="Verdict">Null if its problem is absent.</param>
/// <param name="IsHandled">Whether it is acknowledged or silenced.</param>
internal sealed record OpenAlert(AlertRecord Record, Verdict? Verdict, bool IsHandled)
{
    public HealthProblem Problem => Record.View.Problem;

    public bool IsPending => Record.View.State == AlertStates.Pending;

    public bool IsOld => Verdict?.IsOld == true;
}

/// <summary>Which problems of one rule get an alert in a round. ADR 43 gives the reasons.</summary>
/// <param name="New">Firing problems that have not been reported. No older alert can keep them out.</param>
/// <param name="Further">Problems that get an alert only because their rule has room in their system.</param>
/// <param name="Covered">The rest of a burst. The message about its first alerts counts them.</param>
internal sealed record AlertAdmission(List<Verdict> New, List<Verdict> Further, List<Verdict> Covered)
{
    /// <summary>For a region. This many alerts and their incidents fit into the <c>RecordBudget</c>.</summary>
    public const int MaxOpen = 400;

    /// <summary>A rule with this many alerts admits only new problems.</summary>
    private const int MaxOfARule = 100;

    /// <summary>Problems that fire within this time are one burst. A message waits no longer for its group.</summary>
    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(10);

    /// <param name="fresh">The rule's problems without an alert, worst first.</param>
    /// <param name="isCurrent">Whether <paramref name="open"/> is complete, which it is not during a replay.</param>
    public static AlertAdmission Of(
        List<Verdict> fresh, List<OpenAlert> open, ChannelRouting routing, bool isCurrent, DateTimeOffset now)
    {
        var isNew = fresh.ToLookup(verdict => !verdict.IsOld && !verdict.Note.IsCovered);
        var firing = isNew[true].Where(verdict => verdict.Fires).ToList();
        var burst = open.FindAll(alert => !alert.IsOld && IsOfBurst(alert, now));
        var admitted = Choose(firing, burst.Select(alert => alert.Problem));

        // Once the message has been sent, the others wait for the next burst, which has another message.
        var hasMessage = admitted.Count > 0 || burst.Exists(alert => alert.Record.Told.IsEmpty);
        var covered = hasMessage ? firing.ExceptBy(admitted.Select(KeyOf), KeyOf).ToList() : [];

        // A pending alert only keeps the start of its delay. One that is unknown sends nothing, so it takes no place.
        var counted = open.FindAll(alert => !alert.IsHandled && !(alert.IsPending && alert.Verdict?.IsUnknown == true));
        var pending = Choose(
            [.. isNew[true].Where(verdict => !verdict.Fires)],
            counted.Where(alert => alert.IsPending && !alert.IsOld).Select(alert => alert.Problem));
        var taken = counted.Select(alert => alert.Problem).Concat(admitted.Concat(pending).Select(each => each.Problem))
            .ToLookup(problem => problem.Target.System);
        var known = isNew[false].Where(verdict => isCurrent || !verdict.Note.IsCovered)
            .GroupBy(verdict => verdict.Problem.Target.System)
            .SelectMany(system => Choose([.. system], taken[system.Key]));
        var room = MaxOfARule - open.Count - admitted.Count;
        return new(admitted, [.. pending, .. known.Take(room)], covered);

        List<Verdict> Choose(List<Verdict> candidates, IEnumerable<HealthProblem> taken) => candidates.Count == 0
            ? []
            : [.. routing.Choose(candidates, verdict => verdict.Problem, [.. taken], now)];
    }

    /// <summary>The oldest firing alert of the rule with the most alerts. Critical ones go last.</summary>
    public static OpenAlert? NextToDisplace(IEnumerable<OpenAlert> open)
    {
        var rules = open.Where(alert => !alert.IsPending).GroupBy(alert => alert.Record.View.Rule);
        var largest = rules.MaxBy(rule => rule.Count());
        return largest?.OrderBy(alert => alert.Problem.Severity == ProblemSeverities.Critical)
            .ThenBy(alert => alert.Record.Note?.At ?? alert.Problem.Since).First();
    }

    private static ProblemKey KeyOf(Verdict verdict) => verdict.Key;

    private static bool IsOfBurst(OpenAlert alert, DateTimeOffset now)
    {
        if (alert.IsPending)
        {
            return alert.Verdict?.Fires == true;
        }

        return alert.Problem.RenewedAt is null && (now - alert.Record.Note?.At)?.Duration() < Burst;
    }
}
