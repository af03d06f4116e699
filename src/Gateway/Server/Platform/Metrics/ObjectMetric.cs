using System.Diagnostics.Metrics;

namespace Quorate.Server.Platform.Metrics;

/// <summary>
/// A metric with series for each queue, lock or consumer group. There can be too many objects to export and archive, so only the tracked ones are.
/// Alert rules have no such limit: they read every object that they select.
/// </summary>
/// <param name="Tracked">Measures the objects whose history is kept.</param>
/// <param name="Select">Measures every object that a selector matches, and possibly others.</param>
internal sealed record ObjectMetric(
    string Name,
    string Description,
    string[] Labels,
    Func<IEnumerable<Measurement<double>>> Tracked,
    Func<SeriesSelector, IEnumerable<Measurement<double>>> Select)
{
    private const int ScanStep = 1000;

    /// <summary>Measures the objects for <c>/metrics</c>, if these are not the tracked ones.</summary>
    public Func<IEnumerable<Measurement<double>>>? Exported { get; init; }

    /// <summary>False if only rules and the archive use the metric.</summary>
    public bool IsExported { get; init; } = true;

    /// <summary>When the object of a series was created, in Unix milliseconds. Its counters were 0 then.</summary>
    public Func<SeriesSelector, long?>? CreatedAtMs { get; init; }

    public static bool IsCounter(string name) => name.EndsWith("_total", StringComparison.Ordinal);

    /// <summary>Reads a whole table in steps, so that the mirror can apply entries in between.</summary>
    /// <param name="after">Reads the objects after a name, in name order.</param>
    public static IEnumerable<T> Scan<T>(ClusterClient cluster, Func<ClusterState, string?, IEnumerable<T>> after, Func<T, string> nameOf)
    {
        List<T> step = [];
        do
        {
            var last = step.Count > 0 ? nameOf(step[^1]) : null;
            step = cluster.Peek(state => after(state, last).Take(ScanStep).ToList());
            foreach (var item in step)
            {
                yield return item;
            }
        }
        while (step.Count == ScanStep);
    }

    public void Register(GatedMeter meter)
    {
        var isSampled = meter.Name == SeriesSampler.MeterName;
        if (!isSampled && !IsExported)
        {
            return;
        }

        var read = isSampled ? Tracked : Exported ?? Tracked;
        if (IsCounter(Name))
        {
            meter.CreateObservableCounter(Name, read, description: Description);
        }
        else
        {
            meter.CreateObservableGauge(Name, read, description: Description);
        }
    }
}

/// <summary>The instruments of a feature that has per-object metrics.</summary>
internal interface IObjectInstruments : IInstruments
{
    IEnumerable<ObjectMetric> Metrics { get; }
}
