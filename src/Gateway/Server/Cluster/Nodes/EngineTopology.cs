using Quorate.Logs.Links;
using Quorate.Logs.Logs;

namespace Quorate.Server.Cluster.Nodes;

/// <summary>The topology of a cluster that runs on an etcd or a Kafka: whoever keeps a copy of the log stands where a node would.</summary>
internal static class EngineTopology
{
    /// <param name="ofLink">With the link as its only node.</param>
    public static Topology Of(Topology ofLink, LogLink link)
    {
        var health = link.Health;
        var own = ofLink.Nodes[0] with
        {
            Disk = null, UptimeMs = null, LastContactMs = null, LagEntries = null, LagSeconds = null, MatchIndex = null,
            IfStopped = null,
        };
        NodeView[] copies = [.. health.Copies.Select(copy => NodeOf(copy, own, ofLink.HasQuorum))];
        var leader = ofLink.HasQuorum ? Array.Find(copies, node => node.Role == NodeRoles.Leader)?.Id ?? own.Id : null;

        // The backend does not report the links between its servers.
        var links = copies.SelectMany(
            one => copies.Where(other => other != one), (one, other) => new LinkView(one.Id, other.Id, LinkStates.Unmeasured, null)).ToList();
        var outlook = QuorumOutlook.Of(leader, health.Needed, copies, links);
        NodeView[] nodes = [.. copies.Select(node => WithStopImpact(node, outlook)).DefaultIfEmpty(own)];
        return ofLink with
        {
            Leader = leader,
            LeaderSince = null,
            Voters = nodes.Length,
            HealthyVoters = nodes.Count(node => node.Condition == NodeConditions.Healthy),
            FaultTolerance = Math.Max(outlook.Margin, 0),
            IsToleranceAtMost = !outlook.IsProven,
            Nodes = nodes,
            Links = links,
            Regions = [new RegionNodes(own.Region, [.. nodes.Select(node => node.Id)])],
            Partitions = [new PartitionView(0, leader)],
            Engine = new EngineView(link.Address, health.Needed, link.RoundTrip.Figures().P99?.TotalMilliseconds, link.Failure,
                link.SnapshotFailure ?? health.Growth,
            [
                .. from writer in link.Writers
                   let last = writer.Last
                   orderby last.Writer.Name
                   select new EngineGateway(last.Writer.Name, last.Seen.Value, last.Seen.Value == 0 ? 0 : Math.Max(writer.Lease.Ms - last.SeenLease.Ms - last.ElapsedMs, 0), writer.ClockAheadMs),
            ])
            {
                Limitations = health.Limitations is [] ? null : health.Limitations,
            },
        };
    }

    private static NodeView NodeOf(LogCopy copy, NodeView own, bool hasQuorum)
    {
        var condition = copy.IsInSync ? NodeConditions.Healthy : copy.Fault ?? NodeConditions.Down;
        if (condition == NodeConditions.Partitioned && !hasQuorum)
        {
            condition = NodeConditions.NoQuorum;
        }

        var role = copy.Leads ? NodeRoles.Leader : NodeRoles.Follower;
        return own with
        {
            Id = copy.Id,
            Address = copy.Address,
            Role = condition == NodeConditions.Down ? NodeRoles.Offline : role,
            Condition = condition,
            ConditionSince = null,
            CanTakeOver = copy.IsInSync,
        };
    }

    private static NodeView WithStopImpact(NodeView node, QuorumOutlook outlook) =>
        node.Condition == NodeConditions.Down ? node : node with { IfStopped = outlook.IfStopped(node) };
}
