using System.Diagnostics;
using Quorate.Core.StateMachine.Locks;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Primitives.Locks;

/// <summary>What is known around locks, in the words of the contract: who waits for whom, and what happened.</summary>
internal static class LockViews
{
    /// <summary>To be called where the locks cannot change meanwhile.</summary>
    /// <param name="isShown">Takes the name of a lock. A deadlock is shown with all of its locks, or not.</param>
    public static WaitGraph Graph(LockTable locks, Predicate<string> isShown)
    {
        var edges = locks.WaitEdges().Where(each => isShown(each.Edge.Lock)).Select(each => Of(each.Edge, each.Since, locks.Get(each.Edge.Lock)!)).ToList();
        var (holds, waitsFor) = (edges.Where(edge => !edge.Ahead).ToLookup(edge => edge.Holder), edges.ToLookup(edge => edge.Waiter));
        var owners = edges.Select(edge => edge.Waiter).Concat(edges.Select(edge => edge.Holder)).Distinct();
        var deadlocks = locks.Deadlocks().Where(deadlock => deadlock.Cycle.All(step => isShown(step.Lock))).Reverse().Select(Of).ToList();
        return new WaitGraph(
            [.. owners.Order(StringComparer.Ordinal).Select(owner => new WaitNode(owner, Names(holds[owner]), Names(waitsFor[owner])))],
            edges,
            deadlocks is [var newest, ..] ? newest.Cycle : null,
            deadlocks);
    }

    public static PastDeadlock Of(Deadlock deadlock) => new(
        Times.Of(deadlock.At), deadlock.Index, deadlock.Victim, deadlock.Lock, [.. deadlock.Cycle.Select(Of)]);

    public static DeadlockStep Of(CycleStep step) => new(step.Owner, step.Lock, step.HeldBy, Mode(step.Mode));

    /// <param name="state">Null when nobody holds or waits for the lock.</param>
    /// <param name="history">Null when nothing is known of it.</param>
    public static LockHistoryView Of(string name, LockState? state, LockHistory? history)
    {
        var transitions = history is null ? [] : history.Transitions.ToArray();
        var granted = transitions.LastOrDefault(each => each.Kind == LockTransitionKind.Granted)?.Token;
        return new LockHistoryView(
            name,
            state is { Holds.Count: > 0 } ? state.Holds.Max(hold => hold.Token) : null,
            state?.NewestToken > granted ? state.NewestToken : granted,
            history?.LastStale is { } stale ? Of(stale) : null,
            [.. transitions.Reverse().Select(Of)]);
    }

    public static AcquireLockResponse Of(string name, LockHold hold, LeaseCalendar calendar) => new(
        name,
        hold.Owner,
        Mode(hold.Mode),
        hold.Token,
        Times.Of(hold.AcquiredAt),
        Times.Of(hold.ExpiresAt, calendar),
        hold.Count,
        Permits(hold.Permits));

    public static LockView Of(LockState state, LeaseCalendar calendar) => Bounded(state, calendar, ListLimits.None);

    public static LockView Bounded(LockState state, LeaseCalendar calendar, ListLimits limits) => new(
        state.Name,
        Mode(state.Permits > 0 ? LockMode.Semaphore : state.Holds is [var first, ..] ? first.Mode : LockMode.Exclusive),
        [.. state.Holds.Take(limits.Holders ?? int.MaxValue).Select(hold => Of(hold, calendar))],
        [.. state.Waits.Take(limits.Waiters ?? int.MaxValue).Select((wait, index) => Of(wait, index + 1, calendar))],
        state.NewestToken,
        Permits(state.Permits),
        state.Permits == 0 ? null : state.Permits - state.Holds.Sum(hold => hold.Permits))
    {
        HolderCount = limits.Holders is null ? null : state.Holds.Count,
        WaiterCount = limits.Waiters is null ? null : state.Waits.Count,
    };

    public static LockHolder Of(LockHold hold, LeaseCalendar calendar) => new(
        hold.Owner,
        Mode(hold.Mode),
        hold.Token,
        Times.Of(hold.AcquiredAt),
        Times.Of(hold.ExpiresAt, calendar),
        hold.Count,
        SessionIds.Text(hold.Session),
        Permits(hold.Permits));

    /// <summary>What became of one of several locks.</summary>
    public static HeldLockResult Of(HeldLockPart part, CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.LockRenewed renewed => new(part.Name, Ok: true, ExpiresAt: Times.Of(renewed.Hold.ExpiresAt, calendar)),
        CommandResult.LockReleased released => new(part.Name, Ok: true, Remaining: released.Remaining),
        _ => new(part.Name, Ok: false),
    };

    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.LockGranted granted => new("lock_granted", Of(granted.Hold, calendar)),
        CommandResult.LocksGranted granted => new("locks_granted", new { Locks = granted.Holds.Select(each => Of(each.Lock, each.Hold, calendar)) }),
        CommandResult.LockQueued queued => new("lock_queued", new { queued.Position }),
        CommandResult.LockRenewed renewed => new("lock_renewed", Of(renewed.Hold, calendar)),
        CommandResult.LockReleased released => new("lock_released", new { released.Remaining }),
        CommandResult.LockForceReleased forced => new("lock_force_released", new { Released = forced.Released.Select(hold => Of(hold, calendar)) }),
        _ => null,
    };

    private static LockWaiter Of(LockWait wait, int position, LeaseCalendar calendar) => new(
        wait.Owner, Mode(wait.Mode), Times.Of(wait.Since), Times.Of(wait.Until, calendar), position, SessionIds.Text(wait.Session), Permits(wait.Permits));

    private static LockTransitionView Of(LockTransition transition) => new(
        transition.Index,
        Times.Of(transition.Time),
        transition.Owner.Length == 0 ? null : transition.Owner,
        What(transition.Kind),
        Mode(transition.Mode),
        transition.Token == 0 ? null : transition.Token);

    private static string What(LockTransitionKind kind) => kind switch
    {
        LockTransitionKind.Granted => LockTransitions.Granted,
        LockTransitionKind.Waiting => LockTransitions.Waiting,
        LockTransitionKind.Renewed => LockTransitions.Renewed,
        LockTransitionKind.Released => LockTransitions.Released,
        LockTransitionKind.Expired => LockTransitions.Expired,
        LockTransitionKind.Forced => LockTransitions.Forced,
        LockTransitionKind.Refused => LockTransitions.Refused,
        LockTransitionKind.Deadlocked => LockTransitions.Deadlock,
        LockTransitionKind.StaleToken => LockTransitions.StaleToken,
        LockTransitionKind.GaveUp => LockTransitions.GaveUp,
        LockTransitionKind.Withdrawn => LockTransitions.Withdrawn,
        LockTransitionKind.SessionEnded => LockTransitions.SessionEnded,
        _ => throw new UnreachableException(kind.ToString()),
    };

    private static WaitEdge Of(CycleStep step, HlcTimestamp since, LockState state) => new(
        step.Owner, step.HeldBy, step.Lock, Mode(step.Mode), Times.Of(since), state.HoldOf(step.HeldBy) is null);

    private static string[] Names(IEnumerable<WaitEdge> edges) =>
        [.. edges.Select(edge => edge.Lock).Distinct().Order(StringComparer.Ordinal)];

    private static string Mode(LockMode mode) => mode switch
    {
        LockMode.Exclusive => LockModes.Exclusive,
        LockMode.Shared => LockModes.Shared,
        LockMode.Semaphore => LockModes.Semaphore,
        _ => throw new UnreachableException(mode.ToString()),
    };

    private static int? Permits(int permits) => permits == 0 ? null : permits;
}
