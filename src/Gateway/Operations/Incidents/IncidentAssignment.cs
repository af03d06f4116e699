using Quorate.Gateway.Operations.Alerts;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>Decides which incident a firing alert joins. An alert is assigned once, and stays in its incident.</summary>
internal static class IncidentAssignment
{
    /// <param name="group">The firing problems that are related to the alert's.</param>
    /// <param name="open">The open incidents.</param>
    /// <param name="isReturning">Whether a resolved incident has an earlier occurrence of the alert.</param>
    /// <param name="recent">The incident in which the same problem has just ended.</param>
    /// <returns>The incident that has the alert.</returns>
    public static Incident Assign(
        AlertView alert, ProblemGroup group, IReadOnlyList<Incident> open, bool isReturning = false, Incident? recent = null)
    {
        var homes = HomesOf(alert, group, open).ToList();
        var isCause = ProblemGrouping.IsRoot(alert.Problem) && KeyOf(group.Cause) == KeyOf(alert.Problem);
        if (recent is not null && !homes.Contains(recent) && (homes.Count == 0 || isCause))
        {
            homes.Add(recent);
        }

        // An alert that returns with its id would replace its earlier occurrence, so that one gets another id.
        var earlier = homes.SelectMany(home => home.Alerts).FirstOrDefault(each => each.View.Id == alert.Id);

        // The merge must not carry the earlier occurrence's acknowledgement over to this one.
        var raisedAt = earlier?.View.AcknowledgedBy is null ? (DateTimeOffset?)null : alert.Problem.Since;
        IncidentAlert[] alerts = earlier is null ? [new(alert)] :
        [
            new(alert, earlier.Version + 1) { RaisedAt = raisedAt },
            earlier with { View = earlier.View with { Id = RecordRow.KeyOf($"{alert.Id} {earlier.View.ResolvedAt?.UtcTicks}") } },
        ];
        var ownId = isReturning ? RecordRow.KeyOf($"{alert.Id} {alert.Problem.Since.UtcTicks}") : alert.Id;
        var id = homes.Select(home => home.Id).Order(StringComparer.Ordinal).FirstOrDefault(ownId);
        var joining = new Incident(id, alerts) { Nodes = KeyOf(group.Cause) == KeyOf(alert.Problem) ? group.Nodes : [] };
        return homes.Aggregate(joining, (merged, home) => home.Merge(merged));
    }

    /// <summary>An ordinary wait that a lost quorum prolongs is a problem only from the start of that outage.</summary>
    public static DateTimeOffset StartWithin(ProblemGroup group, HealthProblem problem, DateTimeOffset since)
    {
        var isVictim = group.Cause.Kind == ProblemKinds.NoQuorum && problem.Info.NeedsWrites;
        return isVictim && since < group.Cause.Since ? group.Cause.Since : since;
    }

    /// <summary>Finds the incident that a returning problem reopens.</summary>
    /// <returns>Also the problem's start. Some rules date a problem that returns before its earlier end.</returns>
    public static (Incident? Incident, DateTimeOffset Since) RecentOf(
        HealthProblem problem, IEnumerable<Incident> all, DateTimeOffset now)
    {
        var (incident, last) = all.SelectMany(each => each.Views(), (each, alert) => (Incident: each, Alert: alert))
            .Where(each => KeyOf(each.Alert.Problem) == KeyOf(problem))
            .OrderBy(each => each.Alert.ResolvedAt ?? DateTimeOffset.MaxValue).LastOrDefault();
        var since = problem.Since > last?.ResolvedAt ? problem.Since : now;
        if (!(since - last?.ResolvedAt <= IncidentScope.ReopenWindow))
        {
            return (null, problem.Since);
        }

        // The effect of an outage that returns without that outage is a problem of its own.
        var isLoneEffect = ProblemGrouping.IsRoot(incident.Headline().Cause) && !ProblemGrouping.IsRoot(problem)
            && !ProblemGrouping.EndangersQuorum(problem);
        return (isLoneEffect ? null : incident, since);
    }

    /// <returns>Several incidents if the alert is their common cause.</returns>
    private static IEnumerable<Incident> HomesOf(AlertView alert, ProblemGroup group, IReadOnlyList<Incident> open)
    {
        var problem = alert.Problem;

        // A gateway that restarts without a quorum raises a problem again under another id.
        if (open.FirstOrDefault(incident => Fires(incident, problem)) is { } same)
        {
            return [same];
        }

        var keys = group.All.Select(KeyOf).ToHashSet();
        var related = open.Where(incident => incident.Firing().Any(other => keys.Contains(KeyOf(other.Problem)))).ToList();
        if (!ProblemGrouping.IsRoot(problem) || KeyOf(group.Cause) != KeyOf(problem))
        {
            return related.Where(incident => Admits(incident, problem)).OrderBy(incident => !Fires(incident, group.Cause))
                .Take(1);
        }

        // A cause can fire after its effects, because each rule has its own delay. It never takes over what began before it.
        // The earlier episodes of a node do not count, because its return has reopened their incident.
        var effects = related.FindAll(incident => incident.Views().All(other => ProblemGrouping.BeganWith(problem, other.Problem)
            || (other.ResolvedAt is not null && ProblemGrouping.EndangersQuorum(other.Problem))));

        // When a quorum returns while a node is still down, the remaining risk belongs to the same incident.
        return effects.Count > 0 || problem.Kind != ProblemKinds.NoSpareVoter
            ? effects
            : related.Where(incident => ProblemGrouping.IsRoot(incident.Headline().Cause)).TakeLast(1);
    }

    /// <summary>An outage admits nothing older, and a long-standing problem admits nothing more severe.</summary>
    private static bool Admits(Incident incident, HealthProblem problem)
    {
        var headline = incident.Headline();
        return ProblemGrouping.IsRoot(headline.Cause)
            ? ProblemGrouping.BeganWith(headline.Cause, problem)
            : ProblemGrouping.Order(problem.Severity) >= ProblemGrouping.Order(headline.Severity)
                || problem.Since - headline.Since <= ProblemGrouping.Together;
    }

    private static bool Fires(Incident incident, HealthProblem problem) =>
        incident.Firing().Any(alert => KeyOf(alert.Problem) == KeyOf(problem));

    private static (string? Region, string Kind, string? Subject) KeyOf(HealthProblem problem) => Incident.KeyOf(problem);
}
