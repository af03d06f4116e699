namespace Quorate.Core.StateMachine.Locks;

/// <summary>A grant.</summary>
/// <param name="Token">Fencing token: strictly increasing along the grants of a lock, but for those that share it.</param>
/// <param name="Count">Acquisitions not released yet (reentrancy).</param>
/// <param name="TtlMs">As asked for; null when bound to a session only.</param>
/// <param name="Permits">Permits of a semaphore that it has; 0 for a lock.</param>
public sealed record LockHold(
    string Owner,
    LockMode Mode,
    long Token,
    HlcTimestamp AcquiredAt,
    LeaseTime? ExpiresAt,
    long? TtlMs,
    int Count,
    long? Session,
    int Permits = 0);

/// <summary>A request in the queue.</summary>
/// <param name="Ticket">Log index of the request. A request for several locks waits in each of their queues with the same ticket.</param>
/// <param name="Permits">Permits of a semaphore that it wants; 0 for a lock.</param>
public sealed record LockWait(
    string Owner, LockMode Mode, long Ticket, HlcTimestamp Since, LeaseTime Until, long? TtlMs, long? Session, int Permits = 0);

/// <summary>A request for several locks that waits.</summary>
public sealed record LockWaitAll(long Ticket, string Owner, IReadOnlyList<LockPart> Parts);

/// <summary>A lock granted, perhaps together with others.</summary>
public sealed record NamedHold(string Lock, LockHold Hold)
{
    /// <summary>As in <see cref="LockGiveBack"/>; not part of the answer.</summary>
    internal LockHold? Before { get; init; }
}

/// <summary>A lock or a semaphore. Immutable: a change makes a new one.</summary>
/// <remarks>
/// Invariants: 1. an exclusive hold is alone, and holds of a semaphore have at most all of its permits together; 2. an owner appears
/// at most once among the holds and at most once among the waits; 3. no wait that stands alone could be granted: it is not
/// compatible with the holds, or with a wait before it; 4. no hold and no wait outlives its time; 5. no token is beyond
/// <see cref="NewestToken"/>, and only shared holds have the same.
/// </remarks>
/// <param name="Waits">In the order in which they will be served.</param>
/// <param name="NewestToken">The highest token granted.</param>
/// <param name="Permits">Permits that there are altogether; 0 for a lock.</param>
public sealed record LockState(
    string Name, IReadOnlyList<LockHold> Holds, IReadOnlyList<LockWait> Waits, long NewestToken, int Permits = 0)
{
    private static readonly Func<LockHold, long> Token = hold => hold.Token;
    private static readonly Func<LockHold, long> HoldMode = hold => (long)hold.Mode;
    private static readonly Func<LockWait, long> Ticket = wait => wait.Ticket;
    private static readonly Func<LockWait, long> Blocks = wait => wait.Mode == LockMode.Shared ? 0 : 1;

    internal static ListIndex<LockHold> HoldIndex { get; } = new(hold => hold.Owner, hold => hold.Permits, Token, HoldMode);

    internal static ListIndex<LockWait> WaitIndex { get; } = new(wait => wait.Owner, _ => 0, Ticket, Blocks);

    public static LockState Free(string name) => new(name, [], [], 0);

    public bool IsIdle => Holds.Count == 0 && Waits.Count == 0;

    public LockHold? HoldOf(string owner) => HoldIndex.Find(Holds, owner);

    public LockWait? WaitOf(string owner) => WaitIndex.Find(Waits, owner);

    /// <summary>Whether a grant to <paramref name="owner"/> would leave the holds compatible; its own hold does not stand in its way.</summary>
    /// <param name="take">Permits wanted of a semaphore.</param>
    public bool Admits(string owner, LockMode mode, int take = 0)
    {
        var own = HoldOf(owner);
        var conflicting = mode switch
        {
            LockMode.Semaphore => 0,
            LockMode.Shared => Holds.Count - HoldIndex.Count(Holds, HoldMode, (long)LockMode.Shared) - (own is { Mode: not LockMode.Shared } ? 1 : 0),
            _ => Holds.Count - (own is null ? 0 : 1),
        };
        return conflicting == 0 && take + HoldIndex.Weight(Holds) - (own?.Permits ?? 0) <= Permits;
    }

    /// <summary>Whether a request in <see cref="Waits"/> conflicts with neither a request ahead of it nor the holds.</summary>
    public bool Serves(LockWait wait) => !IsBlockedAt(PositionOf(wait.Owner), wait.Mode) && Admits(wait.Owner, wait.Mode, wait.Permits);

    internal bool IsHeldWith(long token) => HoldIndex.First(Holds, Token, token) >= 0;

    /// <summary>The owner's position in the queue, from 0; -1 if it does not wait.</summary>
    internal int PositionOf(string owner) => WaitIndex.PositionOf(Waits, owner);

    internal int PositionOf(long ticket) => WaitIndex.First(Waits, Ticket, ticket);

    /// <summary>Whether a request at this position of the queue would conflict with a request ahead of it.</summary>
    internal bool IsBlockedAt(int position, LockMode mode) =>
        mode == LockMode.Shared ? WaitIndex.First(Waits, Blocks, 1) is >= 0 and var first && first < position : position > 0;

    /// <summary>The position of the nearest request that the request at this position must let go first; -1 if there is none.</summary>
    internal int BlockerOf(int position) => Waits[position].Mode == LockMode.Shared ? WaitIndex.LastBefore(Waits, Blocks, 1, position) : position - 1;

    /// <summary>Whether one has to wait for the other in a queue. Permits are handed out strictly in order, so that a large request is not starved.</summary>
    public static bool Conflict(LockMode a, LockMode b) => a != LockMode.Shared || b != LockMode.Shared;
}

/// <summary><paramref name="Owner"/> waits for <paramref name="Lock"/>, which <paramref name="HeldBy"/> holds or will get first.</summary>
/// <param name="Mode">How it is wanted.</param>
public sealed record CycleStep(string Owner, string Lock, string HeldBy, LockMode Mode = LockMode.Exclusive);

/// <summary>A deadlock that was found when a request began to wait, and broken by refusing it.</summary>
public sealed record Deadlock(long Index, HlcTimestamp At, string Victim, string Lock, IReadOnlyList<CycleStep> Cycle);

/// <summary>A lock that could not be taken, and who has it.</summary>
public sealed record HeldLock(string Lock, IReadOnlyList<LockHold> Holders);
