namespace Quorate.Gateway.Backends.Own;

/// <summary>
/// Marks the locks of recent deadlocks. A deadlock is broken immediately and its locks are usually free a moment later,
/// so they keep a row for a while.
/// </summary>
internal static class DeadlockRows
{
    private static readonly TimeSpan ShownFor = TimeSpan.FromMinutes(5);

    /// <param name="locks">The rows of the locks that are held or awaited.</param>
    public static IEnumerable<SystemRow> AddTo(IEnumerable<SystemRow> locks, ClusterClient cluster, DateTimeOffset now)
    {
        var recent = LastByLock(cluster, now);
        foreach (var row in locks.Cast<SystemLock>())
        {
            var isMarked = recent.Remove(row.Name, out var deadlock);
            yield return isMarked ? Mark(row, deadlock!) : row;
        }

        foreach (var (name, deadlock) in recent)
        {
            yield return Mark(SystemLock.Of(name, "lock", [], 0, null), deadlock);
        }
    }

    private static SystemLock Mark(SystemLock row, RecentDeadlock deadlock) =>
        row with { Deadlock = deadlock, Severity = RowSeverities.Info };

    private static Dictionary<string, RecentDeadlock> LastByLock(ClusterClient cluster, DateTimeOffset now)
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
