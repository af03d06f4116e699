using Quorate.Gateway.Health;

namespace Quorate.Gateway.Incidents;

/// <summary>Decides which incident a group of firing alerts belongs to. The groups are those of the overview and the notifications.</summary>
internal static class IncidentAssignment
{
    /// <param name="alerts">The firing alerts of the group, cause first.</param>
    /// <param name="open">The open incidents.</param>
    /// <returns>The incident with the alerts that join it; null if nothing changes.</returns>
    public static Incident? Assign(ProblemGroup group, IReadOnlyList<AlertView> alerts, IReadOnlyList<Incident> open)
    {
        var assigned = open.SelectMany(incident => incident.Views()).Select(alert => alert.Id).ToHashSet();
        var fresh = alerts.FirstOrDefault(alert => !assigned.Contains(alert.Id));
        var listed = alerts.Count(alert => alert.Problem.Kind == group.Cause.Kind);
        IncidentPeak[] peaks = group.Members.Count > listed ? [new(group.Key, group.Members.Count)] : [];
        if (fresh is null && peaks.Length == 0)
        {
            return null;
        }

        var home = open.FirstOrDefault(incident => incident.Headline().Key == group.Key);
        if (fresh is null)
        {
            return home is null || home.Peaks.Any(peak => peak.Group == group.Key && peak.Count >= group.Members.Count) ? null : home with { Peaks = peaks };
        }

        var isConsequence = fresh.Problem.Kind != group.Cause.Kind;
        home ??= open.FirstOrDefault(incident => (isConsequence && incident.Has(alerts[0].Id)) || Continues(incident, group, alerts));

        // An alert that is already in another incident stays there too: that incident ends only when the alert does.
        var joining = alerts.Where(alert => home?.Has(alert.Id) != true).Select(alert => new IncidentAlert(alert));
        return new Incident(home?.Id ?? fresh.Id, [.. home?.Alerts ?? [], .. joining]) { Peaks = peaks };
    }

    /// <summary>Whether a new cause explains all that fires in the incident, or the incident's node failure continues under another rule.</summary>
    private static bool Continues(Incident incident, ProblemGroup group, IReadOnlyList<AlertView> alerts)
    {
        var firing = incident.Firing().ToList();
        var shared = firing.Count(alert => alerts.Any(other => other.Id == alert.Id));
        return group.Consequences.Count > 0 && shared > 0 && (shared == firing.Count || (group.Nodes.Count > 0 && incident.Headline().Nodes.Count > 0));
    }
}
