namespace Quorate.Gateway.Operations.Archive;

/// <summary>Selects records of one kind and region, ordered by time and then by the bytes of the key.</summary>
/// <param name="From">In Unix milliseconds, inclusive.</param>
/// <param name="To">In Unix milliseconds, inclusive.</param>
internal sealed record RecordQuery(string Kind, string Region, long From, long To)
{
    /// <summary>Null selects every key.</summary>
    public List<string>? Keys { get; init; }

    public bool NewestFirst { get; init; }

    /// <summary>Selects only the records that follow this position in the query's order.</summary>
    public (long At, string Key)? After { get; init; }

    public int Limit { get; init; } = int.MaxValue;
}
