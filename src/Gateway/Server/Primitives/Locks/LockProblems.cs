using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Primitives.Locks;

/// <summary>The problems of locks and fencing tokens.</summary>
internal static class LockProblems
{
    public static readonly ProblemKind LockNotFound = new(ErrorCodes.LockNotFound, Status404NotFound, "The lock is not held");
    public static readonly ProblemKind LockHeld = new(ErrorCodes.LockHeld, Status409Conflict, "The lock is held", ("holders", typeof(IReadOnlyList<LockHolder>)), ("locks", typeof(IReadOnlyList<string>)));
    public static readonly ProblemKind Deadlock = new(
        ErrorCodes.Deadlock, Status409Conflict, "Waiting would cause a deadlock", ("cycle", typeof(IReadOnlyList<DeadlockStep>)));
    public static readonly ProblemKind PermitsMismatch = new(
        ErrorCodes.PermitsMismatch, Status409Conflict, "The name is in use with a different number of permits", ("permits", typeof(int?)));
    public static readonly ProblemKind AlreadyWaiting = new(ErrorCodes.AlreadyWaiting, Status409Conflict, "The owner is already waiting for the lock");

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.LockNotFound => new(LockNotFound, "The lock is not held."),
        CommandResult.LockHeld held => Held(
            "The lock was not granted within waitMs. Wait longer, or retry after it is released or expires.",
            [.. held.Holders.Select(hold => LockViews.Of(hold, calendar))]),
        CommandResult.LocksHeld held => Held(
                "The locks were not granted within waitMs. 'locks' lists those that were unavailable.",
                [.. held.Locks.SelectMany(each => each.Holders).Select(hold => LockViews.Of(hold, calendar))])
            .With("locks", held.Locks.Select(each => each.Lock)),
        CommandResult.LockWaitCancelled => Held("The waiting request was cancelled.", []),
        CommandResult.LockPermitsDiffer differ => new ProblemResult(
                PermitsMismatch,
                differ.Permits == 0 ? $"'{differ.Lock}' is in use as a lock." : $"'{differ.Lock}' is in use as a semaphore with {differ.Permits} permits.")
            .With("permits", differ.Permits == 0 ? null : (int?)differ.Permits),
        CommandResult.LockWaitsAlready waits => new(
            AlreadyWaiting, $"Another request of this owner is waiting for '{waits.Lock}'. Wait for its response, or use a different owner."),
        CommandResult.LockDeadlock deadlock => new ProblemResult(
                Deadlock, "The owners in the cycle are waiting for each other, so this request was rejected. Release your locks, then retry.")
            .With("cycle", deadlock.Cycle.Select(LockViews.Of)),
        CommandResult.LockQueueFull full => ApiProblems.Overload($"{full.Limit} requests are already waiting for the lock."),
        CommandResult.LockStale stale => new ProblemResult(
                ApiProblems.StaleToken, "The owner does not hold the lock with this fencing token: the lock was released, expired or force-released.")
            .With("newestToken", stale.Newest),
        CommandResult.FenceStale stale => new ProblemResult(
                ApiProblems.StaleToken,
                $"'{stale.Lock}' is not held with fencing token {stale.Token}, so the write was rejected. "
                + "Acquire the lock again, or campaign again.")
            .With("newestToken", stale.Newest),
        _ => null,
    };

    private static ProblemResult Held(string detail, IReadOnlyList<LockHolder> holders) => new ProblemResult(LockHeld, detail).With("holders", holders);
}
