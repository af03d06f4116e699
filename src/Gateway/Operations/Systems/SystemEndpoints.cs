using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Gateway.Api.OpenApi;
using Quorate.Gateway.Permissions;

namespace Quorate.Gateway.Systems;

/// <summary>Which systems there are, and what was last read of them. Reading needs no quorum.</summary>
internal static class SystemEndpoints
{
    private const int MaxSystems = 64;

    private static readonly ParameterDoc SystemDoc = new("system", ParameterLocation.Query,
        "Returns only rows of this system. Use `quorate` for the cluster itself.");
    private static readonly ParameterDoc IdDoc = new("id", ParameterLocation.Query, "Returns only the row with this id.");

    public static void Map(IEndpointRouteBuilder routes)
    {
        var systems = routes.MapGroup("").WithTags("Systems").NeedsPartOf(AccessAreas.Systems);
        systems.MapOperation(HttpMethods.Get, Routes.Systems, ListSystems);
        systems.MapOperation(HttpMethods.Get, Routes.Systems + "/{name}", GetSystem, ApiProblems.InvalidArgument, SystemProblems.NotFound).Needs(AccessAreas.Systems);
        foreach (var (facet, list) in SystemFacets.All.Zip<string, Delegate>([ListSystemMembers, ListSystemLeaders, ListSystemLocks, ListSystemQueues, ListSystemLag, ListSystemConflicts]))
        {
            systems.MapOperation(HttpMethods.Get, Routes.SystemRows(facet), list, ApiProblems.InvalidArgument, SystemProblems.NotFound).WithMetadata(SystemDoc, IdDoc);
        }

        // A connection string makes the gateway connect anywhere, and says what may be done there.
        var kept = systems.MapGroup("").Needs(AccessAreas.Everything, AccessLevels.Manage);
        kept.MapOperation(HttpMethods.Post, Routes.TestSystem, TestSystem, ApiProblems.InvalidArgument).WithMetadata(new HasSecrets());
        kept.MapCommand(HttpMethods.Put, Routes.Systems + "/{name}", PutSystem, SystemProblems.Unavailable, ApiProblems.LimitReached).WithMetadata(new HasSecrets());
        kept.MapCommand(HttpMethods.Delete, Routes.Systems + "/{name}", DeleteSystem);
    }

    /// <summary>
    /// Lists the monitored systems: this cluster and the external Redis, Kafka and etcd systems. Includes the age of each system's data and what could not be
    /// read.
    /// </summary>
    private static Ok<Page<SystemView>> ListSystems(SystemSet systems, HttpContext context) => TypedResults.Ok(context.Rights().Narrow(systems.Views));

    /// <summary>Returns the monitoring status of one system: the age of its data and what could not be read.</summary>
    private static Ok<SystemView> GetSystem(SegmentName name, SystemSet systems) => TypedResults.Ok(systems.Require(name.Value).View);

    /// <summary>Lists the brokers, servers and members of all monitored systems.</summary>
    private static Task<PageAnswer<SystemMember>> ListSystemMembers(TableQuery<SystemMember, SystemsTable<SystemMember>> query, SystemSet systems, HttpContext context) => ListAsync(query, systems, context);

    /// <summary>Lists the leader and in-sync replicas of each partition, shard or cluster in all monitored systems.</summary>
    private static Task<PageAnswer<SystemLeader>> ListSystemLeaders(TableQuery<SystemLeader, SystemsTable<SystemLeader>> query, SystemSet systems, HttpContext context) => ListAsync(query, systems, context);

    /// <summary>Lists the locks in all monitored systems, with their holders, remaining time and waiters.</summary>
    private static Task<PageAnswer<SystemLock>> ListSystemLocks(TableQuery<SystemLock, SystemsTable<SystemLock>> query, SystemSet systems, HttpContext context) => ListAsync(query, systems, context);

    /// <summary>Lists the topics, streams, lists and queues in all monitored systems, with their depth and oldest message.</summary>
    private static Task<PageAnswer<SystemQueue>> ListSystemQueues(TableQuery<SystemQueue, SystemsTable<SystemQueue>> query, SystemSet systems, HttpContext context) => ListAsync(query, systems, context);

    /// <summary>Lists the lag and status of consumer groups and replicas in all monitored systems.</summary>
    private static Task<PageAnswer<SystemLag>> ListSystemLag(TableQuery<SystemLag, SystemsTable<SystemLag>> query, SystemSet systems, HttpContext context) => ListAsync(query, systems, context);

    /// <summary>Lists conflicts in all monitored systems: duplicate primaries, locks with two owners, corrupt members and open document conflicts.</summary>
    private static Task<PageAnswer<SystemConflict>> ListSystemConflicts(TableQuery<SystemConflict, SystemsTable<SystemConflict>> query, SystemSet systems, HttpContext context) => ListAsync(query, systems, context);

    /// <summary>Tests a connection to an external system without saving it. Reports what the gateway could read and which requests were denied.</summary>
    private static async Task<Ok<SystemView>> TestSystem(PutSystemRequest request) => TypedResults.Ok(await TestAsync("test", request));

    /// <summary>
    /// Adds or updates an external system to monitor. Tests the connection, then stores the connection string, encrypted, for all gateways of the cluster.
    /// </summary>
    private static async Task<Execute<SystemView>> PutSystem(SegmentName name, PutSystemRequest request, SystemSet systems)
    {
        RequireKept(name.Value, systems);
        if (systems.Find(name.Value) is null && systems.All.Count > MaxSystems)
        {
            throw new RefusedRequestException(new ProblemResult(ApiProblems.LimitReached, $"There are {MaxSystems} systems already."));
        }

        var tested = await TestAsync(name.Value, request);
        return tested.ReadAt is null ? throw SystemProblems.Of(tested.Gaps[0]) : Keep(name.Value, systems.Protector.Protect(request.ConnectionString), systems, tested);
    }

    /// <summary>Stops monitoring an external system that was added through the API. The external system itself is not changed.</summary>
    private static Execute<DeletedResponse> DeleteSystem(SegmentName name, SystemSet systems)
    {
        RequireKept(name.Value, systems);
        return Keep(name.Value, null, systems, new DeletedResponse(name.Value, systems.Find(name.Value) is not null));
    }

    private static Execute<T> Keep<T>(string name, string? encrypted, SystemSet systems, T answer)
        where T : class => Execute.By(
            async (cluster, headers, context) =>
            {
                var result = await cluster.ExecuteAsync(SystemSet.Kept.Put(name, encrypted), headers, context);
                await systems.FollowAsync();
                return result;
            },
            (CommandResult.Done _, LeaseCalendar _) => answer);

    private static void RequireKept(string name, SystemSet systems)
    {
        if (!SystemSet.IsName(name) || systems.Find(name) is { View.IsKept: false })
        {
            throw new InvalidArgumentException("name", $"'name' must have {SystemSet.NameRule}, and be none that the gateway's configuration has.");
        }
    }

    private static async Task<SystemView> TestAsync(string name, PutSystemRequest request)
    {
        const string Field = "connectionString";
        Names.RequireText(Field, request.ConnectionString ?? "", 4096);
        try
        {
            await using var watch = SystemWatch.Of(name, request.ConnectionString ?? "", isKept: true);
            await watch.ReadAsync();
            return watch.View;
        }
        catch (FormatException error)
        {
            throw new InvalidArgumentException(Field, $"'{Field}' {error.Message}.");
        }
    }

    private static async Task<PageAnswer<TRow>> ListAsync<TRow>(TableQuery<TRow, SystemsTable<TRow>> query, SystemSet systems, HttpContext context)
        where TRow : SystemRow
    {
        var (rights, id) = (context.Rights(), (string?)context.Request.Query[IdDoc.Name]);
        var asked = QueryFilters.Text(context, SystemDoc.Name) is { } name ? [systems.Require(name)] : systems.All;
        await Task.WhenAll(asked.Select(watch => watch.LookAsync()));
        var rows = asked.OrderBy(watch => watch.View.Name + "/", StringComparer.Ordinal).SelectMany(watch => watch.Picture.Rows[SystemFacets.Of(typeof(TRow))]).Cast<TRow>();
        var (items, total) = query.Order(query.Read((_, after) => rows.Where(row => rights.Sees(row) && (id is null || row.Id == id) && (after is null || string.CompareOrdinal(row.Id, after) > 0))));
        return query.Page.Answer(items, row => row, query.CursorOf, isOfRegions: false, total);
    }
}
