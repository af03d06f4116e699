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

        var belongs = view.Items.ToLookup(problem => problem.Target.System == system);
        var counts = view.Counts.Where(count => count.Kind == ProblemKinds.Custom || ProblemKindInfo.Of(count.Kind).IsAttached == (system != SystemView.Own))
            .Select(count => count with { Count = count.Count - belongs[false].Count(other => other.Kind == count.Kind && other.Severity == count.Severity) });
        return new(view.At, [.. belongs[true]], [.. counts.Where(count => count.Count > 0)])
        {
            CustomCounts = view.CustomCounts?.ToDictionary(
                facet => facet.Key, facet => facet.Value - belongs[false].Count(other => other.Kind == ProblemKinds.Custom && other.Facet == facet.Key)),
        };
    }
}
