using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Queues;

/// <summary>What transactions and batches do with queues.</summary>
internal sealed class QueueOperations : IOperations
{
    public IReadOnlyList<ProblemKind> Problems => [QueueProblems.QueueNotFound, QueueProblems.QueueFull, QueueProblems.StaleReceipt];

    public Command? ToCommand(OperationBody operation) => operation.Op switch
    {
        OperationNames.Enqueue => new QueueEnqueue(operation.Name("queue"), Messages(operation)),
        OperationNames.Dequeue => QueueRequests.ToCommand(
            operation.Name("queue"), operation.Text("consumer"), operation.Integer("max"), operation.Integer("visibilityMs"), waitMs: null, operation.Field),
        OperationNames.Ack => new QueueAck(operation.Name("queue"), Receipts(operation)),
        OperationNames.Nack => new QueueNack(operation.Name("queue"), Receipts(operation), operation.Duration("delayMs", 0, QueueRequests.MaxDelayMs) ?? 0),
        _ => null,
    };

    public bool IsAbout(TransactionCompare compare) => compare.Queue is not null;

    public Condition ToCondition(ConditionBody condition)
    {
        var (compare, name) = (condition.Compare, condition.Name("queue", condition.Compare.Queue));
        var number = ConditionBody.OneNumber(
            (QueueField.Length, compare.Length),
            (QueueField.Ready, compare.Ready),
            (QueueField.Delayed, compare.Delayed),
            (QueueField.InFlight, compare.InFlight),
            (QueueField.Dead, compare.Dead));
        return (number, compare.Exists) switch
        {
            ({ } one, null) => new QueueCondition(name, one.Field, condition.Relation, one.Operand),
            (null, { } exists) => condition.EqualOnly(new QueueExistsCondition(name, exists)),
            _ => throw condition.Invalid("must compare exactly one of length, ready, delayed, inFlight, dead and exists."),
        };
    }

    public OperationResult? ViewOf(OperationResult about, CommandResult result, LeaseCalendar calendar) => result switch
    {
        QueueResult.Enqueued enqueued => about with { Messages = QueueViews.Of(enqueued) },
        QueueResult.Settled { Count: > 0 } settled => about with { Count = settled.Count, Stale = settled.Stale.Count == 0 ? null : QueueViews.Of(settled.Stale) },
        _ => null,
    };

    public bool TryWrite(Utf8JsonWriter writer, CommandResult result, LeaseCalendar calendar)
    {
        if (result is not QueueResult.Delivered delivered)
        {
            return false;
        }

        writer.WriteBoolean("ok"u8, true);
        DeliveredResult.WriteAll(writer, "delivered"u8, delivered.Messages, calendar);
        return true;
    }

    private static List<NewMessage> Messages(OperationBody operation) =>
        operation.Read("messages", EnqueueBody.ReadMessages) is { Count: > 0 } messages ? messages : throw EnqueueBody.Count(operation.Field("messages"));

    private static List<Receipt> Receipts(OperationBody operation) =>
        QueueRequests.ToReceipts(operation.Read("receipts", QueueRequests.ReadReceipts), operation.Field("receipts"));
}
