using System.Collections.Concurrent;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>The single source of row states: the evaluated rows and problems of every region and system. Results are not filtered by permissions.</summary>
internal sealed class StateEvaluator(RegionSet regions, RegionServices services, RemoteRegionReader remote)
{
    private readonly ConcurrentDictionary<string, (FacetState[] Parts, FacetState Whole)> _merged = new();

    /// <param name="facet">One of <see cref="SystemFacets"/>.</param>
    /// <param name="region">Null for all regions.</param>
    /// <param name="isWatched">Whether a user is waiting. External systems and remote regions are then polled more often.</param>
    /// <param name="system">The only system that the user waits for; null for all.</param>
    public async Task<FacetState> ReadAsync(
        string facet, string? region = null, bool isWatched = true, string? system = null) =>
        Merge(facet, await ReadRegionsAsync(facet, region, isWatched, system));

    /// <summary>Reads all regions, but lists each region's copy of a document conflict, so that the result can be filtered by region.</summary>
    public async Task<FacetState> ReadWithCopiesAsync(string facet, bool isWatched)
    {
        var parts = await ReadRegionsAsync(facet, region: null, isWatched);
        if (facet != SystemFacets.Conflicts || parts.Length == 1)
        {
            return Merge(facet, parts);
        }

        var merged = FacetState.Merge([.. parts.Select(part => part with { Rows = part.Parts.Others })]);
        var copies = parts.SelectMany(part => part.Parts.Others).Where(row => row.System == SystemView.Own);
        var attached = merged.Rows.Where(row => row.System != SystemView.Own);
        return merged with
        {
            Rows = new FacetRows([.. copies, .. attached], parts.SelectMany(part => part.Parts.Objects)),
        };
    }

    /// <summary>Returns the firing problems that do not rest, most severe first.</summary>
    /// <param name="region">Null for all regions.</param>
    public async Task<IReadOnlyList<HealthProblem>> ProblemsAsync(string? region = null)
    {
        var parts = await Task.WhenAll(Select(region).Select(id => Local(id) is { } local ? Task.FromResult(local.Problems) : remote.ProblemsAsync(id)));
        return FacetState.MergeProblems(parts.SelectMany(part => part));
    }

    /// <inheritdoc cref="RegionEvaluator.RestingProblems"/>
    public List<IReadOnlyList<HealthProblem>> RestingProblems() =>
        [.. Select(region: null).SelectMany(id => Local(id)?.RestingProblems ?? [])];

    private Task<FacetState[]> ReadRegionsAsync(string facet, string? region, bool isWatched, string? system = null) =>
        Task.WhenAll(Select(region).Select(
            id => Local(id)?.ReadAsync(facet, isWatched, system) ?? remote.ReadAsync(id, facet, isWatched)));

    private FacetState Merge(string facet, FacetState[] parts)
    {
        if (parts is [var only])
        {
            return only;
        }

        var isUnchanged = _merged.TryGetValue(facet, out var last) && parts.SequenceEqual(last.Parts, ReferenceEqualityComparer.Instance);
        return isUnchanged ? last.Whole : (_merged[facet] = (parts, FacetState.Merge(parts))).Item2;
    }

    /// <summary>The gateway's own region comes first, so that its copy of a shared row is the one listed.</summary>
    private IEnumerable<string> Select(string? region) => region is null ? regions.Options.All.OrderBy(id => id != regions.First.Id) : [region];

    private RegionEvaluator? Local(string id) => regions.Find(id) is { } region ? services.Of(region).GetRequiredService<RegionEvaluator>() : null;
}
