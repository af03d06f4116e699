using System.Diagnostics.Metrics;
using System.Text;

namespace Quorate.Server.Platform.Metrics;

/// <summary>The instruments of a feature.</summary>
internal interface IInstruments
{
    void Register(GatedMeter meter);
}

/// <summary>The product's own instruments. Names are part of the contract with dashboards and alerts.</summary>
/// <remarks>
/// The OpenTelemetry SDK never frees a cumulative series, so deleted objects would use up each metric's limit. For
/// OTLP, an instrument is therefore replaced when it is full. The SDK's Prometheus exporter would keep each replaced
/// instrument in memory, so a scrape reads the gauges and counters directly.
/// </remarks>
internal sealed class QuorateMeter : IDisposable
{
    public const string Name = "Quorate";

    /// <summary>The SDK's default cardinality limit, per instrument.</summary>
    public const int MaxSeries = 2000;

    private readonly Lock _gate = new();
    private readonly List<IObservedMetric> _metrics = [];
    private readonly ObservedMetric<long> _dropped;
    private readonly bool _isCumulative;

    /// <param name="name"><see cref="Name"/>, or another where several gateways share a process.</param>
    /// <param name="isCumulative">False if the SDK exports deltas. It then frees series by itself.</param>
    public QuorateMeter(string name, bool isCumulative)
    {
        const string Help = "Measurements that exceeded the limit on series per metric.";
        _isCumulative = isCumulative;
        _dropped = new("quorate_metrics_dropped_total", () => [new(Dropped)], Unit: null, Help) { IsCounter = true };
        Meter = new Meter(name);

        // The SDK has no callback before a collection. It observes this instrument first, because it is the oldest.
        Meter.CreateObservableCounter(_dropped.Name, Prepare, description: Help);
    }

    public Meter Meter { get; }

    private long Dropped => _metrics.Sum(metric => metric.Dropped);

    /// <summary>A queue has one series for each state of its messages or jobs.</summary>
    public static int LimitOf(string metric) => metric switch
    {
        "quorate_queue_messages" => 4 * MaxSeries,
        MetricCatalog.Jobs => MetricCatalog.StatesOfJobs.Length * MaxSeries,
        _ => MaxSeries,
    };

    public void Add<T>(ObservedMetric<T> metric)
        where T : struct
    {
        using var alone = _gate.EnterScope();
        metric.Publish(Meter.Name);
        _metrics.Add(metric);
    }

    public string Scrape(bool isOpenMetrics)
    {
        using var alone = _gate.EnterScope();
        var text = new StringBuilder();
        foreach (var metric in _metrics.Append(_dropped))
        {
            metric.Write(text, isOpenMetrics);
        }

        return text.ToString();
    }

    public void Dispose()
    {
        using var alone = _gate.EnterScope();
        Meter.Dispose();
        foreach (var metric in _metrics)
        {
            metric.Dispose();
        }
    }

    private long Prepare()
    {
        using var alone = _gate.EnterScope();
        foreach (var metric in _metrics)
        {
            metric.Prepare(renews: _isCumulative);
        }

        return Dropped;
    }
}

internal static class InstrumentsExtensions
{
    public static IServiceCollection AddInstruments<T>(this IServiceCollection services)
        where T : class, IInstruments => services.AddSingleton<IInstruments, T>();
}
