using System.Globalization;

namespace Quorate.Dashboard.Model;

/// <param name="Value">Null where nothing was measured: the line has a gap there.</param>
public readonly record struct Sample(DateTimeOffset At, double? Value);

/// <summary>One line of a chart.</summary>
/// <param name="Name">The words shown.</param>
/// <param name="Metric">The metric's own name, one click away.</param>
/// <param name="Tone">CSS class that colours it.</param>
public sealed record Series(string Name, string Metric, string Tone, Func<double?, string> Format, IReadOnlyList<Sample> Samples);

/// <summary>Places samples in a box; time runs right, zero is at the bottom.</summary>
public sealed record ChartScale(DateTimeOffset From, DateTimeOffset To, double Top, double Width, double Height)
{
    /// <summary>The smallest span that a chart shows, so that its first second does not fill the whole width.</summary>
    public static readonly TimeSpan ShortestSpan = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan[] Steps =
    [
        TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(30), TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(2), TimeSpan.FromMinutes(5), TimeSpan.FromMinutes(15),
        TimeSpan.FromHours(1), TimeSpan.FromHours(6), TimeSpan.FromDays(1), TimeSpan.FromDays(2), TimeSpan.FromDays(7), TimeSpan.FromDays(28), TimeSpan.FromDays(91),
    ];

    private static readonly double[] RoundSeconds =
        [60, 120, 240, 600, 1200, 1800, 3600, 7200, 21_600, 43_200, 86_400, 172_800, 691_200];

    /// <param name="least">The least that the axis reaches.</param>
    /// <param name="shortest">The least time that it spans; null: <see cref="ShortestSpan"/>.</param>
    /// <returns>Null when there is nothing to draw.</returns>
    public static ChartScale? For(IEnumerable<Series> series, double width, double height, double least = 0, TimeSpan? shortest = null)
    {
        var samples = series.SelectMany(line => line.Samples).ToList();
        var drawn = samples.Where(IsDrawn).ToList();
        if (drawn.Count == 0)
        {
            return null;
        }

        // Gaps count for the span of time, so that charts over the same samples share one axis.
        var to = samples.Max(sample => sample.At);
        var first = samples.Min(sample => sample.At);
        var span = shortest ?? ShortestSpan;
        var from = to - first < span ? to - span : first;
        var highest = Math.Max(least, drawn.Max(sample => sample.Value!.Value));
        return new ChartScale(from, to, TopFor(highest, series.First().Format), width, height);
    }

    /// <summary>The end of an axis whose labels are round in their unit: no half node, and no "1 h 23 min".</summary>
    private static double TopFor(double highest, Func<double?, string> format)
    {
        var top = RoundUp(highest);
        if (format(1) == "1")
        {
            return top < 1 ? top : EvenTop(Math.Max(1, highest));
        }

        // A duration is measured in seconds or in milliseconds.
        var tops = RoundSeconds.Concat(RoundSeconds.Select(seconds => seconds * 1000)).Where(each => each >= highest).Order();
        return tops.Prepend(top).FirstOrDefault(each => HasOneUnit(each) && HasOneUnit(each / 2), top);

        bool HasOneUnit(double value) => format(value).Split(Format.Space).Length <= 2;
    }

    private static double EvenTop(double highest)
    {
        var power = Math.Pow(10, Math.Floor(Math.Log10(highest)));
        return new[] { 1, 2, 3, 4, 5, 6, 8, 10 }.Select(step => step * power)
            .First(top => top >= highest && top % 2 == 0);
    }

    public double X(DateTimeOffset at) => (at - From) / (To - From) * Width;

    public double Y(double value) => Height - (Math.Clamp(value / Top, 0, 1) * Height);

    /// <summary>SVG path data; a gap in the samples is a gap in the line.</summary>
    public string Path(IReadOnlyList<Sample> samples)
    {
        var path = new System.Text.StringBuilder();
        var pen = 'M';
        foreach (var sample in SampleGaps.Interrupted(samples))
        {
            if (!IsDrawn(sample))
            {
                pen = 'M';
                continue;
            }

            path.Append(pen).Append(Figure(X(sample.At))).Append(' ').Append(Figure(Y(sample.Value!.Value)));
            pen = 'L';
        }

        return path.ToString();
    }

    /// <summary>What lies between the line and zero, piece by piece.</summary>
    public string Area(IReadOnlyList<Sample> samples)
    {
        var area = new System.Text.StringBuilder();
        var (first, last) = (0.0, 0.0);
        var isOpen = false;
        foreach (var sample in SampleGaps.Interrupted(samples))
        {
            if (IsDrawn(sample))
            {
                last = X(sample.At);
                first = isOpen ? first : last;
                area.Append(isOpen ? 'L' : 'M').Append(Figure(last)).Append(' ').Append(Figure(Y(sample.Value!.Value)));
            }
            else if (isOpen)
            {
                Close();
            }

            isOpen = IsDrawn(sample);
        }

        if (isOpen)
        {
            Close();
        }

        return area.ToString();

        void Close() => area.Append('V').Append(Figure(Height)).Append('H').Append(Figure(first)).Append('Z');
    }

    /// <summary>Round times to write beneath, at most five.</summary>
    public IEnumerable<DateTimeOffset> Times()
    {
        var step = Steps.First(step => (To - From) / step <= 5 || step == Steps[^1]).Ticks;
        for (var at = (From.UtcTicks / step + 1) * step; at <= To.UtcTicks; at += step)
        {
            yield return new DateTimeOffset(at, TimeSpan.Zero);
        }
    }

    /// <summary>As SVG wants it, whatever the culture: <c>12.5</c>.</summary>
    public static string Figure(double value) => value.ToString("0.##", CultureInfo.InvariantCulture);

    /// <summary>The next of 1, 2, 5 × 10ⁿ, so that the axis ends on a round figure and does not move with every sample.</summary>
    public static double RoundUp(double value)
    {
        if (value <= 0)
        {
            return 1;
        }

        var power = Math.Pow(10, Math.Floor(Math.Log10(value)));
        return new[] { 1, 2, 5, 10 }.Select(step => step * power).First(step => step >= value * 0.999999);
    }

    private static bool IsDrawn(Sample sample) => sample.Value is { } value && double.IsFinite(value);
}
