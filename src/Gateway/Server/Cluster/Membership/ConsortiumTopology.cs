namespace Quorate.Gateway.Cluster;

/// <summary>The topology in Byzantine mode: each member stands where a node would, and block heights stand where log indexes would.</summary>
internal static class ConsortiumTopology
{
    /// <param name="ofLink">With the link as its only node.</param>
    public static Topology Of(Topology ofLink, ConsortiumView view)
    {
        var own = ofLink.Nodes[0];
        var hasQuorum = ofLink.HasQuorum && view.HasQuorum;
        var healthy = view.Members.Where(member => HealthOf(member, view) == NodeHealths.Healthy).Select(member => member.Name).ToList();

        // Proposers change with every block. Clients take a leader as the sign that writes are accepted, so the name stays the same while it can.
        var leader = !hasQuorum ? null : healthy.Find(name => name == view.Member) ?? healthy.FirstOrDefault() ?? view.Member ?? own.Id;
        NodeView[] nodes = [.. view.Members.Select(NodeOf)];
        return ofLink with
        {
            Leader = leader,
            LeaderSince = null,
            HasQuorum = hasQuorum,
            Voters = nodes.Length,
            HealthyVoters = healthy.Count,
            FaultTolerance = hasQuorum ? view.FaultTolerance ?? 0 : 0,
            Nodes = nodes,
            Links = [.. from one in view.Members from other in view.Members where one != other select LinkOf(one, other, view.Member)],
            Regions = [new RegionNodes(own.Region, [.. nodes.Select(node => node.Id)])],
            Partitions = [new PartitionView(0, leader)],
            Consortium = view,
        };

        NodeView NodeOf(ConsortiumMemberView member)
        {
            var (health, height) = (HealthOf(member, view), member.Height ?? 0);
            var role = health is NodeHealths.Stopped or NodeHealths.Unreachable ? NodeRoles.Offline
                : member.Name == leader ? NodeRoles.Leader
                : NodeRoles.Follower;
            return new(
                member.Name, member.Address ?? "", own.Region, role, Voter: true, health, own.Term, height, height, height, 0, null, null, null, null, null)
            {
                Organization = member.Organization,
                Weight = member.Weight,
                Stake = view.Stake is { } stake ? stake.Members.FirstOrDefault(each => each.Name == member.Name)?.Stake ?? 0 : null,
            };
        }
    }

    /// <summary>Whatever an operator would call a change.</summary>
    public static string Fingerprint(ConsortiumView? view) => view is null ? "" : string.Join(
        ',',
        view.Members.Select(member => $"{member.Key}:{member.Weight}:{member.IsHealthy}:{member.Phase}:{member.InjectedFault}")
            .Concat(view.Stake?.Members.Select(member => $"{member.Stake}:{member.Unbonding}") ?? [])
            .Append($"{view.Phase}:{view.FaultTolerance}:{view.Evidence.Count}:{view.Divergences.Count}:{view.Anchoring}"));

    private static string HealthOf(ConsortiumMemberView member, ConsortiumView view) => member switch
    {
        { InjectedFault: NodeHealths.Stopped or NodeHealths.Isolated } => member.InjectedFault,
        { IsHealthy: true } => NodeHealths.Healthy,
        { IsConnected: false } or { Phase: MemberPhases.Diverged or MemberPhases.Failed } => NodeHealths.Unreachable,
        { Phase: MemberPhases.CatchingUp } when view.HasQuorum => NodeHealths.Lagging,

        // It is connected, but its votes are missing or cannot be trusted.
        _ => NodeHealths.Isolated,
    };

    /// <summary>A member knows only its own connections. Two members that it reaches are assumed to reach each other.</summary>
    private static LinkView LinkOf(ConsortiumMemberView from, ConsortiumMemberView to, string? own) => new(
        from.Name,
        to.Name,
        from.InjectedFault == NodeHealths.Isolated || to.InjectedFault == NodeHealths.Isolated ? LinkStates.Cut
        : from.IsConnected && to.IsConnected ? LinkStates.Up
        : LinkStates.Down,
        from.Name == own ? to.RoundTripMs : null);
}
