namespace Quorate.Dashboard.Model;

/// <summary>What the table of nodes and the panel of a node derive from its view.</summary>
internal static class NodeFacts
{
    /// <summary>A node that has not responded since the gateway started has no known term or index.</summary>
    public static NodeView? Reported(NodeView? node) => node is { IsStatusUnknown: false } ? node : null;

    public static TimeSpan? Uptime(NodeView? node) =>
        node?.UptimeMs is { } milliseconds ? TimeSpan.FromMilliseconds(milliseconds) : null;

    public static string Ahead(NodeView node, Text text) =>
        (node.WallClockAheadMs > 0 ? "+" : "") + text.Milliseconds(node.WallClockAheadMs);

    /// <summary>Whether it is safe to stop the node; null for a node that does not run.</summary>
    public static QuorumPreflight? IfStopped(NodeView node, Topology? cluster) =>
        node.Role == NodeRoles.Offline || cluster is null ? null : QuorumPreflight.Of(cluster, node, FaultActions.Stop);

    /// <summary>The observations behind the node's state, one sentence each.</summary>
    public static IEnumerable<string> Evidence(NodeView node, Topology cluster, Text text)
    {
        if (node.Id == cluster.Leader)
        {
            yield return text["Fact.Sentence", text["Leaders.Leads", node.Id, Format.Number(cluster.Term)]];
        }

        if (node is { Condition: NodeConditions.Down, LastContactMs: { } contact })
        {
            yield return text["Node.Silent", text.Duration(TimeSpan.FromMilliseconds(contact))];
        }
        else if (PeersWithoutContact(node, cluster) is [_, ..] peers && node.Condition != NodeConditions.Down)
        {
            yield return text["Node.NoContact", node.Id, text.Join(peers)];
        }

        if (node is { LagEntries: > 0 and var entries, Condition: not NodeConditions.Healthy })
        {
            yield return text.Count("Node.Lacks", entries);
        }
    }

    private static List<string> PeersWithoutContact(NodeView node, Topology cluster) =>
    [
        .. GraphLayout.Edges(cluster).Where(edge => edge.State is LinkStates.Down or LinkStates.Cut)
            .Where(edge => edge.A == node.Id || edge.B == node.Id)
            .Select(edge => edge.A == node.Id ? edge.B : edge.A),
    ];
}
