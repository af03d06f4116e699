using Quorate.Gateway.Operations.Evaluation;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Overview;

/// <summary>The overview within a saved view and the caller's permissions. A view only removes from what the permissions leave.</summary>
internal sealed class ScopedOverviews(SavedViewStore views, SavedViewHistory history, RowHistory rows)
{
    /// <summary>A wallboard must keep showing problems after its view was deleted, so a missing view is reported and selects everything.</summary>
    /// <param name="name">The saved view; null for none.</param>
    public OverviewView Present(OverviewReading reading, Rights rights, OverviewFilter filter, string? name)
    {
        var view = name is null ? null : views.Find(name);
        var overview = (view is null ? reading : reading.Within(view, history.Of(view))).ViewFor(rights, filter with { View = view });
        overview = rights.Reads(AccessAreas.Cluster, null) ? overview : WithoutCluster(overview);
        return name is null ? overview : overview with { IsEmpty = false, IsNew = false, View = new(name, IsMissing: view is null) };
    }

    /// <param name="snapshot">The snapshot that was valid at <paramref name="at"/>, not filtered by permissions.</param>
    /// <param name="name">The saved view; null for none.</param>
    public async Task<OverviewView> PastAsync(
        OverviewSnapshot snapshot,
        IEnumerable<OverviewSample> samples,
        DateTimeOffset at,
        Rights rights,
        OverviewFilter filter,
        string? name,
        CancellationToken cancel)
    {
        var view = name is null ? null : views.Get(name);
        if (view is { HasPrefixes: true })
        {
            snapshot = await RecountAsync(snapshot, at, (_, _) => true, view.Matches, cancel);
            samples = SavedViewHistory.Narrow(samples, history.Of(view));
        }

        snapshot = await RecountAsync(snapshot.Redact(rights), at, IsPartlyVisible, row => rights.Sees(row) && view?.Matches(row) != false, cancel);
        var readsSome = rights.PartsOf(AccessAreas.Elections, AccessLevels.Read).Count > 0;
        if (readsSome && (view is { HasPrefixes: true } || !rights.Reads(AccessAreas.Elections, null)))
        {
            snapshot = await RecountElectionsAsync(snapshot, at, rights, view, cancel);
        }

        var overview = OverviewComposer.Compose(snapshot, samples, filter with { View = view }, rights);
        return name is null ? overview : overview with { IsEmpty = false, IsNew = false, View = new(name, IsMissing: false) };

        bool IsPartlyVisible(SourceSummary source, string facet) => source.IsPartlyVisibleTo(rights, facet);
    }

    /// <summary>Everything that comes from history needs read access to the cluster. So do its health, and whether it has any data.</summary>
    private static OverviewView WithoutCluster(OverviewView overview) => overview with
    {
        IsEmpty = false,
        IsNew = false,
        Sources =
        [
            .. overview.Sources.Select(source => source with
            {
                Severity = source.System == SystemView.Own ? RowSeverities.Unknown : source.Severity,
                Terms = [],
            }),
        ],
        Leaders = overview.Leaders with { IsRestricted = true, Changes = 0 },
        Locks = overview.Locks with { IsRestricted = true, Trend = null },
        Queues = overview.Queues with { IsRestricted = true, Trend = null, GrowthPerSecond = null },
        Conflicts = overview.Conflicts with { IsRestricted = true, Trend = null },
        Lag = overview.Lag with { IsRestricted = true, Trend = null },
    };

    private async Task<OverviewSnapshot> RecountElectionsAsync(
        OverviewSnapshot snapshot, DateTimeOffset at, Rights rights, ViewScope? view, CancellationToken cancel)
    {
        if (snapshot.Sources.All(source => source.Facets[SystemFacets.Leaders].Elections is null))
        {
            return snapshot;
        }

        var archived = await rows.ReadAsync(SystemFacets.Leaders, region: null, at, cancel);
        var state = archived.Narrow(rights).Within(view);
        return snapshot with { Sources = [.. snapshot.Sources.Select(Recount)] };

        SourceSummary Recount(SourceSummary source)
        {
            var facets = source.Facets.ToDictionary();
            var leaders = facets[SystemFacets.Leaders];
            if (leaders.Elections is null)
            {
                return source;
            }

            var unknown = leaders.Unknown
                ?? state.Unknown.FirstOrDefault(
                    scope => scope.System == source.System && scope.Region == source.Region);
            var elections = FacetSummarizer.SummarizeElections(
                state.Rows.Where(row => row.Region == source.Region), unknown);
            facets[SystemFacets.Leaders] = leaders with { Unknown = unknown, Elections = elections };
            return source with { Facets = facets };
        }
    }

    /// <summary>A snapshot's totals cannot be narrowed by name, so they are counted again from the rows that were archived with it.</summary>
    /// <param name="isNarrowed">Selects the facets of each source that are counted again.</param>
    private async Task<OverviewSnapshot> RecountAsync(
        OverviewSnapshot snapshot, DateTimeOffset at, Func<SourceSummary, string, bool> isNarrowed, Func<SystemRow, bool> matches, CancellationToken cancel)
    {
        var totals = snapshot.Sources.Select(source => source.Facets.ToDictionary()).ToList();
        foreach (var facet in (string[])[SystemFacets.Locks, SystemFacets.Queues, SystemFacets.Lag, SystemFacets.Conflicts])
        {
            FacetState? state = null;
            foreach (var (source, facets) in snapshot.Sources.Zip(totals).Where(each => isNarrowed(each.First, facet)))
            {
                state ??= await rows.ReadAsync(facet, region: null, at, cancel);

                // The merged rows have one copy of each document conflict, which stands for every region's.
                var isShared = facet == SystemFacets.Conflicts && source.System == SystemView.Own;
                var selected = state.Rows.Where(row => row.System == source.System && (isShared || row.Region == source.Region) && matches(row));

                // A region whose rows are missing or capped lacks those of its external systems too.
                var unknown = facets[facet].Unknown ?? state.Unknown.FirstOrDefault(scope => scope.Region == source.Region
                    && (scope.System == source.System || scope is { System: SystemView.Own, Reason: UnknownReasons.Partial }));
                facets[facet] = FacetSummarizer.Summarize(facet, selected, unknown is null ? null : unknown with { System = source.System });
            }
        }

        return snapshot with { Sources = [.. snapshot.Sources.Zip(totals, (source, facets) => source with { Facets = facets })] };
    }
}
