using Quorate.Gateway.Operations.Health;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>The time for which this gateway has not found the problem of an alert.</summary>
/// <param name="Ending">What the facts showed in the first round.</param>
/// <param name="IsDrained">Whether the object is a reader that had no backlog in that round.</param>
internal readonly record struct ProblemAbsence(int Rounds, DateTimeOffset Since, AlertEnding Ending, bool IsDrained)
{
    /// <summary>An older action does not explain why a backlog is gone.</summary>
    private static readonly TimeSpan SkipWindow = TimeSpan.FromMinutes(1);

    /// <param name="wasSeen">Whether this gateway has found the problem before.</param>
    public static ProblemAbsence Begin(AlertView alert, HealthEvaluation evaluation, DateTimeOffset now, bool wasSeen)
    {
        var behind = evaluation.EvidenceOf(alert)?.Figures.FirstOrDefault(figure => figure.Name == "behind")?.Value;
        var ending = WithinPeak(evaluation.EndingOf(alert), alert, behind);
        if (!wasSeen && ending.Code == AlertEndings.Cleared)
        {
            ending = ending with { Message = $"{ending.Message} It may have ended earlier, while its gateway was down." };
        }

        return new(1, now, ending, behind == 0);
    }

    /// <summary>
    /// A backlog keeps growing between the last reading of a stall and the reader's return. The ending then omits its
    /// count, which would contradict the peak.
    /// </summary>
    public static AlertEnding WithinPeak(AlertEnding ending, AlertView alert, double? behind)
    {
        var exceedsPeak = alert.Problem.Kind == ProblemKinds.ReaderStuck && behind > alert.Peak?.Value;
        if (exceedsPeak && ending.Code == AlertEndings.Cleared)
        {
            return ending with { Message = "It had not caught up yet." };
        }

        return ending;
    }

    /// <summary>
    /// Corrects the ending by what the gateways share, because one gateway does not observe every change of a rule or
    /// every action. It is called when the alert is resolved, so that replication has had some seconds.
    /// </summary>
    /// <param name="rule">The rule as it now applies to the alert's object; null if it is disabled or deleted.</param>
    /// <param name="repairs">The repairs of the alert, at all gateways.</param>
    public AlertEnding EndingOf(AlertRecord alert, HealthRule? rule, IEnumerable<IncidentEntry> repairs)
    {
        if (Ending.Code != AlertEndings.Cleared)
        {
            return Ending;
        }

        if (alert.Condition is not null && rule is not null && alert.Condition != AlertRecord.ConditionOf(rule))
        {
            return HealthEvaluation.EndingByChange(rule);
        }

        // A connected consumer does not show that it has processed the backlog. Claiming entries even creates one.
        var from = Since - SkipWindow;
        var skip = repairs.Where(repair => repair.Event.At > from).Select(SkipOf).OfType<string>().LastOrDefault();
        if (IsDrained && skip is not null)
        {
            return new(AlertEndings.Skipped, $"The group had no backlog any more, after an operator had {skip}.");
        }

        return Ending;
    }

    private static string? SkipOf(IncidentEntry repair) =>
        ActionInfo.Of(AuditedAction.Of(repair.Event)?.Target.SystemAction) switch
        {
            { About: ActionObject.PendingEntries, IsDestructive: true } => "acknowledged its entries",
            { About: ActionObject.ConsumerGroup, IsDestructive: true } => "changed its offsets",
            _ => null,
        };
}
