using OpenTelemetry;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Quorate.Node.Diagnostics;

namespace Quorate.Server.Platform.Metrics;

/// <summary>Metrics, traces and logs for a collector of OpenTelemetry, which the standard's own variables name.</summary>
internal static class Otlp
{
    public static void AddOtlp(this WebApplicationBuilder builder)
    {
        if (!string.IsNullOrEmpty(builder.Configuration[NodeTraces.Endpoint]))
        {
            // Only the API: the path of a link that signs in is a secret. The standard variables are read last, so they override the defaults.
            builder.Services.AddOpenTelemetry()
                .ConfigureResource(resource =>
                    resource.AddService(builder.Configuration["OTEL_SERVICE_NAME"] ?? "quorate-gateway").AddEnvironmentVariableDetector())
                .WithTracing(traces => traces.AddSource(NodeTraces.Name).AddAspNetCoreInstrumentation(requests => requests.Filter = context => context.Request.Path.StartsWithSegments(Routes.Api)))
                .UseOtlpExporter();
        }
    }
}
