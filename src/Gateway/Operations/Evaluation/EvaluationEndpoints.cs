using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.History;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>The evaluated rows of all systems. These routes work without a quorum.</summary>
internal static class EvaluationEndpoints
{
    private static readonly ParameterDoc FacetDoc = new("facet", ParameterLocation.Query,
        $"{ClosedSet.Describe(SystemFacets.All)}: the list to summarize. Default `{SystemFacets.Members}`.");

    public static void Map(IEndpointRouteBuilder routes)
    {
        var systems = routes.MapGroup("").WithTags("Systems").NeedsPartOf(AccessAreas.Systems);
        systems.MapOperation(HttpMethods.Get, Routes.Systems, ListSystems).WithMetadata(new MergesRegions());
        systems.MapOperation(HttpMethods.Get, Routes.Systems + "/{name}", GetSystem, ApiProblems.InvalidArgument, SystemProblems.NotFound)
            .NeedsSomeObjects();
        Map(Routes.FacetSummary, GetFacetSummary, [RowFilter.SystemDoc, FacetDoc, ViewParameter.Doc],
            [AccessAreas.Cluster, AccessAreas.Locks, AccessAreas.Queues, AccessAreas.Documents, AccessAreas.Elections]);
        MapList(SystemFacets.Members, ListSystemMembers);
        MapList(SystemFacets.Leaders, ListSystemLeaders);
        MapList(SystemFacets.Locks, ListSystemLocks);
        MapList(SystemFacets.Queues, ListSystemQueues);
        MapList(SystemFacets.Lag, ListSystemLag);
        MapList(SystemFacets.Conflicts, ListSystemConflicts);

        void MapList(string facet, Delegate handler) =>
            Map(Routes.SystemRows(facet), handler, RowFilter.DocsOf(facet), LiveTopics.OwnAreasOf(facet));

        // A caller who may read only the cluster's own objects uses the same lists.
        void Map(string path, Delegate handler, ParameterDoc[] parameters, string[] ownAreas) => systems
            .MapOperation(HttpMethods.Get, path, handler,
                ApiProblems.InvalidArgument, SystemProblems.NotFound, RecordReader.Unavailable, HistoryEndpoints.NotArchived, SavedViewStore.NotFound)
            .WithMetadata([.. parameters, RowFilter.AtDoc, new MergesRegions()])
            .NeedsPartOfAny(AccessAreas.Systems, ownAreas);
    }

    /// <summary>
    /// Lists all systems: this cluster and the attached Redis, Kafka and etcd systems. Includes the age of each system's data and what could not be
    /// read.
    /// </summary>
    private static async Task<Ok<Page<SystemView>>> ListSystems(ViewReader reader, HttpContext context)
    {
        var facets = await ReadAllFacetsAsync(context);
        var systems = facets[0].Systems.Select(system => WithEvaluation(system, facets, context));
        var unknown = facets[0].Unknown.Where(scope => scope.System == SystemView.Own && RegionOf(context) is null);
        var missing = reader.MissingOf(RegionOf(context), SystemFacets.Members, unknown);
        var visible = context.Rights().Narrow(systems, facets.SelectMany(facet => facet.Rows));
        return TypedResults.Ok(new Page<SystemView>(visible, null) { Missing = missing });
    }

    /// <summary>Returns the monitoring status of one system: the age of its data and what could not be read.</summary>
    private static async Task<Ok<SystemView>> GetSystem(SegmentName name, SystemSet systems, HttpContext context)
    {
        if (name.Value != SystemView.Own)
        {
            var picture = systems.Require(name.Value).Picture;
            var dormancy = context.RequestServices.GetRequiredService<RegionEvaluator>().Dormancy;
            var rows = picture.Rows.SelectMany(facet => facet).Select(dormancy.Counted);
            var view = context.Rights().Narrow(dormancy.ViewOf(picture), rows);
            return TypedResults.Ok(view with { Region = context.RequestServices.GetRequiredService<RegionEvaluator>().Id });
        }

        context.Rights().RequireIn(AccessLevels.Read, SystemView.Own, SystemRights.Whole);
        var facets = await ReadAllFacetsAsync(context);
        return TypedResults.Ok(WithEvaluation(facets[0].Systems.First(each => each.Name == SystemView.Own), facets, context));
    }

    /// <summary>Summarizes the health of one list: its rows by state, its worst problems, and the regions and systems whose state is unknown.</summary>
    private static async Task<Ok<FacetSummary>> GetFacetSummary(ViewReader reader, HttpContext context)
    {
        var facet = QueryFilters.Word(context, FacetDoc.Name, [.. SystemFacets.All]) ?? SystemFacets.Members;
        var state = await reader.ReadAsync(RowFilter.Read(context, facet, RegionOf(context)), context.Rights(), context.RequestAborted);
        return TypedResults.Ok(state.Summary());
    }

    /// <summary>Lists the brokers, servers and members of all systems.</summary>
    private static Task<PageAnswer<SystemMember>> ListSystemMembers(TableQuery<SystemMember, SystemsTable<SystemMember>> query, HttpContext context) =>
        ListAsync(query, context);

    /// <summary>
    /// Lists the leader and in-sync replicas of each partition, shard or cluster in all systems, and the elections of
    /// applications that the caller may read.
    /// </summary>
    private static Task<PageAnswer<SystemLeader>> ListSystemLeaders(TableQuery<SystemLeader, SystemsTable<SystemLeader>> query, HttpContext context) =>
        ListAsync(query, context);

    /// <summary>Lists the locks in all systems, with their holders, remaining time and waiters.</summary>
    private static Task<PageAnswer<SystemLock>> ListSystemLocks(TableQuery<SystemLock, SystemsTable<SystemLock>> query, HttpContext context) =>
        ListAsync(query, context);

    /// <summary>Lists the topics, streams, lists and queues in all systems, with their depth and oldest message.</summary>
    private static Task<PageAnswer<SystemQueue>> ListSystemQueues(TableQuery<SystemQueue, SystemsTable<SystemQueue>> query, HttpContext context) =>
        ListAsync(query, context);

    /// <summary>Lists the lag and status of consumer groups and replicas in all systems.</summary>
    private static Task<PageAnswer<SystemLag>> ListSystemLag(TableQuery<SystemLag, SystemsTable<SystemLag>> query, HttpContext context) =>
        ListAsync(query, context);

    /// <summary>Lists conflicts in all systems: duplicate primaries, locks with two owners, corrupt members and open document conflicts.</summary>
    private static Task<PageAnswer<SystemConflict>> ListSystemConflicts(TableQuery<SystemConflict, SystemsTable<SystemConflict>> query, HttpContext context) =>
        ListAsync(query, context);

    private static async Task<PageAnswer<TRow>> ListAsync<TRow>(TableQuery<TRow, SystemsTable<TRow>> query, HttpContext context)
        where TRow : SystemRow
    {
        var filter = RowFilter.Read(context, SystemFacets.Of(typeof(TRow)), RegionOf(context));
        var reader = context.RequestServices.GetRequiredService<ViewReader>();
        var page = await reader.ListAsync(filter, query, context.Rights(), context.RequestAborted);
        if (filter.At is null)
        {
            context.RequestServices.GetRequiredService<LockHolders>().Audit(page.Items, context);
        }

        return new PageAnswer<TRow>(page, part: null);
    }

    private static Task<FacetState[]> ReadAllFacetsAsync(HttpContext context) => Task.WhenAll(
        SystemFacets.All.Select(facet => context.RequestServices.GetRequiredService<StateEvaluator>().ReadAsync(facet, RegionOf(context), isWatched: false)));

    /// <returns>Null for all regions.</returns>
    private static string? RegionOf(HttpContext context) =>
        context.Request.Query[RegionSet.Parameter] == RegionSet.All ? null : context.RequestServices.GetRequiredService<Region>().Id;

    /// <summary>Gives a region's own cluster the counts and the freshness of its evaluated rows.</summary>
    private static SystemView WithEvaluation(SystemView system, FacetState[] facets, HttpContext context)
    {
        if (system.Name != SystemView.Own)
        {
            return system;
        }

        var rights = context.Rights();
        var rows = facets.ToDictionary(each => each.Facet, each => each.Rows.Where(IsCounted).ToList());
        var unknown = facets[0].Unknown.FirstOrDefault(scope => scope.System == system.Name && scope.Region == system.Region);
        return system with
        {
            Freshness = unknown is null ? SystemFreshness.Live : unknown.Reason == UnknownReasons.Unreachable ? SystemFreshness.Down : SystemFreshness.Partial,
            ReadAt = unknown is null ? context.RequestServices.GetRequiredService<TimeProvider>().GetUtcNow() : unknown.KnownAt,
            Gaps = unknown is null ? [] : [new SystemGap("Reading the state", unknown.Detail)],
            Rows = rows.Where(each => each.Value.Count > 0).ToDictionary(each => each.Key, each => each.Value.Count),
            Troubled = rows.Where(each => each.Value.Count > 0)
                .ToDictionary(each => each.Key, each => each.Value.Count(row => RowSeverities.IsTroubled(row.Severity))),
        };

        bool IsCounted(SystemRow row) =>
            row.System == system.Name && row.Region == system.Region && (!row.IsElection || rights.Sees(row));
    }
}
