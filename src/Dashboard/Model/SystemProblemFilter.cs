namespace Quorate.Dashboard.Model;

/// <summary>Applies the system filter to the problems that badges count.</summary>
internal static class SystemProblemFilter
{
    /// <summary>The view lists only 20 problems of each kind. An unlisted problem stays in the count, because it may belong to the system.</summary>
    /// <param name="system">Null for all systems.</param>
    public static ProblemsView? Of(this ProblemsView? view, string? system)
    {
        if (view is null || system is null)
        {
            return view;
        }

        var belongs = view.Items.ToLookup(problem => Concerns(problem, system));
        var counts = view.Counts.Where(count => count.Kind == ProblemKinds.Custom || ProblemKinds.IsExternal(count.Kind) == (system != SystemView.Own))
            .Select(count => count with { Count = count.Count - belongs[false].Count(other => other.Kind == count.Kind && other.Severity == count.Severity) });
        return new(view.At, [.. belongs[true]], [.. counts.Where(count => count.Count > 0)])
        {
            CustomCounts = view.CustomCounts?.ToDictionary(
                facet => facet.Key, facet => facet.Value - belongs[false].Count(other => other.Kind == ProblemKinds.Custom && other.Facet == facet.Key)),
        };
    }

    /// <summary>The subject is a row id, which begins with the system, or a series, which has the label <c>system</c>.</summary>
    private static bool Concerns(HealthProblem problem, string system) => problem switch
    {
        { Kind: ProblemKinds.Custom, Subject: { } series } when series.Contains(" quorate_system_", StringComparison.Ordinal) =>
            series.Contains($"system=\"{system}\"", StringComparison.Ordinal),
        _ when ProblemKinds.IsExternal(problem.Kind) => problem.Subject?.Split('/')[0] == system,
        _ => system == SystemView.Own,
    };
}
