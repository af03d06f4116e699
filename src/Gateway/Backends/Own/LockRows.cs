using Quorate.Core.StateMachine.Locks;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Primitives.Locks;

namespace Quorate.Gateway.Backends.Own;

/// <summary>
/// Keeps the rows of the locks that are held or awaited, and marks the locks of recent deadlocks. A deadlock is broken
/// immediately and its locks are usually free a moment later, so they keep a row for a while.
/// </summary>
internal sealed class LockRows(ClusterClient cluster)
{
    private static readonly TimeSpan ShownFor = TimeSpan.FromMinutes(5);

    private readonly StateIndex<LockState, SystemRow> _rows =
        new(cluster, ObjectTables.Locks, row => row.Name) { Changes = { FollowsCalendar = true } };

    /// <returns>
    /// In the order of the names. Without a recent deadlock, it is the same instance until a lock changes.
    /// </returns>
    public IReadOnlyList<SystemRow> Read(DateTimeOffset now)
    {
        var rows = _rows.Read((item, state) => RowOf(LockViews.Of(item, state.Calendar)));
        var marked = LastByLock(now)
            .Select(each => (each.Key, (SystemRow?)Mark(rows.Find(each.Key), each.Key, each.Value)));
        return rows.With(marked).Values;
    }

    private static SystemLock RowOf(LockView view)
    {
        var expiresAt = view.Holders.Min(each => each.ExpiresAt);
        var row =
            SystemLock.Of(view.Name, "lock", [.. view.Holders.Select(each => each.Owner)], view.Waiters.Count, expiresAt);
        return row with { System = SystemView.Own, Lock = view };
    }

    /// <param name="held">Null if the lock is free.</param>
    private static SystemLock Mark(SystemRow? held, string name, RecentDeadlock deadlock)
    {
        var row = held as SystemLock ?? SystemLock.Of(name, "lock", [], 0, null);
        return row with { System = SystemView.Own, Deadlock = deadlock, Severity = RowSeverities.Info };
    }

    private Dictionary<string, RecentDeadlock> LastByLock(DateTimeOffset now)
    {
        var last = new Dictionary<string, RecentDeadlock>();
        var oldestFirst = cluster.Peek(state => state.Locks.Deadlocks().ToList());
        foreach (var deadlock in oldestFirst.Where(each => now - Times.Of(each.At) < ShownFor))
        {
            foreach (var step in deadlock.Cycle)
            {
                last[step.Lock] = new(Times.Of(deadlock.At), deadlock.Index);
            }
        }

        return last;
    }
}
