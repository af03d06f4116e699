namespace Quorate.Common.Nodes;

/// <summary>
/// Predicts whether writes survive the loss of nodes. The fault tolerance, "If stopped", and the dialogs and guards
/// for stopping, removing and transferring leadership all use it.
/// </summary>
/// <remarks>
/// A leader needs a majority of voters that keep up with it. Without the leader, the voters also need each other. Only
/// a voter with the longest log of its majority can win, and that can be any of them. So an election is certain only
/// in a group in which every voter has working links to a majority. Such a group is a k-core of the graph of links.
/// </remarks>
/// <param name="Leader">Null if an election must come first.</param>
/// <param name="Needed">The voters that a write needs.</param>
/// <param name="Able">The voters that could take over now, and the leader.</param>
/// <param name="Broken">The links that are down, or too slow for an election.</param>
internal sealed record QuorumOutlook(
    string? Leader, int Needed, IReadOnlyList<string> Able, IReadOnlyList<LinkEnds> Broken)
{
    /// <summary>They count as working, but a prediction that depends on one is not proven.</summary>
    public IReadOnlyList<LinkEnds> Unmeasured { get; init; } = [];

    /// <summary>The voters that this gateway could not write to, if one of them were elected.</summary>
    public IReadOnlyList<string> NotReachable { get; init; } = [];

    /// <summary>The voters without contact with the leader. They may still reach its successor.</summary>
    public IReadOnlyList<string> Partitioned { get; init; } = [];

    /// <summary>How many more voters can fail. Negative if writes are not certain to commit.</summary>
    public int Margin
    {
        get
        {
            if (Leader is null)
            {
                return LargestCore() - Needed;
            }

            var afterLeader = Without(Leader).Margin + 1;
            return Math.Min(Able.Count - Needed, Math.Max(afterLeader, 0));
        }
    }

    /// <summary>Whether <see cref="Margin"/> holds even if every unmeasured link is down.</summary>
    public bool IsProven => Unmeasured.Count == 0 || Pessimistic.Margin == Margin;

    private QuorumOutlook Pessimistic => this with { Broken = [.. Broken, .. Unmeasured], Unmeasured = [] };

    public static QuorumOutlook Of(Topology topology) => Of(
        topology.Leader,
        topology.Engine?.Needed ?? (topology.Voters / 2) + 1,
        topology.Nodes,
        topology.Links);

    public static QuorumOutlook Of(
        string? leader, int needed, IReadOnlyList<INodeState> nodes, IReadOnlyList<LinkView> links)
    {
        var broken = links.Where(link => link.IsBroken).Select(link => new LinkEnds(link.From, link.To));
        return new(leader, needed, Voters(node => leader is not null && node.CanTakeOver), [.. broken])
        {
            Unmeasured = [.. links.Where(link => link.State == LinkStates.Unmeasured).Select(link => new LinkEnds(link.From, link.To))],
            NotReachable = Voters(node => node.Condition == NodeConditions.NotReachable),
            Partitioned = Voters(node => leader is not null && node.Condition == NodeConditions.Partitioned),
        };

        List<string> Voters(Func<INodeState, bool> which) =>
            [.. nodes.Where(node => node.Voter && which(node)).Select(node => node.Id)];
    }

    public QuorumOutlook Without(string node) => this with
    {
        Leader = Leader == node ? null : Leader,
        Able = [.. Able.Where(each => each != node)],
        NotReachable = [.. NotReachable.Where(each => each != node)],
    };

    public StopImpact IfStopped(INodeState node)
    {
        if (!node.Voter && Leader is not null)
        {
            return new(StopEffects.WritesContinue);
        }

        var after = Without(node.Id);
        if (after.Margin < 0)
        {
            // A voter that reaches a majority can win, but only if its log is long enough.
            List<string> running = [.. after.Able, .. Partitioned.Where(each => each != node.Id)];
            var mayRecover = running.Exists(candidate => Reach(candidate, running) >= Needed);
            return new(mayRecover ? StopEffects.NeedsLeader : StopEffects.WritesStop);
        }

        if (after.Leader is not null)
        {
            return new(StopEffects.WritesContinue);
        }

        var isCertain = after.NotReachable.Count == 0 && after.Pessimistic.Margin >= 0;
        return new(isCertain ? StopEffects.Election : StopEffects.NeedsLeader);
    }

    /// <summary>Whether the leader could hand over to a voter, and this gateway could then write to it.</summary>
    public bool CanLead(string node) =>
        Able.Contains(node) && !NotReachable.Contains(node) && Reach(node, Able) >= Needed;

    /// <summary>The voter to which a transfer hands leadership; null if the transfer is rejected.</summary>
    /// <param name="target">Null for the fit voter with the longest log.</param>
    public static NodeView? Successor(Topology topology, string? target)
    {
        var outlook = Of(topology);
        return topology.Nodes
            .Where(node => node.Id != topology.Leader && node.Id == (target ?? node.Id) && outlook.CanLead(node.Id))
            .MaxBy(node => node.MatchIndex);
    }

    /// <summary>The outlook once a stopped or isolated node has returned and caught up.</summary>
    public static QuorumOutlook AfterReturn(Topology topology, NodeView returning)
    {
        // Without a leader no voter can take over, so those that can vote count.
        var others = topology.Nodes.Where(node => topology.HasQuorum ? node.CanTakeOver : CanVote(node));
        var able = others.Append(returning).Where(node => node.Voter).Select(node => node.Id).Distinct();
        var outlook = Of(topology);
        return outlook with
        {
            Able = [.. able],
            Broken = [.. outlook.Broken.Where(link => link.From != returning.Id && link.To != returning.Id)],
        };

        static bool CanVote(NodeView node) => node is { IsIsolated: false, IsSilent: false };
    }

    /// <summary>The largest k for which a group exists in which each voter reaches k of them, itself included.</summary>
    private int LargestCore()
    {
        if (Broken.Count == 0)
        {
            return Able.Count;
        }

        var group = Able.ToList();
        var largest = 0;
        while (group.Count > largest)
        {
            var weakest = group.MinBy(node => Reach(node, group))!;
            largest = Math.Max(largest, Reach(weakest, group));
            group.Remove(weakest);
        }

        return largest;
    }

    private int Reach(string node, IReadOnlyList<string> group) =>
        group.Count(other => !Broken.Contains(new(node, other)) && !Broken.Contains(new(other, node)));
}
