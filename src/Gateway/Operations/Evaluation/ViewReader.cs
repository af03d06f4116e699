using Quorate.Gateway.Backends.Own;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Queues;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>Selects a caller's rows of one of the six views. The REST routes and the live topics both use it.</summary>
internal sealed class ViewReader(
    StateEvaluator evaluator,
    RowHistory history,
    SavedViewStore savedViews,
    Sparklines sparklines,
    LockHolders holders,
    RegionSet regions,
    RegionServices services,
    TimeProvider time)
{
    /// <summary>Returns one page. Call <see cref="LockHolders.Audit"/> for each caller that receives its rows.</summary>
    /// <exception cref="RefusedRequestException">As in <see cref="ReadAsync"/>.</exception>
    public Task<Page<TRow>> ListAsync<TRow>(
        RowFilter filter, TableQuery<TRow, SystemsTable<TRow>> query, Rights rights, CancellationToken cancel)
        where TRow : SystemRow => Follow(filter, query, rights)(cancel);

    /// <summary>
    /// As <see cref="ListAsync"/>, for one caller at a time. It searches and sorts again only after a row has changed.
    /// </summary>
    public Func<CancellationToken, Task<Page<TRow>>> Follow<TRow>(
        RowFilter filter, TableQuery<TRow, SystemsTable<TRow>> query, Rights rights)
        where TRow : SystemRow
    {
        (FacetRows Rows, Page<TRow> Page)? last = null;
        return async cancel =>
        {
            var state = await ReadAsync(filter, rights, cancel);
            if (last?.Rows.IsSameAs(state.Parts) != true)
            {
                last = (state.Parts, Select(state.Rows, filter, query));
            }

            var page = last.Value.Page with { Missing = MissingOf(filter.Region, state.Facet, state.Unknown) };
            if (state.RecordedAt is not null)
            {
                return page;
            }

            return page with { Items = [.. page.Items.Select(row => (TRow)Complete(row, filter, rights))] };
        };
    }

    /// <summary>Applies the region, the time, the system, the saved view and the caller's permissions.</summary>
    /// <exception cref="RefusedRequestException">The system, the saved view or the archived rows do not exist.</exception>
    public async Task<FacetState> ReadAsync(RowFilter filter, Rights rights, CancellationToken cancel)
    {
        if (filter.At is not null)
        {
            rights.Require(AccessAreas.Cluster, AccessLevels.Read, null);
        }

        var view = filter.SavedView is null ? null : savedViews.Get(filter.SavedView);
        var system = filter.System;
        var state = await ReadRegionAsync(filter.Region, filter.IsWatched);
        if (!Has(state, system))
        {
            // An external system is not located in a region, so it can be named together with any region.
            state = await ReadRegionAsync(null, isWatched: true);
        }

        // A caller without any access to systems must not learn which names exist.
        var isHidden = system is not (null or SystemView.Own)
            && rights.PartsOf(AccessAreas.Systems, AccessLevels.Read).Count == 0;
        if (isHidden || !Has(state, system))
        {
            throw new RefusedRequestException(new ProblemResult(SystemProblems.NotFound, $"There is no system '{system}'."));
        }

        return state.Narrow(rights, system).Within(view);

        Task<FacetState> ReadRegionAsync(string? region, bool isWatched) => filter.At is { } moment
            ? history.ReadAsync(filter.Facet, region, moment, cancel)
            : evaluator.ReadAsync(filter.Facet, region, isWatched, system);
    }

    /// <summary>The regions and systems whose rows are absent, incomplete or only the last known ones.</summary>
    /// <param name="region">Null for all regions.</param>
    public List<MissingRegion>? MissingOf(string? region, string facet, IEnumerable<UnknownScope> unknown)
    {
        var isObserved = facet is SystemFacets.Members or SystemFacets.Leaders;
        var home = region ?? regions.First.Id;
        var missing = unknown.Where(scope => !(isObserved && scope.Reason == UnknownReasons.NoQuorum))
            .Select(scope => new MissingRegion(scope.Region ?? home, scope.Detail) { System = scope.System, Reason = scope.Reason })
            .ToList();
        return missing.Count > 0 ? missing : null;
    }

    private static Page<TRow> Select<TRow>(
        IReadOnlyList<SystemRow> all, RowFilter filter, TableQuery<TRow, SystemsTable<TRow>> query)
        where TRow : SystemRow
    {
        var listed = filter.CollapsesTopics ? TopicLeaders.Group(all, filter.ExpandedTopic) : all;
        var rows = listed.Where(filter.Includes).Cast<TRow>();
        var (items, total) = query.Order(query.Read(
            (_, after) => rows.Where(row => after is null || string.CompareOrdinal(FacetState.KeyOf(row), after) > 0)));
        return query.Page.Cut(items, row => row, query.CursorOf) with { Total = total };
    }

    private static bool Has(FacetState state, string? system) =>
        system is null or SystemView.Own || state.Systems.Any(each => each.Name == system);

    /// <summary>Adds what is too expensive to compute for the rows outside the page. It describes the present.</summary>
    private SystemRow Complete(SystemRow row, RowFilter filter, Rights rights)
    {
        var complete = row switch
        {
            SystemLock held => holders.Reveal(held, rights),
            SystemQueue queue => QueueRows.WithAge(WithRecentDepths(queue), time.GetUtcNow()),
            _ => row,
        };
        return filter.IsWatched ? sparklines.Add(complete) : complete;
    }

    private SystemQueue WithRecentDepths(SystemQueue row)
    {
        if (row.Queue is not { } queue || regions.Find(row.Region ?? regions.First.Id) is not { } region)
        {
            return row;
        }

        var depths = services.Of(region).GetRequiredService<QueueSampler>().RecentDepths(row.Name);
        return row with { Queue = queue with { RecentDepths = depths } };
    }
}
