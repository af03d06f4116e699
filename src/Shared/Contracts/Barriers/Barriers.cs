using System.Text.Json.Serialization;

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

/// <summary>A barrier that has parties waiting or inside.</summary>
/// <param name="Parties">The number of parties required to open the barrier.</param>
/// <param name="Missing">The number of parties still required for the next round. Equals <c>parties</c> while none is waiting.</param>
/// <param name="Waiting">The parties waiting for the next round, in arrival order.</param>
/// <param name="Inside">The parties that have not yet left an earlier round. Missing parties are likely to be among them.</param>
public sealed record BarrierView(string Name, int Parties, int Missing, IReadOnlyList<BarrierMember> Waiting, IReadOnlyList<BarrierMember> Inside) : RegionalItem
{
    /// <summary>The value for <c>If-Match</c> when the barrier is broken or deleted. It covers the parties.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Revision { get; init; }
}

/// <param name="Generation">The number of the party's round; null while the party is waiting.</param>
/// <param name="Since">When the party began waiting or passed the barrier.</param>
/// <param name="ExpiresAt">When the party is removed automatically; null if that happens only when its session ends.</param>
public sealed record BarrierMember(string Party, long? Generation, DateTimeOffset Since, DateTimeOffset? ExpiresAt, string? SessionId);

/// <param name="Party">
/// The party's name: 1 to 512 bytes of UTF-8. A party that is already waiting continues to wait. A party that is inside leaves its previous round.
/// </param>
/// <param name="Parties">The number of parties required to open the barrier: 1 to 10,000. All parties of a round must send the same number.</param>
/// <param name="WaitMs">Milliseconds to wait for the other parties: 0 to 600,000. Default 30,000.</param>
/// <param name="TtlMs">
/// Milliseconds until the party is removed unless it leaves: 100 to 86,400,000. Counted from entry, and restarted when the barrier opens. Default: 30,000 or
/// <c>waitMs</c>, whichever is greater; no limit with a session.
/// </param>
/// <param name="SessionId">Binds the party to a session. The party leaves when the session ends.</param>
/// <example>{ "party": "worker-1", "parties": 1, "waitMs": 0, "ttlMs": 30000 }</example>
public sealed record EnterBarrierRequest(string Party, int Parties, long? WaitMs = null, long? TtlMs = null, string? SessionId = null) : IWaitingRequest
{
    /// <summary>Of the wait and of the time to live.</summary>
    public const long DefaultMs = 30_000;

    long? IWaitingRequest.WaitMs => WaitMs ?? DefaultMs;
}

/// <param name="Generation">The number of the round. It is the same for all parties of the round, and increases with each round.</param>
public sealed record EnterBarrierResponse(string Barrier, string Party, int Parties, long Generation);

/// <param name="Party">The name with which the party entered.</param>
/// <param name="WaitMs">
/// Milliseconds to wait for the round's other parties to leave: 0 (default) to 600,000. The party leaves even if the wait times out.
/// </param>
/// <example>{ "party": "worker-1", "waitMs": 0 }</example>
public sealed record LeaveBarrierRequest(string Party, long? WaitMs = null) : IWaitingRequest;

/// <param name="Generation">The round that the party left; null if the barrier had not opened.</param>
/// <param name="Inside">The number of the round's parties that are still inside.</param>
public sealed record LeaveBarrierResponse(string Barrier, string Party, long? Generation, int Inside);

/// <param name="Waiting">The number of waiting parties that were notified.</param>
public sealed record BreakBarrierResponse(string Barrier, int Waiting);
