using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Nodes;

/// <summary>The same charts for every node, side by side over one time axis and one scale each, with the changes of leader across all.</summary>
public partial class NodeCharts
{
    private IReadOnlyList<NodeColumn> _nodes = [];
    private IReadOnlyList<ChartMark> _marks = [];
    private Dictionary<string, double> _tops = [];

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Metrics, Topics.Leaders, Topics.Topology];

    protected override IReadOnlyCollection<string> PreparedFrom { get; } = [Topics.Metrics, Topics.Leaders];

    /// <summary>The time that the page shows.</summary>
    [Parameter, EditorRequired]
    public required TimeWindow Window { get; set; }

    protected override void OnParametersSet() => Prepare();

    private string? RoleOf(string node) => Store.Topology?.Nodes.FirstOrDefault(view => view.Id == node)?.Role;

    /// <summary>The samples of a new node can arrive before the topology that lists it.</summary>
    private bool IsMember(string node) =>
        Store.Topology is null || RoleOf(node) is not null || (Store.Samples is [.., var newest] && newest.Nodes.Any(sample => sample.Node == node));

    protected override void Prepare()
    {
        _marks = ChartMarks.Of(Store, Text, Addresses.Topology);
        var samples = Window.Of(Store.Samples);
        var members = NodeFigures.Of(samples, Resampling.StepOf(samples)).Where(figures => IsMember(figures.Node));
        _nodes = [.. members.Select(figures => new NodeColumn(figures.Node, [.. Charts(figures)]))];
        _tops = _nodes.SelectMany(node => node.Charts).GroupBy(chart => chart.Id)
            .ToDictionary(charts => charts.Key, charts => charts.Max(chart => chart.Top));
    }

    private IEnumerable<NodeChart> Charts(NodeFigures figures)
    {
        yield return new NodeChart("index",
        [
            new Series(Text["Charts.Committed"], "commitIndex", "", Format.PerSecond, figures.CommitRate),
            new Series(Text["Charts.Applied"], "appliedIndex", "second", Format.PerSecond, figures.ApplyRate),
        ]);
        yield return new NodeChart("fsync",
        [
            new Series(Text["Charts.P99"], "fsyncP99Ms", "", Text.Milliseconds, figures.FsyncP99),
            new Series(Text["Charts.P50"], "fsyncP50Ms", "second", Text.Milliseconds, figures.FsyncP50),
        ]);
        yield return new NodeChart("append",
        [
            new Series(Text["Charts.RoundTrip"], "appendRoundTripMs", "", Text.Milliseconds, figures.RoundTrip),
        ]);
        yield return new NodeChart("queues",
        [
            new Series(Text["Charts.Inbox"], "inboxLength", "", Count, figures.Inbox),
            new Series(Text["Charts.SaveQueue"], "saveQueueLength", "second", Count, figures.SaveQueue),
            new Series(Text["Charts.ApplyQueue"], "applyQueueLength", "third", Count, figures.ApplyQueue),
        ]);
    }

    private static string Count(double? value) => Format.Number(value);

    private sealed record NodeColumn(string Node, IReadOnlyList<NodeChart> Charts);

    /// <param name="Id">Part of the resource key of its title, and of its test id.</param>
    private sealed record NodeChart(string Id, IReadOnlyList<Series> Lines)
    {
        public double Top => Lines.SelectMany(line => line.Samples).Max(sample => sample.Value) ?? 0;
    }
}
