namespace Quorate.Gateway.Operations.Incidents;

/// <summary>Chooses what the title of an incident names: what fires now, or else all that has failed.</summary>
internal sealed class IncidentSummaries(IncidentTracker tracker, IncidentStore store)
{
    /// <param name="whole">The problems of the alerts.</param>
    /// <param name="alerts">The alerts that the caller may read.</param>
    /// <returns>While an alert fires, all resolved problems are among the consequences.</returns>
    public ProblemGroup Of(Incident incident, ProblemGroup whole, List<AlertView> alerts)
    {
        var firing = alerts.Where(alert => alert.ResolvedAt is null)
            .ToLookup(alert => Incident.KeyOf(alert.Problem), alert => alert.Problem.Since);
        var nodes = whole.Nodes.Union(incident.Nodes).Order(StringComparer.Ordinal).ToList();
        var failures = nodes.SelectMany(node => FailuresOf(incident, whole.Cause.Region, node))
            .Select(alert => alert.Problem)
            .ToList();
        if (whole.Only(Fires) is not { } current)
        {
            return Resolved(incident, whole, alerts, NamesNodes(whole) ? nodes : []) with { NodeProblems = failures };
        }

        return current with
        {
            Members = [.. current.Members.Select(SinceItsReturn)],
            Consequences =
                [.. current.Consequences.Select(SinceItsReturn), .. whole.All.Where(problem => !Fires(problem))],
            NodeProblems = failures,
            KnownNodes =
                NamesNodes(current) ? nodes.FindAll(node => IsDown(incident, current.Cause.Region!, node)) : [],
        };

        bool Fires(HealthProblem problem) => firing.Contains(Incident.KeyOf(problem));

        // The title is in the present tense, so the earlier occurrences of a problem do not count for its age.
        HealthProblem SinceItsReturn(HealthProblem problem) =>
            problem with { Since = firing[Incident.KeyOf(problem)].Min() };
    }

    private static bool NamesNodes(ProblemGroup group) => group.Cause.Info.About == ObjectKind.Log;

    private static List<AlertView> AlertsOf(IEnumerable<AlertView> alerts, string? region, string node) =>
    [
        .. alerts.Where(alert => ProblemGrouping.IsFailedNode(alert.Problem))
            .Where(alert => alert.Problem.Region == region && alert.Problem.Subject == node),
    ];

    /// <param name="objects">The alerts of each object. One without alerts is known only to have failed.</param>
    /// <returns>Null if all of them failed together.</returns>
    private static int? MostAtOnce(Incident incident, List<List<AlertView>> objects)
    {
        if (objects.Count < 2)
        {
            return null;
        }

        var most = incident.Views().Max(start => objects.Count(alerts => HadFailed(alerts, start.Problem.Since)));
        return most < objects.Count ? Math.Max(most, 1) : null;

        static bool HadFailed(List<AlertView> alerts, DateTimeOffset at) =>
            alerts.Count == 0 || alerts.Exists(alert => alert.Problem.Since <= at && !(alert.ResolvedAt <= at));
    }

    private ProblemGroup Resolved(Incident incident, ProblemGroup whole, List<AlertView> alerts, List<string> nodes)
    {
        var byProblem = alerts.ToLookup(alert => Incident.KeyOf(alert.Problem));
        var objects = whole.Members.Select(member => byProblem[Incident.KeyOf(member)].ToList());
        if (nodes.Count > 0)
        {
            objects = nodes.Select(node => FailuresOf(incident, whole.Cause.Region, node));
        }

        return whole with { KnownNodes = nodes, MostAtOnce = MostAtOnce(incident, [.. objects]) };
    }

    /// <summary>A node that failed long before the others has its alert in an older incident.</summary>
    private List<AlertView> FailuresOf(Incident incident, string? region, string node)
    {
        var own = AlertsOf(incident.Views(), region, node);
        if (own.Count > 0)
        {
            return own;
        }

        var start = incident.Views().Min(alert => alert.Problem.Since);
        var end = incident.End();
        var others = store.All.SelectMany(stored => stored.Incident.Views());
        return AlertsOf(others, region, node)
            .FindAll(alert => !(alert.ResolvedAt < start || alert.Problem.Since > end));
    }

    private bool IsDown(Incident incident, string region, string node) =>
        tracker.DownNodesOf(region)?.Contains(node)
        ?? FailuresOf(incident, region, node).Exists(alert => alert.ResolvedAt is null);
}
