using System.Buffers;
using System.Diagnostics.Metrics;
using Quorate.Gateway.Hosting;

namespace Quorate.Gateway.Metrics;

internal readonly record struct SeriesSample(SeriesSelector Series, double Value)
{
    /// <summary>Whether the value is only a lower bound, or unknown. See <see cref="Estimate"/>.</summary>
    public bool IsAtLeast { get; init; }
}

/// <summary>Reads a region's instruments once a second, counters as rates, for the archive and the alert rules.</summary>
internal sealed class SeriesSampler : BackgroundService
{
    public const string MeterName = "Sampled";

    private readonly Meter _meter = new(MeterName);
    private readonly MeterListener _listener = new();
    private readonly ArrayBufferWriter<char> _key = new();
    private readonly IServiceProvider _services;
    private readonly GatewayId _gateway;
    private readonly TimeProvider _time;
    private readonly Lazy<(MetricCatalog Catalog, Dictionary<string, ObjectMetric> PerObject)> _instruments;
    private Dictionary<string, SeriesSample> _read = [];
    private Dictionary<string, SeriesSample> _before = [];
    private List<SeriesSample> _taken = [];
    private double _seconds;

    /// <param name="services">Provides the instruments on first use, because some of them depend on users of the samples.</param>
    public SeriesSampler(IServiceProvider services, GatewayId gateway, TimeProvider time) =>
        (_services, _gateway, _time, _instruments) = (services, gateway, time, new(RegisterInstruments));

    /// <summary>Raised before the instruments are read.</summary>
    public event Action? Sampling;

    /// <summary>Raised with <see cref="Tracked"/>.</summary>
    public event Action<IReadOnlyList<SeriesSample>>? Sampled;

    /// <summary>The series whose history is kept. Empty until the first second has passed.</summary>
    public IReadOnlyList<SeriesSample> Tracked { get; private set; } = [];

    /// <summary>The tracked series, and every other series that a rule selects. Only these include bounds.</summary>
    public IReadOnlyList<SeriesSample> Latest { get; private set; } = [];

    public MetricCatalog Catalog => _instruments.Value.Catalog;

    public IEnumerable<string> Names => Catalog.All.Select(metric => metric.Name);

    private ClusterClient Cluster => _services.GetRequiredService<ClusterClient>();

    public bool IsPerObject(string metric) => _instruments.Value.PerObject.ContainsKey(metric);

    /// <summary>
    /// All current series of a selector, tracked or not. The value of a bound is NaN, and so is that of a counter that
    /// is not sampled, which has no rate.
    /// </summary>
    public IEnumerable<SeriesSample> Current(SeriesSelector selector)
    {
        var sampled = Latest.Where(sample => selector.Matches(sample.Series)).Select(WithoutBound);
        if (!_instruments.Value.PerObject.TryGetValue(selector.Name, out var metric) || IsWithheld(selector))
        {
            return sampled;
        }

        var measured = metric.Select(selector).Where(each => selector.Matches(each.Tags))
            .Select(each => new SeriesSample(SeriesOf(metric.Name, each.Tags), each.Value)
            {
                IsAtLeast = EstimateMeasurements.IsBound(each.Tags),
            })
            .Select(WithoutBound);
        return ObjectMetric.IsCounter(metric.Name)
            ? sampled.UnionBy(measured.Select(sample => sample with { Value = double.NaN }), sample => sample.Series.Text)
            : measured;

        static SeriesSample WithoutBound(SeriesSample sample) =>
            sample.IsAtLeast ? sample with { Value = double.NaN } : sample;
    }

    public override void Dispose()
    {
        base.Dispose();
        _listener.Dispose();
        _meter.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        _ = _instruments.Value;
        var faults = _services.GetRequiredService<MonitoringFaults>();
        var (demand, pinned) = (_services.GetRequiredService<ISeriesDemand>(), _services.GetRequiredService<PinnedObjects>());
        await foreach (var seconds in _time.EachSecondAsync(stoppingToken))
        {
            faults.Guard("series", () => Sample(seconds, demand, pinned));
        }
    }

    private void Sample(double seconds, ISeriesDemand demand, PinnedObjects pinned)
    {
        Sampling?.Invoke();
        var perObject = _instruments.Value.PerObject;
        var rules = demand.OfRules();
        pinned.Set(rules.Concat(demand.OfProblems()));
        _seconds = seconds;
        _taken = new(_taken.Count);

        // A new dictionary would be a large object, and those cause full collections.
        var spare = _before;
        spare.Clear();
        _before = _read;
        _read = spare;
        try
        {
            _listener.RecordObservableInstruments();
        }
        catch (AggregateException)
        {
            // As in a scrape: an instrument that fails leaves a gap, and the others have been read.
        }

        var tracked = _taken.FindAll(sample => !sample.IsAtLeast);
        foreach (var selector in rules.Where(each => perObject.ContainsKey(each.Name) && !IsWithheld(each))
            .DistinctBy(each => each.Text))
        {
            foreach (var measurement in perObject[selector.Name].Select(selector).Where(each => selector.Matches(each.Tags)))
            {
                Take(selector.Name, measurement.Value, measurement.Tags);
            }
        }

        (Tracked, Latest) = (tracked, _taken);
        Sampled?.Invoke(tracked);
    }

    private bool IsWithheld(SeriesSelector selector) => Cluster.IsReplaying && ReplayGate.MetricNeedsMirror(selector.Name);

    private (MetricCatalog, Dictionary<string, ObjectMetric>) RegisterInstruments()
    {
        var instruments = new List<Instrument>();
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter == _meter && instrument.IsObservable)
            {
                instruments.Add(instrument);
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<int>((instrument, value, tags, _) => Take(instrument.Name, value, tags));
        _listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Take(instrument.Name, value, tags));
        _listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Take(instrument.Name, value, tags));
        _listener.Start();
        var features = _services.GetServices<IInstruments>().ToList();
        features.ForEach(feature => feature.Register(new GatedMeter(_meter, Cluster, _services.GetRequiredService<RegionSet>())));
        var perObject = features.OfType<IObjectInstruments>().SelectMany(feature => feature.Metrics).ToDictionary(metric => metric.Name);
        return (new MetricCatalog(instruments, perObject), perObject);
    }

    private void Take(string name, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        // A known series reuses its key, which spares several strings for each sample.
        _key.ResetWrittenCount();
        _key.Write(name.AsSpan());
        foreach (var tag in EstimateMeasurements.LabelsOf(tags))
        {
            _key.Write("\n".AsSpan());
            _key.Write((tag.Value as string ?? $"{tag.Value}").AsSpan());
        }

        var known = _before.GetAlternateLookup<ReadOnlySpan<char>>();
        var isKnown = known.TryGetValue(_key.WrittenSpan, out var key, out var before);
        key ??= new string(_key.WrittenSpan);
        var series = isKnown ? before.Series : SeriesOf(name, tags);
        var sample = !ObjectMetric.IsCounter(name) ? value : isKnown ? Math.Max(0, value - before.Value) / _seconds : double.NaN;
        if (_read.TryAdd(key, new SeriesSample(series, value)) && double.IsFinite(sample))
        {
            _taken.Add(new SeriesSample(series, sample) { IsAtLeast = EstimateMeasurements.IsBound(tags) });
        }
    }

    private SeriesSelector SeriesOf(string name, ReadOnlySpan<KeyValuePair<string, object?>> measured)
    {
        List<KeyValuePair<string, object?>> tags = [.. EstimateMeasurements.LabelsOf(measured)];
        if (MetricCatalog.IsPerGateway(name))
        {
            tags.Add(new(MetricCatalog.GatewayLabel, _gateway.Value));
        }

        return new SeriesSelector(name, tags.Select(tag => KeyValuePair.Create(tag.Key, $"{tag.Value}")));
    }
}
