namespace Quorate.Contracts;

/// <summary>The nodes of a Raft cluster as rows of the lists of members and lag.</summary>
internal static class NodeRows
{
    public static SystemMember MemberOf(NodeView node, Topology topology)
    {
        var state = NodeConditions.StateOf(node.Condition, topology.HasQuorum || topology.UnreachableLeader is not null);
        return new(node.Id, node.Role, state, node.Address, node.Region, Bytes: topology.State.Bytes)
        {
            System = SystemView.Own,
            Node = node,
            Condition = node.Condition,
            IfStopped = node.IfStopped,
            Links = LinksOf(node.Id, topology),
        };
    }

    public static Dictionary<string, string> LinksOf(string node, Topology topology)
    {
        Dictionary<string, string> states = [];
        foreach (var pair in topology.Links.Where(link => link.From == node || link.To == node).GroupBy(PeerOf))
        {
            if (pair.Any(link => link.State != LinkStates.Up))
            {
                states[pair.Key] = LinkStates.Down;
            }
            else if (pair.Count() == 2)
            {
                states[pair.Key] = pair.Any(link => link.IsSlow) ? SystemStates.Slow : LinkStates.Up;
            }
        }

        return states;

        string PeerOf(LinkView link) => link.From == node ? link.To : link.From;
    }

    /// <summary>One row for each follower and learner. Byzantine mode has its own, and a log backend has none.</summary>
    public static List<SystemLag> LagOf(Topology topology)
    {
        if (topology.Engine is not null || topology.Consortium is not null || topology.Nodes.Count < 2)
        {
            return [];
        }

        var leader = topology.Leader ?? topology.UnreachableLeader;
        return [.. topology.Nodes.Where(node => node.Id != leader).Select(node => LagOf(node, topology))];
    }

    private static SystemLag LagOf(NodeView node, Topology topology)
    {
        var isAway = node.Condition is NodeConditions.Down or NodeConditions.Partitioned;
        return new SystemLag(
            node.Id,
            node.Voter && node.Role != NodeRoles.Learner ? NodeRoles.Follower : NodeRoles.Learner,
            StateOf(node, topology),
            ProblemTarget.Log,
            "records",
            isAway ? 0 : 1,
            PartsOf(node))
        {
            System = SystemView.Own,
            Node = node,
            Condition = node.Condition,
            BehindSeconds = node.LagSeconds ?? 0,
            IsAtLeast = node.IsLagAtLeast || node.LagSeconds is null,
            LastReadAt = node.LastContactMs is { } silence ? topology.At.AddMilliseconds(-silence) : null,
        };
    }

    private static string StateOf(NodeView node, Topology topology) => node.Condition switch
    {
        NodeConditions.Down => SystemStates.Stopped,
        NodeConditions.Partitioned => SystemStates.Stalled,
        _ when !topology.HasQuorum => SystemStates.Unknown,
        NodeConditions.Behind => SystemStates.Slow,
        NodeConditions.CatchingUp => SystemStates.CatchingUp,
        NodeConditions.Healthy => SystemStates.Ok,

        // The leader still reports the progress of a node that this gateway does not reach.
        NodeConditions.NotReachable when node.LagSeconds <= 1 => SystemStates.Ok,
        NodeConditions.NotReachable when node.LagSeconds > 1 => SystemStates.Slow,
        _ => SystemStates.Unknown,
    };

    private static SystemPosition[] PartsOf(NodeView node)
    {
        if (node is not { MatchIndex: { } position, LagEntries: { } entries })
        {
            return [];
        }

        return [new(0, position, position + entries)];
    }
}
