namespace Quorate.Common.Nodes;

/// <summary>The nodes of a Raft cluster as rows of the lists of members and lag.</summary>
internal static class NodeRows
{
    /// <summary>The name of the row of a cluster's replicated log.</summary>
    public const string Log = "log";

    public static SystemMember MemberOf(NodeView node, Topology topology)
    {
        var state = NodeConditions.StateOf(node.Condition);

        // A condition outlasts a short election, but no node works without a leader.
        var lacksLeader = topology is { HasQuorum: false, UnreachableLeader: null, IsStalled: false };
        if (lacksLeader && node is { IsSilent: false, Condition: not NodeConditions.Partitioned })
        {
            state = SystemStates.NoQuorum;
        }

        return new(node.Id, node.Role, state, node.Address, node.Region, Bytes: topology.State.Bytes)
        {
            System = SystemView.Own,
            Node = node,
            IfStopped = node.IfStopped,
            Links = LinksOf(node.Id, topology),
        };
    }

    public static Dictionary<string, string> LinksOf(string node, Topology topology)
    {
        Dictionary<string, string> states = [];
        foreach (var pair in topology.Links.Where(link => link.From == node || link.To == node).GroupBy(PeerOf))
        {
            if (pair.Any(link => link.State is LinkStates.Down or LinkStates.Cut))
            {
                states[pair.Key] = LinkStates.Down;
            }
            else if (pair.Any(link => link.State == LinkStates.Unmeasured))
            {
                states[pair.Key] = LinkStates.Unmeasured;
            }
            else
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
        var isKnown = isAway || topology.HasQuorum || node.Condition == NodeConditions.NoQuorum;
        var state = isKnown ? NodeConditions.StateOf(node.Condition) : SystemStates.Unknown;
        return new SystemLag(
            node.Id,
            node.Voter && node.Role != NodeRoles.Learner ? NodeRoles.Follower : NodeRoles.Learner,
            state,
            Log,
            "records",
            isAway ? 0 : 1,
            PartsOf(node))
        {
            System = SystemView.Own,
            Node = node,
            Severity = SeverityOfLag(node, state),
            BehindSeconds = node.LagSeconds ?? 0,
            IsAtLeast = node.IsLagAtLeast || node.LagSeconds is null,
            LastReadAt = node.LastContactMs is { } silence ? topology.At.AddMilliseconds(-silence) : null,
        };
    }

    /// <summary>The leader still reports the progress of a node that this gateway does not reach.</summary>
    private static string SeverityOfLag(NodeView node, string state) => (state, node.LagSeconds) switch
    {
        (SystemStates.NotReachable, null) or (SystemStates.NoQuorum, _) => RowSeverities.Unknown,
        (SystemStates.NotReachable, <= 1) => RowSeverities.Healthy,
        _ => RowSeverities.Of(state),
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
