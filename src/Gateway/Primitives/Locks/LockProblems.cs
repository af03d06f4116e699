using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Gateway.Locks;

/// <summary>The problems of locks and fencing tokens.</summary>
internal static class LockProblems
{
    public static readonly ProblemKind LockNotFound = new(ErrorCodes.LockNotFound, Status404NotFound, "Nobody holds the lock");
    public static readonly ProblemKind LockHeld = new(ErrorCodes.LockHeld, Status409Conflict, "The lock is held", ("holders", typeof(IReadOnlyList<LockHolder>)), ("locks", typeof(IReadOnlyList<string>)));
    public static readonly ProblemKind Deadlock = new(ErrorCodes.Deadlock, Status409Conflict, "Waiting would be a deadlock", ("cycle", typeof(IReadOnlyList<DeadlockStep>)));
    public static readonly ProblemKind PermitsMismatch = new(ErrorCodes.PermitsMismatch, Status409Conflict, "The name is in use with another number of permits", ("permits", typeof(int?)));
    public static readonly ProblemKind AlreadyWaiting = new(ErrorCodes.AlreadyWaiting, Status409Conflict, "The owner waits for the lock already");

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.LockNotFound => new(LockNotFound, "Nobody holds the lock."),
        CommandResult.LockHeld held => Held(
            "The lock was not granted within waitMs. Wait longer, or retry when a holder has released it or expired.",
            [.. held.Holders.Select(hold => LockViews.Of(hold, calendar))]),
        CommandResult.LocksHeld held => Held(
                "None of the locks was granted within waitMs: 'locks' names those that were in the way.",
                [.. held.Locks.SelectMany(each => each.Holders).Select(hold => LockViews.Of(hold, calendar))])
            .With("locks", held.Locks.Select(each => each.Lock)),
        CommandResult.LockWaitCancelled => Held("The waiting request was withdrawn.", []),
        CommandResult.LockPermitsDiffer differ => new ProblemResult(
                PermitsMismatch,
                differ.Permits == 0 ? $"'{differ.Lock}' is in use as a lock." : $"'{differ.Lock}' is in use as a semaphore with {differ.Permits} permits.")
            .With("permits", differ.Permits == 0 ? null : (int?)differ.Permits),
        CommandResult.LockWaitsAlready waits => new(
            AlreadyWaiting, $"Another request of this owner waits for '{waits.Lock}'. Wait for its answer, or use another owner."),
        CommandResult.LockDeadlock deadlock => new ProblemResult(
                Deadlock, "The owners in the cycle wait for each other, so this request was refused. Release what you hold, then retry.")
            .With("cycle", deadlock.Cycle.Select(LockViews.Of)),
        CommandResult.LockQueueFull full => ApiProblems.Overload($"{full.Limit} requests wait for the lock already."),
        CommandResult.LockStale stale => new ProblemResult(
                ApiProblems.StaleToken, "The owner does not hold the lock with this fencing token: it was released, expired or taken away.")
            .With("newestToken", stale.Newest),
        CommandResult.FenceStale stale => new ProblemResult(
                ApiProblems.StaleToken, $"'{stale.Lock}' is not held with fencing token {stale.Token}: the write was refused. Acquire the lock again.")
            .With("newestToken", stale.Newest),
        _ => null,
    };

    private static ProblemResult Held(string detail, IReadOnlyList<LockHolder> holders) => new ProblemResult(LockHeld, detail).With("holders", holders);
}
