namespace Quorate.Dashboard.Model;

/// <summary>What the archive answers, as lines of a chart.</summary>
public static class ArchiveLines
{
    /// <summary>More cannot be told apart; those with the highest peaks are drawn.</summary>
    public const int MaxLines = 6;

    /// <summary>A busy gateway skips samples. A line continues where it has one within this time on both sides.</summary>
    private const int MaxSkippedSeconds = 3;

    /// <summary>The last seconds have not reached the archive yet, which is no gap.</summary>
    private static readonly TimeSpan UnderWay = TimeSpan.FromSeconds(15);

    /// <summary>The endings of the metrics whose worst value is their lowest.</summary>
    private static readonly string[] MustNotDrop =
    [
        "_up", "_fault_tolerance", "_has_quorum", "_has_leader", "_voting", "_voting_weight", "_free_bytes",
        "_remaining_seconds", "_hit_ratio", "_workers", "_replicas",
    ];

    /// <summary>
    /// Every line has every step of the range, so that what was not measured is a gap. A point is the worst value of
    /// its step, because a mean would hide peaks in a long range.
    /// </summary>
    /// <param name="before">The same range a day earlier; null: it is not compared.</param>
    public static IReadOnlyList<Series> Of(string name, SeriesView view, SeriesView? before, Text text) =>
        Of(name, view, before, ShowsMinimum(name), text);

    internal static bool ShowsMinimum(string metric) =>
        Array.Exists(MustNotDrop, ending => metric.EndsWith(ending, StringComparison.Ordinal));

    /// <summary>Says what the points of the lines are.</summary>
    internal static string Caption(bool showsMinimum, long stepSeconds, Text text) =>
        text[showsMinimum ? "Chart.Minima" : "Chart.Maxima", text.Duration(TimeSpan.FromSeconds(stepSeconds))];

    internal static IReadOnlyList<Series> Of(
        string name, SeriesView view, SeriesView? before, bool showsMinimum, Text text)
    {
        Func<double?, string> format = name.Split('_')[^1] switch
        {
            "seconds" => value => text.Milliseconds(value * 1000),
            "bytes" => value => Format.Bytes((long?)value),
            "total" or "second" => Format.PerSecond,
            "ratio" => Format.Percent,
            _ => value => Format.Number(value),
        };
        var step = Math.Max(view.StepSeconds, before?.StepSeconds ?? 0);
        var newest = view.Lines.SelectMany(line => line.Points).Max(point => (DateTimeOffset?)point.At);
        var (first, last) = (view.From.ToUnixTimeSeconds() / step, (view.To - newest?.AddSeconds(step) < UnderWay ? newest!.Value : view.To.AddSeconds(-1)).ToUnixTimeSeconds() / step);
        var shown = view.Lines.OrderByDescending(line => line.Points.Max(point => (double?)point.Max)).Take(MaxLines).OrderBy(line => line.Name, StringComparer.Ordinal).ToList();
        return
        [
            .. shown.Select((line, i) => Draw(line, NameOf(line), $"hue-{i}", days: 0)),
            .. shown.SelectMany((line, i) => before?.Lines.Where(earlier => earlier.Name == line.Name).Select(earlier => Draw(earlier, text["Past.DayBefore", NameOf(line)], $"hue-{i} before", days: 1)) ?? []),
        ];

        string NameOf(SeriesLine line) => Legend(line.Labels.Where(label => IsShown(label.Key, label.Value)).ToDictionary(), text);

        bool IsShown(string label, string value) =>
            shown.Count == 1 ? label != "gateway" : shown.Exists(other => other.Labels.GetValueOrDefault(label) != value);

        Series Draw(SeriesLine line, string words, string tone, int days)
        {
            var points = line.Points.ToLookup(
                point => point.At.AddDays(days).ToUnixTimeSeconds() / step,
                point => (double?)(showsMinimum ? point.Min : point.Max));
            return new Series(
                words.Length > 0 ? words : text["Past.Value"], line.Name, tone, format,
                [.. Enumerable.Range(0, (int)Math.Max(0, last - first + 1)).Select(i => new Sample(DateTimeOffset.FromUnixTimeSeconds((first + i) * step), ValueAt(first + i)))]);

            double? Worst(long at) => showsMinimum ? points[at].Min() : points[at].Max();

            double? ValueAt(long at) => Worst(at) ?? (IsSkipped(at) ? Nearest(at, -1) : null);

            bool IsSkipped(long at) => Nearest(at, -1) is not null && Nearest(at, 1) is not null;

            double? Nearest(long at, int direction) => Enumerable.Range(1, (int)(MaxSkippedSeconds / step))
                .Select(distance => Worst(at + (direction * distance))).FirstOrDefault(value => value is not null);
        }
    }

    /// <summary>Describes a line by its labels, such as "billing reading orders in events".</summary>
    internal static string Legend(Dictionary<string, string> labels, Text text)
    {
        labels.Remove("system", out var system);
        string?[] pairs = [Pair("reader", "source", "Legend.Reading"), Pair("from", "to", "Legend.Link")];
        var words = string.Join(" · ", pairs.OfType<string>().Concat(labels.Select(label => WordOf(label.Key, label.Value, text))));
        return system is null || words == "" ? Format.Name(system ?? "") + words : text["Legend.In", words, system];

        string? Pair(string first, string second, string key)
        {
            if (!labels.TryGetValue(first, out var left) || !labels.Remove(second, out var right))
            {
                return null;
            }

            labels.Remove(first);
            return text[key, left, right];
        }
    }

    /// <summary>The values of some labels are the gateway's identifiers. The others are names that users chose.</summary>
    private static string WordOf(string label, string value, Text text) => (label, value) switch
    {
        ("state", "in_flight" or "inflight") => text["Queue.InFlight"],
        ("state", MessageStates.Dead) => text["Queue.Dead"],
        ("state", _) => text.Word("JobState", value).Replace('_', ' '),
        ("kind", _) => text.Word("RowProblem", value).Replace('_', ' '),
        ("status" or "strategy" or "layer" or "type" or "operation" or "severity", _) => value.Replace('_', ' '),
        _ => Format.Name(value),
    };
}
