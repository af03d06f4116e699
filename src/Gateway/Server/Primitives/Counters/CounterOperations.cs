using Quorate.Core.StateMachine.Counters;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Counters;

/// <summary>What transactions and batches do with counters.</summary>
internal sealed class CounterOperations : IOperations
{
    public IReadOnlyList<ProblemKind> Problems => [CounterEndpoints.OutOfBounds, ApiProblems.RevisionMismatch];

    public Command? ToCommand(OperationBody operation) => operation.Op switch
    {
        OperationNames.Add => CounterEndpoints.Checked(
            new CounterAdd(
                operation.Name("counter"),
                operation.Integer("delta") ?? throw operation.Invalid("delta", "is required."),
                operation.Integer("min"),
                operation.Integer("max"),
                operation.Integer("ifValue"),
                operation.Revision()),
            operation.Field("min")),
        OperationNames.Set => new CounterSet(
            operation.Name("counter"),
            operation.Integer("value") ?? throw operation.Invalid("value", "is required."),
            operation.Integer("ifValue"),
            operation.Revision()),
        _ => null,
    };

    public bool IsAbout(TransactionCompare compare) => compare.Counter is not null;

    public Condition ToCondition(ConditionBody condition)
    {
        var (compare, name) = (condition.Compare, condition.Name("counter", condition.Compare.Counter));
        long? value = compare.Value.ValueKind == JsonValueKind.Number && compare.Value.TryGetInt64(out var number) ? number : null;
        return (ConditionBody.OneNumber((CounterField.Value, value), (CounterField.Revision, compare.Revision)), compare.Exists) switch
        {
            ({ } one, null) => new CounterCondition(name, one.Field, condition.Relation, one.Operand),
            (null, { } exists) when compare.Op is null => new CounterCondition(name, CounterField.Revision, exists ? Relation.Greater : Relation.Equal, 0),
            _ => throw condition.Invalid("must compare exactly one of value (an integer), revision and exists."),
        };
    }

    public OperationResult? ViewOf(OperationResult about, CommandResult result, LeaseCalendar calendar) => (about, result) switch
    {
        (BatchResult batch, CounterResult.Counted counted) => batch with { Value = JsonSerializer.SerializeToElement(counted.Value), Revision = counted.Revision },
        (TransactionResult transaction, CounterResult.Counted counted) =>
            transaction with { Value = JsonSerializer.SerializeToElement(counted.Value), Revision = counted.Revision },
        _ => null,
    };
}
