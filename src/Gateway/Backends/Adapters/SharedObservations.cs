namespace Quorate.Gateway.Backends.Adapters;

/// <summary>What polls have shown over time, and what one poll of a restarted gateway cannot show.</summary>
/// <param name="At">The time of the reading that last changed the items.</param>
internal sealed record Observations<T>(DateTimeOffset At, Dictionary<string, T> Items);

/// <summary>The recent events of a server, and its place in its system if it is down.</summary>
/// <param name="Counts">By the name of each counter that has grown recently.</param>
/// <param name="NamedAt">When its system last listed a server that is down; otherwise null.</param>
/// <param name="Primary">The last known primary of such a server.</param>
/// <param name="Offset">Its last known replication offset.</param>
internal sealed record ServerPast(
    Dictionary<string, CounterPast> Counts, DateTimeOffset? NamedAt = null, string? Primary = null, long? Offset = null);

/// <param name="Growth">By Unix second.</param>
internal sealed record CounterPast(long Total, long Capacity, SortedDictionary<long, long> Growth);

/// <summary>Carries one kind of <see cref="Observations{T}"/> between a system's polls and the other gateways.</summary>
internal sealed class SharedObservations<T>
{
    private Change? _change;

    /// <summary>Returns what any gateway has stored last.</summary>
    public Func<Observations<T>?> Stored { get; set; } = () => null;

    /// <param name="before">The stored observations from which the poll began.</param>
    /// <param name="after">What still holds of them, and what the poll has added.</param>
    public void Offer(Observations<T>? before, Observations<T> after) => Volatile.Write(ref _change, new(before, after));

    /// <returns>Null if no poll has ended since the last call.</returns>
    public Change? Take() => Interlocked.Exchange(ref _change, null);

    public sealed record Change(Observations<T>? Before, Observations<T> After);
}
