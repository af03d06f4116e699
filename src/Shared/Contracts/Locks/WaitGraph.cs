namespace Quorate.Contracts;

/// <summary>The current wait-for graph, whose nodes are lock owners, and the deadlocks that were detected and broken, newest first.</summary>
/// <param name="Cycle">
/// The cycle of the most recent deadlock; null if there was none. Cycles never persist, because the request that would complete one is rejected.
/// </param>
public sealed record WaitGraph(
    IReadOnlyList<WaitNode> Nodes, IReadOnlyList<WaitEdge> Edges, IReadOnlyList<DeadlockStep>? Cycle, IReadOnlyList<PastDeadlock> Deadlocks);

/// <summary>An owner that is waiting or blocking another owner.</summary>
/// <param name="Holds">The names of the locks that this owner holds and others wait for.</param>
/// <param name="WaitsFor">The names of the locks that this owner waits for.</param>
public sealed record WaitNode(string Owner, IReadOnlyList<string> Holds, IReadOnlyList<string> WaitsFor);

/// <param name="Holder">The owner that holds the lock or is ahead in its queue.</param>
/// <param name="Mode">One of <see cref="LockModes"/>: the requested mode.</param>
/// <param name="Ahead">True if <paramref name="Holder"/> is an earlier waiter rather than a holder of the lock.</param>
public sealed record WaitEdge(string Waiter, string Holder, string Lock, string Mode, DateTimeOffset Since, bool Ahead = false);

/// <summary>A deadlock that was found and broken.</summary>
/// <param name="Victim">The owner whose request was rejected.</param>
/// <param name="Cycle">The owners and locks of the cycle, beginning with the victim.</param>
public sealed record PastDeadlock(DateTimeOffset At, long Index, string Victim, string Lock, IReadOnlyList<DeadlockStep> Cycle);

/// <summary>A deadlock whose cycle contained a lock. It was broken when it was found.</summary>
/// <param name="Index">The <c>index</c> of the deadlock in the wait-for graph, which has the cycle.</param>
public sealed record RecentDeadlock(DateTimeOffset At, long Index);

/// <summary><paramref name="Owner"/> waits for <paramref name="Lock"/>, held by <paramref name="HeldBy"/>.</summary>
/// <param name="Mode">One of <see cref="LockModes"/>: the requested mode.</param>
public sealed record DeadlockStep(string Owner, string Lock, string HeldBy, string Mode = "exclusive");
