namespace Quorate.Dashboard.Model;

/// <summary>The last 15 minutes of a topic or a group. The lines begin with the archive's data, and grow with each reading.</summary>
/// <param name="subject">The label of the page's object. A topic has a line for each group, and a group has one for each topic.</param>
internal sealed class LagCharts(string subject)
{
    public const string Source = "source";
    public const string Reader = "reader";
    public const int Steps = 180;

    private const string Writes = "quorate_system_write_rate";
    private const string Reads = "quorate_system_read_rate";
    private const string Lag = "quorate_system_lag";
    private const string TimeLag = "quorate_system_lag_seconds";
    private const int StepSeconds = 5;

    /// <summary>A value lasts this many steps, because the archive and a slow broker give fewer than one for each step.</summary>
    private const int HeldSteps = 3;

    public static readonly TimeSpan Span = TimeSpan.FromSeconds(Steps * StepSeconds);

    private readonly Dictionary<(string Metric, string Name), Dictionary<long, double>> _lines = [];
    private long _last;

    public static string[] MetricsOf(string subject) => subject == Source ? [Writes, Reads, Lag, TimeLag] : [Reads, Lag, TimeLag];

    public void Seed(string metric, SeriesView archived)
    {
        var values =
            from line in archived.Lines
            from point in line.Points
            from later in Enumerable.Range(0, (int)Math.Clamp(archived.StepSeconds / StepSeconds, 1, Steps))
            select (Name: line.Labels.GetValueOrDefault(subject == Source ? Reader : Source, ""), Step: StepOf(point.At) + later, point.Last);
        foreach (var (name, step, value) in values)
        {
            LineOf(metric, name).TryAdd(step, value);
        }
    }

    /// <summary>A lag that is unknown leaves a gap.</summary>
    public void Add(double? writes, IEnumerable<SystemLag> rows, DateTimeOffset now)
    {
        _last = StepOf(now);
        foreach (var line in _lines.Values.Where(line => ValueAt(line, _last) is not null))
        {
            line[_last] = double.NaN;
        }

        Set(Writes, "", writes);
        foreach (var row in rows.Where(row => row.State != SystemStates.Unknown))
        {
            var name = subject == Source ? row.Name : row.Reads;
            Set(Reads, name, row.ReadsPerSecond);
            Set(Lag, name, row.Behind);
            Set(TimeLag, name, row.BehindSeconds);
        }

        foreach (var (key, line) in _lines)
        {
            line.Keys.Where(step => step <= _last - Steps).ToList().ForEach(step => line.Remove(step));
            if (line.Count == 0)
            {
                _lines.Remove(key);
            }
        }
    }

    /// <summary>Only the groups or topics with the highest lag are drawn. Each has the same colour in all charts.</summary>
    /// <returns>The charts by id, and the number of groups or topics that they leave out.</returns>
    public ((string Id, IReadOnlyList<Series> Lines)[] Charts, int Omitted) Draw(Text text)
    {
        var all = _lines.Where(line => line.Key.Metric == Lag).OrderByDescending(line => line.Value.Values.DefaultIfEmpty().Max()).ToList();
        var names = all.Take(ArchiveLines.MaxLines - 1).Select(line => line.Key.Name).Order(StringComparer.Ordinal).ToList();
        var first = Math.Clamp(_lines.Values.SelectMany(line => line.Keys).DefaultIfEmpty(_last).Min(), _last - Steps + 1, _last);
        (string Id, IReadOnlyList<Series> Lines)[] charts =
        [
            ("rates", [.. Line(Writes, "", text["Topic.Writes"], "hue-0", Format.PerSecond), .. Each(Reads, Format.PerSecond)]),
            ("lag", [.. Each(Lag, value => Format.Number(value))]),
            ("time", [.. Each(TimeLag, text.Seconds)]),
        ];
        return ([.. charts.Where(chart => chart.Id == "rates" || chart.Lines.Count > 0)], all.Count - names.Count);

        IEnumerable<Series> Each(string metric, Func<double?, string> format) =>
            names.SelectMany((name, index) => Line(metric, name, Format.Name(name), $"hue-{index + (subject == Source ? 1 : 0)}", format));

        Series[] Line(string metric, string name, string title, string tone, Func<double?, string> format) =>
            !_lines.TryGetValue((metric, name), out var values) ? [] :
            [
                new(title, metric, tone, format, [.. Enumerable.Range(0, (int)(_last - first + 1)).Select(index => new Sample(
                    DateTimeOffset.FromUnixTimeSeconds((first + index) * StepSeconds), ValueAt(values, first + index)))]),
            ];
    }

    private static long StepOf(DateTimeOffset time) => time.ToUnixTimeSeconds() / StepSeconds;

    /// <summary>NaN marks a step at which the value was unknown.</summary>
    private static double? ValueAt(Dictionary<long, double> line, long step) =>
        Enumerable.Range(0, HeldSteps).Select(back => line.TryGetValue(step - back, out var value) ? value : (double?)null)
            .FirstOrDefault(value => value is not null) is { } last and not double.NaN ? last : null;

    private Dictionary<long, double> LineOf(string metric, string name) =>
        _lines.TryGetValue((metric, name), out var line) ? line : _lines[(metric, name)] = [];

    private void Set(string metric, string name, double? value)
    {
        if (value is { } known)
        {
            LineOf(metric, name)[_last] = known;
        }
    }
}
