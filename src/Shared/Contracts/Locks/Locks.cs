using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Locks = Api + "/locks";
    public const string WaitGraph = Api + "/locks:wait-graph";
    public const string AcquireLocks = Api + "/locks:acquire";
    public const string RenewLocks = Api + "/locks:renew";
    public const string ReleaseLocks = Api + "/locks:release";
    public const string WatchLocks = Api + "/locks:watch";

    public static string Lock(string name) => $"{Locks}/{Segment(name)}";

    public static string LockHistory(string name) => $"{Lock(name)}/history";
}

/// <summary>How a lock is held.</summary>
public static class LockModes
{
    public const string Exclusive = "exclusive";
    public const string Shared = "shared";
    public const string Semaphore = "semaphore";
}

/// <summary>A lock or semaphore with its holders and waiters.</summary>
/// <param name="Mode">One of <see cref="LockModes"/>: the mode in which the lock is held.</param>
/// <param name="FencingToken">The highest token granted so far for this lock.</param>
/// <param name="Permits">The semaphore's total permits; null for a lock.</param>
/// <param name="Available">The semaphore's free permits; null for a lock.</param>
/// <param name="History">The lock's recent history; null in lists and in the live feed.</param>
public sealed record LockView(
    string Name,
    string Mode,
    IReadOnlyList<LockHolder> Holders,
    IReadOnlyList<LockWaiter> Waiters,
    long FencingToken,
    int? Permits = null,
    int? Available = null,
    LockHistoryView? History = null) : RegionalItem
{
    /// <summary>The number of holders, including those that are not listed. Present only if the request sets <c>maxHolders</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? HolderCount { get; init; }

    /// <summary>The number of waiters, including those that are not listed. Present only if the request sets <c>maxWaiters</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? WaiterCount { get; init; }
}

/// <param name="Mode">One of <see cref="LockModes"/>.</param>
/// <param name="FencingToken">Log index of the entry that granted the lock; strictly increasing per lock.</param>
/// <param name="Count">The number of times that the owner has acquired the lock without releasing it (reentrancy).</param>
/// <param name="ExpiresAt">When the lease expires; null if it is bound to a session instead of a TTL.</param>
/// <param name="Permits">The semaphore permits held; null for a lock.</param>
public sealed record LockHolder(
    string Owner,
    string Mode,
    long FencingToken,
    DateTimeOffset AcquiredAt,
    DateTimeOffset? ExpiresAt,
    int Count,
    string? SessionId,
    int? Permits = null);

/// <param name="Mode">One of <see cref="LockModes"/>.</param>
/// <param name="Position">The position in the queue, starting at 1.</param>
/// <param name="WaitUntil">When the request times out.</param>
/// <param name="Permits">The semaphore permits requested; null for a lock.</param>
public sealed record LockWaiter(
    string Owner,
    string Mode,
    DateTimeOffset Since,
    DateTimeOffset WaitUntil,
    int Position,
    string? SessionId,
    int? Permits = null);

/// <param name="Owner">The name of the requesting client: 1 to 512 bytes of UTF-8. Locks are reentrant: the same owner may acquire a lock again.</param>
/// <param name="Mode">One of <see cref="LockModes"/>. Default: <c>exclusive</c>, or <c>semaphore</c> if <c>permits</c> is set.</param>
/// <param name="TtlMs">Milliseconds until the lease expires unless renewed: 1 to 86,400,000. Default 30,000; no limit with a session.</param>
/// <param name="WaitMs">Milliseconds to wait in the lock's queue: 0 (default: do not wait) to 600,000.</param>
/// <param name="SessionId">Binds the lock to a session. The lock is released when the session ends.</param>
/// <param name="Permits">
/// Makes the lock a semaphore with this many permits: 1 to 1,000,000. <paramref name="Mode"/> must then be omitted or <c>semaphore</c>. The first request fixes
/// the number while the semaphore has holders or waiters.
/// </param>
/// <param name="Take">
/// The number of permits to acquire: 1 (default) to <paramref name="Permits"/>. An owner that already holds this many acquires no more.
/// </param>
/// <example>{ "owner": "till-3", "mode": "exclusive", "ttlMs": 10000, "waitMs": 0 }</example>
public sealed record AcquireLockRequest(
    string Owner, string? Mode = null, long? TtlMs = null, long? WaitMs = null, string? SessionId = null, int? Permits = null, int? Take = null) : IWaitingRequest;

/// <param name="Mode">One of <see cref="LockModes"/>.</param>
public sealed record AcquireLockResponse(
    string Name,
    string Owner,
    string Mode,
    long FencingToken,
    DateTimeOffset AcquiredAt,
    DateTimeOffset? ExpiresAt,
    int Count,
    int? Permits = null);

/// <param name="Owner">The owner that holds the lock.</param>
/// <param name="FencingToken">The fencing token returned when the lock was acquired.</param>
/// <param name="TtlMs">The new time to live in milliseconds, counted from now. Null: the duration originally requested.</param>
/// <example>{ "owner": "till-3", "fencingToken": 40, "ttlMs": 10000 }</example>
public sealed record RenewLockRequest(string Owner, long? FencingToken, long? TtlMs = null);

public sealed record RenewLockResponse(string Name, string Owner, long FencingToken, DateTimeOffset? ExpiresAt);

/// <param name="Owner">The owner that holds the lock.</param>
/// <param name="FencingToken">The fencing token returned when the lock was acquired.</param>
/// <example>{ "owner": "till-3", "fencingToken": 40 }</example>
public sealed record ReleaseLockRequest(string Owner, long? FencingToken);

/// <param name="Remaining">The number of reentrant acquisitions that the owner has yet to release; 0 if it no longer holds the lock.</param>
public sealed record ReleaseLockResponse(string Name, string Owner, int Remaining);

/// <param name="Released">The holders that lost the lock.</param>
public sealed record ForceReleaseLockResponse(string Name, IReadOnlyList<LockHolder> Released);
