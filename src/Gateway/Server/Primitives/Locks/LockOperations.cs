using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Locks;

/// <summary>What transactions and batches do with locks.</summary>
internal sealed class LockOperations : IOperations
{
    public Command? ToCommand(OperationBody operation) => operation.Op switch
    {
        OperationNames.Renew => new LockRenew(
            operation.Name("lock"), operation.Name("owner"), operation.Token(), operation.Duration("ttlMs", LockRequests.MinTtlMs, LockRequests.MaxTtlMs)),
        OperationNames.Release => new LockRelease(operation.Name("lock"), operation.Name("owner"), operation.Token()),
        _ => null,
    };

    public bool IsAbout(TransactionCompare compare) => compare.Lock is not null;

    public Condition ToCondition(ConditionBody condition)
    {
        var (compare, name) = (condition.Compare, condition.Name("lock", condition.Compare.Lock));
        var owner = compare.Owner is null ? null : condition.Name("owner", compare.Owner);
        return condition.EqualOnly(compare switch
        {
            { FencingToken: { } token, Held: null } => new LockCondition(name, owner, token),
            { FencingToken: null, Held: { } held } => new LockHeldCondition(name, owner, held),
            { FencingToken: null, Owner: not null } => new LockHeldCondition(name, owner, Held: true),
            _ => throw condition.Invalid("fencingToken", "is required unless held or owner is specified."),
        });
    }

    public OperationResult? ViewOf(OperationResult about, CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.LockReleased released => about with { Remaining = released.Remaining },
        CommandResult.LockRenewed renewed => about with { ExpiresAt = Times.Of(renewed.Hold.ExpiresAt, calendar) },
        CommandResult.LockStale when about is TransactionResult transaction => transaction with { Exists = false },
        _ => null,
    };
}
