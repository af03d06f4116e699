namespace Quorate.Server.Cluster.Nodes;

/// <summary>The topology in Byzantine mode: each member stands where a node would, and block heights stand where log indexes would.</summary>
internal static class ConsortiumTopology
{
    /// <param name="ofLink">With the link as its only node.</param>
    public static Topology Of(Topology ofLink, ConsortiumView view)
    {
        var own = ofLink.Nodes[0];
        var hasQuorum = ofLink.HasQuorum && view.HasQuorum;
        var healthy = view.Members.Where(member => member.IsHealthy).Select(member => member.Name).ToList();

        // Proposers change with every block. Clients take a leader as the sign that writes are accepted, so the name stays the same while it can.
        var leader = !hasQuorum ? null : healthy.Find(name => name == view.Member) ?? healthy.FirstOrDefault() ?? view.Member ?? own.Id;
        NodeView[] nodes = [.. view.Members.Select(NodeOf)];

        // A member observes only its own connections.
        var pairs = view.Members.SelectMany(
            one => view.Members.Where(other => other != one), (one, other) => (From: one, To: other))
            .ToLookup(pair => pair.From.Key == view.Key || pair.To.Key == view.Key);
        var unmeasured = pairs[false].Select(pair => new LinkView(pair.From.Name, pair.To.Name, LinkStates.Unmeasured, null));
        return ofLink with
        {
            Leader = leader,
            LeaderSince = null,
            HasQuorum = hasQuorum,
            Voters = nodes.Length,
            HealthyVoters = healthy.Count,
            FaultTolerance = hasQuorum ? view.FaultTolerance ?? 0 : 0,
            Nodes = nodes,
            Links = [.. pairs[true].Select(pair => LinkOf(pair.From, pair.To, view.Key)), .. unmeasured],
            IsToleranceAtMost = false,
            Regions = [new RegionNodes(own.Region, [.. nodes.Select(node => node.Id)])],
            Partitions = [new PartitionView(0, leader)],
            Consortium = view,
        };

        NodeView NodeOf(ConsortiumMemberView member)
        {
            var condition = view.ConditionOf(member);

            // Fault injection only names the cause of a fault that has been observed.
            var fault = condition == NodeConditions.Healthy ? null : member.InjectedFault;
            var height = member.Height ?? 0;
            var role = !member.IsConnected || fault == InjectedFaults.Stopped ? NodeRoles.Offline
                : member.Name == leader ? NodeRoles.Leader
                : NodeRoles.Follower;
            return new(
                member.Name, member.Address ?? "", own.Region, role, Voter: true, condition, own.Term, height, height, height, 0, null, null, null, null, null)
            {
                IsStopped = fault == InjectedFaults.Stopped,
                IsIsolated = fault == InjectedFaults.Isolated,
                CanTakeOver = member.IsHealthy,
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

    private static LinkView LinkOf(ConsortiumMemberView from, ConsortiumMemberView to, string ownKey)
    {
        var state = from.IsConnected && to.IsConnected ? LinkStates.Up : LinkStates.Down;
        if (state == LinkStates.Down && (from.InjectedFault == InjectedFaults.Isolated || to.InjectedFault == InjectedFaults.Isolated))
        {
            state = LinkStates.Cut;
        }

        return new(from.Name, to.Name, state, from.Key == ownKey ? to.RoundTripMs : null);
    }
}
