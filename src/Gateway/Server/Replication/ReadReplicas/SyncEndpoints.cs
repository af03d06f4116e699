using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Replication;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Replication.ReadReplicas;

/// <summary>What operators ask about followers.</summary>
internal static class SyncEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var sync = routes.MapGroup(Routes.Sync)
            .WithTag("Replication", "The change log that read replicas pull, and their status. The API calls a read replica a follower.")
            .Needs(AccessAreas.Everything, AccessLevels.Read);
        sync.MapQuery("/status", GetSyncStatus).Needs(AccessAreas.Cluster);
        sync.MapOperation(HttpMethods.Post, "/trigger", TriggerSync, ApiProblems.InvalidArgument, ApiProblems.NoQuorum, ApiProblems.Overloaded, SyncProblems.FollowerNotFound).Needs(AccessAreas.Cluster)
            .WithMetadata(new ChangesBesideTheLog());
        sync.MapCommand(HttpMethods.Put, "/retention", SetSyncRetention, ApiProblems.RevisionMismatch)
            .Needs(AccessAreas.Cluster, AccessLevels.Manage)
            .KeepsOmitted((cluster, _) => cluster.Peek(state => new StoredDefinition(
                DefinitionRevision.Of(state.Sync.Retention),
                new SyncRetentionView(state.Sync.Retention.MaxEntries, state.Sync.Retention.MaxBytes))));
        sync.MapCommand(
            HttpMethods.Delete, "/followers/{id}", RemoveFollower, SyncProblems.FollowerNotFound,
            ApiProblems.RevisionMismatch)
            .Needs(AccessAreas.Cluster, AccessLevels.Manage);
        PullEndpoints.Map(sync);
    }

    /// <summary>Returns the status of the change log, and each read replica's position and lag.</summary>
    private static Query<SyncStatus> GetSyncStatus(SyncMonitor monitor) => Query.Of(monitor.Status);

    /// <summary>Triggers an immediate pull by read replicas, and optionally waits until they have caught up. Replicas also pull automatically.</summary>
    private static async Task<Results<Ok<TriggerSyncResponse>, ProblemResult>> TriggerSync(
        TriggerSyncRequest? request, ClusterClient cluster, SyncMonitor monitor, ChangeFeed feed, CancellationToken cancel)
    {
        var wait = SyncRequests.WaitOf(request);
        var (last, known) = await cluster.ReadAsync(state => (state.Sync.Last, state.Sync.Followers.Select(follower => follower.Id).ToList()), cancel);
        if (request?.Follower is { } named)
        {
            if (!known.Contains(Names.RequireReference("follower", named)))
            {
                return SyncProblems.NotRegistered;
            }

            known = [named];
        }

        monitor.Trigger.Beat();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(wait);
        while (true)
        {
            var next = feed.Changed.Next;
            var inSync = cluster.Peek(state => known.Count(id => state.Sync.GetFollower(id)?.Sequence >= last));
            if (inSync == known.Count || limit.IsCancellationRequested)
            {
                cancel.ThrowIfCancellationRequested();
                return TypedResults.Ok(new TriggerSyncResponse(last, known.Count, inSync));
            }

            await next.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Sets how much of the change log is retained for lagging read replicas. A replica that falls further behind receives a snapshot.</summary>
    private static Execute<SyncRetentionView> SetSyncRetention(SyncRetentionView request, Precondition precondition)
    {
        var command = SyncRequests.ToCommand(request);
        var response = new SyncRetentionView(command.MaxEntries, command.MaxBytes);
        return precondition.Write(command, (SyncResult.Retained _) => response);
    }

    /// <summary>
    /// Deregisters a read replica, so that the change log is no longer retained for it. A running replica registers again and may then need a snapshot.
    /// </summary>
    private static Execute<FollowerStanding> RemoveFollower(
        SegmentName id, Precondition precondition, SyncMonitor monitor) => Execute.By(
        async (cluster, headers, context) =>
        {
            var result = await precondition.ExecuteAsync(new FollowerLeave(id.Value), cluster, headers, context);
            if (result is not RevisionDiffers)
            {
                monitor.Forget(id.Value);
            }

            return result;
        },
        (SyncResult.Standing standing, LeaseCalendar _) => SyncRequests.Standing(id.Value, standing));
}
