using System.Diagnostics.Metrics;
using Quorate.Node.Diagnostics;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Platform.Metrics;

/// <summary>Creates instruments that follow the <see cref="ReplayGate"/>: a metric of the replicated state has no series while its region replays.</summary>
/// <param name="export">If set, it owns the gauges and counters.</param>
internal sealed partial class GatedMeter(
    Meter meter, ClusterClient cluster, RegionSet regions, ILogger<GatedMeter> logger, QuorateMeter? export = null)
{
    private readonly FaultNews _failures = new();

    public string Name => meter.Name;

    public void CreateObservableGauge<T>(string name, Func<T> observe, string? unit = null, string? description = null)
        where T : struct => CreateObservableGauge(name, One(observe), unit, description);

    public void CreateObservableGauge<T>(string name, Func<IEnumerable<Measurement<T>>> observe, string? unit = null, string? description = null)
        where T : struct => Add<T>(new(name, Gated(name, observe), unit, description));

    public void CreateObservableCounter<T>(string name, Func<T> observe, string? unit = null, string? description = null)
        where T : struct => CreateObservableCounter(name, One(observe), unit, description);

    public void CreateObservableCounter<T>(string name, Func<IEnumerable<Measurement<T>>> observe, string? unit = null, string? description = null)
        where T : struct => Add<T>(new(name, Gated(name, observe), unit, description) { IsCounter = true });

    public Histogram<double> CreateHistogram(string name, string unit, string description, InstrumentAdvice<double> advice) =>
        meter.CreateHistogram(name, unit, description, tags: null, advice);

    private static Func<IEnumerable<Measurement<T>>> One<T>(Func<T> observe)
        where T : struct => () => [new Measurement<T>(observe())];

    private static bool IsOf<T>(Measurement<T> measurement, List<string> regionIds)
        where T : struct => measurement.Tags.ToArray().Any(tag => tag is { Key: "region" or "from" or "to", Value: string id } && regionIds.Contains(id));

    private void Add<T>(ObservedMetric<T> metric)
        where T : struct
    {
        if (export is null)
        {
            metric.AddTo(meter);
        }
        else
        {
            export.Add(metric);
        }
    }

    private Func<IEnumerable<Measurement<T>>> Gated<T>(string name, Func<IEnumerable<Measurement<T>>> observe)
        where T : struct
    {
        var read = ReplayGate.MetricNeedsMirror(name) ? () => Read(observe) : observe;
        if (Name == SeriesSampler.MeterName)
        {
            return () => Logged(name, read);
        }

        return () => Logged(name, () => EstimateMeasurements.Exported(read()));
    }

    /// <summary>The scrape, the OTLP export and the sampler all skip a metric that throws, without a message.</summary>
    private List<Measurement<T>> Logged<T>(string name, Func<IEnumerable<Measurement<T>>> read)
        where T : struct
    {
        try
        {
            return [.. read()];
        }
        catch (Exception error) when (error is not ObjectDisposedException)
        {
            if (_failures.IsNews(name))
            {
                MetricFailed(logger, name, error);
            }

            throw;
        }
    }

    private List<Measurement<T>> Read<T>(Func<IEnumerable<Measurement<T>>> observe)
        where T : struct
    {
        // The metrics of replication also report on the other regions of the process.
        var replaying = regions.Served.Where(region => region.Cluster.IsReplaying).Select(region => region.Id).ToList();
        List<Measurement<T>> read = cluster.IsReplaying ? [] : [.. observe().Where(each => replaying.Count == 0 || !IsOf(each, replaying))];

        // The mirror can be discarded during the read.
        return cluster.IsReplaying ? [] : read;
    }

    [LoggerMessage(
        3403, LogLevel.Error, "The metric {Metric} cannot be read. Exports and the history lack it meanwhile.")]
    private static partial void MetricFailed(ILogger logger, string metric, Exception error);
}
