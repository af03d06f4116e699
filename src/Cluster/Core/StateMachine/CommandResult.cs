using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Sessions;

namespace Quorate.Core.StateMachine;

/// <summary>
/// What became of a command. Failures that a client can expect are results, not exceptions. A closed hierarchy:
/// <see cref="ResultCodec"/> knows every case, because sessions keep results for retries.
/// </summary>
public abstract partial record CommandResult
{
    /// <summary>Nothing was applied and the result is not remembered, so a retry counts as a new request.</summary>
    internal virtual bool IsTransient => false;

    /// <summary>Nothing to say: an entry that is no command.</summary>
    public sealed record Done : CommandResult;

    /// <summary>The entry's bytes are not a command that this version understands.</summary>
    public sealed record Malformed(string Detail) : CommandResult;

    public sealed record SessionOpened(Session Session) : CommandResult;

    public sealed record SessionRenewed(LeaseTime ExpiresAt) : CommandResult;

    public sealed record SessionClosed : CommandResult;

    /// <summary>The session was never opened, was closed, or expired.</summary>
    public sealed record SessionUnknown(long Session) : CommandResult;

    /// <summary>The answer to this sequence number is no longer kept.</summary>
    public sealed record SequenceTooOld(long OldestKept) : CommandResult;

    /// <summary>The same idempotency key came with a different command.</summary>
    public sealed record IdempotencyKeyReused : CommandResult;

    /// <summary>The same sequence number came with a different command.</summary>
    public sealed record SequenceReused : CommandResult;

    /// <summary>
    /// A request with this idempotency key was processed, and its result was evicted. Nothing was done.
    /// </summary>
    public sealed record ResultUnavailable : CommandResult;

    /// <summary>A new id cannot be remembered without evicting another before its time. Nothing was done.</summary>
    /// <param name="RetryAfterMs">The lease time until the oldest ids expire. It can be negative.</param>
    public sealed record DeduplicationFull(DeduplicatedIds Ids, long RetryAfterMs) : CommandResult
    {
        internal override bool IsTransient => true;
    }

    public sealed record KvWritten(long Revision, bool Created) : CommandResult;

    public sealed record KvDeleted(long Revision) : CommandResult;

    public sealed record KvNotFound : CommandResult;

    /// <summary>The key does not have the expected revision.</summary>
    /// <param name="Current">What it holds instead; null when it does not exist.</param>
    public sealed record KvMismatch(KvItem? Current) : CommandResult;

    /// <param name="Item">Null when the key does not exist.</param>
    public sealed record KvFound(KvItem? Item) : CommandResult;

    /// <summary>The results of a batch, one for each command, in order.</summary>
    public sealed record Batched(IReadOnlyList<CommandResult> Results) : CommandResult;

    public sealed record LockGranted(LockHold Hold) : CommandResult
    {
        /// <summary>As in <see cref="LockGiveBack"/>; not part of the answer.</summary>
        internal LockHold? Before { get; init; }
    }

    /// <summary>The request waits; a <see cref="StateEvent.LockWaitEnded"/> with the same ticket ends it.</summary>
    /// <param name="Ticket">Log index of the request.</param>
    public sealed record LockQueued(long Ticket, int Position) : CommandResult, IQueuedResult;

    /// <summary>Not granted within the time the caller was ready to wait.</summary>
    public sealed record LockHeld(IReadOnlyList<LockHold> Holders) : CommandResult;

    /// <summary>Waiting would never end: the owners of <paramref name="Cycle"/> wait for each other.</summary>
    public sealed record LockDeadlock(IReadOnlyList<CycleStep> Cycle) : CommandResult;

    public sealed record LockQueueFull(int Limit) : CommandResult;

    public sealed record LockRenewed(LockHold Hold) : CommandResult;

    public sealed record LockReleased(int Remaining) : CommandResult;

    /// <summary>The owner does not hold the lock with this token.</summary>
    /// <param name="Newest">The newest token granted for the lock; null when nobody holds it.</param>
    public sealed record LockStale(long? Newest) : CommandResult;

    /// <summary>The write came with a fence, and no lock is held, and no election is led, with its token.</summary>
    /// <param name="Newest">As in <see cref="LockStale"/>.</param>
    public sealed record FenceStale(string Lock, long Token, long? Newest) : CommandResult;

    /// <summary>All the locks that were asked for together, in the order of their names.</summary>
    public sealed record LocksGranted(IReadOnlyList<NamedHold> Holds) : CommandResult;

    /// <summary>None of the locks was granted within the time; these were in the way.</summary>
    public sealed record LocksHeld(IReadOnlyList<HeldLock> Locks) : CommandResult;

    /// <summary>The name is in use for a semaphore of another size, or for a lock.</summary>
    /// <param name="Permits">Permits that there are; 0: it is a lock.</param>
    public sealed record LockPermitsDiffer(string Lock, int Permits) : CommandResult;

    /// <summary>The owner waits for the lock already, with a request for something else.</summary>
    public sealed record LockWaitsAlready(string Lock) : CommandResult;

    public sealed record LockForceReleased(IReadOnlyList<LockHold> Released) : CommandResult;

    /// <summary>Answered by versions in which a node that left could not return.</summary>
    public sealed record NodeIdRetired : CommandResult;

    /// <summary>Another member listens at the address.</summary>
    public sealed record NodeAddressTaken(string Holder) : CommandResult;

    /// <summary>Every node takes the hash of its state at this entry.</summary>
    public sealed record StateMarked(long Index) : CommandResult;

    /// <summary>The state has no room for what the command would add. Nothing was done.</summary>
    /// <param name="Bytes">What the state counts for.</param>
    public sealed record QuotaExceeded(long Bytes, long Quota) : CommandResult
    {
        internal override bool IsTransient => true;
    }

    /// <summary>The command would compare, copy or return too much data. Nothing was done.</summary>
    /// <param name="Limit">In bytes.</param>
    public sealed record WorkExceeded(long Limit) : CommandResult;

    /// <summary>Not every member understands the command yet. Nothing was done.</summary>
    /// <param name="Since">The version of the log's format that it came with.</param>
    /// <param name="Version">The version that the cluster writes.</param>
    public sealed record FormatTooNew(int Since, int Version) : CommandResult;

    public sealed record LockNotFound : CommandResult;

    /// <summary>The waiting request was withdrawn by its caller.</summary>
    public sealed record LockWaitCancelled : CommandResult;
}

/// <summary>The kinds of ids that make a write happen once. Part of the format: never reuse a number.</summary>
public enum DeduplicatedIds : byte
{
    IdempotencyKeys = 1,
    TransferIds = 2,
    MessageIds = 3,
}

/// <summary>The answer to a request that waits: the final one comes with an <see cref="IWaitEnded"/>.</summary>
public interface IQueuedResult
{
    /// <summary>Log index of the request.</summary>
    long Ticket { get; }
}
