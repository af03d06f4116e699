using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Counters;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Queues;

namespace Quorate.Server.Security.Audit;

/// <summary>The result of a command as the audit log records it: what happened, and not what was requested.</summary>
internal static class AuditResults
{
    public static string AuditWordOf(this ResultViews results, CommandResult result, LeaseCalendar calendar) =>
        result switch
        {
            CommandResult.TransactionDone { Succeeded: false } => "compare_failed",
            CommandResult.Batched batched when results.HasRefusal(batched.Results, calendar) => "batch_with_refusals",
            GatewayRecordRefused { IsFull: false } => ErrorCodes.RevisionMismatch,

            // A primitive can have its own word for a wait.
            IQueuedResult when results.WordOf(result, calendar) == AuditReporter.Done => OperationWords.Waited,
            CommandResult.ElectionStanding { Token: null } => OperationWords.Waited,
            _ when ChangedNothing(result) => OperationWords.Unchanged,
            _ => results.WordOf(result, calendar),
        };

    /// <summary>Whether a command succeeded without finding anything to do.</summary>
    public static bool ChangedNothing(CommandResult result) => result switch
    {
        AccessResult.Deleted deleted => !deleted.Existed,
        CommandResult.CacheDeleted deleted => !deleted.Existed,
        CommandResult.LockForceReleased forced => forced.Released.Count == 0,
        CounterResult.Deleted deleted => deleted.Revision == 0,
        DocumentResult.CollectionReady ready => !ready.Created,
        LedgerResult.Deleted deleted => !deleted.Existed,
        QueueResult.Delivered delivered => delivered.Messages.Count == 0,
        QueueResult.Enqueued enqueued => enqueued.Messages.All(message => message.Duplicate),
        QueueResult.Moved moved => moved.Count == 0,
        QueueResult.Purged purged => purged.Count == 0,
        _ => false,
    };
}
