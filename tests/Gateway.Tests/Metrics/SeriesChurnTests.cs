using System.Diagnostics.Metrics;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Tests.Metrics;

/// <summary>Only existing objects count towards a metric's limit, in a scrape and in the SDK that feeds OTLP.</summary>
public sealed class SeriesChurnTests : IDisposable
{
    private const string Dropped = "quorate_metrics_dropped_total";

    private readonly QuorateMeter _meter = new($"churn-{Guid.NewGuid():N}", isCumulative: true);
    private readonly Collector _collector = new();
    private readonly MeterProvider _sdk;
    private string[] _names = [];

    public SeriesChurnTests()
    {
        _meter.Add<int>(new("broken", () => throw new IOException(), null, "Fails."));
        _meter.Add<int>(new("lag", Measure, null, "A gauge."));
        _meter.Add<int>(new("reads_total", Measure, null, "A counter.") { IsCounter = true });
        _sdk = Sdk.CreateMeterProviderBuilder()
            .AddMeter(_meter.Meter.Name).AddReader(new BaseExportingMetricReader(_collector)).Build();
    }

    public void Dispose()
    {
        _sdk.Dispose();
        _meter.Dispose();
    }

    [Theory]
    [InlineData(700)]
    [InlineData(QuorateMeter.MaxSeries)]
    public void EachExport_HasExactlyTheCurrentNames(int atATime)
    {
        for (var round = 0; round < 7; round++)
        {
            Replace(round, atATime);
            var series = _names.SelectMany(name => new[] { Line("lag", name), Line("reads_total", name) });
            var expected = Sorted(series.Append(Dropped + "{} 0"));

            Assert.Equal(expected, Scrape());
            Assert.Equal(expected, Collect());
        }
    }

    [Fact]
    public void SeriesBeyondTheLimit_AreCountedInEachExport_AndAppearWhenOthersLeave()
    {
        Replace(0, QuorateMeter.MaxSeries + 3);
        Assert.Contains(Dropped + "{} 6", Scrape());
        Assert.Contains(Dropped + "{} 12", Collect());

        _names = _names[3..];

        Assert.Contains(Line("lag", _names[^1]), Scrape());
        Assert.Contains(Line("lag", _names[^1]), Collect());
        Assert.Contains(Dropped + "{} 12", Scrape());
    }

    [Fact]
    public void Name_WithSyntax_StaysOneLabel()
    {
        _names = ["a\"} 1\n\\ü"];

        Assert.Contains("""lag{reader="a\"} 1\n\\ü"} 7""", Scrape());
    }

    private static string Line(string metric, string name) => $"{metric}{{reader=\"{name}\"}} 7";

    private static string[] Sorted(IEnumerable<string> lines) => [.. lines.Order(StringComparer.Ordinal)];

    private void Replace(int round, int count) =>
        _names = [.. Enumerable.Range(0, count).Select(number => $"{round}-{number}")];

    private IEnumerable<Measurement<int>> Measure() =>
        _names.Select(name => new Measurement<int>(7, KeyValuePair.Create("reader", (object?)name)));

    private string[] Scrape() =>
        Sorted(_meter.Scrape(isOpenMetrics: false).Split('\n').Where(line => line is [not '#', ..]));

    private string[] Collect()
    {
        _collector.Lines.Clear();
        _sdk.ForceFlush();
        return Sorted(_collector.Lines);
    }

    private sealed class Collector : BaseExporter<Metric>
    {
        public List<string> Lines { get; } = [];

        public override ExportResult Export(in Batch<Metric> batch)
        {
            foreach (var metric in batch)
            {
                foreach (var point in metric.GetMetricPoints())
                {
                    var labels = "";
                    foreach (var tag in point.Tags)
                    {
                        labels += $"{tag.Key}=\"{tag.Value}\"";
                    }

                    var value = metric.MetricType.IsSum() ? point.GetSumLong() : point.GetGaugeLastValueLong();
                    Lines.Add($"{metric.Name}{{{labels}}} {value}");
                }
            }

            return ExportResult.Success;
        }
    }
}
