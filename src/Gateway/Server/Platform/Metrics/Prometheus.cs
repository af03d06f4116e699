using System.Diagnostics.Metrics;
using OpenTelemetry.Metrics;
using Quorate.Gateway.Hosting;

namespace Quorate.Gateway.Metrics;

/// <summary>What the process measures, at <c>/metrics</c>: in the Prometheus text format, or as OpenMetrics for who asks for that.</summary>
internal static class Prometheus
{
    /// <summary>Buckets in seconds: a write takes a millisecond or two, and ten seconds are as bad as any more.</summary>
    private static readonly double[] Bounds = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

    private static readonly string[] Frameworks =
        ["Microsoft.AspNetCore.Hosting", "Microsoft.AspNetCore.Server.Kestrel", "Microsoft.AspNetCore.Http.Connections", "System.Runtime"];

    public static InstrumentAdvice<double> Latency { get; } = new() { HistogramBucketBoundaries = Bounds };

    private static int _gateways;

    public static void AddPrometheus(this IServiceCollection services)
    {
        // Meters are known to the whole process by their names. Each gateway in it tells only of itself.
        var number = Interlocked.Increment(ref _gateways);
        var name = number == 1 ? QuorateMeter.Name : string.Create(CultureInfo.InvariantCulture, $"{QuorateMeter.Name}.{number}");
        services.AddOpenTelemetry().WithMetrics(metrics => metrics
            .AddMeter([name, .. Frameworks])
            .AddInstrumentation(provider => new QuorateMeter(name, provider.GetServices<IInstruments>(), provider.GetRequiredService<RegionSet>()))
            .AddPrometheusExporter(options =>
            {
                options.ScopeInfoEnabled = false;
                options.ScrapeResponseCacheDurationMilliseconds = 0;
            }));
        services.ConfigureOpenTelemetryMeterProvider((provider, metrics) =>
        {
            var own = provider.GetRequiredService<IMeterFactory>();
            metrics.AddView(instrument => ViewOf(instrument, own));
        });
    }

    private static MetricStreamConfiguration? ViewOf(Instrument instrument, IMeterFactory own) => instrument switch
    {
        // Another web host in this process. Its instruments would share our series, and end them when it stops.
        { Meter.Scope: IMeterFactory host } when host != own => MetricStreamConfiguration.Drop,

        // Counted up and down for every request, which costs a write two parts in a hundred; nothing here waits that they would show.
        { Name: "http.server.active_requests" or "kestrel.queued_requests" } => MetricStreamConfiguration.Drop,
        { Name: "http.server.request.duration" } => new ExplicitBucketHistogramConfiguration { Boundaries = Bounds },
        _ when SeriesOverflow.LimitOf(instrument) is var limit and not SeriesOverflow.MaxSeries => new MetricStreamConfiguration { CardinalityLimit = limit },
        _ => null,
    };
}
