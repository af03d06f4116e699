using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Cluster;

/// <summary>The quorum and throughput of each region.</summary>
public partial class ClusterActivity(OtherRegions others)
{
    /// <summary>A point of a chart covers at least 3 samples, which arrive about 1 s apart.</summary>
    private static readonly TimeSpan ChartInterval = TimeSpan.FromSeconds(2.5);

    private DateTimeOffset _chartedAt;
    private IReadOnlyList<ChartMark> _marks = [];
    private IReadOnlyList<ChartOf> _charts = [];

    protected override IReadOnlyCollection<string> Follows { get; } =
        [Topics.Topology, Topics.Lag, Topics.Leaders, Topics.Metrics];

    protected override object? RenderKey => Store.Topology is { Consortium: null } topology
        ? (_charts, Store.Samples, Store.Regions, RegionRow.Of(topology, regions: null, sample: null)[0], Live.IsLive)
        : null;

    [Parameter]
    public TimeWindow Window { get; set; }

    /// <summary>Also when the address has another time to show.</summary>
    protected override void OnParametersSet() => ReadCharts();

    protected override Task OnLiveAsync(LiveBatch batch)
    {
        if (batch.Reset.Contains(Topics.Metrics) || batch.Topics.Contains(Topics.Leaders)
            || Store.Samples.LastOrDefault()?.At - _chartedAt >= ChartInterval)
        {
            ReadCharts();
        }

        return Task.CompletedTask;
    }

    /// <summary>The charts are the costly part of the page: they get new lines only with new samples.</summary>
    private void ReadCharts()
    {
        _chartedAt = Store.Samples.LastOrDefault()?.At ?? default;
        _marks = ChartMarks.Of(Store, Text);
        _charts =
        [
            Chart("writes-chart",
                "Overview.Writes", "writesPerSecond", Format.PerSecond, sample => sample.WritesPerSecond),
            Chart("latency-chart", "Overview.Commit", "writeP99Ms", Text.Milliseconds, sample => sample.WriteP99Ms),
            Chart("messages-chart", "Overview.Messages", "queuedMessages", Count, sample => sample.QueuedMessages),
            Chart("waiters-chart", "Overview.Waiters", "lockWaiters", Count, sample => sample.LockWaiters),
        ];
    }

    /// <summary>With a line for each region, where all are shown.</summary>
    private ChartOf Chart(
        string id, string title, string metric, Func<double?, string> format, Func<MetricsSample, double?> value)
    {
        var step = Resampling.StepOf(Window.Of(Store.Samples));
        return others.All.IsEmpty
            ? new ChartOf(id, Title: null, [new Series(Text[title], metric, "", format, Of(Store))])
            : new ChartOf(id, Text[title], [.. others.All.Select(each => new Series(each.Id!, metric, Store.Regions.Hue(each.Id!), format, Of(each.Live.Store)))]);

        IReadOnlyList<Sample> Of(LiveStore store) =>
            Resampling.Highest(
                [.. Window.Of(store.Samples).Select(sample => new Sample(sample.At, value(sample)))], step);
    }

    private string QuorumOf(RegionRow row)
    {
        var voters = Text["Overview.HealthyOf", row.HealthyVoters, row.Voters];
        return row.Severity switch
        {
            Severity.Unknown => Text["Overview.Elsewhere"],
            Severity.Critical => $"{voters}{Text["Quorum.Comma"]}{Text["Overview.WritesStopped"]}",
            _ => $"{voters}{Text["Quorum.Comma"]}{MapWords.Spares(row.Survives, Text)}",
        };
    }

    private static string Count(double? value) => Format.Number(value);

    /// <param name="Title">Null: the only line says it.</param>
    private sealed record ChartOf(string Id, string? Title, IReadOnlyList<Series> Lines);
}
