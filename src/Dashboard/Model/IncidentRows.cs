namespace Quorate.Dashboard.Model;

/// <summary>Arranges firing problems as the rows of the list of open incidents. The list and its badge both use it.</summary>
internal static class IncidentRows
{
    /// <summary>More incidents of one rule are listed under one heading.</summary>
    private const int MaxSeparate = 3;

    public static IReadOnlyList<ProblemGroup> Of(IEnumerable<HealthProblem> problems)
    {
        var groups = ProblemGrouping.Group(problems).ToLookup(IsFolded);
        var incidents = groups[false].SelectMany(group => group.All).GroupBy(problem => problem.IncidentId!).Select(Join);
        return Order([.. incidents.Concat(groups[true])], group => group.Severity, group => group.Members);
    }

    /// <summary>As <see cref="Split"/>, with a row for each new problem of a group that stays whole.</summary>
    public static List<ProblemGroupView> WithNewest(IReadOnlyList<ProblemGroupView> groups)
    {
        var rows = Split(groups);
        var newest = rows.SelectMany(row => row.Newest ?? [])
            .Select(each => ViewOf(each) with { Key = $"{each.Region}/{each.Kind}/{each.Subject}" });
        return Order([.. newest, .. rows], row => row.Severity, row => row.Items);
    }

    /// <summary>Divides the overview's groups into incidents. An incomplete group stays one row.</summary>
    public static List<ProblemGroupView> Split(IReadOnlyList<ProblemGroupView> groups)
    {
        var isDivisible = groups.ToLookup(
            group => IsComplete(group) && group.Items.Concat(group.Related).All(each => each.IncidentId is not null));
        var problems = isDivisible[true].SelectMany(group => group.Items.Concat(group.Related));
        var incidents = problems.GroupBy(problem => problem.IncidentId!).Select(Join).Select(ViewOf);
        return [.. incidents.Concat(isDivisible[false]).OrderBy(group => ProblemGrouping.Order(group.Severity))];
    }

    public static bool IsComplete(ProblemGroupView group) =>
        group.Count == group.Items.Count && group.RelatedCount == group.Related.Count;

    public static ProblemGroupView ViewOf(HealthProblem problem) => ViewOf(ProblemGrouping.LedByFirst([problem]));

    public static ProblemGroupView ViewOf(ProblemGroup group) => new(
        group.Key, group.Severity, group.Since, group.Message, group.Members.Count, group.Members,
        group.Consequences.Count, group.Consequences, group.Nodes);

    /// <summary>The open incidents, without notices. A group that has no incident yet counts as one.</summary>
    /// <param name="severity">Null for all.</param>
    public static int Count(ProblemsView view, string? severity = null)
    {
        var problems = view.Items.Where(problem => IsCounted(problem.Severity)).ToList();
        var incidents = problems.Select(problem => problem.IncidentId).OfType<string>().Distinct().Count();
        var unassigned = ProblemGrouping.Group(problems).Count(group => group.All.All(each => each.IncidentId is null));
        var unlisted = view.Counts.Count(count => IsCounted(count.Severity)
            && !problems.Exists(problem => problem.Kind == count.Kind && problem.Severity == count.Severity));
        return incidents + unassigned + unlisted;

        bool IsCounted(string other) => other != ProblemSeverities.Info && other == (severity ?? other);
    }

    /// <summary>
    /// Whether the gateway may still detect the problem of a firing alert. An alert outlasts its problem by some seconds,
    /// or until a quorum returns. Only the incidents with a detected problem are counted.
    /// </summary>
    /// <param name="view">Null if the problems are unknown.</param>
    public static bool IsDetected(HealthProblem problem, ProblemsView? view)
    {
        if (view is null)
        {
            return true;
        }

        var listed = view.Items.Where(item => item.Kind == problem.Kind).ToList();
        var total = view.Counts.Where(count => count.Kind == problem.Kind).Sum(count => count.Count);
        if (total > listed.Count)
        {
            // The problem may be one of those that are only counted.
            return true;
        }

        var inRegion = listed.Where(item => item.Region is null || item.Region == problem.Region);
        return inRegion.Any(item => item.Subject == problem.Subject);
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

    /// <summary>Within a severity, root causes come first, and then the rows with the latest problems.</summary>
    private static List<T> Order<T>(
        List<T> rows, Func<T, string> severityOf, Func<T, IReadOnlyList<HealthProblem>> membersOf)
    {
        var lateStart = ProblemRecency.LateStarts(rows.SelectMany(membersOf));
        return
        [
            .. from row in rows
               let members = membersOf(row)
               let isRoot = ProblemGrouping.IsRoot(members[0])
               let latest = isRoot ? null : members.Max(lateStart)
               orderby ProblemGrouping.Order(severityOf(row)), !isRoot, latest descending
               select row,
        ];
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
