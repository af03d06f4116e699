using System.Diagnostics.Metrics;
using System.Text;

namespace Quorate.Server.Platform.Metrics;

/// <summary>A gauge or counter whose series are read for each export.</summary>
internal interface IObservedMetric : IDisposable
{
    /// <summary>The measurements that have exceeded the limit, in all exports so far.</summary>
    long Dropped { get; }

    /// <summary>Reads the series, and appends their family to a scrape.</summary>
    void Write(StringBuilder scrape, bool isOpenMetrics);

    /// <summary>Reads the series for the SDK's current collection.</summary>
    /// <param name="renews">Whether to replace the instrument if former series have used up its limit.</param>
    void Prepare(bool renews);
}

internal sealed record ObservedMetric<T>(
    string Name, Func<IEnumerable<Measurement<T>>> Observe, string? Unit, string? Description) : IObservedMetric
    where T : struct
{
    private const string Overflow = "otel_metric_overflow=\"true\"";

    private readonly long _createdAt = DateTimeOffset.UtcNow.ToUnixTimeSeconds();

    /// <summary>The labels of each series that the SDK stores for the current instrument.</summary>
    private HashSet<string> _stored = [];
    private IEnumerable<Measurement<T>>? _prepared;
    private Meter? _meter;

    public bool IsCounter { get; init; }

    public long Dropped { get; private set; }

    private int Limit => QuorateMeter.LimitOf(Name);

    public void AddTo(Meter meter)
    {
        if (IsCounter)
        {
            meter.CreateObservableCounter(Name, Take, Unit, Description);
        }
        else
        {
            meter.CreateObservableGauge(Name, Take, Unit, Description);
        }

        IEnumerable<Measurement<T>> Take() => Interlocked.Exchange(ref _prepared, null) ?? Observe();
    }

    /// <summary>An instrument ends only with its meter, so each has a meter of its own.</summary>
    public void Publish(string meterName)
    {
        _meter?.Dispose();
        _meter = new Meter(meterName);
        AddTo(_meter);
    }

    public void Prepare(bool renews)
    {
        var series = Read();
        _prepared = series.Values;
        if (!renews)
        {
            return;
        }

        _stored.UnionWith(series.Keys);
        if (_stored.Count > Math.Max(Limit, series.Count))
        {
            Publish(_meter!.Name);
            _stored = [.. series.Keys];
        }
    }

    public void Write(StringBuilder scrape, bool isOpenMetrics)
    {
        var series = Read();
        if (series.Count == 0)
        {
            return;
        }

        var hasSuffixes = IsCounter && isOpenMetrics;
        var family = hasSuffixes ? Name[..^"_total".Length] : Name;
        scrape.Append($"# TYPE {family} {(IsCounter ? "counter" : "gauge")}\n");
        if (Unit is not null && isOpenMetrics)
        {
            scrape.Append($"# UNIT {family} {family.Split('_')[^1]}\n");
        }

        scrape.Append($"# HELP {family} {Description}\n");
        foreach (var (labels, measurement) in series)
        {
            scrape.Append(Prometheus.Numbers, $"{Name}{{{labels}}} {measurement.Value}\n");
            if (hasSuffixes)
            {
                scrape.Append(Prometheus.Numbers, $"{family}_created{{{labels}}} {_createdAt}\n");
            }
        }
    }

    public void Dispose() => _meter?.Dispose();

    private Dictionary<string, Measurement<T>> Read()
    {
        var series = new Dictionary<string, Measurement<T>>();
        try
        {
            foreach (var measurement in Observe())
            {
                var tags = measurement.Tags.ToArray().OrderBy(tag => tag.Key, StringComparer.Ordinal);
                var labels = string.Join(',', tags.Select(tag => Prometheus.Label(tag.Key, $"{tag.Value}")));
                if (series.Count >= Limit && !series.ContainsKey(labels))
                {
                    labels = Overflow;
                    Dropped++;
                }

                series[labels] = measurement;
            }
        }
        catch (Exception)
        {
            // As in the SDK, a metric that cannot be read must not fail the export of the others. GatedMeter logs it.
        }

        return series;
    }
}
