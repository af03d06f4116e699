using System.Diagnostics.Metrics;

namespace Quorate.Gateway.Metrics;

/// <summary>
/// Provides <c>quorate_metrics_dropped_total</c>. The OpenTelemetry SDK merges the series of an instrument that exceed its cardinality limit into one
/// overflow series, and does not report how many there were. So each collection reads the meter's observable instruments once more and counts them.
/// </summary>
internal sealed class SeriesOverflow : IDisposable
{
    /// <summary>The SDK's default cardinality limit, per instrument.</summary>
    public const int MaxSeries = 2000;

    private const string Name = "quorate_metrics_dropped_total";

    private readonly Lock _gate = new();
    private readonly MeterListener _listener = new();
    private readonly Dictionary<Instrument, int> _series = [];
    private long _dropped;

    public SeriesOverflow(Meter meter)
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter == meter && instrument is { IsObservable: true, Name: not Name })
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<int>((instrument, _, _, _) => Count(instrument));
        _listener.SetMeasurementEventCallback<long>((instrument, _, _, _) => Count(instrument));
        _listener.SetMeasurementEventCallback<double>((instrument, _, _, _) => Count(instrument));
        _listener.Start();
        meter.CreateObservableCounter(Name, Collect, description: "Measurements that exceeded the limit on series per metric.");
    }

    /// <summary>A queue has one series for each state of its messages or jobs.</summary>
    public static int LimitOf(Instrument instrument) => instrument.Name switch
    {
        "quorate_queue_messages" => 4 * MaxSeries,
        MetricCatalog.Jobs => MetricCatalog.StatesOfJobs.Length * MaxSeries,
        _ => MaxSeries,
    };

    public void Dispose() => _listener.Dispose();

    private long Collect()
    {
        lock (_gate)
        {
            _series.Clear();
            try
            {
                _listener.RecordObservableInstruments();
            }
            catch (AggregateException)
            {
                // An instrument that fails has no series in this collection. The others have been read.
            }

            return _dropped += _series.Sum(each => Math.Max(0, each.Value - LimitOf(each.Key)));
        }
    }

    private void Count(Instrument instrument) => _series[instrument] = _series.GetValueOrDefault(instrument) + 1;
}
