using Quorate.Core.StateMachine.Locks;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Locks;

internal static class LockEndpoints
{
    /// <summary>Why locks are not granted.</summary>
    private static readonly ProblemKind[] NotGranted = [LockProblems.LockHeld, LockProblems.Deadlock, LockProblems.PermitsMismatch, LockProblems.AlreadyWaiting];

    public static void Map(IEndpointRouteBuilder routes)
    {
        var locks = routes.MapGroup("")
            .WithTag("Locks", "Exclusive locks, shared locks and semaphores, with leases, fencing tokens and deadlock detection.")
            .Needs(AccessAreas.Locks)
            .AcceptsBack(typeof(AcquireLockResponse), typeof(RenewLockResponse), typeof(ReleaseLockResponse),
                typeof(HeldLockResult))
            .AcceptsBack(typeof(LockView), typeof(LockHolder), typeof(LockWaiter));
        locks.MapQuery(Routes.Locks, ListLocks);
        locks.MapQuery(Routes.WaitGraph, GetWaitGraph).NeedsPartOf(AccessAreas.Locks);
        locks.MapCommand(HttpMethods.Post, Routes.AcquireLocks, AcquireLocks, NotGranted).NeedsPartOf(AccessAreas.Locks);
        locks.MapCommand(HttpMethods.Post, Routes.RenewLocks, RenewLocks).NeedsPartOf(AccessAreas.Locks);
        locks.MapCommand(HttpMethods.Post, Routes.ReleaseLocks, ReleaseLocks).NeedsPartOf(AccessAreas.Locks);

        var named = locks.MapGroup(Routes.Locks + "/{name}");
        named.MapQuery("", GetLock, LockProblems.LockNotFound).WithMetadata([.. ListLimits.LockDocs]);
        named.MapQuery("/history", GetLockHistory, LockProblems.LockNotFound);
        named.MapCommand(
            HttpMethods.Delete, "", ForceReleaseLock, LockProblems.LockNotFound,
            ApiProblems.RevisionMismatch)
            .Needs(AccessAreas.Locks, AccessLevels.Manage)
            .WithMetadata(new RevisionOf((state, name, _) => state.Locks.Get(name)?.NewestToken, (state, name) => state.Locks.Get(name)?.Holds.Max(hold => (long?)hold.Token)));
        named.MapCommand(HttpMethods.Post, "/acquire", AcquireLock, NotGranted);
        named.MapCommand(HttpMethods.Post, "/renew", RenewLock);
        named.MapCommand(HttpMethods.Post, "/release", ReleaseLock);
    }

    /// <summary>Lists the locks that have holders or waiters.</summary>
    private static Query<Page<LockView>> ListLocks(TableQuery<LockState, LocksTable> query) =>
        query.Answer((state, prefix, after) => state.Locks.Range(prefix, after), LockViews.Of);

    /// <summary>
    /// Returns the current wait-for graph of lock owners, and the deadlocks that the cluster detected and broke, newest first. After the first 32 waiters of a
    /// lock, each waiter has at most two edges: to the first holder and to the nearest request that blocks it.
    /// </summary>
    private static Query<WaitGraph> GetWaitGraph(HttpContext context)
    {
        var rights = context.Rights();
        return Query.Of(state => LockViews.Graph(state.Locks, name => rights.Allows(AccessAreas.Locks, AccessLevels.Read, name)));
    }

    /// <summary>Returns a lock's holders, waiters and recent history.</summary>
    private static Query<LockView> GetLock(SegmentName name, HttpContext context)
    {
        var limits = ListLimits.Of(context);
        return Query.Of(
            state => state.Locks.Get(name.Value) is { IsIdle: false } found
                ? LockViews.Bounded(found, state.Calendar, limits) with { History = LockViews.Of(name.Value, found, state.Locks.History(name.Value)) }
                : null,
            new CommandResult.LockNotFound());
    }

    /// <summary>Returns a lock's recent history, even if the lock is no longer held.</summary>
    private static Query<LockHistoryView> GetLockHistory(SegmentName name) => Query.Of(
        state => (state.Locks.Get(name.Value), state.Locks.History(name.Value)) is var (found, history) && (found is not null || history is not null)
            ? LockViews.Of(name.Value, found, history)
            : null,
        new CommandResult.LockNotFound());

    /// <summary>
    /// Acquires a lock or semaphore permits, and returns a fencing token. With <c>waitMs</c>, waits in the lock's queue. Closing the connection cancels a
    /// waiting request.
    /// </summary>
    private static Execute<AcquireLockResponse> AcquireLock(SegmentName name, AcquireLockRequest request) => Execute.By(
        AfterTerms(LockRequests.ToCommand(name.Value, request), [name.Value], request.WaitMs),
        (CommandResult.LockGranted granted, LeaseCalendar calendar) => LockViews.Of(name.Value, granted.Hold, calendar));

    /// <summary>Renews the lease on a held lock.</summary>
    private static Execute<RenewLockResponse> RenewLock(SegmentName name, RenewLockRequest request) => Execute.Command(
        LockRequests.ToCommand(name.Value, request),
        (CommandResult.LockRenewed renewed, LeaseCalendar calendar) =>
            new RenewLockResponse(name.Value, renewed.Hold.Owner, renewed.Hold.Token, Times.Of(renewed.Hold.ExpiresAt, calendar)));

    /// <summary>Releases a held lock.</summary>
    private static Execute<ReleaseLockResponse> ReleaseLock(SegmentName name, ReleaseLockRequest request) => Execute.Command(
        LockRequests.ToCommand(name.Value, request),
        (CommandResult.LockReleased released) => new ReleaseLockResponse(name.Value, request.Owner, released.Remaining));

    /// <summary>
    /// Force-releases a lock from all its holders and grants it to the first waiter. Intended as a last resort for
    /// operators. A precondition refers to the lock's <c>fencingToken</c>.
    /// </summary>
    private static Execute<ForceReleaseLockResponse> ForceReleaseLock(
        SegmentName name, Precondition precondition) => Execute.By(
        precondition.Sends(new LockForceRelease(name.Value)),
        (CommandResult.LockForceReleased forced, LeaseCalendar calendar) =>
            new ForceReleaseLockResponse(name.Value, [.. forced.Released.Select(hold => LockViews.Of(hold, calendar))]));

    /// <summary>Acquires up to 64 locks atomically: either all or none. The request holds none of the locks while it waits.</summary>
    private static Execute<AcquireLocksResponse> AcquireLocks(AcquireLocksRequest request, HttpContext context) => Execute.By(
        AfterTerms(
            Permitted(LockRequests.ToCommand(request), request.Locks.Select(part => part.Name), context),
            request.Locks.Select(part => part.Name),
            request.WaitMs),
        (CommandResult.LocksGranted granted, LeaseCalendar calendar) =>
            new AcquireLocksResponse(request.Owner, [.. granted.Holds.Select(each => LockViews.Of(each.Lock, each.Hold, calendar))]));

    /// <summary>Renews the leases on up to 64 locks. Each renewal succeeds or fails independently.</summary>
    private static Execute<HeldLocksResponse> RenewLocks(HeldLocksRequest request, HttpContext context) => Each(request, LockRequests.ToRenewals(request), context);

    /// <summary>Releases up to 64 locks. Each release succeeds or fails independently.</summary>
    private static Execute<HeldLocksResponse> ReleaseLocks(HeldLocksRequest request, HttpContext context) => Each(request, LockRequests.ToReleases(request), context);

    private static Execute<HeldLocksResponse> Each(HeldLocksRequest request, Batch commands, HttpContext context) => Execute.Command(
        Permitted(commands, request.Locks.Select(part => part.Name), context),
        (CommandResult.Batched batched, LeaseCalendar calendar) =>
            new HeldLocksResponse(request.Owner, [.. request.Locks.Zip(batched.Results, (part, result) => LockViews.Of(part, result, calendar))]));

    private static Func<ClusterClient, WriteHeaders, HttpContext, Task<CommandResult>> AfterTerms(
        Command acquire, IEnumerable<string> locks, long? waitMs) => async (cluster, headers, context) =>
        {
            await NameRivals.AwaitTermsAsync(locks, waitMs ?? 0, cluster, context);
            return await cluster.ExecuteAsync(acquire, headers, context);
        };

    /// <exception cref="RefusedRequestException">The caller may not use one of the locks.</exception>
    private static Command Permitted(Command command, IEnumerable<string> locks, HttpContext context)
    {
        foreach (var name in locks)
        {
            context.Rights().Require(AccessAreas.Locks, AccessLevels.Write, name);
        }

        return command;
    }
}
