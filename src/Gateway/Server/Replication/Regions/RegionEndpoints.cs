using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Server.Platform.Api.Retries;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using Refusal = Quorate.Server.Platform.Api.Problems.Refusal;

namespace Quorate.Server.Replication.Regions;

/// <summary>Regions, what waits to be sent, and deletions that wait for an operator.</summary>
internal static class RegionEndpoints
{
    /// <summary>Changes or deletions moved with one entry of the log.</summary>
    private const int AtOnce = 1000;

    public static void Map(IEndpointRouteBuilder routes)
    {
        var regions = routes.MapGroup(Routes.Regions)
            .WithTag("Regions", "Replication between regions: link status, outboxes and the deletion guard.")
            .Needs(AccessAreas.Cluster);
        regions.MapOperation(HttpMethods.Get, "", GetRegions);
        regions.MapQuery("/{region}/queue", GetSyncQueue);
        regions.MapCommand(HttpMethods.Post, "/{region}/queue/retry", RetrySyncQueue)
            .WithMetadata(StoredResponse.InCluster);
        regions.MapQuery("/{region}/brakes", ListDeletionGuards).WithName("listBrakes");
        regions.MapCommand(
            HttpMethods.Post, "/{region}/brakes/{collection}", DecideDeletionGuard, RegionProblems.DeletionGuardNotFound,
            ApiProblems.RevisionMismatch)
            .WithName("decideBrake").WithMetadata(StoredResponse.InCluster)
            .Needs(AccessAreas.Cluster, AccessLevels.Manage);
    }

    /// <summary>Returns the regions known to this gateway and the replication links between them, with their lag and catch-up estimates.</summary>
    private static Ok<RegionsView> GetRegions(RegionMonitor monitor) => TypedResults.Ok(monitor.Current);

    /// <summary>Returns a region's outbox: the changes waiting to be sent to other regions, in sending order.</summary>
    private static Query<SyncQueueView> GetSyncQueue(Region region, SyncQueueQuery query, PageQuery page, HttpContext context) =>
        Query.Of(state => SyncQueueViews.Of(region.Id, state, query, page, context.Rights()));

    /// <summary>Retries the parked changes in a region's outbox. A change is parked after it has been rejected repeatedly.</summary>
    private static async Task<Results<Ok<RetrySyncQueueResponse>, Refusal>> RetrySyncQueue(
        Region region, WriteHeaders headers, RegionAgents agents, CancellationToken cancel)
    {
        var retried = 0L;
        while (true)
        {
            var result = await region.Cluster.ExecuteAsync(new OutboxRetry(Id: null, AtOnce), headers.Options, cancel);
            if (result is not ExchangeResult.OutboxReturned returned)
            {
                return new Refusal(result);
            }

            retried += returned.Count;
            if (returned.Count < AtOnce)
            {
                agents.Find(region.Id)?.Wake();
                return TypedResults.Ok(new RetrySyncQueueResponse(region.Id, retried));
            }
        }
    }

    /// <summary>Lists the collections in which the deletion guard is holding a mass deletion from another region for an operator's decision.</summary>
    private static Query<Page<DeletionGuardView>> ListDeletionGuards(Region region, HttpContext context) =>
        Query.Of(state => new Page<DeletionGuardView>([.. DeletionGuardViews.Of(region.Id, state).Where(guard => context.Rights().AllowsDocument(AccessLevels.Read, guard.Collection, null))], null));

    /// <summary>
    /// Applies or rejects the deletions that the deletion guard is holding for a collection. Rejecting them restores the documents in the regions that deleted
    /// them.
    /// </summary>
    private static async Task<Results<Ok<DeletionGuardResponse>, Refusal>> DecideDeletionGuard(
        Region region, SegmentName collection, DeletionGuardRequest request, Precondition precondition,
        WriteHeaders headers, HttpContext context)
    {
        var action = DeletionGuardViews.ActionOf(request);
        RegionCommand command = action == DeletionGuardActions.Release
            ? new DeletionGuardRelease(collection.Value, AtOnce)
            : new DeletionGuardRefuse(collection.Value, AtOnce);
        var affected = 0L;
        while (true)
        {
            var result = await precondition.ExecuteAsync(command, region.Cluster, headers, context);
            if (result is RegionResult.DeletionGuardMoved moved)
            {
                affected += moved.Count;
                if (moved.Remaining > 0)
                {
                    // A deletion that arrives between two entries ends the request, because the caller has not seen it.
                    var guard = region.Cluster.Peek(state => state.Regions.DeletionGuards.Get(collection.Value));
                    if (precondition.Expected > 0 && guard is not null)
                    {
                        precondition = new Precondition(ObjectRevision.Of(guard with { Held = moved.Remaining }));
                    }

                    continue;
                }
            }
            else if (affected == 0 || result is CommandResult.FenceStale)
            {
                return new Refusal(result);
            }

            return TypedResults.Ok(new DeletionGuardResponse(region.Id, collection.Value, action, affected));
        }
    }
}
