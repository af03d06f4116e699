namespace Quorate.Dashboard.Model;

/// <summary>The words for the conditions of nodes, and for the links between them.</summary>
internal static class ConditionWords
{
    public static string Of(NodeView node, Text text) => node switch
    {
        { Condition: NodeConditions.CatchingUp, Snapshot: { } snapshot } =>
            text["Fact.Label.one", 1, text.Word("Condition", node.Condition), Of(snapshot, text)],

        // A Byzantine member that serves the API keeps its connections when fault injection stops it.
        { IsStopped: true } => text.Word("Condition", NodeConditions.Down),
        _ => text.Word("Condition", node.Condition),
    };

    public static string Of(SnapshotTransfer snapshot, Text text) => snapshot.TotalBytes is { } total
        ? text["Snapshot.Progress", Format.Bytes(snapshot.ReceivedBytes), Format.Bytes(total)]
        : text["Snapshot.Unmeasured"];

    /// <summary>Why a gateway rejects writes although the cluster may have a quorum; null in every other case.</summary>
    public static string? OfGateway(Topology topology, Text text)
    {
        if (topology.IsStalled)
        {
            return text["Quorum.NotApplying"];
        }

        if (topology.UnreachableLeader is { } leader)
        {
            return text["Quorum.LeaderNotReachable", leader];
        }

        return topology.IsCutOff ? text["Quorum.NoneReachable"] : null;
    }

    public static string Of(LinkView? link, Text text)
    {
        if (link is null)
        {
            return text.Word("NodeLink", LinkStates.Unmeasured);
        }

        var state = text.Word("NodeLink", link.IsSlow ? "slow" : link.State);
        if (link is { IsSlow: false, Since: { } since })
        {
            return text["Map.For", state, text.Age(since)];
        }

        var trip = link.IsSlow ? link.ProbeRoundTripMs : link.RoundTripMs ?? link.ProbeRoundTripMs;
        return trip is null ? state : state + text["Quorum.Comma"] + text.Milliseconds(trip);
    }

    public static string Of(GraphEdge edge, Text text) => edge switch
    {
        { OnlyDown: { } way } => text["Link.OneWay", way.From, way.To],
        { IsSlow: true } => text.Word("NodeLink", "slow") + text["Quorum.Comma"] + text.Milliseconds(edge.RoundTripMs),
        { State: LinkStates.Up, RoundTripMs: { } trip } => text.Milliseconds(trip),
        _ => text.Word("NodeLink", edge.State),
    };

    /// <summary>A link between regions is never shown as up without evidence.</summary>
    public static string StateOf(RegionLinkView link) =>
        link is { State: RegionLinkStates.Up, IsAtLeast: true } ? LinkStates.Unmeasured : link.State;
}
