namespace Quorate.Contracts;

/// <summary>One lock of a multi-lock request.</summary>
/// <param name="Name">The lock's name.</param>
/// <param name="Mode">One of <see cref="LockModes"/>, as in <see cref="AcquireLockRequest"/>.</param>
/// <param name="Permits">As in <see cref="AcquireLockRequest"/>.</param>
/// <param name="Take">As in <see cref="AcquireLockRequest"/>.</param>
public sealed record LockRequestPart([property: Name] string Name, string? Mode = null, int? Permits = null, int? Take = null);

/// <summary>Acquires several locks atomically: all are granted or none, and none is held while the request waits.</summary>
/// <param name="Locks">1 to 64 distinct locks.</param>
/// <param name="Owner">The name of the requesting client. 1 to 512 bytes of UTF-8.</param>
/// <param name="TtlMs">The lease of each lock in milliseconds, as in <see cref="AcquireLockRequest"/>.</param>
/// <param name="WaitMs">As in <see cref="AcquireLockRequest"/>.</param>
/// <param name="SessionId">As in <see cref="AcquireLockRequest"/>.</param>
/// <example>{ "owner": "till-3", "locks": [{ "name": "stock" }, { "name": "ledger", "mode": "shared" }], "ttlMs": 10000 }</example>
public sealed record AcquireLocksRequest(
    IReadOnlyList<LockRequestPart> Locks, string Owner, long? TtlMs = null, long? WaitMs = null, string? SessionId = null) : IWaitingRequest;

/// <param name="Locks">The acquired locks, ordered by name. Renew and release them individually, or together with <see cref="HeldLocksRequest"/>.</param>
public sealed record AcquireLocksResponse(string Owner, IReadOnlyList<AcquireLockResponse> Locks);

/// <param name="Name">The lock's name.</param>
/// <param name="FencingToken">The fencing token returned when the lock was acquired.</param>
public sealed record HeldLockPart([property: Name] string Name, long? FencingToken);

/// <summary>Renews or releases several locks in one round of consensus; each has its own result.</summary>
/// <param name="Owner">The owner that holds the locks.</param>
/// <param name="Locks">1 to 64 locks.</param>
/// <param name="TtlMs">For a renewal: the new time to live in milliseconds, as in <see cref="RenewLockRequest"/>.</param>
/// <example>{ "owner": "till-3", "locks": [{ "name": "stock", "fencingToken": 40 }] }</example>
public sealed record HeldLocksRequest(string Owner, IReadOnlyList<HeldLockPart> Locks, long? TtlMs = null);

/// <param name="Locks">The result for each lock, in request order.</param>
public sealed record HeldLocksResponse(string Owner, IReadOnlyList<HeldLockResult> Locks);

/// <param name="Ok">False when the lock is no longer held with this token.</param>
/// <param name="ExpiresAt">After a renewal: when the lease expires. Null if the lock is bound to a session.</param>
/// <param name="Remaining">After a release: the number of reentrant acquisitions yet to be released.</param>
public sealed record HeldLockResult(string Name, bool Ok, DateTimeOffset? ExpiresAt = null, int? Remaining = null);
