using System.Diagnostics.Metrics;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Platform.Metrics;

/// <summary>What the process measures, at <c>/metrics</c>: in the Prometheus text format, or as OpenMetrics for who asks for that.</summary>
internal static class Prometheus
{
    private const string Temporality = "OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE";

    /// <summary>Buckets in seconds: a write takes a millisecond or two, and ten seconds are as bad as any more.</summary>
    private static readonly double[] Bounds = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

    private static readonly string[] Frameworks =
        ["Microsoft.AspNetCore.Hosting", "Microsoft.AspNetCore.Server.Kestrel", "Microsoft.AspNetCore.Http.Connections", "System.Runtime"];

    public static InstrumentAdvice<double> Latency { get; } = new() { HistogramBucketBoundaries = Bounds };

    public static NumberFormatInfo Numbers { get; } =
        new() { PositiveInfinitySymbol = "+Inf", NegativeInfinitySymbol = "-Inf" };

    private static int _gateways;

    public static void AddPrometheus(this IServiceCollection services)
    {
        // Meters are known to the whole process by their names. Each gateway in it tells only of itself.
        var number = Interlocked.Increment(ref _gateways);
        var name = number == 1 ? QuorateMeter.Name : string.Create(CultureInfo.InvariantCulture, $"{QuorateMeter.Name}.{number}");
        services.AddSingleton(provider => CreateMeter(name, provider));
        services.AddKeyedSingleton(Routes.Metrics, (provider, _) => CreateScraped(name, provider));
        services.AddOpenTelemetry().WithMetrics(metrics => metrics
            .AddMeter([name, .. Frameworks])
            .AddInstrumentation(provider => provider.GetRequiredService<QuorateMeter>()));
        services.ConfigureOpenTelemetryMeterProvider((provider, metrics) =>
        {
            var own = provider.GetRequiredService<IMeterFactory>();
            metrics.AddView(instrument => ViewOf(instrument, own));
        });
    }

    public static IEndpointConventionBuilder MapPrometheus(this WebApplication app)
    {
        var scraped = app.Services.GetRequiredKeyedService<MeterProvider>(Routes.Metrics);
        return app.MapPrometheusScrapingEndpoint(Routes.Metrics, scraped, null, optionsName: null);
    }

    public static string Label(string name, string value) =>
        $"{name}=\"{value.Replace(@"\", @"\\").Replace("\"", "\\\"").Replace("\n", @"\n")}\"";

    private static QuorateMeter CreateMeter(string name, IServiceProvider services)
    {
        var temporality = services.GetRequiredService<IConfiguration>()[Temporality];
        var meter = new QuorateMeter(name, !"delta".Equals(temporality, StringComparison.OrdinalIgnoreCase));
        var regions = services.GetRequiredService<RegionSet>();
        var logger = services.GetRequiredService<ILogger<GatedMeter>>();
        foreach (var feature in services.GetServices<IInstruments>())
        {
            feature.Register(new GatedMeter(meter.Meter, regions.First.Cluster, regions, logger, meter));
        }

        return meter;
    }

    /// <summary>Collects what <see cref="QuorateMeter.Scrape"/> lacks: histograms, and the frameworks' metrics.</summary>
    private static MeterProvider CreateScraped(string name, IServiceProvider services)
    {
        var own = services.GetRequiredService<IMeterFactory>();
        var resource = services.GetRequiredService<MeterProvider>().GetResource();
        return Sdk.CreateMeterProviderBuilder()
            .SetResourceBuilder(ResourceBuilder.CreateEmpty().AddAttributes(resource.Attributes))
            .AddMeter([name, .. Frameworks])
            .AddView(instrument => IsRead(instrument) ? MetricStreamConfiguration.Drop : ViewOf(instrument, own))
            .AddPrometheusExporter(options =>
            {
                options.ScopeInfoEnabled = false;
                options.ScrapeResponseCacheDurationMilliseconds = 0;
            })
            .Build();

        bool IsRead(Instrument instrument) => instrument.IsObservable && instrument.Meter.Name == name;
    }

    private static MetricStreamConfiguration? ViewOf(Instrument instrument, IMeterFactory own) => instrument switch
    {
        // Another web host in this process. Its instruments would share our series, and end them when it stops.
        { Meter.Scope: IMeterFactory host } when host != own => MetricStreamConfiguration.Drop,

        // Counted up and down for every request, which costs a write two parts in a hundred; nothing here waits that they would show.
        { Name: "http.server.active_requests" or "kestrel.queued_requests" } => MetricStreamConfiguration.Drop,
        { Name: "http.server.request.duration" } => new ExplicitBucketHistogramConfiguration { Boundaries = Bounds },
        _ when QuorateMeter.LimitOf(instrument.Name) is var limit and not QuorateMeter.MaxSeries => new MetricStreamConfiguration { CardinalityLimit = limit },
        _ => null,
    };
}
