using System.Diagnostics.Metrics;
using Quorate.Gateway.Hosting;

namespace Quorate.Gateway.Metrics;

internal readonly record struct SeriesSample(SeriesSelector Series, double Value);

/// <summary>Reads a region's instruments once a second, counters as rates: the archive and the rules of alerts have the names of <c>/metrics</c>.</summary>
/// <param name="services">Has the instruments, some of which depend on who uses the samples.</param>
internal sealed class SeriesSampler(IServiceProvider services, GatewayId gateway, TimeProvider time) : BackgroundService
{
    /// <summary>What each gateway measures of itself; everything else all of them see alike.</summary>
    private static readonly string[] OfGateway = ["quorate_reads_", "quorate_pending_", "quorate_write_", "quorate_cache_", "quorate_redis_", "quorate_sync_sent_", "quorate_system_commands_"];

    private Dictionary<string, SeriesSample> _read = [];
    private Dictionary<string, SeriesSample> _before = [];
    private List<SeriesSample> _taken = [];
    private double _seconds;

    public event Action<IReadOnlyList<SeriesSample>>? Sampled;

    /// <summary>Empty until the first second has passed.</summary>
    public IReadOnlyList<SeriesSample> Latest { get; private set; } = [];

    /// <summary>Of the metrics that are sampled.</summary>
    public IReadOnlyList<string> Names { get; private set; } = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var meter = new Meter("Sampled");
        using var listener = new MeterListener();
        var names = new List<string>();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == meter && instrument.IsObservable)
            {
                names.Add(instrument.Name);
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<int>((instrument, value, tags, _) => Take(instrument.Name, value, tags));
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Take(instrument.Name, value, tags));
        listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Take(instrument.Name, value, tags));
        listener.Start();
        foreach (var feature in services.GetServices<IInstruments>())
        {
            feature.Register(meter);
        }

        Names = names;
        await foreach (var seconds in time.EachSecondAsync(stoppingToken))
        {
            (_seconds, _before, _read, _taken) = (seconds, _read, new(_read.Count), new(_taken.Count));
            try
            {
                listener.RecordObservableInstruments();
            }
            catch (AggregateException)
            {
                // As in a scrape: an instrument that fails leaves a gap, and the others have been read.
            }

            Latest = _taken;
            Sampled?.Invoke(_taken);
        }
    }

    private void Take(string name, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        var key = name;
        foreach (var tag in tags)
        {
            key = $"{key}\n{tag.Value}";
        }

        var isKnown = _before.TryGetValue(key, out var before);
        var series = isKnown ? before.Series : SeriesOf(name, [.. tags]);
        _read[key] = new SeriesSample(series, value);
        var sample = !name.EndsWith("_total", StringComparison.Ordinal) ? value : isKnown ? Math.Max(0, value - before.Value) / _seconds : double.NaN;
        if (double.IsFinite(sample))
        {
            _taken.Add(new SeriesSample(series, sample));
        }
    }

    private SeriesSelector SeriesOf(string name, List<KeyValuePair<string, object?>> tags)
    {
        if (Array.Exists(OfGateway, start => name.StartsWith(start, StringComparison.Ordinal)))
        {
            tags.Add(new("gateway", gateway.Value));
        }

        return new SeriesSelector(name, tags.Select(tag => KeyValuePair.Create(tag.Key, $"{tag.Value}")));
    }
}
