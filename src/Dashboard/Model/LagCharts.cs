namespace Quorate.Dashboard.Model;

/// <summary>The charts of a topic, a stream or a group.</summary>
/// <param name="subject">The label of the page's object. A topic has a line for each group, and a group has one for each topic.</param>
/// <param name="isStream">Redis reports no rates, so a stream has a chart of its length instead.</param>
internal sealed class LagCharts(string subject, bool isStream = false) : LiveSeries(subject == Source ? Reader : Source)
{
    public const string Source = "source";
    public const string Reader = "reader";

    private const string Writes = "quorate_system_write_rate";
    private const string Reads = "quorate_system_read_rate";
    private const string Depth = "quorate_system_depth";
    private const string Lag = "quorate_system_lag";
    private const string TimeLag = "quorate_system_lag_seconds";

    public static string[] MetricsOf(string subject, bool isStream = false) => (subject, isStream) switch
    {
        (_, true) => [Depth, Lag, TimeLag],
        (Source, _) => [Writes, Reads, Lag, TimeLag],
        _ => [Reads, Lag, TimeLag],
    };

    /// <summary>A lag that is unknown leaves a gap.</summary>
    /// <param name="own">The write rate of a topic, or the length of a stream.</param>
    public void Add(double? own, IEnumerable<SystemLag> rows, DateTimeOffset now)
    {
        Advance(now);
        Set(isStream ? Depth : Writes, "", own);
        foreach (var row in rows.Where(row => row.State != SystemStates.Unknown))
        {
            var name = subject == Source ? row.Name : row.Reads;
            Set(Reads, name, row.ReadsPerSecond);
            Set(Lag, name, row.Behind);
            Set(TimeLag, name, row.TimeLag.Measured);
        }
    }

    /// <summary>Only the groups or topics with the highest lag are drawn. Each has the same colour in all charts.</summary>
    /// <returns>The charts by id, and the number of groups or topics that they leave out.</returns>
    public ((string Id, IReadOnlyList<Series> Lines)[] Charts, int Omitted) Draw(Text text)
    {
        var all = NamesOf(Lag);
        var names = all.Take(ArchiveLines.MaxLines - 1).Order(StringComparer.Ordinal).ToList();
        (string Id, IReadOnlyList<Series> Lines) own = isStream
            ? ("length", Line(Depth, "", text["Stream.Entries"], "hue-0", value => Format.Number(value)))
            : ("rates", [.. Line(Writes, "", text["Topic.Writes"], "hue-0", Format.PerSecond), .. Each(Reads, Format.PerSecond)]);
        (string Id, IReadOnlyList<Series> Lines)[] lags =
            [("lag", [.. Each(Lag, value => Format.Number(value))]), ("time", [.. Each(TimeLag, text.Seconds)])];
        return ([own, .. lags.Where(chart => chart.Lines.Count > 0)], all.Count - names.Count);

        IEnumerable<Series> Each(string metric, Func<double?, string> format) =>
            names.SelectMany((name, index) => Line(metric, name, Format.Name(name), $"hue-{index + (subject == Source ? 1 : 0)}", format));
    }
}
