using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.History;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;
using Quorate.Server.Primitives.Queues;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>The evaluated rows of all systems. These routes work without a quorum.</summary>
internal static class EvaluationEndpoints
{
    private static readonly ParameterDoc SystemDoc = new("system", ParameterLocation.Query,
        "Returns only rows of this system. Use `quorate` for the cluster itself.");

    private static readonly ParameterDoc IdDoc = new("id", ParameterLocation.Query, "Returns only the row with this id.");

    private static readonly ParameterDoc AtDoc = new("at", ParameterLocation.Query,
        "Returns the rows as they were archived at most 2 minutes before this time, such as 2026-05-01T12:30:00Z. Needs read access to the "
        + "cluster. Default: now.");

    private static readonly ParameterDoc HasJobsDoc = new("hasJobs", ParameterLocation.Query,
        "`true` returns only the queues of job libraries, and `false` only the others.") { Type = JsonSchemaType.Boolean };

    private static readonly ParameterDoc DormantDoc = new("dormant", ParameterLocation.Query,
        "`true` returns only the dormant objects, and `false` only the others. Default: all.")
    {
        Type = JsonSchemaType.Boolean,
    };

    private static readonly ParameterDoc CollapseDoc = new("collapseTopics", ParameterLocation.Query,
        "`true` returns one row for each Kafka topic instead of its partitions.") { Type = JsonSchemaType.Boolean };

    private static readonly ParameterDoc ExpandDoc = new("expandedTopic", ParameterLocation.Query,
        "With `collapseTopics`, the id of a topic's row. Its partitions are listed after it.")
    { IsRepeatable = true };

    private static readonly ParameterDoc FacetDoc = new("facet", ParameterLocation.Query,
        $"{ClosedSet.Describe(SystemFacets.All)}: the list to summarize. Default `{SystemFacets.Members}`.");

    public static void Map(IEndpointRouteBuilder routes)
    {
        var systems = routes.MapGroup("").WithTags("Systems").NeedsPartOf(AccessAreas.Systems);
        systems.MapOperation(HttpMethods.Get, Routes.Systems, ListSystems).WithMetadata(new MergesRegions());
        systems.MapOperation(HttpMethods.Get, Routes.Systems + "/{name}", GetSystem, ApiProblems.InvalidArgument, SystemProblems.NotFound)
            .NeedsSomeObjects();
        Map(Routes.FacetSummary, GetFacetSummary, FacetDoc,
            AccessAreas.Cluster, AccessAreas.Locks, AccessAreas.Queues, AccessAreas.Documents, AccessAreas.Elections);
        Map(Routes.SystemRows(SystemFacets.Members), ListSystemMembers, IdDoc, AccessAreas.Cluster);
        Map(Routes.SystemRows(SystemFacets.Leaders), ListSystemLeaders, IdDoc,
            AccessAreas.Cluster, AccessAreas.Elections)
            .WithMetadata(CollapseDoc, ExpandDoc);
        Map(Routes.SystemRows(SystemFacets.Locks), ListSystemLocks, IdDoc, AccessAreas.Locks);
        Map(Routes.SystemRows(SystemFacets.Queues), ListSystemQueues, IdDoc, AccessAreas.Queues)
            .WithMetadata(HasJobsDoc, DormantDoc);
        Map(Routes.SystemRows(SystemFacets.Lag), ListSystemLag, IdDoc, AccessAreas.Cluster)
            .WithMetadata(DormantDoc);
        Map(Routes.SystemRows(SystemFacets.Conflicts), ListSystemConflicts, IdDoc, AccessAreas.Documents);

        // A caller who may read only the cluster's own objects uses the same lists.
        RouteHandlerBuilder Map(string path, Delegate handler, ParameterDoc parameter, params string[] ownAreas) => systems
            .MapOperation(HttpMethods.Get, path, handler,
                ApiProblems.InvalidArgument, SystemProblems.NotFound, RecordReader.Unavailable, HistoryEndpoints.NotArchived, SavedViewStore.NotFound)
            .WithMetadata(SystemDoc, parameter, AtDoc, ViewParameter.Doc, new MergesRegions())
            .NeedsPartOfAny(AccessAreas.Systems, ownAreas);
    }

    /// <summary>
    /// Lists all systems: this cluster and the attached Redis, Kafka and etcd systems. Includes the age of each system's data and what could not be
    /// read.
    /// </summary>
    private static async Task<Ok<Page<SystemView>>> ListSystems(HttpContext context)
    {
        var facets = await ReadAllFacetsAsync(context);
        var systems = facets[0].Systems.Select(system => WithEvaluation(system, facets, context));
        var missing = MissingOf(context, SystemFacets.Members, facets[0].Unknown.Where(scope => scope.System == SystemView.Own && RegionOf(context) is null));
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
            var rows = picture.Rows.SelectMany(facet => facet).Select(dormancy.Mark);
            var view = context.Rights().Narrow(dormancy.ViewOf(picture), rows);
            return TypedResults.Ok(view with { Region = context.RequestServices.GetRequiredService<RegionEvaluator>().Id });
        }

        context.Rights().RequireIn(AccessLevels.Read, SystemView.Own, SystemRights.Whole);
        var facets = await ReadAllFacetsAsync(context);
        return TypedResults.Ok(WithEvaluation(facets[0].Systems.First(each => each.Name == SystemView.Own), facets, context));
    }

    /// <summary>Summarizes the health of one list: its rows by state, its worst problems, and the regions and systems whose state is unknown.</summary>
    private static async Task<Ok<FacetSummary>> GetFacetSummary(HttpContext context) =>
        TypedResults.Ok((await ReadAsync(context, QueryFilters.Word(context, FacetDoc.Name, [.. SystemFacets.All]) ?? SystemFacets.Members)).Summary());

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
        ListAsync(query, context, row => LockHolders.Reveal(row, context));

    /// <summary>Lists the topics, streams, lists and queues in all systems, with their depth and oldest message.</summary>
    private static Task<PageAnswer<SystemQueue>> ListSystemQueues(
        TableQuery<SystemQueue, SystemsTable<SystemQueue>> query, RegionSet regions, RegionServices services, HttpContext context) => ListAsync(
        query,
        context,
        row => row.Queue is { } queue && regions.Find(row.Region ?? regions.First.Id) is { } region
            ? row with { Queue = queue with { RecentDepths = services.Of(region).GetRequiredService<QueueSampler>().RecentDepths(row.Name) } }
            : row);

    /// <summary>Lists the lag and status of consumer groups and replicas in all systems.</summary>
    private static Task<PageAnswer<SystemLag>> ListSystemLag(TableQuery<SystemLag, SystemsTable<SystemLag>> query, HttpContext context) =>
        ListAsync(query, context);

    /// <summary>Lists conflicts in all systems: duplicate primaries, locks with two owners, corrupt members and open document conflicts.</summary>
    private static Task<PageAnswer<SystemConflict>> ListSystemConflicts(TableQuery<SystemConflict, SystemsTable<SystemConflict>> query, HttpContext context) =>
        ListAsync(query, context);

    /// <param name="complete">Adds what is too expensive to compute for the rows outside the page. It describes the present.</param>
    private static async Task<PageAnswer<TRow>> ListAsync<TRow>(
        TableQuery<TRow, SystemsTable<TRow>> query, HttpContext context, Func<TRow, TRow>? complete = null)
        where TRow : SystemRow
    {
        var id = (string?)context.Request.Query[IdDoc.Name];
        var state = await ReadAsync(context, SystemFacets.Of(typeof(TRow)));
        if (state.Facet == SystemFacets.Leaders
            && QueryFilters.Word(context, CollapseDoc.Name, ["true", "false"]) == "true")
        {
            state = state with { Rows = TopicLeaders.Group(state.Rows, context.Request.Query[ExpandDoc.Name]) };
        }

        var rows = state.Rows.Cast<TRow>().Where(row => id is null || row.Id == id);
        if (rows is IEnumerable<SystemQueue> && QueryFilters.Word(context, HasJobsDoc.Name, ["true", "false"]) is { } hasJobs)
        {
            rows = rows.Where(row => row is SystemQueue { Jobs: not null } == (hasJobs == "true"));
        }

        if (state.Facet is SystemFacets.Queues or SystemFacets.Lag
            && QueryFilters.Word(context, DormantDoc.Name, ["true", "false"]) is { } dormant)
        {
            rows = rows.Where(row => row.IsDormant == (dormant == "true"));
        }

        var (items, total) = query.Order(query.Read((_, after) => rows.Where(row => after is null || string.CompareOrdinal(FacetState.KeyOf(row), after) > 0)));
        var page = query.Page.Cut(items, complete is not null && state.RecordedAt is null ? complete : row => row, query.CursorOf);
        if (state.RecordedAt is null && IsWatched(context))
        {
            var sparklines = context.RequestServices.GetRequiredService<Sparklines>();
            page = page with { Items = [.. page.Items.Select(row => (TRow)sparklines.Add(row))] };
        }

        return new PageAnswer<TRow>(page with { Total = total, Missing = MissingOf(context, state.Facet, state.Unknown) }, part: null);
    }

    private static async Task<FacetState> ReadAsync(HttpContext context, string facet)
    {
        var system = QueryFilters.Text(context, SystemDoc.Name);
        var evaluator = context.RequestServices.GetRequiredService<StateEvaluator>();
        var at = QueryFilters.Time(context, AtDoc.Name);
        if (at is not null)
        {
            context.Rights().Require(AccessAreas.Cluster, AccessLevels.Read, null);
        }

        var view = ViewParameter.Of(context);
        var state = await ReadRegionAsync(RegionOf(context), IsWatched(context));

        // An external system is not located in a region, so it can be named together with any region.
        state = Has(state, system) ? state : await ReadRegionAsync(null, isWatched: true);

        // A caller without any access to systems must not learn which names exist.
        var isHidden = system is not (null or SystemView.Own) && context.Rights().PartsOf(AccessAreas.Systems, AccessLevels.Read).Count == 0;
        return Has(state, system) && !isHidden
            ? state.Narrow(context.Rights(), system).Within(view)
            : throw new RefusedRequestException(new ProblemResult(SystemProblems.NotFound, $"There is no system '{system}'."));

        Task<FacetState> ReadRegionAsync(string? region, bool isWatched) => at is { } moment
            ? context.RequestServices.GetRequiredService<RowHistory>().ReadAsync(facet, region, moment, context.RequestAborted)
            : evaluator.ReadAsync(facet, region, isWatched);
    }

    private static bool IsWatched(HttpContext context) =>
        context.Request.Headers[RemoteRegionReader.IdleHeader] != bool.TrueString;

    private static bool Has(FacetState state, string? system) => system is null or SystemView.Own || state.Systems.Any(each => each.Name == system);

    private static Task<FacetState[]> ReadAllFacetsAsync(HttpContext context) => Task.WhenAll(
        SystemFacets.All.Select(facet => context.RequestServices.GetRequiredService<StateEvaluator>().ReadAsync(facet, RegionOf(context), isWatched: false)));

    /// <returns>Null for all regions.</returns>
    private static string? RegionOf(HttpContext context) =>
        context.Request.Query[RegionSet.Parameter] == RegionSet.All ? null : context.RequestServices.GetRequiredService<Region>().Id;

    /// <summary>The regions and systems whose rows are absent, incomplete or only the last known ones.</summary>
    private static List<MissingRegion>? MissingOf(HttpContext context, string facet, IEnumerable<UnknownScope> unknown)
    {
        var isObserved = facet is SystemFacets.Members or SystemFacets.Leaders;
        var home = context.RequestServices.GetRequiredService<Region>().Id;
        var missing = unknown.Where(scope => !(isObserved && scope.Reason == UnknownReasons.NoQuorum))
            .Select(scope => new MissingRegion(scope.Region ?? home, scope.Detail) { System = scope.System, Reason = scope.Reason }).ToList();
        return missing.Count > 0 ? missing : null;
    }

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
