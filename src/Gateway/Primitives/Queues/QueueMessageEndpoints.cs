using Quorate.Core.StateMachine.Queues;

namespace Quorate.Gateway.Queues;

/// <summary>Messages: in, out, and looked at.</summary>
internal static class QueueMessageEndpoints
{
    private static readonly ProblemKind[] Settling = [QueueProblems.QueueNotFound, QueueProblems.StaleReceipt];

    public static void Map(IEndpointRouteBuilder queue)
    {
        queue.MapCommand(HttpMethods.Post, "/messages", EnqueueMessages, QueueProblems.QueueNotFound, QueueProblems.QueueFull);
        queue.MapQuery("/messages", BrowseMessages, QueueProblems.QueueNotFound);
        queue.MapQuery("/messages/{message}", GetMessage, ApiProblems.NotFound);
        queue.MapCommand(HttpMethods.Post, "/dequeue", DequeueMessages, Settling);
        queue.MapCommand(HttpMethods.Post, "/ack", AckMessages, Settling);
        queue.MapCommand(HttpMethods.Post, "/nack", NackMessages, Settling);
        queue.MapCommand(HttpMethods.Post, "/extend", ExtendMessages, Settling);
    }

    /// <summary>Enqueues up to 1000 messages in one round of consensus: all of them, or none when the queue is full.</summary>
    private static Execute<EnqueueResponse> EnqueueMessages(SegmentName name, EnqueueBody body) => Execute.Command(
        new QueueEnqueue(name.Value, body.Messages), (QueueResult.Enqueued enqueued) => new EnqueueResponse(QueueViews.Of(enqueued)));

    /// <summary>Shows messages of one state without consuming them, with bodies of up to 4 KiB.</summary>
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

    /// <summary>Shows the message with this id and its whole body, without consuming it.</summary>
    private static Query<QueueMessageView> GetMessage(SegmentName name, NumberSegment message, MessageStateQuery state) => Query.Of(
        replicated => replicated.Queues.Get(name.Value)?.Find(state.Value, message.Value),
        (found, calendar) => QueueViews.Of(found, state.Value, preview: false, calendar),
        new ProblemResult(ApiProblems.NotFound, "There is no such message in this state of this queue. It may have moved on."));

    /// <summary>
    /// Takes messages, waiting for the first if asked to. Each has a receipt; without an ack before its visibility timeout ends it is
    /// delivered again. Closing the connection withdraws a waiting request.
    /// </summary>
    private static ExecuteAs<DeliveredResult> DequeueMessages(SegmentName name, DequeueRequest? request) => Execute.As(
        QueueRequests.ToCommand(name.Value, request ?? new DequeueRequest()),
        (QueueResult.Delivered delivered, LeaseCalendar calendar) => new DeliveredResult(delivered.Messages, calendar));

    /// <summary>Says that messages are done with. Receipts that were void are listed; when all were, that is a problem.</summary>
    private static Execute<SettleResponse> AckMessages(SegmentName name, AckRequest request) =>
        Settle(new QueueAck(name.Value, QueueRequests.ToReceipts(request.Receipts)));

    /// <summary>Gives messages back, to be delivered again at once or later.</summary>
    private static Execute<SettleResponse> NackMessages(SegmentName name, NackRequest request) => Settle(QueueRequests.ToCommand(name.Value, request));

    /// <summary>Keeps messages invisible to others for longer.</summary>
    private static Execute<ExtendResponse> ExtendMessages(SegmentName name, ExtendRequest request) => Execute.Command(
        QueueRequests.ToCommand(name.Value, request),
        (QueueResult.Extended extended, LeaseCalendar calendar) => extended.Count == 0 ? null : QueueViews.Of(extended, calendar));

    private static Execute<SettleResponse> Settle(QueueCommand command) =>
        Execute.Command(command, (QueueResult.Settled settled) => settled.Count == 0 ? null : QueueViews.Of(settled));
}
