using Quorate.Core.StateMachine.Events;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Events;

/// <summary>What transactions and batches do with the event bus.</summary>
internal sealed class EventOperations : IOperations
{
    public Command? ToCommand(OperationBody operation) => operation.Op == OperationNames.Publish
        ? new EventPublish(EventRequests.RequireTopic(operation.Field("topic"), operation.Name("topic")), operation.RequireJson("payload"))
        : null;

    public OperationResult? ViewOf(OperationResult about, CommandResult result, LeaseCalendar calendar) =>
        result is CommandResult.EventPublished published ? about with { Id = published.Sequence, Forwarded = published.Forwarded } : null;
}
