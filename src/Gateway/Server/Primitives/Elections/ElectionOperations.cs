using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Elections;

/// <summary>What transactions and batches do in elections.</summary>
internal sealed class ElectionOperations : IOperations
{
    public IReadOnlyList<ProblemKind> Problems => [ElectionProblems.CandidateNotFound];

    public Command? ToCommand(OperationBody operation) => operation.Op switch
    {
        OperationNames.Proclaim => new ElectionProclaim(
            operation.Name("election"),
            operation.Name("candidate"),
            operation.Token(),
            ElectionRequests.RequireSize(operation.Field("value"), operation.Json("value") ?? [])),
        OperationNames.Resign => new ElectionResign(
            operation.Name("election"), operation.Name("candidate"), operation.Has("fencingToken") ? operation.Token() : null),
        _ => null,
    };

    public bool IsAbout(TransactionCompare compare) => compare.Election is not null;

    public Condition ToCondition(ConditionBody condition)
    {
        var (compare, name) = (condition.Compare, condition.Name("election", condition.Compare.Election));
        var leader = compare.Leader is null ? null : condition.Name("leader", compare.Leader);
        return leader is null && compare.FencingToken is null && compare.Held is null
            ? throw condition.Invalid("must compare leader, fencingToken or held.")
            : condition.EqualOnly(new ElectionCondition(name, leader, compare.FencingToken, compare.Held ?? true));
    }

    public OperationResult? ViewOf(OperationResult about, CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.ElectionResigned resigned => about with { Led = resigned.Led },
        CommandResult.ElectionStanding standing => about with { ExpiresAt = Times.Of(standing.ExpiresAt, calendar) },
        CommandResult.ElectionLost when about is TransactionResult transaction => transaction with { Exists = false },
        _ => null,
    };
}
