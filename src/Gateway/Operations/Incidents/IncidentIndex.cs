namespace Quorate.Gateway.Operations.Incidents;

/// <summary>Finds the incidents of alerts, as they were at one time.</summary>
internal sealed class IncidentIndex(IEnumerable<Incident> incidents)
{
    private readonly ILookup<string, Incident> _byAlert = incidents
        .SelectMany(incident => incident.Alerts, (incident, alert) => (alert.View.Id, Incident: incident))
        .ToLookup(each => each.Id, each => each.Incident);

    /// <summary>An alert that returns before a channel has received its end keeps its id, and can open another incident.</summary>
    public Incident? Of(AlertView alert) => _byAlert[alert.Id]
        .MaxBy(incident => incident.Views().First(each => each.Id == alert.Id).ResolvedAt ?? DateTimeOffset.MaxValue);

    /// <summary>The other incidents that have one of the problems of an alert's incident.</summary>
    public IEnumerable<Incident> WithSameProblems(AlertView alert)
    {
        var own = Of(alert);
        var keys = (own?.Views() ?? []).Select(each => Incident.KeyOf(each.Problem)).ToHashSet();
        return _byAlert.SelectMany(same => same).Distinct()
            .Where(other => other != own && other.Views().Any(each => keys.Contains(Incident.KeyOf(each.Problem))));
    }

    /// <summary>Every id that an incident of the alert has had.</summary>
    public IEnumerable<string> IdsOf(AlertView alert) => _byAlert[alert.Id].SelectMany(incident => incident.Ids());
}
