using Microsoft.Extensions.Logging;

namespace Quorate.Gateway.Tests.Archive;

/// <summary>An exporter receives the spans of every gateway in the process, so no other test may run concurrently.</summary>
[Collection(Processes.Alone.Name)]
[Trait("Category", "Slow")]
public sealed class OtlpTests
{
    [Fact]
    public async Task Trace_OfAClient_ReachesTheCollectorWithASpanOfEachNode_BesideMetricsAndLogs()
    {
        const string Trace = "0af7651916cd43dd8448eb211c80319c";
        using var collector = new Receiver();
        await using var cluster = await ClusterFixture.StartAsync(
            $"--OTEL_EXPORTER_OTLP_ENDPOINT={collector.Address}", "--OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf",
            "--OTEL_BSP_SCHEDULE_DELAY=100", "--OTEL_BLRP_SCHEDULE_DELAY=100", "--OTEL_METRIC_EXPORT_INTERVAL=500",
            "--OTEL_RESOURCE_ATTRIBUTES=service.instance.id=gateway-seven");

        cluster.Service<ILogger<OtlpTests>>().LogWarning("a line of the log");
        await cluster.Api.PutAsync(Routes.Key("traced"), """{"value":1}""", ("traceparent", $"00-{Trace}-b7ad6b7169203331-01"));

        await Eventually.HoldsAsync(() => Count("/v1/traces", "apply KvPut") == 3
            && Count("/v1/traces", System.Text.Encoding.Latin1.GetString(Convert.FromHexString(Trace))) == 4);
        await Eventually.HoldsAsync(() => Count("/v1/metrics", "quorate_keys") > 0 && Count("/v1/logs", "a line of the log") > 0);
        Assert.True(Count("/v1/metrics", "gateway-seven") > 0 && Count("/v1/metrics", "quorate-gateway") > 0);

        int Count(string path, string part) => collector.Bodies(path).Sum(body => body.Split(part).Length - 1);
    }
}
