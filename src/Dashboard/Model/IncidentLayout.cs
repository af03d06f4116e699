namespace Quorate.Dashboard.Model;

/// <summary>Prepares an incident and its timeline for the page.</summary>
internal static class IncidentLayout
{
    private const int AlertBurst = 4;
    private const int OtherBurst = 10;

    /// <summary>
    /// The gateway orders alerts by their current values. The page keeps its order, so that no button moves under the pointer. Among the alerts that
    /// are new to the page, those that fire come first.
    /// </summary>
    /// <param name="shown">The previous reading; null for the first.</param>
    public static IncidentDetails InOrderOf(this IncidentDetails details, IncidentDetails? shown)
    {
        var places = (shown?.Alerts ?? []).Index().DistinctBy(each => each.Item.Id).ToDictionary(each => each.Item.Id, each => each.Index);
        var cause = details.Alerts is [var first, ..] ? first.Problem.Kind : null;
        var alerts = details.Alerts.OrderBy(alert =>
            (alert.Problem.Kind != cause, places.GetValueOrDefault(alert.Id, int.MaxValue), alert.State != AlertStates.Firing));
        return details with { Alerts = [.. alerts] };
    }

    /// <summary>For a deployment with one region, whose name the console does not show.</summary>
    public static IncidentDetails WithoutRegions(this IncidentDetails details) => details with
    {
        Incident = details.Incident.WithoutRegions(),
        Alerts = [.. details.Alerts.Select(alert => alert with { Problem = alert.Problem with { Region = null } })],
    };

    public static IncidentView WithoutRegions(this IncidentView incident) =>
        incident with { Group = incident.Group with { Items = [.. incident.Group.Items.Select(problem => problem with { Region = null })] } };

    /// <summary>Whether a run is folded. A rule can raise 20 alerts in one second, and a deployment can write hundreds of keys.</summary>
    public static bool IsBurst(List<IncidentEntry> run) => run.Count >= (run[0].Kind == IncidentEntryKinds.Alert ? AlertBurst : OtherBurst);

    /// <summary>
    /// Splits a timeline into runs of consecutive entries: alerts of one rule, events of one topic, or writes of one kind by one actor.
    /// Every other entry is a run of its own.
    /// </summary>
    public static List<List<IncidentEntry>> Runs(IEnumerable<IncidentEntry> entries)
    {
        var runs = new List<List<IncidentEntry>>();
        foreach (var entry in entries)
        {
            if (entry.Kind is IncidentEntryKinds.Alert or IncidentEntryKinds.Configuration or IncidentEntryKinds.Event
                && runs is [.., [var first, ..] last] && KeyOf(first) == KeyOf(entry))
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
        static (string, string, string, string?, string?, string?) KeyOf(IncidentEntry entry) => (
            entry.Kind, entry.Relation, entry.Event.Topic, entry.Event.Region, entry.OperationId,
            entry.Kind == IncidentEntryKinds.Alert ? entry.Event.Who : entry.Actor);
    }
}
