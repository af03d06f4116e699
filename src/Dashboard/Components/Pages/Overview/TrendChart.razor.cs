using static System.FormattableString;

namespace Quorate.Dashboard.Components.Pages.Overview;

public partial class TrendChart
{
    private const int Height = 100;

    private static readonly double[] RoundSeconds = [0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 900, 1800, 3600];

    private ChartScale _scale = default!;
    private OverviewTrend? _drawn;

    /// <summary>One of <see cref="SystemFacets"/>.</summary>
    [Parameter, EditorRequired]
    public required string Facet { get; set; }

    /// <summary>Whether the user's permissions exclude some rows.</summary>
    [Parameter]
    public bool IsRestricted { get; set; }

    /// <summary>Null if the user may not read it, or the filter selects no region's conflicts.</summary>
    [Parameter, EditorRequired]
    public OverviewTrend? Trend { get; set; }

    [Parameter, EditorRequired]
    public required string Address { get; set; }

    /// <summary>The reader whose lag is drawn, in its own unit; null for a panel of the overview.</summary>
    [Parameter]
    public SystemLag? Row { get; set; }

    protected override void OnParametersSet()
    {
        if (Trend is not { } trend)
        {
            return;
        }

        var highest = trend.Values.Max() ?? 0;
        var top = Facet == SystemFacets.Lag && Row is null
            ? RoundSeconds.FirstOrDefault(round => round >= highest, Math.Ceiling(highest / 3600) * 3600)
            : ChartScale.RoundUp(Math.Max(2, highest));
        _scale = new(trend.From, TimeOf(trend.Values.Count), top, trend.Values.Count, Height);
    }

    /// <summary>The overview arrives several times per second, but most of its charts change once per interval.</summary>
    protected override bool ShouldRender()
    {
        var (before, now) = (_drawn, _drawn = Trend);
        return before is null || now is null || before.From != now.From
            || !before.Values.SequenceEqual(now.Values) || !before.Incomplete.SequenceEqual(now.Incomplete);
    }

    private string Caption(OverviewTrend trend) => Text[$"Board.Chart.{Facet}", Text.Duration(TimeSpan.FromSeconds(trend.StepSeconds))];

    private string Label(double value)
    {
        if (Row is not null)
        {
            return TrendWords.Amount(Row, value);
        }

        return Facet == SystemFacets.Lag ? Text.Seconds(value) : Format.Number(Math.Round(value));
    }

    private string Tip(int index)
    {
        var value = Trend!.Values[index] is not { } known ? Text["Board.NoData"]
            : Trend.Incomplete.Contains(index) ? Text["Board.IncompleteValue", Label(known)]
            : Label(known);
        return $"{Clock.Second(TimeOf(index))} · {value}";
    }

    private IEnumerable<(int First, int Count)> Runs(Func<int, bool> includes)
    {
        for (var index = 0; index < Trend!.Values.Count; index++)
        {
            var first = index;
            while (index < Trend.Values.Count && includes(index))
            {
                index++;
            }

            if (index > first)
            {
                yield return (first, index - first);
            }
        }
    }

    /// <summary>The values of each run are spread over its whole width, so that a single value is visible.</summary>
    private List<IReadOnlyList<Sample>> Samples(bool isIncomplete) =>
    [
        .. from run in Runs(index => Trend!.Values[index] is not null && Trend.Incomplete.Contains(index) == isIncomplete)
           let last = Math.Max(run.Count - 1, 1)
           select Enumerable.Range(0, last + 1).Select(index => new Sample(
               TimeOf(run.First + (1.0 * index * run.Count / last)), Trend!.Values[run.First + Math.Min(index, run.Count - 1)])).ToList(),
    ];

    private string Bars() => string.Concat(
        from index in Enumerable.Range(0, Trend!.Values.Count)
        where Trend.Values[index] > 0
        let top = ChartScale.Figure(_scale.Y(Trend.Values[index]!.Value))
        select Invariant($"M{index + 0.1} {top}h0.8V{Height}h-0.8Z"));

    private DateTimeOffset TimeOf(double index) => Trend!.From.AddSeconds(index * Trend.StepSeconds);
}
