using Quorate.Core.StateMachine.Queues;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Queues;

/// <summary>Purges and moves the messages of one state. A dry run selects them with the state machine's code.</summary>
internal static class QueueBulkEndpoints
{
    public static void Map(RouteGroupBuilder named, RevisionOf revision)
    {
        named.MapCommand(HttpMethods.Post, "/purge", PurgeQueue, QueueProblems.QueueNotFound)
            .Needs(AccessAreas.Queues, AccessLevels.Manage).WithMetadata(revision);
        named.MapCommand(HttpMethods.Post, "/redrive", RedriveQueue, QueueProblems.QueueNotFound);
        named.MapCommand(HttpMethods.Post, "/requeue", RequeueMessages, QueueProblems.QueueNotFound);
    }

    /// <summary>Permanently deletes some or all of a queue's messages in a given state.</summary>
    private static Execute<PurgeResponse> PurgeQueue(SegmentName name, PurgeRequest request, DryRunQuery dryRun)
    {
        var purge = QueueRequests.ToCommand(name.Value, request) with { AsOf = MessageBounds.Parse(request.AsOf) };
        if (dryRun.Value)
        {
            return DryRun(purge, found => new PurgeResponse(found.Count, found.Remaining) { AsOf = found.AsOf });
        }

        return Run(purge, (QueueResult.Purged purged) => new PurgeResponse(purged.Count, purged.Remaining));
    }

    /// <summary>
    /// Redrives dead letters: makes them ready again and resets their delivery counts. Applies to all dead letters, a
    /// maximum number, the given ids, or a group of errors.
    /// </summary>
    private static async Task<Execute<MoveResponse>> RedriveQueue(
        SegmentName name, RedriveRequest? request, DryRunQuery dryRun, ClusterClient cluster, HttpContext context)
    {
        request ??= new RedriveRequest();
        var redrive = QueueRequests.ToCommand(name.Value, request);
        if (request.ErrorGroup is null)
        {
            return Move(redrive, request.AsOf, dryRun);
        }

        if (request.Ids is not null)
        {
            throw new InvalidArgumentException("ids", $"'ids' cannot be combined with '{DeadLetterGroups.Field}'.");
        }

        var group = new ErrorAccess(context, name.Value).RequireGroup(request.ErrorGroup);
        var asOf = MessageBounds.Parse(request.AsOf);
        var dead = await cluster.ReadAsync(state => DeadLetterGroups.Read(state, name.Value), context.RequestAborted);

        // The members of a Byzantine cluster reject a longer list of ids.
        var limit = cluster.Peek(state => state.LocalMember) is null ? MessageQueue.MaxMoved : QueueRequests.MaxItems;
        var chosen = dead?.Within(group).Where(message => asOf?.Includes(message) != false).Take(limit).ToList() ?? [];

        // The bound leaves out a message that has meanwhile failed again, possibly with another error.
        // No message has the id 0, and a list must not be empty.
        long[] ids = [.. chosen.Select(message => message.Id).DefaultIfEmpty(0)];
        return Move(redrive with { Ids = ids }, MessageBounds.TextOf(MessageBound.Of(chosen)), dryRun);
    }

    /// <summary>
    /// Makes delayed or in-flight messages ready immediately. The receipts of requeued in-flight messages become
    /// invalid.
    /// </summary>
    private static Execute<MoveResponse> RequeueMessages(SegmentName name, RequeueRequest request, DryRunQuery dryRun) =>
        Move(QueueRequests.ToCommand(name.Value, request), request.AsOf, dryRun);

    private static Execute<MoveResponse> Move(QueueBulkCommand command, string? asOf, DryRunQuery dryRun)
    {
        command = command with { AsOf = MessageBounds.Parse(asOf) };
        if (dryRun.Value)
        {
            return DryRun(command, found => new MoveResponse((int)found.Count, found.Remaining) { AsOf = found.AsOf });
        }

        return Run(command, (QueueResult.Moved moved) => new MoveResponse(moved.Count, moved.Remaining));
    }

    private static Execute<T> Run<TResult, T>(QueueBulkCommand command, Func<TResult, T> view)
        where TResult : CommandResult
        where T : class => Execute.By(
            async (cluster, headers, context) =>
            {
                var supported = await SupportedFormAsync(command, cluster, context.RequestAborted);
                return await cluster.ExecuteAsync(supported, headers, context);
            },
            (TResult done, LeaseCalendar _) => view(done));

    /// <summary>
    /// Log format 11 cannot carry a bound. The command then takes as many messages as precede
    /// the first one that was not counted. If there is none, the cluster rejects the bound.
    /// </summary>
    private static async Task<QueueBulkCommand> SupportedFormAsync(
        QueueBulkCommand command, ClusterClient cluster, CancellationToken cancel)
    {
        if (command.AsOf is not { } bound)
        {
            return command;
        }

        var plain = command with { AsOf = null };
        return await cluster.ReadAsync(
            state =>
            {
                var queue = state.Queues.Get(command.Name);
                if (queue is null || state.Formats.Rules.BindsConfirmations)
                {
                    return command;
                }

                var count = queue.Select(plain).TakeWhile(bound.Includes).Take(MessageQueue.MaxMoved).Count();
                return count == 0 ? command : plain with { Max = count };
            },
            cancel);
    }

    private static Execute<T> DryRun<T>(QueueBulkCommand command, Func<Selection, T> view)
        where T : class
    {
        Selection? selection = null;
        return Execute.By(
            async (cluster, _, context) =>
            {
                selection = await cluster.ReadAsync(state => Select(state, command), context.RequestAborted);
                return selection is null ? new QueueResult.NotFound() : new CommandResult.Done();
            },
            (CommandResult.Done _, LeaseCalendar _) => view(selection!));
    }

    private static Selection? Select(ClusterState state, QueueBulkCommand command)
    {
        if (state.Queues.Get(command.Name) is not { } queue)
        {
            return null;
        }

        var messages = queue.Select(command).ToList();
        var asOf = MessageBounds.TextOf(MessageBound.Of(messages));
        return new Selection(messages.Count, queue.RemainingAfter(command, messages.Count), asOf);
    }

    private sealed record Selection(long Count, long Remaining, string AsOf);
}
