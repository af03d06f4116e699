namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Batch = Api + "/batch";
}

/// <summary>Independent operations in one request. They share one round of consensus; each succeeds or fails on its own, in order.</summary>
/// <param name="Operations">1 to 1,000 operations.</param>
/// <example>{ "operations": [{ "op": "put", "key": "stock/anvil", "value": 7 }, { "op": "get", "key": "stock/anvil" }] }</example>
public sealed record BatchRequest(IReadOnlyList<Operation> Operations);

public sealed record BatchResponse(IReadOnlyList<BatchResult> Results);
