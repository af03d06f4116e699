using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Logs.Links;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Cluster.Nodes;

internal static class HealthEndpoints
{
    /// <summary>Shorter than the second after which orchestrators commonly give up.</summary>
    private static readonly TimeSpan ReadyLimit = TimeSpan.FromMilliseconds(800);

    public static void Map(IEndpointRouteBuilder routes)
    {
        var health = routes.MapGroup("")
            .WithTag("Health", "Liveness, readiness and current health problems.")
            .NeedsNothing();
        health.MapOperation(HttpMethods.Get, Routes.Live, GetLive);
        health.MapOperation(HttpMethods.Get, Routes.Ready, GetReady).Produces<HealthReport>(StatusCodes.Status503ServiceUnavailable);
        health.MapOperation(HttpMethods.Get, Routes.Serving, GetServing).Produces<HealthReport>(StatusCodes.Status503ServiceUnavailable);
    }

    /// <summary>
    /// Load balancer probe: succeeds when the gateway is ready. It also succeeds while no leader is known, if the gateway can authenticate callers, so that
    /// the console and the metrics stay reachable during an outage.
    /// </summary>
    private static async Task<Results<Ok<HealthReport>, JsonHttpResult<HealthReport>>> GetServing(
        ClusterClient cluster, ITopologySource topology, MemoryExhaustion memory, HttpContext context)
    {
        var ready = await GetReady(cluster, topology, memory, context);
        return ready.Result is JsonHttpResult<HealthReport> { Value: { } report }
            && !cluster.HasLeader && !memory.IsExhausted()
            && context.RequestServices.GetService<AccessDirectory>() is { KnowsAccounts: true }
                ? TypedResults.Ok(report)
                : ready;
    }

    /// <summary>Liveness probe: reports that the gateway process is running.</summary>
    private static Ok<HealthReport> GetLive(ClusterClient cluster) =>
        TypedResults.Ok(Report(cluster, HealthStatuses.Live, detail: null));

    /// <summary>
    /// Readiness probe: reports whether the gateway can serve requests. It is ready when a quorum confirms the leader and the gateway has applied all committed
    /// entries.
    /// </summary>
    private static async Task<Results<Ok<HealthReport>, JsonHttpResult<HealthReport>>> GetReady(
        ClusterClient cluster, ITopologySource topology, MemoryExhaustion memory, HttpContext context)
    {
        var cancel = context.RequestAborted;
        if (topology.Current.IsStalled)
        {
            // The mirror may be locked, so the report does not read it.
            var report = new HealthReport(HealthStatuses.NotReady, "Committed entries are not applied.", null, 0);
            return TypedResults.Json(report, statusCode: StatusCodes.Status503ServiceUnavailable);
        }

        if (memory.IsExhausted())
        {
            return NotReady(cluster, "This gateway has run out of memory. Raise its memory limit, or lower the state quota and delete data.");
        }

        if (topology.Current.Consortium is { } view && (view.Phase != MemberPhases.Running || cluster.Leader is null))
        {
            var missing = string.Join(", ", view.Members.Where(member => !member.IsHealthy).Select(member => member.Name));
            return NotReady(cluster, view.Problem ?? $"Writes are waiting for members with over two thirds of the weight. Missing: {missing}.");
        }

        if (cluster.Leader is null)
        {
            return NotReady(cluster, LogLink.Of(cluster) is { } log ? $"Writes are waiting for {log.Address}. {log.Failure}".TrimEnd()
                : cluster.Links.Any(link => link.Status is not null) ? "No leader is known."
                : $"No member is responding: {string.Join(", ", cluster.Links.Select(link => $"{link.Id}={link.Address}"))}. "
                    + $"If all of them have moved or were replaced, set their new addresses in Cluster:Members.");
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(cluster.Deadlines.Of(ReadyLimit));
        try
        {
            // What a client would do: it works only with a quorum and a mirror that follows.
            await cluster.ReadAsync(state => state.AppliedIndex, limit.Token);
            if (context.RequestServices.GetService<OwnToken>() is { IsBeingIssued: true, Written: null })
            {
                // A script reads the file as soon as the gateway is ready.
                return NotReady(cluster, "The file admin-token is not written yet.");
            }

            return TypedResults.Ok(Report(cluster, HealthStatuses.Ready, DiskWatch.Warning(topology.Current)));
        }
        catch (ClusterUnavailableException error)
        {
            return NotReady(cluster, error.Message);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return NotReady(cluster, "No quorum confirmed the leader in time, or this gateway is lagging behind the leader.");
        }
    }

    private static JsonHttpResult<HealthReport> NotReady(ClusterClient cluster, string detail) =>
        TypedResults.Json(Report(cluster, HealthStatuses.NotReady, detail), statusCode: StatusCodes.Status503ServiceUnavailable);

    private static HealthReport Report(ClusterClient cluster, string status, string? detail) =>
        new(status, detail, cluster.Leader?.Link.Id.Value, cluster.AppliedIndex.Value);
}
