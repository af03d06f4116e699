using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Ledger;

/// <summary>Transfers and conditions on accounts in transactions and batches.</summary>
internal sealed class LedgerOperations : IOperations
{
    public IReadOnlyList<ProblemKind> Problems => LedgerProblems.OfTransfers;

    /// <summary><see cref="OperationBody.Name"/> checks the caller's permission for <c>from</c>.</summary>
    public Command? ToCommand(OperationBody operation) => operation.Op switch
    {
        OperationNames.Transfer => ToTransfer(operation),
        OperationNames.Post => new LedgerPost(
            operation.Name("id"), operation.Name("from"), LedgerRequests.OptionalAmount(operation.Field("amount"), operation.Integer("amount"))),
        OperationNames.Void => new LedgerVoid(operation.Name("id"), operation.Name("from")),
        _ => null,
    };

    public bool IsAbout(TransactionCompare compare) => compare.Account is not null;

    public Condition ToCondition(ConditionBody condition)
    {
        var (compare, name) = (condition.Compare, condition.Name("account", condition.Compare.Account));
        return ConditionBody.OneNumber((LedgerField.Balance, compare.Balance), (LedgerField.Available, compare.Available)) is { } one
            ? new LedgerCondition(name, one.Field, condition.Relation, one.Operand)
            : throw condition.Invalid("must compare exactly one of balance and available.");
    }

    public OperationResult? ViewOf(OperationResult about, CommandResult result, LeaseCalendar calendar) =>
        result is LedgerResult.Transferred done ? about with { Transfer = LedgerViews.Of(done, calendar) } : null;

    private static LedgerTransfer ToTransfer(OperationBody operation)
    {
        var request = new LedgerTransferRequest(
            operation.Name("id"),
            operation.Name("from"),
            operation.Name("to"),
            operation.Integer("amount") ?? throw operation.Invalid("amount", "is required."),
            IsPending(operation),
            operation.Integer("ttlMs"),
            operation.Text("memo"));
        try
        {
            return LedgerRequests.ToCommand(request, at: "", Rights.All);
        }
        catch (InvalidArgumentException)
        {
            // Fails again with the full paths of the members, which are too costly to build for every operation.
            return LedgerRequests.ToCommand(request, operation.Field(""), Rights.All);
        }
    }

    private static bool IsPending(OperationBody operation) =>
        operation.Has("pending") && JsonElement.Parse(operation.RequireJson("pending")).ValueKind switch
        {
            JsonValueKind.True => true,
            JsonValueKind.False => false,
            _ => throw operation.Invalid("pending", "must be true or false."),
        };
}
