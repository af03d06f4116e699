namespace Quorate.Dashboard.Model;

/// <summary>Prepares an incident and its timeline for the page.</summary>
internal static class IncidentLayout
{
    /// <summary>The gateway orders alerts by their current values. The page keeps its order, so that no button moves under the pointer.</summary>
    /// <param name="shown">The previous reading; null for the first.</param>
    public static IncidentDetails InOrderOf(this IncidentDetails details, IncidentDetails? shown)
    {
        var places = (shown?.Alerts ?? []).Index().DistinctBy(each => each.Item.Id).ToDictionary(each => each.Item.Id, each => each.Index);
        var cause = details.Incident.Group.Items[0].Kind;
        return details with { Alerts = [.. details.Alerts.OrderBy(alert => (alert.Problem.Kind != cause, places.GetValueOrDefault(alert.Id, int.MaxValue)))] };
    }

    /// <summary>For a deployment with one region, whose name the console does not show.</summary>
    public static IncidentDetails WithoutRegions(this IncidentDetails details) => details with
    {
        Incident = details.Incident.WithoutRegions(),
        Alerts = [.. details.Alerts.Select(alert => alert with { Problem = alert.Problem with { Region = null } })],
    };

    public static IncidentView WithoutRegions(this IncidentView incident) =>
        incident with { Group = incident.Group with { Items = [.. incident.Group.Items.Select(problem => problem with { Region = null })] } };

    /// <summary>Splits a timeline into runs: consecutive alerts of one rule form one run, and every other entry is a run of its own.</summary>
    public static List<List<IncidentEntry>> Runs(IEnumerable<IncidentEntry> entries)
    {
        var runs = new List<List<IncidentEntry>>();
        foreach (var entry in entries)
        {
            if (entry.Kind == IncidentEntryKinds.Alert && runs is [.., [{ Kind: IncidentEntryKinds.Alert } first, ..] last] && KeyOf(first) == KeyOf(entry))
            {
                last.Add(entry);
            }
            else
            {
                runs.Add([entry]);
            }
        }

        return runs;

        // An alert's event has the kind of its problem in Who.
        static (string, string, string?, string?) KeyOf(IncidentEntry entry) => (entry.Relation, entry.Event.Topic, entry.Event.Who, entry.Event.Region);
    }
}
