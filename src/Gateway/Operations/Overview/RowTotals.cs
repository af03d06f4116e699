using Quorate.Gateway.Operations.Evaluation;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Overview;

/// <summary>
/// Counts the rows of one facet by source. The totals of a cluster's objects are kept until one changes.
/// </summary>
internal sealed class RowTotals(string facet, FacetRows rows)
{
    private static readonly Memo<(string System, UnknownScope? Unknown), FacetTotals> OfObjects = new();

    private readonly ILookup<(string System, string? Region), SystemRow> _others =
        rows.Others.ToLookup(row => (row.System, row.Region));

    public bool HasElections => facet == SystemFacets.Leaders
        && (rows.Objects.Count > 0 || rows.Others.Any(row => row.IsElection));

    public FacetTotals Of(SourceSummary source, UnknownScope? unknown)
    {
        var totals = Count(_others[(source.System, source.Region)], unknown);
        var objects = rows.Objects.FirstOrDefault(
            each => (each[0].System, each[0].Region) == (source.System, source.Region));
        if (objects is null)
        {
            return totals;
        }

        // Only the leaders have both kinds of rows: a cluster's log, and its elections.
        var kept = OfObjects.Of(objects, (source.System, unknown), () => Count(objects, unknown));
        return facet == SystemFacets.Leaders ? totals with { Elections = kept.Elections } : kept;
    }

    private FacetTotals Count(IEnumerable<SystemRow> counted, UnknownScope? unknown) =>
        FacetSummarizer.Summarize(facet, counted.Where(row => !row.IsElection), unknown) with
        {
            Elections = FacetSummarizer.SummarizeElections(counted, unknown),
        };
}
