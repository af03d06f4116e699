using System.Diagnostics;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Integrations;

/// <summary>The span and the metric of one call, printed where an application would export them.</summary>
internal static class Telemetry
{
    public static async Task RunAsync(string connection)
    {
        using var traces = Sdk.CreateTracerProviderBuilder().AddSource(QuorateTelemetry.Name)
            .AddProcessor(new SimpleActivityExportProcessor(new Printer<Activity>(span => $"{span.DisplayName}: {span.GetTagItem("http.response.status_code")}"))).Build();
        using var metrics = Sdk.CreateMeterProviderBuilder().AddMeter(QuorateTelemetry.Name)
            .AddReader(new BaseExportingMetricReader(new Printer<Metric>(metric => metric.Name))).Build();

        await using var services = new ServiceCollection().AddQuorate(connection).BuildServiceProvider();
        await services.GetRequiredService<QuorateClient>().ListLocksAsync();
    }

    private sealed class Printer<T>(Func<T, string> describe) : BaseExporter<T>
        where T : class
    {
        public override ExportResult Export(in Batch<T> batch)
        {
            foreach (var item in batch)
            {
                Console.WriteLine(describe(item));
            }

            return ExportResult.Success;
        }
    }
}
