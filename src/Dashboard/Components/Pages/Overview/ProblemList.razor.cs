namespace Quorate.Dashboard.Components.Pages;

/// <summary>Whether an operator has to do something: what, since when, and where.</summary>
public partial class ProblemList(ShownRegion shown, OtherRegions others)
{
    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Problems, Topics.Lag];

    private ProblemsView Problems => others.Problems ?? ProblemsView.None;

    private bool IsStale => Live.Freshness(Topics.Problems).Kind == FreshnessKind.Stale;

    private long Total => Problems.Counts.Sum(count => count.Count);

    private long Urgent => Problems.Counts.Where(count => count.Severity == ProblemSeverities.Critical).Sum(count => count.Count);

    /// <summary>The answer in one sentence.</summary>
    private string Headline => (others.Problems, Urgent, Total - Urgent) switch
    {
        (null, _, _) => Text["Problems.Unknown"],
        _ when IsStale => Text["Problems.Stale"],
        (_, 0, 0) => Text["Problems.None"],
        (_, 0, var later) => Text.Count("Problems.Later", later),
        (_, var now, 0) => Text.Count("Problems.Now", now),
        var (_, now, later) => Text["Problems.Both", Text.Count("Problems.Now", now), Format.Number(later)],
    };
}
