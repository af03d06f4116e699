using Microsoft.AspNetCore.Components.Web;

namespace Quorate.Dashboard.Components.Controls;

/// <summary>The nodes and the links between them.</summary>
public partial class NodeGraph(Browser browser)
{
    private const double CardWidth = 196;
    private const double CardHeight = 76;
    private const double FactWidth = CardWidth - 16;
    private const double FactLetterWidth = 6;
    private const double IdLetterWidth = 7.8;

    /// <summary>With more nodes than these the lines cross too often for each to carry its round trip; the panel of the leader lists them.</summary>
    private const int MaxLabelled = 5;

    private bool _narrow = browser.Traits?.IsNarrow == true;

    [Parameter, EditorRequired]
    public required Topology Topology { get; set; }

    [Parameter]
    public string? Selected { get; set; }

    [Parameter]
    public EventCallback<string> OnSelect { get; set; }

    private (double Width, double Height) Room =>
        _narrow ? GraphLayout.NarrowRoom(Topology.Nodes.Count) : GraphLayout.Room(Topology.Nodes.Count);

    private double Width => Room.Width;

    private double Height => Room.Height;

    private IReadOnlyDictionary<string, GraphPoint> Points => _narrow
        ? GraphLayout.PlaceNarrow(Topology.Nodes, (CardWidth / 2) + 2, (CardHeight / 2) + 2)
        : GraphLayout.Place(Topology.Nodes, Width, Height, (CardWidth / 2) + 2, (CardHeight / 2) + 2);

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (firstRender && await browser.IsNarrowAsync() != _narrow)
        {
            _narrow = !_narrow;
            StateHasChanged();
        }
    }

    /// <summary>Links that are not up get their labels first.</summary>
    private IEnumerable<(GraphEdge Edge, GraphLabel Label)> Labels(IEnumerable<GraphEdge> edges, IReadOnlyDictionary<string, GraphPoint> points)
    {
        var labels = new GraphLabels(Width, Height, points.Values.Select(point => new GraphBox(point.X, point.Y, CardWidth, CardHeight)));
        foreach (var edge in edges.OrderBy(edge => edge.State == LinkStates.Up))
        {
            if (labels.Place(points[edge.A], points[edge.B], beside: false, EdgeLabel(edge)) is { } label)
            {
                yield return (edge, label);
            }
        }
    }

    private string ShortId(NodeView node) => GraphLabels.Fit(node.Id, CardWidth - 52 - GraphLabels.WidthOf(RoleOf(node)), IdLetterWidth);

    /// <summary>The members of a consortium have equal roles.</summary>
    private string LookOf(NodeView node) => Topology.Consortium is null ? node.Role : NodeRoles.Follower;

    private string RoleOf(NodeView node) => Topology.Consortium is null ? Text.Word("Role", node.Role) : Text["Consensus.WeightOf", Format.Number(node.Weight)];

    private string? StandingOf(NodeView node) =>
        Topology.Consortium is { } view && view.Members.FirstOrDefault(member => member.Name == node.Id) is { } known ? view.StandingOf(known) : null;

    private string Position(NodeView node) => Topology.Consortium is not null ? Format.Name(node.Organization ?? "") :
        Topology.Engine is null && !node.IsStatusUnknown ? Text["Graph.TermApplied", Format.Number(node.Term), Format.Number(node.AppliedIndex)] : node.Address;

    private string Health(NodeView node) => StandingOf(node) is { } standing ? Text.Word("Standing", standing) :
        ConditionWords.Of(node, Text) + LagSuffix(node);

    /// <summary>Only the evaluation can show that a node is healthy.</summary>
    private string SeverityOf(NodeView node) => StandingOf(node) is { } standing and not MemberStandings.Voting ? MemberStandings.SeverityOf(standing) :
        (node.Health == NodeHealths.Healthy ? RowSeverities.Unknown : SeverityNames.Of(node).Name());

    private string EdgeLabel(GraphEdge edge) =>
        edge.State != LinkStates.Up || edge.IsSlow ? ConditionWords.Of(edge, Text)
        : edge.RoundTripMs is { } trip && Topology.Nodes.Count <= MaxLabelled ? Text.Milliseconds(trip)
        : "";

    private string LagSuffix(NodeView node) =>
        node.Role != NodeRoles.Leader && node.LagEntries is > 0 and var lag ? Text.Count("Graph.Lag", lag) : "";

    private Task KeyAsync(KeyboardEventArgs args, string node) =>
        args.Key is "Enter" or " " ? OnSelect.InvokeAsync(node) : Task.CompletedTask;

    private static string F(double value) => ChartScale.Figure(value);
}
