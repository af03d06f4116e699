using System.Buffers;
using System.Diagnostics.Metrics;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Platform.Metrics;

internal readonly record struct SeriesSample(SeriesSelector Series, double Value)
{
    /// <summary>Whether the value is only a lower bound, or unknown. See <see cref="Estimate"/>.</summary>
    public bool IsAtLeast { get; init; }
}

/// <summary>Reads a region's instruments once a second, counters as rates, for the archive and the alert rules.</summary>
internal sealed class SeriesSampler : BackgroundService
{
    public const string MeterName = "Sampled";

    private const int MirrorDelaySeconds = 2;

    private readonly Meter _meter = new(MeterName);
    private readonly MeterListener _listener = new();
    private readonly ArrayBufferWriter<char> _key = new();
    private readonly IServiceProvider _services;
    private readonly GatewayId _gateway;
    private readonly TimeProvider _time;
    private readonly Lazy<(MetricCatalog Catalog, Dictionary<string, ObjectMetric> PerObject)> _instruments;
    private readonly Dictionary<string, SampledSeries> _known = [];
    private SampledSeries? _previous;
    private long _round;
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

    public DateTimeOffset Now => _time.GetUtcNow();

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
        _previous = null;
        _round++;
        try
        {
            _listener.RecordObservableInstruments();
        }
        catch (AggregateException)
        {
            // As in a scrape: an instrument that fails leaves a gap, and the others have been read.
        }

        var tracked = new List<SeriesSample>(_taken);
        tracked.RemoveAll(sample => sample.IsAtLeast);
        foreach (var selector in rules.Where(each => perObject.ContainsKey(each.Name) && !IsWithheld(each))
            .DistinctBy(each => each.Text))
        {
            foreach (var measurement in perObject[selector.Name].Select(selector).Where(each => selector.Matches(each.Tags)))
            {
                Take(selector.Name, measurement.Value, measurement.Tags);
            }
        }

        foreach (var (key, series) in _known)
        {
            if (series.Round != _round)
            {
                series.Next = null;
                _known.Remove(key);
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
        var logger = _services.GetRequiredService<ILogger<GatedMeter>>();
        var meter = new GatedMeter(_meter, Cluster, _services.GetRequiredService<RegionSet>(), logger);
        features.ForEach(feature => feature.Register(meter));
        var perObject = features.OfType<IObjectInstruments>().SelectMany(feature => feature.Metrics).ToDictionary(metric => metric.Name);
        return (new MetricCatalog(instruments, perObject), perObject);
    }

    private void Take(string name, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        // Instruments list their series in the same order in each round, so most series need no lookup.
        var labels = EstimateMeasurements.LabelsOf(tags);
        var series = _previous?.Next;
        if (series is null || series.Round != _round - 1 || !series.Is(name, labels))
        {
            series = Find(name, labels);
        }

        if (series.Round == _round)
        {
            return;
        }

        var sample = ObjectMetric.IsCounter(name) ? Math.Max(0, value - series.Value) / _seconds : value;
        series.Value = value;
        series.Round = _round;
        _previous?.Next = series;
        _previous = series;
        if (double.IsFinite(sample))
        {
            _taken.Add(new SeriesSample(series.Selector, sample) { IsAtLeast = EstimateMeasurements.IsBound(tags) });
        }
    }

    private SampledSeries Find(string name, ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        _key.ResetWrittenCount();
        _key.Write(name.AsSpan());
        foreach (var label in labels)
        {
            _key.Write("\n".AsSpan());
            _key.Write((label.Value as string ?? $"{label.Value}").AsSpan());
        }

        var known = _known.GetAlternateLookup<ReadOnlySpan<char>>();
        if (!known.TryGetValue(_key.WrittenSpan, out var series))
        {
            series = new(SeriesOf(name, labels), [.. labels]);
            known[_key.WrittenSpan] = series;
            if (ObjectMetric.IsCounter(name) && WasJustCreated(series.Selector))
            {
                series.Value = 0;
            }
        }

        return series;
    }

    /// <summary>The first reading of any other counter includes events of an unknown time.</summary>
    private bool WasJustCreated(SeriesSelector series)
    {
        var createdAt = _instruments.Value.PerObject.GetValueOrDefault(series.Name)?.CreatedAtMs?.Invoke(series);
        var previousRound = _time.GetUtcNow().AddSeconds(-_seconds - MirrorDelaySeconds);
        return createdAt >= previousRound.ToUnixTimeMilliseconds();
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
