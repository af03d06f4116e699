namespace Quorate.Dashboard.Model;

/// <summary>The problems of several regions as one list.</summary>
public static class RegionProblems
{
    private static readonly string[] Worst = [ProblemSeverities.Critical, ProblemSeverities.Warning, ProblemSeverities.Info];

    /// <summary>The worst first, each with its region.</summary>
    /// <param name="regions">Null: nothing is known of it yet.</param>
    /// <returns>Null when nothing is known of any.</returns>
    public static ProblemsView? Join(IEnumerable<(string Region, ProblemsView? View)> regions)
    {
        var known = regions.Where(each => each.View is not null).Select(each => (each.Region, View: each.View!)).ToList();
        return known.Count == 0 ? null : new ProblemsView(
            known.Max(each => each.View.At),
            [
                .. known.SelectMany(
                    each => each.View.Items.Select(item => item.Info.IsOfProcess ? item : item with { Region = each.Region }))
                    .DistinctBy(item => (item.Region, item.Kind, item.Subject))
                    .OrderBy(item => Array.IndexOf(Worst, item.Severity)).ThenBy(item => item.Since),
            ],
            [
                .. known.SelectMany(each => each.View.Counts).GroupBy(count => (count.Kind, count.Severity))
                    .Select(same => new ProblemCount(same.Key.Kind, same.Key.Severity, ProblemKindInfo.Of(same.Key.Kind).IsOfProcess
                        ? same.Max(count => count.Count)
                        : same.Sum(count => count.Count))),
            ])
        {
            CustomCounts = known.SelectMany(each => each.View.CustomCounts?.AsEnumerable() ?? []).GroupBy(each => each.Key, each => each.Value)
                .ToDictionary(facet => facet.Key, facet => facet.Sum()),
        };
    }
}
