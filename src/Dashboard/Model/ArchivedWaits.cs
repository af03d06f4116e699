namespace Quorate.Dashboard.Model;

/// <summary>Rebuilds the wait-for graph of one region from its archived locks.</summary>
internal static class ArchivedWaits
{
    public static WaitGraph GraphOf(IEnumerable<LockView> locks)
    {
        var edges = locks.SelectMany(EdgesOf).ToList();
        var (holds, waitsFor) = (edges.Where(edge => !edge.Ahead).ToLookup(edge => edge.Holder), edges.ToLookup(edge => edge.Waiter));
        var owners = edges.Select(edge => edge.Waiter).Union(edges.Select(edge => edge.Holder)).Order(StringComparer.Ordinal);
        return new([.. owners.Select(owner => new WaitNode(owner, Names(holds[owner]), Names(waitsFor[owner])))], edges, null, []);

        static string[] Names(IEnumerable<WaitEdge> edges) => [.. edges.Select(edge => edge.Lock).Distinct().Order(StringComparer.Ordinal)];
    }

    /// <summary>A request waits for the holders that block it. If none does, it waits for the nearest conflicting request before it.</summary>
    private static IEnumerable<WaitEdge> EdgesOf(LockView view) => view.Waiters.SelectMany((waiter, place) =>
    {
        var hasPermits = view.Available >= (waiter.Permits ?? 1);
        var holders = view.Holders.Where(holder => !hasPermits && holder.Owner != waiter.Owner && Conflict(waiter.Mode, holder.Mode))
            .Take(WaitDrawing.MaxCards).Select(holder => holder.Owner).ToList();
        var blockers = holders.Count > 0 ? holders
            : view.Waiters.Take(place).Where(other => Conflict(waiter.Mode, other.Mode)).TakeLast(1).Select(other => other.Owner);
        return blockers.Select(owner => new WaitEdge(waiter.Owner, owner, view.Name, waiter.Mode, waiter.Since, Ahead: holders.Count == 0));
    });

    private static bool Conflict(string mode, string other) => mode != LockModes.Shared || other != LockModes.Shared;
}
