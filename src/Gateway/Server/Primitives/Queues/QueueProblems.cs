using Quorate.Core.StateMachine.Queues;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Primitives.Queues;

/// <summary>The problems of queues.</summary>
internal static class QueueProblems
{
    public static readonly ProblemKind QueueNotFound = new(ErrorCodes.QueueNotFound, Status404NotFound, "The queue does not exist");
    public static readonly ProblemKind QueueFull = new(ErrorCodes.QueueFull, Status409Conflict, "The queue is full", ("limits", typeof(QueueLimits)));
    public static readonly ProblemKind StaleReceipt = new(
        ErrorCodes.StaleReceipt, Status409Conflict, "The receipts are no longer valid", ("stale", typeof(IReadOnlyList<string>)));

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        QueueResult.NotFound => new(QueueNotFound, "There is no queue with this name. Create it with PUT."),
        QueueResult.Full full => new ProblemResult(
                QueueFull, "The messages do not fit, and none was enqueued. Wait until consumers catch up, or raise the queue's limits.")
            .With("limits", LimitsOf(full)),
        QueueResult.Oversized message => Oversized(message),
        QueueResult.TooManyWaiters many => ApiProblems.Overload($"{many.Limit} consumers are already waiting on the queue."),
        QueueResult.Settled { Count: 0 } settled => Stale(settled.Stale),
        QueueResult.Extended { Count: 0 } extended => Stale(extended.Stale),
        _ => null,
    };

    private static QueueLimits LimitsOf(QueueResult.Full full) =>
        new(full.Length, full.MaxLength, full.Bytes, full.MaxBytes);

    private static ProblemResult Oversized(QueueResult.Oversized message)
    {
        var field = $"messages[{message.Message}]";
        var detail = $"'{field}' has {message.Size} bytes, but the queue's maxBytes is {message.Limits.MaxBytes}. "
            + "No message was enqueued or dropped. Send a smaller message, or raise the limit.";
        return new ProblemResult(QueueFull, detail) { Field = field }.With("limits", LimitsOf(message.Limits));
    }

    private static ProblemResult Stale(IReadOnlyList<Receipt> receipts) => new ProblemResult(
            StaleReceipt,
            "None of the receipts is valid: the messages were acked, nacked or removed, or their visibility timeout expired.")
        .With("stale", QueueViews.Of(receipts));
}
