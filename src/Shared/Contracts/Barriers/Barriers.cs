namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Barriers = Api + "/barriers";

    public static string Barrier(string name) => $"{Barriers}/{Segment(name)}";
}

public static partial class AccessAreas
{
    public const string Barriers = "barriers";
}

/// <summary>A barrier at which somebody is.</summary>
/// <param name="Parties">How many go on together.</param>
/// <param name="Missing">How many must still come for the next round to begin; all of them while nobody waits.</param>
/// <param name="Waiting">Who waits for the next round, in the order in which they came.</param>
/// <param name="Inside">Who takes part in a round that has begun, and has not left it: whoever is missing is likely among them.</param>
public sealed record BarrierView(string Name, int Parties, int Missing, IReadOnlyList<BarrierMember> Waiting, IReadOnlyList<BarrierMember> Inside) : RegionalItem;

/// <param name="Generation">The number of the round that the party is in; null while it waits.</param>
/// <param name="Since">Since when it waits, or is inside.</param>
/// <param name="ExpiresAt">When it leaves by itself; null: with its session only.</param>
public sealed record BarrierMember(string Party, long? Generation, DateTimeOffset Since, DateTimeOffset? ExpiresAt, string? SessionId);

/// <param name="Party">Who enters. A party that waits already goes on waiting, and one that is inside has left its round with this. 1 to 512 bytes of UTF-8.</param>
/// <param name="Parties">How many go on together: 1 to 1,000, the same for all of a round.</param>
/// <param name="WaitMs">How long to wait for the others: 0 to 600,000. Default 30,000.</param>
/// <param name="TtlMs">How long the party is there at most unless it leaves, counted once from entering and again from when the barrier opens: 100 to 86,400,000. Default 30,000, or <paramref name="WaitMs"/> when that is more; with a session, none.</param>
/// <param name="SessionId">Binds the party to a session: it leaves when the session ends.</param>
/// <example>{ "party": "worker-1", "parties": 1, "waitMs": 0, "ttlMs": 30000 }</example>
public sealed record EnterBarrierRequest(string Party, int Parties, long? WaitMs = null, long? TtlMs = null, string? SessionId = null) : IWaitingRequest
{
    /// <summary>Of the wait and of the time to live.</summary>
    public const long DefaultMs = 30_000;

    long? IWaitingRequest.WaitMs => WaitMs ?? DefaultMs;
}

/// <param name="Generation">The number of the round that has begun: the same for all of its parties, and greater than that of every earlier round.</param>
public sealed record EnterBarrierResponse(string Barrier, string Party, int Parties, long Generation);

/// <param name="WaitMs">How long to wait for the others of the round to leave too: 0 (default) to 600,000. The party has left in any case.</param>
/// <example>{ "party": "worker-1", "waitMs": 0 }</example>
public sealed record LeaveBarrierRequest(string Party, long? WaitMs = null) : IWaitingRequest;

/// <param name="Generation">The round that the party was in; null: the barrier had not opened.</param>
/// <param name="Inside">How many parties of the round are still inside; 0: all have left.</param>
public sealed record LeaveBarrierResponse(string Barrier, string Party, long? Generation, int Inside);

/// <param name="Waiting">How many parties waited, and were told so.</param>
public sealed record BreakBarrierResponse(string Barrier, int Waiting);
