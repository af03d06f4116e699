using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Nodes;

/// <summary>The nodes, and how they hang together.</summary>
public partial class TopologyPage(OtherRegions others, ShownRegion shown)
{
    private const int MaxNodes = 1000;

    private IReadOnlyList<SystemMember> _rows = [];

    [SupplyParameterFromQuery(Name = "node")]
    private string? NodeId { get; set; }

    [SupplyParameterFromQuery(Name = "view")]
    private string? ViewName { get; set; }

    [SupplyParameterFromQuery(Name = SystemPlaces.SystemField)]
    private string? SystemName { get; set; }

    private FacetSummary? Summary { get; set; }

    private bool ShowsOwn => SystemName is null or "" or SystemPlaces.All or SystemView.Own;

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Topology, Topics.Lag, Topics.Problems];

    private bool IsPast => Client.PointInTime is not null;

    private Topology? View => IsPast ? Clusters.FirstOrDefault() : Store.Topology;

    private ConsortiumView? Consortium => View?.Consortium;

    private bool ShowsAll => !others.All.IsEmpty;

    private IEnumerable<Topology> Clusters => IsPast ? Summary?.Topologies ?? []
        : ShowsAll ? others.All.Select(each => each.Live.Store.Topology).OfType<Topology>()
        : Store.Topology is { } own ? [own] : [];

    private List<GatewayView> Gateways =>
        [.. Clusters.SelectMany(cluster => cluster.Gateways ?? []).DistinctBy(gateway => gateway.Id)];

    private string Shown => TopologyViews.Parse(ViewName);

    private IEnumerable<Choice> Views =>
    [
        new(TopologyViews.Nodes, Text["Topology.Nodes"], Addresses.TopologyView(null, NodeId)),
        new(TopologyViews.Members, Text["Members.Title"], Addresses.TopologyView(TopologyViews.Members, NodeId)),
        new(TopologyViews.Charts, Text["Charts.Title"], Addresses.TopologyView(TopologyViews.Charts, NodeId)),
    ];

    /// <summary>The live data of the open node's region.</summary>
    private LiveStore Opened => others.Opened.Live.Store;

    private NodeView? Chosen => Opened.Topology?.Nodes.FirstOrDefault(node => node.Id == NodeId);

    private bool IsStale => !IsPast && Live.Freshness(Topics.Topology).Kind == FreshnessKind.Stale;

    /// <summary>The drawing shows the gateways. Their table joins it only when one of them needs an action.</summary>
    private bool ListsGateways => Shown == TopologyViews.Members || (Shown == TopologyViews.Nodes
        && Clusters.Any(cluster => cluster.Gateways?.All(gateway => gateway.State == GatewayStates.Up) != true));

    private IReadOnlyList<RegionLinkView> RegionLinks => ShowsOwn && !IsPast ? Store.Regions?.Links ?? [] : [];

    /// <summary>The topology is pushed and can be newer than the row, which then no longer applies.</summary>
    private SystemMember? RowOf(NodeView node) =>
        _rows.FirstOrDefault(row => row.Node is { } read && (read.Region, read.Id, read.IsStopped, read.Condition) == (node.Region, node.Id, node.IsStopped, node.Condition));

    /// <summary>The table reports a failure, because it calls the same route.</summary>
    private async Task ReadRowsAsync()
    {
        IReadOnlyList<SystemMember> rows = [];
        await Failures.OfAsync(
            async () => rows = (await Client.In(shown.Listed).ListViewRowsAsync<SystemMember>(
                Navigation.SavedView(), SystemPlaces.Chosen(Navigation.Uri), MaxNodes, sort: "-state")).Items,
            Text);
        _rows = rows;
    }

    private string? IfMemberStops(SystemRow row) =>
        row.System == SystemView.Own && Consortium?.VotingMembers().FirstOrDefault(member => member.Name == row.Name) is { } voting
            ? ConsensusWords.Without(Consortium, voting, Text).Sentence
            : null;

    /// <summary>A last known state proves nothing.</summary>
    private string? Verdict(SystemMember row) => row switch
    {
        { State: SystemStates.Unknown } => null,
        { Node: { } node } => Consortium is null ? NodeFacts.IfStopped(node, ClusterOf(node))?.Verdict(Text) : null,
        _ => MapWords.IfStopped(row, Text),
    };

    private Topology? ClusterOf(NodeView node) =>
        Clusters.FirstOrDefault(cluster => cluster.Nodes.Any(each => (each.Region, each.Id) == (node.Region, node.Id)));

    private string? Warning()
    {
        List<string?> parts = ShowsOwn ? [BrokenLink(), .. Clusters.Select(DoNotStop)] : [];
        var isReported = Summary is { Troubled: 0, Problems: [{ Kind: ProblemKinds.GatewayMissing }, ..] };
        if (!isReported && Gateways.Find(gateway => gateway.State == GatewayStates.Missing) is { } missing)
        {
            parts.Add(Text["Map.GatewayMissing", missing.Id]);
        }

        return parts.Exists(part => part is not null) ? string.Join(" · ", parts.OfType<string>()) : null;
    }

    /// <summary>Names the nodes that a degraded cluster cannot lose; null if there are none.</summary>
    private string? DoNotStop(Topology cluster)
    {
        var names = cluster.Nodes.Where(node => node.IfStopped?.Effect == StopEffects.WritesStop)
            .Select(node => node.Id).ToList();
        if (names is [] || cluster is not { HasQuorum: true, Voters: > 2 })
        {
            return null;
        }

        var either = names is [var only]
            ? only
            : Text["Fact.Or", string.Join(Text["Board.Comma"], names.SkipLast(1)), names[^1]];
        return Text["Fact.DoNotStop", FactWords.Located(either, ShowsAll ? cluster.Nodes[0].Region : null, Text)];
    }

    /// <summary>The first broken link that the state of no node explains; null if there is none.</summary>
    private string? BrokenLink()
    {
        // The headline of one region does not report the faults of another.
        var shown = Clusters.SelectMany(cluster => cluster.Nodes).Select(node => node.Region).ToHashSet();
        var links = RegionLinks.Where(way => shown.Contains(way.From) && shown.Contains(way.To));
        if (links.FirstOrDefault(way => way.State is RegionLinkStates.Cut or RegionLinkStates.Down) is { } regions)
        {
            var link = Text["Fact.Link", regions.From, regions.To];
            return FactWords.Sentence(link, 1, StateWords.Of("Link", regions.State), Text);
        }

        if (Clusters.SelectMany(cluster => cluster.BrokenLinks()).FirstOrDefault() is { } broken)
        {
            return Text[broken.IsSlow ? "Map.LinkSlow" : "Map.LinkDown", broken.From, broken.To];
        }

        return null;
    }

    private string? Headline(FacetSummary summary)
    {
        if (!IsPast && SystemPlaces.MatchesFeed(Navigation.Uri, summary))
        {
            return others.Current(Topics.Topology) is { } stores ? Headlines.Nodes(stores, Text) : null;
        }

        var gateways = Gateways;
        var areGatewaysUp = gateways.Count > 0 && gateways.TrueForAll(gateway => gateway.State == GatewayStates.Up);
        return summary switch
        {
            { Total: 0 } => null,
            { Severity: not RowSeverities.Healthy } => Text["Facet.members.Well"],
            { Total: > 1 } when areGatewaysUp => Text.Count("Map.AllUp", gateways.Count, Format.Number(summary.Total)),
            _ => Text.Count("Scope.Healthy", summary.Total),
        };
    }

    private void Close() => Navigation.Change(("node", null));

    private bool HasPosition(SystemMember row) =>
        row.Node is not null && Summary is not null && SystemPlaces.ShowsOnlyOwn(Navigation.Uri, Summary);

    /// <summary>A node's panel has Raft's details. The table has room for them only when it is limited to Quorate.</summary>
    private bool HasDetails(SystemMember row) => row.Node is not null && SystemPlaces.Chosen(Navigation.Uri) == SystemView.Own;
}
