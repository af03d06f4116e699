namespace Quorate.Server.Primitives.Transactions;

/// <summary>What the members of operations and conditions name.</summary>
internal static class Parts
{
    /// <returns>One of <see cref="AccessAreas"/>; null for names of people and the like.</returns>
    public static string? AreaOf(string member) => member switch
    {
        "key" => AccessAreas.Keys,
        "collection" => AccessAreas.Documents,
        "cache" => AccessAreas.Cache,
        "counter" => AccessAreas.Counters,
        "lock" => AccessAreas.Locks,
        "queue" => AccessAreas.Queues,
        "election" => AccessAreas.Elections,
        "topic" => AccessAreas.Events,
        "from" or "account" => AccessAreas.Ledger,
        _ => null,
    };
}
