using Quorate.Gateway.Permissions;
using Quorate.Gateway.Views;

namespace Quorate.Gateway.Overview;

/// <summary>The overview within a saved view and the caller's permissions. A view only removes from what the permissions leave.</summary>
internal sealed class ScopedOverviews(SavedViewStore views, SavedViewHistory history)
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

    /// <param name="snapshot">Contains only what the caller may read.</param>
    /// <param name="name">The saved view; null for none.</param>
    public OverviewView Past(OverviewSnapshot snapshot, IEnumerable<OverviewSample> samples, Rights rights, OverviewFilter filter, string? name)
    {
        var view = name is null ? null : views.Get(name);
        if (view is { HasPrefixes: true })
        {
            snapshot = snapshot with { Sources = [.. snapshot.Sources.Select(source => WithoutTotals(source, view))] };
            samples = SavedViewHistory.Narrow(samples, history.Of(view));
        }

        return OverviewComposer.Compose(snapshot, samples, filter with { View = view }, rights) with { View = name is null ? null : new(name, false) };
    }

    /// <summary>Charts, and whether the cluster has any data, need read access to the cluster. So does the health of its nodes.</summary>
    private static OverviewView WithoutCluster(OverviewView overview) => overview with
    {
        IsEmpty = false,
        IsNew = false,
        Sources = [.. overview.Sources.Select(source => source.System == SystemView.Own ? source with { Severity = RowSeverities.Unknown } : source)],
        Locks = overview.Locks with { IsRestricted = true, Trend = null },
        Queues = overview.Queues with { IsRestricted = true, Trend = null, GrowthPerSecond = null },
        Conflicts = overview.Conflicts with { IsRestricted = true, Trend = null },
        Lag = overview.Lag with { IsRestricted = true, Trend = null },
    };

    /// <summary>An archived snapshot has totals and the worst rows. Only the rows can be narrowed by name.</summary>
    private static SourceSummary WithoutTotals(SourceSummary source, ViewScope view) => source with
    {
        Facets = source.Facets.ToDictionary(
            facet => facet.Key,
            facet => facet.Key is SystemFacets.Members or SystemFacets.Leaders ? facet.Value : FacetTotals.Hidden with
            {
                Severity = RowSeverities.Unknown,
                Unknown = facet.Value.Unknown
                    ?? new(source.System, source.Region, UnknownReasons.Partial, "The archived overview has no totals by name prefix.", null),
                Rows = [.. facet.Value.Rows.Where(row => view.Matches(facet.Key, row))],
            }),
    };
}
