namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Transactions = Api + "/txn";
}

/// <summary>An atomic, isolated transaction: if any operation fails, none is applied. At most 1,000 conditions and operations in total.</summary>
/// <param name="Compare">The conditions to test. An empty list is always true.</param>
/// <param name="Then">The operations to execute if all conditions hold. A branch may change each object only once.</param>
/// <param name="Else">The operations to execute if any condition is false.</param>
/// <example>{ "compare": [{ "key": "stock/anvil", "exists": false }], "then": [{ "op": "put", "key": "stock/anvil", "value": 7 }], "else": [{ "op": "get", "key": "stock/anvil" }] }</example>
public sealed record TransactionRequest(
    IReadOnlyList<TransactionCompare>? Compare = null,
    IReadOnlyList<Operation>? Then = null,
    IReadOnlyList<Operation>? Else = null);

/// <param name="Succeeded">True if all conditions held and <c>then</c> was executed; false if <c>else</c> was executed.</param>
/// <param name="Revision">Log index of the transaction: the revision of every key that it wrote.</param>
/// <param name="Results">One result for each operation of the executed branch, in order.</param>
public sealed record TransactionResponse(bool Succeeded, long Revision, IReadOnlyList<TransactionResult> Results);
