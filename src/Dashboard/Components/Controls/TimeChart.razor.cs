using Microsoft.AspNetCore.Components.Routing;

namespace Quorate.Dashboard.Components.Controls;

/// <summary>Lines over time from zero. Pointing at an instant shows it in every chart of the page, without asking the server.</summary>
public partial class TimeChart(NavigationManager navigation) : IDisposable
{
    private const double Width = 600;
    private const double Height = 96;

    private static readonly TimeSpan ClosestLook = TimeSpan.FromSeconds(1);

    private (IReadOnlyList<Series>? Series, IReadOnlyList<ChartMark>? Marks, TimeWindow Window) _drawn;

    /// <summary>The lines share instants and unit.</summary>
    [Parameter, EditorRequired]
    public required IReadOnlyList<Series> Series { get; set; }

    /// <summary>Events across the chart.</summary>
    [Parameter]
    public IReadOnlyList<ChartMark> Marks { get; set; } = [];

    /// <summary>The periods that were not recorded. Null: those in which the lines have no samples.</summary>
    [Parameter]
    public IReadOnlyList<TimeGap>? Gaps { get; set; }

    /// <summary>The least that the axis reaches, so that charts beside each other can share it.</summary>
    [Parameter]
    public double Least { get; set; }

    /// <summary>Whether this is the only chart of its page. It then labels all of its marks.</summary>
    [Parameter]
    public bool IsLarge { get; set; }

    private TimeWindow Window => TimeWindow.Of(navigation.Uri);

    private string Summary => string.Join(", ", Series.Select(line => $"{line.Name} {line.Format(line.Samples.LastOrDefault().Value)}"));

    public void Dispose() => navigation.LocationChanged -= OnMoved;

    protected override void OnInitialized() => navigation.LocationChanged += OnMoved;

    /// <summary>Drawn again only for other lines, marks or times: everything on it follows from those.</summary>
    protected override bool ShouldRender()
    {
        var before = _drawn;
        _drawn = (Series, Marks, Window);
        return !ReferenceEquals(Series, before.Series) || !ReferenceEquals(Marks, before.Marks) || _drawn.Window != before.Window;
    }

    private void OnMoved(object? sender, LocationChangedEventArgs args) => _ = InvokeAsync(StateHasChanged);

    /// <summary>The lines within the time that the page shows.</summary>
    private IReadOnlyList<Series> Lines()
    {
        var window = Window;
        return window.IsOpen ? Series : [.. Series.Select(line => line with { Samples = [.. line.Samples.Where(sample => window.Has(sample.At))] })];
    }

    private IEnumerable<TimeGap> GapsIn(ChartScale scale, Series line) =>
        from gap in Gaps ?? SampleGaps.Of(line.Samples)
        where gap.To > scale.From && gap.From < scale.To
        select new TimeGap(gap.From < scale.From ? scale.From : gap.From, gap.To > scale.To ? scale.To : gap.To);

    private IEnumerable<ChartMark> MarksIn(ChartScale scale) =>
        Marks.Where(mark => mark.At >= scale.From && mark.At <= scale.To).OrderBy(mark => mark.At);

    private static int LettersOf(ChartMark mark) => mark.Label.Sum(letter => char.IsAscii(letter) ? 1 : 2);

    /// <summary>Each label takes the lowest row in which it has room on a phone.</summary>
    private IEnumerable<(ChartMark Mark, int Row)> Labelled(ChartScale scale)
    {
        const double NarrowCharacters = 46;
        var ends = new List<double>();
        foreach (var mark in MarksIn(scale))
        {
            var width = LettersOf(mark) / NarrowCharacters;
            var left = Math.Max(0, Math.Min((scale.X(mark.At) / Width) - (width / 2), 1.15 - width));
            var row = ends.FindIndex(end => end <= left);
            if (row < 0)
            {
                row = ends.Count;
                ends.Add(0);
            }

            ends[row] = left + width;
            yield return (mark, row);
        }
    }

    /// <summary>Milliseconds since the left edge, for the script that draws one instant through all charts of the page.</summary>
    private static string Instants(ChartScale scale, Series line) => string.Join(' ', line.Samples.Select(sample => (long)(sample.At - scale.From).TotalMilliseconds));

    /// <summary>A sample between two gaps has no line to anything, and becomes a dot.</summary>
    private static string Dotted(string path) => string.Join('M', path.Split('M').Select(piece => piece.Length == 0 || piece.Contains('L', StringComparison.Ordinal) ? piece : piece + "h1"));

    private static string ValuesOf(Series line) => string.Join('|', line.Samples.Select(sample => line.Format(sample.Value)));

    /// <summary>Centred on its instant, and yet never beyond an edge.</summary>
    private static string Place(ChartScale scale, DateTimeOffset at)
    {
        var percent = ChartScale.Figure(scale.X(at) / Width * 100);
        return $"left:{percent}%;transform:translateX(-{percent}%)";
    }
}
