using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Quorate.Gateway.Operations.Evaluation;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Overview;

/// <summary>
/// The totals of the rows that a caller may read in one facet. Readings share them until the evaluator returns another list.
/// </summary>
internal sealed class RowTotals
{
    private static readonly ConditionalWeakTable<IReadOnlyList<SystemRow>, ConcurrentDictionary<(string Facet, string Rights), RowTotals>> Known = [];

    private readonly ConcurrentDictionary<(string System, string? Region), FacetTotals> _totals = new();
    private readonly ILookup<(string System, string? Region), SystemRow> _rows;
    private readonly string _facet;

    private RowTotals(FacetState facet, Rights rights)
    {
        _facet = facet.Facet;
        _rows = facet.Rows.Where(row => rights.Sees(row)).ToLookup(row => (row.System, row.Region));
    }

    public bool HasElections => _rows.Any(source => source.Any(row => row.IsElection));

    /// <param name="key">Equal for equal rights.</param>
    public static RowTotals Of(FacetState facet, Rights rights, string key)
    {
        // All empty lists can be one instance, which is never collected.
        if (facet.Rows.Count == 0)
        {
            return new(facet, rights);
        }

        return Known.GetOrCreateValue(facet.Rows).GetOrAdd((facet.Facet, key), _ => new(facet, rights));
    }

    public FacetTotals Of(SourceSummary source, UnknownScope? unknown)
    {
        var key = (source.System, source.Region);
        if (_totals.TryGetValue(key, out var totals) && totals.Unknown == unknown)
        {
            return totals;
        }

        totals = FacetSummarizer.Summarize(_facet, _rows[key].Where(row => !row.IsElection), unknown) with
        {
            Elections = FacetSummarizer.SummarizeElections(_rows[key], unknown),
        };
        _totals[key] = totals;
        return totals;
    }
}
