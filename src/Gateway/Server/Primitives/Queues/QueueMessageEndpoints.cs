using Microsoft.OpenApi;
using Quorate.Core.StateMachine.Queues;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Primitives.Queues;

/// <summary>Messages: in, out, and looked at.</summary>
internal static class QueueMessageEndpoints
{
    private static readonly ProblemKind[] Settling = [QueueProblems.QueueNotFound, QueueProblems.StaleReceipt];

    private static readonly ParameterDoc ErrorGroup = new(
        DeadLetterGroups.Field, ParameterLocation.Query, "With `state=dead`: the id of a group of errors to filter by.");

    public static void Map(IEndpointRouteBuilder queue)
    {
        queue.MapCommand(HttpMethods.Post, "/messages", EnqueueMessages, QueueProblems.QueueNotFound, QueueProblems.QueueFull, ApiProblems.InsufficientFunds);
        queue.MapQuery("/messages", BrowseMessages, QueueProblems.QueueNotFound).WithMetadata(ErrorGroup);
        queue.MapQuery("/errors", GetDeadLetterErrors, QueueProblems.QueueNotFound);
        queue.MapQuery("/messages/{message}", GetMessage, ApiProblems.NotFound);
        queue.MapCommand(HttpMethods.Post, "/dequeue", DequeueMessages, Settling);
        queue.MapCommand(HttpMethods.Post, "/ack", AckMessages, Settling);
        queue.MapCommand(HttpMethods.Post, "/nack", NackMessages, Settling);
        queue.MapCommand(HttpMethods.Post, "/extend", ExtendMessages, Settling);
    }

    /// <summary>Adds up to 1,000 messages to an existing queue atomically, in one consensus round. If the queue is full, none are added.</summary>
    private static Execute<EnqueueResponse> EnqueueMessages(SegmentName name, EnqueueBody body) => Execute.Command(
        new QueueEnqueue(name.Value, body.Messages), (QueueResult.Enqueued enqueued) => new EnqueueResponse(QueueViews.Of(enqueued)));

    /// <summary>Lists a queue's messages in a given state without consuming them. Bodies larger than 4 KiB are omitted.</summary>
    private static Query<Page<QueueMessageView>> BrowseMessages(
        SegmentName name, MessageStateQuery state, PageQuery page, HttpContext context)
    {
        var after = BrowseCursor.Read(page.Cursor);
        var access = new ErrorAccess(context, name.Value);
        if (QueryFilters.Text(context, ErrorGroup.Name) is not { } group)
        {
            return Query.Page(
                page,
                replicated => replicated.Queues.Get(name.Value)?.Browse(state.Value, after),
                ViewOf,
                CursorOf,
                missing: new QueueResult.NotFound());
        }

        if (state.Value != MessageState.Dead)
        {
            throw new InvalidArgumentException(ErrorGroup.Name, $"'{ErrorGroup.Name}' requires state=dead.");
        }

        access.RequireGroup(group);
        return new(async (cluster, cancel) =>
        {
            if (await cluster.ReadAsync(replicated => DeadLetterGroups.Read(replicated, name.Value), cancel) is not { } dead)
            {
                return new Refusal(new QueueResult.NotFound());
            }

            var found = dead.Within(group, after?.Number ?? 0).Take(page.Limit + 1).ToList();
            return page.Answer(found, message => ViewOf(message, cluster.Calendar), CursorOf, false);
        });

        QueueMessageView ViewOf(QueueMessage message, LeaseCalendar calendar) =>
            access.Show(QueueViews.Of(message, state.Value, preview: true, calendar));

        string CursorOf(QueueMessage message) => BrowseCursor.Of(BrowsePosition.Of(message, state.Value));
    }

    /// <summary>Groups a queue's dead letters by their errors. The errors need a grant on the queue's payloads.</summary>
    private static Query<DeadLetterErrors> GetDeadLetterErrors(SegmentName name, HttpContext context) => Query.Of(
        state => DeadLetterGroups.Read(state, name.Value),
        (dead, _) => new ErrorAccess(context, name.Value).Show(dead.Count()),
        new QueueResult.NotFound());

    /// <summary>Returns one queue message with its complete body, without consuming it.</summary>
    private static Query<QueueMessageView> GetMessage(
        SegmentName name, NumberSegment message, MessageStateQuery state, HttpContext context) => Query.Of(
        replicated => replicated.Queues.Get(name.Value)?.Find(state.Value, message.Value),
        (found, calendar) =>
            new ErrorAccess(context, name.Value).Show(QueueViews.Of(found, state.Value, preview: false, calendar)),
        new ProblemResult(ApiProblems.NotFound, "The queue has no such message in this state. Its state may have changed."));

    /// <summary>
    /// Receives messages from a queue, optionally waiting for the first (long polling). Acknowledge each message with its receipt before the visibility timeout
    /// expires, or it is redelivered. Closing the connection cancels a waiting request.
    /// </summary>
    private static ExecuteAs<DeliveredResult> DequeueMessages(
        SegmentName name, DequeueRequest? request, ClusterClient cluster) => Execute.As(
        QueueRequests.ToCommand(name.Value, request ?? new DequeueRequest()),
        (QueueResult.Delivered delivered, LeaseCalendar calendar) => new DeliveredResult(
            delivered.Messages,
            request?.VisibilityMs ?? cluster.Peek(state => state.Queues.Get(name.Value)?.Settings.VisibilityMs),
            calendar));

    /// <summary>
    /// Acknowledges processed messages, removing them from the queue. The response lists any stale receipts. The request fails if all receipts are stale.
    /// </summary>
    private static Execute<SettleResponse> AckMessages(SegmentName name, AckRequest request) =>
        Settle(new QueueAck(name.Value, QueueRequests.ToReceipts(request.Receipts)));

    /// <summary>
    /// Returns delivered messages to the queue (negative acknowledgement) for redelivery, immediately or after a delay. With
    /// an error, the messages keep it, and wait for the queue's retry delay.
    /// </summary>
    private static Execute<SettleResponse> NackMessages(SegmentName name, NackRequest request, ClusterClient cluster)
    {
        var command = QueueRequests.ToCommand(name.Value, request);
        return Settle(command is QueueFail fail ? cluster.Peek(state => SupportedForm(fail, state)) : command);
    }

    /// <summary>Log format 11 stores no error. A refusal would leave the messages in flight, so they are only returned.</summary>
    private static QueueCommand SupportedForm(QueueFail fail, ClusterState state)
    {
        if (state.Formats.Rules.StoresDeliveryErrors)
        {
            return fail;
        }

        var deliveries = state.Queues.Get(fail.Name)?.Current(fail.Receipts).Max(message => (int?)message.Deliveries);
        return new QueueNack(fail.Name, fail.Receipts, fail.DelayMs ?? QueueRetries.Default.DelayAfter(deliveries ?? 1));
    }

    /// <summary>Extends the visibility timeout of delivered messages, so that they stay hidden from other consumers.</summary>
    private static Execute<ExtendResponse> ExtendMessages(SegmentName name, ExtendRequest request) => Execute.Command(
        QueueRequests.ToCommand(name.Value, request),
        (QueueResult.Extended extended, LeaseCalendar calendar) => extended.Count == 0 ? null : QueueViews.Of(extended, calendar));

    private static Execute<SettleResponse> Settle(QueueCommand command) =>
        Execute.Command(command, (QueueResult.Settled settled) => settled.Count == 0 ? null : QueueViews.Of(settled));
}
