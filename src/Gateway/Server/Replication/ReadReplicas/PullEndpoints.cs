using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Core.StateMachine.Replication;
using Quorate.Server.Platform.Live;
using Quorate.Server.Replication.Documents;

namespace Quorate.Server.Replication.ReadReplicas;

/// <summary>What followers ask: report a position, pull what comes after it, or get everything.</summary>
internal static class PullEndpoints
{
    /// <summary>What the values of one batch may count together; at least one change always goes.</summary>
    private const long MaxBatchBytes = 4L << 20;

    public static void Map(IEndpointRouteBuilder sync)
    {
        const string InConsortium = "It has no read replicas. Add a gateway key to a member instead.";
        sync.MapCommand(HttpMethods.Put, "/followers/{id}", ReportFollower, ApiProblems.LimitReached, SyncProblems.SnapshotRequired)
            .NeedsNodes(null, InConsortium);
        sync.MapQuery("/log", PullSyncLog, SyncProblems.FollowerNotFound, SyncProblems.SnapshotRequired).WithMetadata(new ActsOnRead())
            .NeedsNodes(null, InConsortium);
        sync.MapQuery("/snapshot", GetSyncSnapshot, SyncProblems.FollowerNotFound).WithMetadata(new ActsOnRead()).NeedsNodes(null, InConsortium);
    }

    /// <summary>
    /// Registers a read replica or updates its replication position. The change log is pruned up to the position that all read replicas have reached.
    /// </summary>
    private static Execute<FollowerStanding> ReportFollower(SegmentName id, ReportFollowerRequest request, SyncMonitor monitor)
    {
        var command = SyncRequests.ToCommand(id.Value, request);
        return Execute.By(
            async (cluster, headers, context) =>
            {
                using var asking = monitor.Asks(id.Value);
                var result = await cluster.ExecuteAsync(command, headers, context);
                if (result is not SyncResult.Standing)
                {
                    monitor.Refused();
                }

                return result;
            },
            (SyncResult.Standing standing, LeaseCalendar _) => SyncRequests.Standing(id.Value, standing));
    }

    /// <summary>
    /// Returns change log entries after a given position to a read replica, optionally waiting for the first (long polling). A replication trigger ends the
    /// wait with an empty result.
    /// </summary>
    private static async Task<Results<Ok<SyncBatch>, ProblemResult>> PullSyncLog(
        PullQuery pull, ClusterClient cluster, SyncMonitor monitor, ChangeFeed feed, CancellationToken cancel)
    {
        using var asking = monitor.Asks(pull.Follower, pull.MissingChunks);
        var trigger = monitor.Trigger.Next;

        // Confirmed once, so that a gateway that lags takes nobody's position for an unknown one.
        var problem = await cluster.ReadAsync(
            state => state.Sync.GetFollower(pull.Follower) is null ? SyncProblems.NotRegistered
                : state.Sync.Reaches(pull.After) ? null
                : SyncProblems.Behind(state.Sync),
            cancel);
        if (problem is not null)
        {
            monitor.Refused();
            return problem;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(pull.Wait);
        while (true)
        {
            var next = feed.Changed.Next;
            var (entries, last, reached, id) = cluster.Peek(state => (Batch(state.Sync, pull), state.Sync.Last, state.Sync.Reaches(pull.After), state.Nodes.Cluster.Value));
            if (!reached)
            {
                monitor.Refused();
                return cluster.Peek(state => SyncProblems.Behind(state.Sync));
            }

            if (entries.Count > 0 || limit.IsCancellationRequested || trigger.IsCompleted)
            {
                cancel.ThrowIfCancellationRequested();
                monitor.Count(entries.Count);
                return TypedResults.Ok(new SyncBatch([.. entries.Select(SyncViews.Of)], last, id));
            }

            await ((Task)Task.WhenAny(next, trigger)).WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>
    /// Streams a snapshot of all collections, documents and blob metadata to a read replica as JSON Lines: a header, one line per item, and the header again
    /// with the item count.
    /// </summary>
    private static async Task<Results<SnapshotResult, Refusal>> GetSyncSnapshot(
        FollowerQuery follower, ClusterClient cluster, SyncMonitor monitor, CancellationToken cancel)
    {
        // From here on the log keeps what the snapshot may lack.
        var result = await cluster.ExecuteAsync(new FollowerPin(follower.Value), WriteOptions.None, cancel);
        if (result is not SyncResult.Standing)
        {
            monitor.Refused();
            return new Refusal(result);
        }

        var (header, entries) = await cluster.ReadAsync(
            state => (new SyncSnapshotHeader(state.Sync.Last, Cluster: state.Nodes.Cluster.Value), state.Documents.Export().Concat(state.Blobs.Export())), cancel);
        return new SnapshotResult(header, entries, monitor.Asks(follower.Value));
    }

    private static List<SyncEntry> Batch(SyncTable sync, PullQuery pull)
    {
        var (batch, bytes) = (new List<SyncEntry>(), 0L);
        foreach (var entry in sync.After(pull.After).Take(pull.Limit))
        {
            bytes += entry.Cost;
            if (batch.Count > 0 && bytes > MaxBatchBytes)
            {
                break;
            }

            batch.Add(entry);
        }

        return batch;
    }
}
