using Quorate.Gateway.Cluster;
using Quorate.Gateway.Regions;
using Quorate.Gateway.Replication;

namespace Quorate.Gateway.Adapters;

/// <summary>Our own cluster among the others, from what this gateway knows already.</summary>
internal sealed class OwnCluster(ClusterClient cluster, ITopologySource topology, SyncMonitor sync, RegionMonitor regions) : IFrontedSystem
{
    /// <summary>Objects that are read while the state does not change.</summary>
    private const int Step = 1000;

    public Task ReadAsync(Reading reading)
    {
        var now = topology.Current;
        var calendar = cluster.Calendar;
        reading.Rows.AddRange(
        [
            .. now.Nodes.Select(node => new SystemMember(node.Id, node.Role, IsUp(node) ? SystemStates.Ok : SystemStates.Unreachable, node.Address, node.Region, Bytes: now.State.Bytes)),
            SystemLeader.Of("log", "raft", now.Leader, [.. now.Nodes.Where(node => node.Voter && IsUp(node)).Select(node => node.Id)], now.Voters, now.Term),
            .. Scan((state, after) => state.Locks.Range("", after).Select(item => SystemLock.Of(
                item.Name, "lock", [.. item.Holds.Select(hold => hold.Owner)], item.Waits.Count, Times.Of(item.Holds.Min(hold => hold.ExpiresAt), calendar)))),
            .. Scan((state, after) => state.Queues.Range("", after).Select(queue => new SystemQueue(queue.Name, "queue", SystemStates.Ok, queue.Length, Times.Of(queue.OldestEnqueuedAt)))),
            .. sync.Status().Followers.Select(each => Lag(each.Id, "follower", "documents", each.State != FollowerStates.Disconnected, each.Sequence, each.LagOperations, each.LagSeconds)),
            .. regions.Current.Links.Select(each => Lag(each.To, "region", each.From, each.State is RegionLinkStates.Up or RegionLinkStates.Behind, each.Position, each.LagOperations, each.LagSeconds)),
            .. cluster.Peek(state => ConflictQuery.Open.Find(state.Regions.Conflicts, null).Take(Step).Select(conflict => ConflictViews.Of(state, conflict, preview: true)).ToList())
                .Select(conflict => new SystemConflict($"{conflict.Collection}/{conflict.Key}", "document", SystemStates.Conflict, conflict.Regions)),
        ]);
        return Task.CompletedTask;

        SystemLag Lag(string name, string kind, string source, bool isThere, long position, long behind, double seconds) =>
            new(name, kind, SystemStates.Ok, source, "records", isThere ? 1 : 0, [new(0, position, position + behind, reading.At.AddSeconds(-seconds))]);
    }

    public void Dispose()
    {
    }

    private static bool IsUp(NodeView node) => node.Health is NodeHealths.Healthy or NodeHealths.Lagging;

    private List<SystemRow> Scan(Func<ClusterState, string?, IEnumerable<SystemRow>> range)
    {
        var rows = new List<SystemRow>();
        while (cluster.Peek(state => range(state, rows.LastOrDefault()?.Name).Take(Step).ToList()) is [_, ..] more)
        {
            rows.AddRange(more);
        }

        return rows;
    }
}
