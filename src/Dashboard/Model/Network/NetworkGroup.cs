namespace Quorate.Dashboard.Model.Network;

/// <summary>A node, a server, a gateway or a region in the drawing of the network.</summary>
/// <param name="Severity">One of <see cref="RowSeverities"/>.</param>
/// <param name="Words">Its role and state, for a tooltip and a screen reader.</param>
public sealed record NetworkNode(string Name, string Severity, string Words, string Address)
{
    /// <summary>The state of a node that is not healthy, or else a fact such as its role.</summary>
    public string? Note { get; init; }

    public bool Leads { get; init; }

    public bool IsDown { get; init; }

    /// <summary>Whether its state explains why its links have no contact.</summary>
    public bool IsAway { get; init; }

    /// <summary>The test id, and the attributes that scripts read.</summary>
    public IReadOnlyDictionary<string, object?> Attributes { get; init; } = new Dictionary<string, object?>();
}

/// <summary>
/// Both directions between two nodes. Only an observed link has one, or one that is known to be unmeasured.
/// </summary>
/// <param name="State">One of <see cref="LinkStates"/> or <see cref="RegionLinkStates"/>, or <c>unknown</c>.</param>
/// <param name="Label">A word or a round trip, which fits on the line.</param>
public sealed record NetworkLink(string A, string B, string State, string Label, string TestId)
{
    /// <summary>The state with its direction and its measurement.</summary>
    public string Words { get; init; } = Label;

    public bool IsBroken => State is LinkStates.Down or LinkStates.Cut;

    public bool IsFaulty => State is not (LinkStates.Up or LinkStates.Unmeasured) || IsSlow;

    public bool IsSlow { get; init; }

    internal bool EndsAt(string node) => A == node || B == node;
}

/// <summary>One box of the drawing: a cluster, an attached system, the gateways or the regions.</summary>
public sealed record NetworkGroup(
    string Name, string TestId, IReadOnlyList<NetworkNode> Nodes, IReadOnlyList<NetworkLink> Links)
{
    public string? Kind { get; init; }

    /// <summary>How many nodes can fail, or why the state is unknown.</summary>
    public string? Caption { get; init; }

    /// <summary>One of <see cref="RowSeverities"/>.</summary>
    public string Severity { get; init; } = RowSeverities.Worst(Nodes.Select(node => node.Severity));

    public string? Address { get; init; }

    /// <summary>Whether all nodes are drawn in one ring, and never collapse.</summary>
    public bool IsRing { get; init; }

    /// <summary>The nodes that the group has beyond <see cref="Nodes"/>.</summary>
    public int Omitted { get; init; }

    public bool IsHealthy => Severity == RowSeverities.Healthy && !Links.Any(link => link.IsFaulty);

    /// <summary>
    /// The sets of nodes that links join, such as the shards of a Redis Cluster. A primary comes first.
    /// </summary>
    public List<NetworkGroup> Parts()
    {
        if (IsRing)
        {
            return [this];
        }

        var parts = Nodes.ToDictionary(node => node.Name, node => new List<NetworkNode> { node });
        foreach (var link in Links.Where(link => parts[link.A] != parts[link.B]))
        {
            var joined = parts[link.A].Concat(parts[link.B]).ToList();
            joined.ForEach(node => parts[node.Name] = joined);
        }

        return [.. Nodes.Select(node => parts[node.Name]).Distinct().Select(PartOf)];
    }

    /// <summary>The faulty links that the state of neither end explains.</summary>
    public IEnumerable<NetworkLink> UnexplainedLinks()
    {
        var away = Nodes.Where(node => node.IsAway).Select(node => node.Name).ToList();
        return Links.Where(link => link.IsFaulty && !away.Exists(link.EndsAt));
    }

    private NetworkGroup PartOf(List<NetworkNode> nodes)
    {
        var links = Links.Where(link => nodes.Exists(node => node.Name == link.A));
        return new(nodes[0].Name, TestId, [.. nodes.OrderByDescending(node => node.Leads)], [.. links]);
    }
}
