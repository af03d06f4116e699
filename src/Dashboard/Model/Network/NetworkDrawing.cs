namespace Quorate.Dashboard.Model.Network;

/// <summary>A region's cluster or an attached system, with its evaluated rows.</summary>
/// <param name="Cluster">Null for an attached system, and for a region whose topology is unknown.</param>
/// <param name="Unknown">Why the rows are not current.</param>
internal sealed record NetworkSource(
    string System, string? Region, string Kind, IReadOnlyList<SystemMember> Rows, Topology? Cluster,
    UnknownScope? Unknown)
{
    public bool IsOwn => System == SystemView.Own;
}

/// <summary>Turns the members of a system into a group of the drawing. It draws no link that was not observed.</summary>
/// <param name="isOverview">The overview has test ids of its own, and no tolerance for attached systems.</param>
internal sealed class NetworkDrawing(Text text, Func<SystemMember, string> addressOf, bool isOverview = false)
{
    /// <summary>The row of a node that the health rules have not evaluated.</summary>
    public static SystemMember RowOf(NodeView node) =>
        new(node.Id, node.Role, NodeConditions.StateOf(node.Condition), node.Address)
        {
            System = SystemView.Own,
            Node = node,
        };

    public NetworkGroup Of(NetworkSource source)
    {
        var testId = source.IsOwn ? "node-graph" : "map-system";
        var nodes = source.Rows.DistinctBy(row => row.Name).Select(row => NodeOf(row, source)).ToList();
        var names = nodes.Select(node => node.Name).ToHashSet();
        var links = EdgesOf(source).Where(edge => names.Contains(edge.A) && names.Contains(edge.B)).Select(LinkOf);
        var severities = nodes.Select(node => node.Severity);
        return new(text.Source(source.System, source.Region), isOverview ? "overview-source" : testId, nodes, [.. links])
        {
            Kind = KindOf(source),
            Caption = CaptionOf(source),
            Severity =
                RowSeverities.Worst(source.Unknown is null ? severities : severities.Append(RowSeverities.Unknown)),
            IsRing = source.IsOwn,
        };
    }

    /// <summary>The topology also has the round trips and the direction of a fault.</summary>
    private static IEnumerable<GraphEdge> EdgesOf(NetworkSource source)
    {
        if (source.Cluster is { } cluster)
        {
            return GraphLayout.Edges(cluster);
        }

        var current = source.Rows.Where(row => row.State != SystemStates.Unknown);
        var links = current.SelectMany(
            row => row.Links?.AsEnumerable() ?? [],
            (row, link) => new LinkView(row.Name, link.Key, link.Value == "slow" ? LinkStates.Up : link.Value, null)
            {
                IsSlow = link.Value == "slow",
            });
        return GraphLayout.Edges([.. links]);
    }

    private static string? StandingOf(SystemMember row, NetworkSource source)
    {
        var view = source.Cluster?.Consortium;
        return view?.Members.Where(member => member.Name == row.Name).Select(view.StandingOf).FirstOrDefault();
    }

    private NetworkLink LinkOf(GraphEdge edge)
    {
        var words = ConditionWords.Of(edge, text);
        var label = edge.IsFaulty ? text.Word("NodeLink", edge.IsSlow ? "slow" : edge.State) : words;
        var testId = isOverview ? "overview-link" : edge.TestId;
        return new(edge.A, edge.B, edge.State, label, testId) { Words = words, IsSlow = edge.IsSlow };
    }

    private NetworkNode NodeOf(SystemMember row, NetworkSource source)
    {
        var standing = StandingOf(row, source);
        var isFaulty = standing is not (null or MemberStandings.Voting) && row.State != SystemStates.NotReachable;
        var severity = isFaulty ? MemberStandings.SeverityOf(standing!) : row.Severity;
        var word = isFaulty ? text.Word("Standing", standing!) : text.State(StateWords.Of(row));
        var role = RoleOf(row, source);

        // Without a quorum, no node of the cluster serves a write.
        var lacksQuorum = row.State == SystemStates.NoQuorum || source.Cluster is { HasQuorum: false, IsCutOff: false };
        var tone = lacksQuorum && severity != RowSeverities.Unknown ? RowSeverities.Critical : severity;
        return new(row.Name, tone, $"{role}{text["Quorum.Comma"]}{word}", addressOf(row))
        {
            Note = severity == RowSeverities.Healthy ? FactOf(row, role, source) : WithAge(word, row.Node),
            Leads = standing is null && row.Type is NodeRoles.Leader or "primary"
                && row is { State: not SystemStates.Unknown, IsSilent: false },
            IsDown = row.IsDown,
            IsAway = row.IsSilent || row.State == SystemStates.Partitioned,
            Attributes = new Dictionary<string, object?>
            {
                ["data-testid"] = TestIdOf(row),
                ["data-key"] = isOverview ? row.Name : row.Id,
                ["data-role"] = row.Type,
                ["data-condition"] = row.Node?.Condition,
                ["data-state"] = row.State,
                ["data-severity"] = severity,
            },
        };
    }

    private string TestIdOf(SystemMember row)
    {
        if (isOverview)
        {
            return "overview-node";
        }

        return row.System == SystemView.Own ? $"node-card-{row.Name}" : "map-node";
    }

    private string WithAge(string word, NodeView? node) =>
        node is { ConditionSince: { } since, IsStatusUnknown: false } && !isOverview
            ? text["Map.For", word, text.Age(since)]
            : word;

    private string RoleOf(SystemMember row, NetworkSource source) => source.Cluster?.Consortium is null
        ? text.Word(source.IsOwn ? "Role" : "RowKind", row.Type)
        : text["Consensus.WeightOf", Format.Number(row.Node?.Weight)];

    private string? FactOf(SystemMember row, string role, NetworkSource source) => row switch
    {
        _ when source.Cluster?.Consortium is not null => $"{Format.Name(row.Node?.Organization ?? "")} · {role}",
        { Node: { Role: NodeRoles.Leader, Term: > 0 } node } => $"{role} · {text["Map.Term", Format.Number(node.Term)]}",
        { LedPartitions: { } count } => text.Count("Map.Leads", count),
        { Type: NodeRoles.Follower } => null,
        _ => role,
    };

    private string KindOf(NetworkSource source) => source switch
    {
        { IsOwn: true, Rows: [{ Type: ConsortiumRowNames.Member }, ..] } or { Cluster.Consortium: not null } =>
            text["Consensus.Mode"],
        { Cluster.Engine: { } engine } => text.Word("Board.System", engine.Address.Split(':')[0]),
        _ => text.Word("Board.System", source.Kind),
    };

    private string? CaptionOf(NetworkSource source) => source switch
    {
        { Unknown: { } unknown } => text.Word("UnknownReason", unknown.Reason),
        { Cluster.Consortium: not null } => null,
        { Cluster: null } when isOverview => null,
        _ => MapWords.Tolerance(source.Rows, source.Cluster, text),
    };
}
