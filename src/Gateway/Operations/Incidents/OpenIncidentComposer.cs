using Quorate.Gateway.Operations.Overview;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>What the list of open incidents is made of. No filter has been applied.</summary>
/// <param name="Incidents">Each has only the alerts that the caller may read.</param>
internal sealed record OpenIncidentFacts(
    IReadOnlyList<OpenIncident> Incidents, IReadOnlyList<PendingAlert> Pending, IReadOnlyList<RuleProblems> Unalerted)
{
    public bool IsLoading { get; init; }

    /// <summary>The responses of the regions that other processes serve.</summary>
    public IReadOnlyList<OpenIncidentsView> Remote { get; init; } = [];
}

/// <summary>Problems of one rule in one region.</summary>
internal sealed record RuleProblems(string Rule, IReadOnlyList<HealthProblem> Problems, DateTimeOffset? SilencedUntil);

/// <summary>
/// The pure function that selects and counts open incidents. An incident counts while it has a firing alert above
/// <c>info</c>.
/// </summary>
internal static class OpenIncidentComposer
{
    public static OpenIncidentsView Compose(OpenIncidentFacts facts, Rights rights, OverviewFilter filter)
    {
        var remote = facts.Remote.SelectMany(region => region.Items.Concat(region.Notices).Concat(region.Outside));
        var all = Sorted([.. facts.Incidents.Concat(remote).DistinctBy(row => row.Incident.Id)]);
        var isSelected = all.ToLookup(row => ProblemsOf(row).Any(Selects));
        var counted = isSelected[true].Where(row => row.Severity != ProblemSeverities.Info).ToList();

        var pending = facts.Pending.Concat(facts.Remote.SelectMany(region => region.Pending));
        var unalerted = facts.Unalerted.SelectMany(rule => Grouped(rule, rule.Problems.Where(Selects))).ToList();
        var unalertedRemote = facts.Remote.SelectMany(region => region.Unalerted);
        unalerted.AddRange(unalertedRemote.Where(rule => rule.Group.Items.Any(Selects)));
        return new(counted.Count, counted)
        {
            Notices = [.. isSelected[true].Where(row => row.Severity == ProblemSeverities.Info)],
            Pending = [.. Limited(pending.Where(each => Selects(each.Alert.Problem)))],
            Unalerted = [.. unalerted.DistinctBy(rule => rule.Group.Key)],
            Outside = [.. isSelected[false].Where(row => row.Severity == ProblemSeverities.Critical)],
            Missing = [.. facts.Remote.SelectMany(region => region.Missing)],
            IsLoading = facts.IsLoading || facts.Remote.Any(region => region.IsLoading),
        };

        // The first region raises the alerts that concern all regions.
        bool Selects(HealthProblem problem) => rights.Sees(problem)
            && filter.Includes(problem.Info.IsOfProcess ? problem with { Region = null } : problem);
    }

    /// <summary>A notice, such as the number of all conflicts, does not bring a worse incident into a filter.</summary>
    private static IEnumerable<HealthProblem> ProblemsOf(OpenIncident row) =>
        row.Alerts.Select(alert => alert.Problem).Concat(row.Incident.Group.Related)
            .Where(problem => problem.Severity != ProblemSeverities.Info || row.Severity == ProblemSeverities.Info);

    /// <summary>Within a severity, root causes come first, and then the latest faults.</summary>
    private static IEnumerable<OpenIncident> Sorted(List<OpenIncident> rows)
    {
        var lateStart = ProblemRecency.LateStarts(rows.Select(row => row.Alerts[0].Problem));
        return rows.OrderBy(row => ProblemGrouping.Order(row.Severity))
            .ThenByDescending(row => ProblemGrouping.IsRoot(row.Alerts[0].Problem))
            .ThenByDescending(row => row.Alerts.Max(alert => lateStart(alert.Problem)))
            .ThenByDescending(row => row.Incident.Start)
            .ThenBy(row => row.Alerts[0].Problem.Subject, StringComparer.Ordinal)
            .ThenBy(row => row.Incident.Id, StringComparer.Ordinal);
    }

    private static IEnumerable<PendingAlert> Limited(IEnumerable<PendingAlert> pending) => pending
        .DistinctBy(each => Incident.KeyOf(each.Alert.Problem))
        .GroupBy(each => (each.Alert.Problem.Region, each.Alert.Rule))
        .SelectMany(rule => rule.Take(Visibility.ShownOfAKind));

    private static IEnumerable<UnalertedProblems> Grouped(RuleProblems rule, IEnumerable<HealthProblem> selected)
    {
        foreach (var alike in selected.OrderByDescending(problem => problem.Value).GroupBy(ProblemGrouping.KeyOf))
        {
            var group = new ProblemGroup(alike.Key, [.. alike], []);
            var view = new ProblemGroupView(
                $"{group.Key}/{group.Cause.Region}", group.Severity, group.Since, group.Message, group.Members.Count,
                [.. alike.Take(OverviewComposer.ListedProblems)], 0, [], []);
            yield return new(rule.Rule, view, rule.SilencedUntil);
        }
    }
}
