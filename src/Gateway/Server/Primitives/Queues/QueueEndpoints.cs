using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Queues;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Queues;

/// <summary>
/// Queues as a whole. Messages are in <see cref="QueueMessageEndpoints"/> and <see cref="QueueBulkEndpoints"/>.
/// </summary>
internal static class QueueEndpoints
{
    /// <summary>Not its messages: nobody could agree in time about a queue that is in use.</summary>
    /// <remarks>Stored approvals contain a hash of this value, so its members must not change.</remarks>
    private static readonly RevisionOf Revision = new((state, name, _) =>
    {
        if (state.Queues.Get(name) is not { } queue)
        {
            return null;
        }

        var all = QueueViews.Of(queue.Settings);
        var settings = new { all.MaxDeliveries, all.VisibilityMs, all.MaxLength, all.MaxBytes, all.Overflow, all.DedupWindowMs };
        return new { Created = queue.CreatedAt.ToString(), Settings = settings, queue.Counters.Purged };
    });

    public static void Map(IEndpointRouteBuilder routes)
    {
        var queues = routes.MapGroup(Routes.Queues)
            .WithTag("Queues", "Message queues with at-least-once delivery, priorities, delays and dead letters. Create a queue, enqueue, dequeue, then ack.")
            .Needs(AccessAreas.Queues);
        queues.MapQuery("", ListQueues);

        var named = queues.MapGroup("/{name}").AcceptsBack(typeof(DeliveredMessage), typeof(QueueMessageView));
        named.MapQuery("", GetQueue, QueueProblems.QueueNotFound);
        named.MapCommand(HttpMethods.Put, "", PutQueue, ApiProblems.RevisionMismatch).KeepsOmitted(
            "name",
            (state, name) => state.Queues.Get(name),
            queue => new(DefinitionRevision.Of(queue), QueueViews.Of(queue.Settings)),
            nested: "configuration");
        named.MapCommand(HttpMethods.Delete, "", DeleteQueue, QueueProblems.QueueNotFound, ApiProblems.RevisionMismatch)
            .Needs(AccessAreas.Queues, AccessLevels.Manage).WithMetadata(Revision);
        named.MapQuery("/history", GetQueueHistory, QueueProblems.QueueNotFound);
        named.MapCommand(HttpMethods.Post, "/pause", PauseQueue, QueueProblems.QueueNotFound);
        named.MapCommand(HttpMethods.Post, "/resume", ResumeQueue, QueueProblems.QueueNotFound);
        QueueBulkEndpoints.Map(named, Revision);
        QueueMessageEndpoints.Map(named);
    }

    /// <summary>Lists queues with their message counts and throughput.</summary>
    private static Query<Page<QueueView>> ListQueues(TableQuery<QueueView, QueuesTable> query, QueueSampler sampler) => query.Answer(
        (state, prefix, after) => state.Queues.Range(prefix, after).Select(queue => sampler.View(queue, recent: false)), (view, _) => view with { RecentDepths = sampler.RecentDepths(view.Name) });

    /// <summary>Returns a queue's configuration, depth, consumers, counters and rates.</summary>
    private static Query<QueueView> GetQueue(SegmentName name, QueueSampler sampler) => Query.Of(
        state => state.Queues.Get(name.Value) is { } queue ? sampler.View(queue, recent: true) : null, new QueueResult.NotFound());

    /// <summary>Returns this gateway's per-second samples of a queue for the last 5 minutes.</summary>
    private static Query<QueueHistory> GetQueueHistory(SegmentName name, QueueSampler sampler) => Query.Of(
        state => state.Queues.Get(name.Value), (_, _) => new QueueHistory(name.Value, sampler.History(name.Value)), new QueueResult.NotFound());

    /// <summary>Creates a queue or changes its settings. An omitted setting stays, and null resets one.</summary>
    private static Execute<PutQueueResponse> PutQueue(
        SegmentName name, PutQueueRequest? request, Precondition precondition, DryRunQuery dryRun, ClusterClient cluster)
    {
        var settings = QueueRequests.ToSettings(new QueueConfiguration(
            request?.MaxDeliveries, request?.VisibilityMs, request?.MaxLength, request?.MaxBytes, request?.Overflow,
            request?.DedupWindowMs)
        {
            RetryDelayMs = request?.RetryDelayMs,
            MaxRetryDelayMs = request?.MaxRetryDelayMs,
        });
        var configure = new QueueConfigure(name.Value, settings);
        if (dryRun.Value)
        {
            var isNew = cluster.Peek(state => state.Queues.Get(name.Value) is null);
            return precondition.DryRun(configure, cluster, new PutQueueResponse(name.Value, isNew, QueueViews.Of(settings)));
        }

        return precondition.Write(configure, (QueueResult.Configured configured) =>
            new PutQueueResponse(name.Value, configured.Created, QueueViews.Of(settings))
            {
                Revision = cluster.Peek(RevisionIn),
            });

        // The revision of a later write would let the caller overwrite a change that it has not seen.
        long? RevisionIn(ClusterState state)
        {
            var queue = state.Queues.Get(name.Value);
            if (queue?.Settings != settings)
            {
                return null;
            }

            return DefinitionRevision.Of(queue);
        }
    }

    /// <summary>Pauses a queue's deliveries. Producers can still enqueue, and consumers can settle what they hold.</summary>
    private static Execute<PauseQueueResponse> PauseQueue(SegmentName name) => SetPause(name.Value, isPaused: true);

    /// <summary>Resumes the deliveries of a paused queue.</summary>
    private static Execute<PauseQueueResponse> ResumeQueue(SegmentName name) => SetPause(name.Value, isPaused: false);

    private static Execute<PauseQueueResponse> SetPause(string name, bool isPaused) => Execute.Command(
        new QueuePause(name, isPaused), (QueueResult.PauseSet set) => new PauseQueueResponse(name, set.IsPaused, set.Changed));

    /// <summary>
    /// Deletes a queue and all its messages. Waiting consumers are notified. A precondition refers to <c>revision</c>
    /// or to <c>contentRevision</c>.
    /// </summary>
    private static Execute<DeleteQueueResponse> DeleteQueue(SegmentName name, Precondition precondition) =>
        precondition.Write(
            new QueueDelete(name.Value),
            (QueueResult.Deleted deleted) => new DeleteQueueResponse(name.Value, deleted.Messages));
}
