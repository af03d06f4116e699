using Quorate.Engines.Links;

namespace Quorate.Gateway.Cluster;

/// <summary>The topology of a cluster that runs on an etcd or a Kafka: whoever keeps a copy of the log stands where a node would.</summary>
internal static class EngineTopology
{
    /// <param name="ofLink">With the link as its only node.</param>
    public static Topology Of(Topology ofLink, LogLink link)
    {
        var (health, own) = (link.Health, ofLink.Nodes[0] with { Disk = null, UptimeMs = null, LastContactMs = null, LagEntries = null });
        NodeView[] nodes = [.. health.Copies.Select(copy => own with
        {
            Id = copy.Id,
            Address = copy.Address,
            Role = !copy.IsInSync ? NodeRoles.Offline : copy.Leads ? NodeRoles.Leader : NodeRoles.Follower,
            Health = copy.IsInSync ? NodeHealths.Healthy : NodeHealths.Unreachable,
        }).DefaultIfEmpty(own)];
        var inSync = nodes.Count(node => node.Health == NodeHealths.Healthy);
        var leader = ofLink.HasQuorum ? Array.Find(nodes, node => node.Role == NodeRoles.Leader)?.Id ?? own.Id : null;
        return ofLink with
        {
            Leader = leader,
            LeaderSince = null,
            Voters = nodes.Length,
            HealthyVoters = inSync,
            FaultTolerance = ofLink.HasQuorum ? Math.Max(inSync - health.Needed, 0) : 0,
            Nodes = nodes,
            Links = [.. from one in nodes
                        from other in nodes
                        where one != other
                        select new LinkView(one.Id, other.Id, one.Health == NodeHealths.Healthy && other.Health == NodeHealths.Healthy ? LinkStates.Up : LinkStates.Down, null)],
            Regions = [new RegionNodes(own.Region, [.. nodes.Select(node => node.Id)])],
            Partitions = [new PartitionView(0, leader)],
            Engine = new EngineView(link.Address, health.Needed, link.RoundTrip.Figures().P99?.TotalMilliseconds, link.Failure, link.SnapshotFailure,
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
}
