namespace Quorate.Contracts;

/// <summary>The causes of problems with the cluster's nodes and its quorum. Later versions can add causes.</summary>
public static class NodeCauses
{
    /// <summary>The node runs, but lacks contact with the nodes that it needs.</summary>
    public const string Partitioned = NodeConditions.Partitioned;

    /// <summary>The node does not respond to the gateway, but is not known to be down.</summary>
    public const string NotReachable = NodeConditions.NotReachable;

    /// <summary>A link between two voters is down, or too slow for an election.</summary>
    public const string LinkBroken = "link_broken";

    /// <summary>The cluster has a quorum, but the gateway does not reach its leader.</summary>
    public const string LeaderNotReachable = "leader_not_reachable";

    /// <summary>The gateway reaches no node, so it does not know whether the cluster has a quorum.</summary>
    public const string NoNodeReachable = "no_node_reachable";

    /// <summary>The leader or the gateway has stopped applying committed entries.</summary>
    public const string NotApplying = "not_applying";

    /// <summary>The nodes that the gateway reaches have no leader.</summary>
    public const string QuorumLost = "quorum_lost";
}
