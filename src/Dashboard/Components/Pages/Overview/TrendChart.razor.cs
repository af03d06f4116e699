using static System.FormattableString;

namespace Quorate.Dashboard.Components.Pages;

public partial class TrendChart
{
    private const int Height = 100;

    private static readonly double[] RoundNumbers = [1, 1.5, 2, 3, 4, 5, 6, 8, 10];
    private static readonly double[] RoundSeconds = [0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 900, 1800, 3600];

    private double _top;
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

    protected override void OnParametersSet()
    {
        var highest = Trend?.Values.Max() ?? 0;
        var magnitude = Math.Pow(10, Math.Floor(Math.Log10(Math.Max(highest, 1))));
        _top = Facet == SystemFacets.Lag
            ? RoundSeconds.FirstOrDefault(top => top >= highest, Math.Ceiling(highest / 3600) * 3600)
            : Math.Max(2, Math.Ceiling(magnitude * RoundNumbers.First(top => top * magnitude >= highest)));
    }

    /// <summary>The overview arrives several times per second, but most of its charts change once per interval.</summary>
    protected override bool ShouldRender()
    {
        var (before, now) = (_drawn, _drawn = Trend);
        return before is null || now is null || before.From != now.From
            || !before.Values.SequenceEqual(now.Values) || !before.Incomplete.SequenceEqual(now.Incomplete);
    }

    private string Caption(OverviewTrend trend) => Text[$"Board.Chart.{Facet}", Text.Duration(TimeSpan.FromSeconds(trend.StepSeconds))];

    private string Label(double value) => Facet == SystemFacets.Lag ? Text.Seconds(value) : Format.Number(Math.Round(value));

    private string Tip(int index)
    {
        var value = Trend!.Values[index] is not { } known ? Text["Board.NoData"]
            : Trend.Incomplete.Contains(index) ? Text["Board.Incomplete", Label(known)]
            : Label(known);
        return $"{Clock.Second(Trend.From.AddSeconds(index * Trend.StepSeconds))} · {value}";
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

    /// <summary>The line passes through the middle of each interval and extends to the ends of the run, so that a single value is visible.</summary>
    private string Line(int first, int count, bool isClosed)
    {
        var points = Enumerable.Range(first, count).Select(index => Invariant($"L{index + 0.5} {Y(index)}"));
        var line = Invariant($"M{first} {Y(first)}{string.Concat(points)}H{first + count}");
        return isClosed ? Invariant($"{line}V{Height}H{first}Z") : line;
    }

    private string Bars() => string.Concat(
        from index in Enumerable.Range(0, Trend!.Values.Count)
        where Trend.Values[index] > 0
        select Invariant($"M{index + 0.1} {Y(index)}h0.8V{Height}h-0.8Z"));

    private double Y(int index) => Math.Round(Height * (1 - (Trend!.Values[index]!.Value / _top)), 1);
}
