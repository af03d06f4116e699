namespace Quorate.Contracts;

/// <summary>What a gateway can no longer read of an attached system.</summary>
/// <param name="Request">The request that fails.</param>
/// <param name="Rows">The ids of up to 10 of the queues and consumer groups that can no longer be read.</param>
public sealed record UnreadableParts(string Request, IReadOnlyList<string> Rows)
{
    internal const int MaxRows = 10;

    /// <summary>Compares the ids themselves, so that a problem equals its stored copy.</summary>
    public bool Equals(UnreadableParts? other) => other?.Request == Request && other.Rows.SequenceEqual(Rows);

    public override int GetHashCode() => HashCode.Combine(Request, Rows.Count);
}
