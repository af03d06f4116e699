using Quorate.Core.StateMachine.Queues;

namespace Quorate.Server.Primitives.Queues;

/// <summary>Messages: in, out, and looked at.</summary>
internal static class QueueMessageEndpoints
{
    private static readonly ProblemKind[] Settling = [QueueProblems.QueueNotFound, QueueProblems.StaleReceipt];

    public static void Map(IEndpointRouteBuilder queue)
    {
        queue.MapCommand(HttpMethods.Post, "/messages", EnqueueMessages, QueueProblems.QueueNotFound, QueueProblems.QueueFull, ApiProblems.InsufficientFunds);
        queue.MapQuery("/messages", BrowseMessages, QueueProblems.QueueNotFound);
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
    private static Query<Page<QueueMessageView>> BrowseMessages(SegmentName name, MessageStateQuery state, PageQuery page)
    {
        var after = BrowseCursor.Read(page.Cursor);
        return Query.Page(
            page,
            replicated => replicated.Queues.Get(name.Value)?.Browse(state.Value, after),
            (item, calendar) => QueueViews.Of(item, state.Value, preview: true, calendar),
            item => BrowseCursor.Of(BrowsePosition.Of(item, state.Value)),
            missing: new QueueResult.NotFound());
    }

    /// <summary>Returns one queue message with its complete body, without consuming it.</summary>
    private static Query<QueueMessageView> GetMessage(SegmentName name, NumberSegment message, MessageStateQuery state) => Query.Of(
        replicated => replicated.Queues.Get(name.Value)?.Find(state.Value, message.Value),
        (found, calendar) => QueueViews.Of(found, state.Value, preview: false, calendar),
        new ProblemResult(ApiProblems.NotFound, "The queue has no such message in this state. Its state may have changed."));

    /// <summary>
    /// Receives messages from a queue, optionally waiting for the first (long polling). Acknowledge each message with its receipt before the visibility timeout
    /// expires, or it is redelivered. Closing the connection cancels a waiting request.
    /// </summary>
    private static ExecuteAs<DeliveredResult> DequeueMessages(SegmentName name, DequeueRequest? request) => Execute.As(
        QueueRequests.ToCommand(name.Value, request ?? new DequeueRequest()),
        (QueueResult.Delivered delivered, LeaseCalendar calendar) => new DeliveredResult(delivered.Messages, calendar));

    /// <summary>
    /// Acknowledges processed messages, removing them from the queue. The response lists any stale receipts. The request fails if all receipts are stale.
    /// </summary>
    private static Execute<SettleResponse> AckMessages(SegmentName name, AckRequest request) =>
        Settle(new QueueAck(name.Value, QueueRequests.ToReceipts(request.Receipts)));

    /// <summary>Returns delivered messages to the queue (negative acknowledgement) for redelivery, immediately or after a delay.</summary>
    private static Execute<SettleResponse> NackMessages(SegmentName name, NackRequest request) => Settle(QueueRequests.ToCommand(name.Value, request));

    /// <summary>Extends the visibility timeout of delivered messages, so that they stay hidden from other consumers.</summary>
    private static Execute<ExtendResponse> ExtendMessages(SegmentName name, ExtendRequest request) => Execute.Command(
        QueueRequests.ToCommand(name.Value, request),
        (QueueResult.Extended extended, LeaseCalendar calendar) => extended.Count == 0 ? null : QueueViews.Of(extended, calendar));

    private static Execute<SettleResponse> Settle(QueueCommand command) =>
        Execute.Command(command, (QueueResult.Settled settled) => settled.Count == 0 ? null : QueueViews.Of(settled));
}
