namespace Quorate.Gateway.Incidents;

/// <summary>Finds the incidents of alerts, as they were at one time.</summary>
internal sealed class IncidentIndex(IEnumerable<Incident> incidents)
{
    private readonly ILookup<string, Incident> _byAlert = incidents
        .SelectMany(incident => incident.Alerts, (incident, alert) => (alert.View.Id, Incident: incident))
        .ToLookup(each => each.Id, each => each.Incident);

    /// <summary>An alert that returns before a channel has received its end keeps its id, and can open another incident.</summary>
    public Incident? Of(AlertView alert) => _byAlert[alert.Id]
        .MaxBy(incident => incident.Views().First(each => each.Id == alert.Id).ResolvedAt ?? DateTimeOffset.MaxValue);

    /// <summary>Every id that an incident of the alert has had.</summary>
    public IEnumerable<string> IdsOf(AlertView alert) => _byAlert[alert.Id].SelectMany(incident => incident.Ids());
}
