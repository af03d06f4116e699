namespace Quorate.Dashboard.Model;

/// <summary>Arranges firing problems as the rows of the list of open incidents. The list and its badge both use it.</summary>
internal static class IncidentRows
{
    /// <summary>More incidents of one rule share a row that unfolds, as on the overview.</summary>
    private const int MaxSeparate = 3;

    public static IReadOnlyList<ProblemGroup> Of(IEnumerable<HealthProblem> problems)
    {
        var groups = ProblemGrouping.Group(problems).ToLookup(IsFolded);
        var incidents = groups[false].SelectMany(group => group.All).GroupBy(problem => problem.IncidentId!).Select(Join);
        return [.. incidents.Concat(groups[true]).OrderBy(group => ProblemGrouping.Order(group.Severity))];
    }

    /// <summary>The open incidents. A group of problems that has no incident yet counts as one.</summary>
    /// <param name="severity">Null for all.</param>
    public static int Count(ProblemsView view, string? severity = null)
    {
        var problems = view.Items.Where(problem => severity is null || problem.Severity == severity).ToList();
        var incidents = problems.Select(problem => problem.IncidentId).OfType<string>().Distinct().Count();
        var groups = ProblemGrouping.Group(problems);
        var unlisted = severity is null ? ProblemGrouping.Count(view) - groups.Count : 0;
        return incidents + groups.Count(group => group.All.All(problem => problem.IncidentId is null)) + unlisted;
    }

    /// <returns>Null if no incident is known to be open.</returns>
    public static ScopeHealth? Summary(ProblemsView? view, Text text)
    {
        var open = view is null ? 0 : Count(view);
        if (open == 0)
        {
            return null;
        }

        return new(RowSeverities.Worst(view!.Counts.Select(count => count.Severity)), text.Count("Incident.OpenCount", open));
    }

    /// <summary>A problem has no incident while it is pending, or beyond its rule's limit of alerts.</summary>
    private static bool IsFolded(ProblemGroup group) =>
        group.All.Any(problem => problem.IncidentId is null)
            || group.All.DistinctBy(problem => problem.IncidentId).Count() > MaxSeparate;

    private static ProblemGroup Join(IGrouping<string, HealthProblem> incident)
    {
        var parts = ProblemGrouping.Group(incident);
        return new(incident.Key, parts[0].Members, [.. parts[0].Consequences, .. parts.Skip(1).SelectMany(part => part.All)]);
    }
}
