namespace Quorate.Gateway.Operations.Alerts;

/// <summary>
/// The entries of an alert in timelines, in the list of changes and on charts. They are dated when the problem began
/// and ended. Its figures are from other moments, so the entries also say when those were measured.
/// </summary>
internal static class AlertEntries
{
    public const string Fired = "system.alert.fired";
    public const string Resolved = "system.alert.resolved";

    /// <summary>The entry for the start of a firing alert, or for the end of a resolved one.</summary>
    public static EventView Of(AlertView alert, DateTimeOffset? firedAt)
    {
        if (alert.ResolvedAt is { } end)
        {
            return OfEnd(alert, end);
        }

        return OfStart(alert, firedAt);
    }

    /// <param name="firedAt">Null if it is unknown.</param>
    public static EventView OfStart(AlertView alert, DateTimeOffset? firedAt)
    {
        var problem = alert.Problem;
        return StartMessageOf(alert, firedAt)
            .ToEvent(problem.Since, Fired, problem.Severity, problem.Subject, problem.Kind);
    }

    public static EventView OfEnd(AlertView alert, DateTimeOffset end)
    {
        var problem = AlertOutcome.Of(alert).Problem;
        var code = alert.Ending.LeavesCondition() ? "alert.ended" : "alert.resolved";
        return AlertMessages.Of(code, problem).Measured(alert.Peak?.At ?? end, end)
            .ToEvent(end, Resolved, ProblemSeverities.Info, problem.Subject, problem.Kind);
    }

    private static CodedMessage StartMessageOf(AlertView alert, DateTimeOffset? firedAt)
    {
        var problem = alert.Problem;
        var message = AlertMessages.Of("alert.fired", problem);

        // A problem without a peak has no figures.
        if (alert.Peak is not { } peak)
        {
            return message;
        }

        var measuredAt = peak.Message == problem.Message ? peak.At : firedAt;
        if (measuredAt is null)
        {
            return message.With("measuredWhen", "fired");
        }

        return message.Measured(measuredAt.Value, problem.Since);
    }
}
