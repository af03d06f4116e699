namespace Quorate.Gateway.Operations.Incidents;

/// <summary>Decides whether an incident is acknowledged, for the API, the console and the channels alike.</summary>
internal static class AcknowledgementRule
{
    /// <param name="alerts">The alerts that a caller may read, or that a channel receives.</param>
    /// <param name="recorded">The acknowledgements of the whole incident, oldest first.</param>
    /// <returns>No account if it is not acknowledged, and no time if only its alerts are.</returns>
    public static (string? By, DateTimeOffset? At) Of(
        Incident incident, List<AlertView> alerts, IEnumerable<IncidentAcknowledgement> recorded)
    {
        var firing = alerts.FindAll(alert => alert.ResolvedAt is null);
        var last = recorded.LastOrDefault();
        if (last is not null && (incident.End() is not null || StillApplies(last, incident, alerts, firing)))
        {
            return (last.By, last.At);
        }

        var needed = firing.FindAll(alert => alert.Problem.Severity != ProblemSeverities.Info);
        if (needed.Exists(alert => alert.AcknowledgedBy is null))
        {
            return (null, null);
        }

        return (needed.FirstOrDefault()?.AcknowledgedBy, null);
    }

    /// <summary>An acknowledgement ends when the incident reopens, worsens or gains a more severe alert.</summary>
    private static bool StillApplies(
        IncidentAcknowledgement acknowledgement, Incident incident, List<AlertView> alerts, List<AlertView> firing)
    {
        var hasReopened = Incident.EpisodesOf(alerts).Skip(1).Any(episode => acknowledgement.At < episode.Start);
        if (hasReopened || incident.Alerts.Any(alert => acknowledgement.At < alert.RaisedAt))
        {
            return false;
        }

        var acknowledged = firing.Exists(alert => alert.AcknowledgedBy is not null) ? firing : incident.Views();
        var worst = acknowledged.Where(alert => alert.AcknowledgedBy is not null)
            .Min(alert => (int?)ProblemGrouping.Order(alert.Problem.Severity));
        return !firing.Exists(alert => ProblemGrouping.Order(alert.Problem.Severity) < worst);
    }
}
