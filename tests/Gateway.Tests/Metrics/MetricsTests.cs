using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Metrics;

[Trait("Category", "Slow")]
public sealed class MetricsTests
{
    [Fact]
    public async Task Metrics_DiskOfEachNode_IsTold()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        var metrics = (await cluster.Api.GetAsync(Routes.Metrics)).Text;

        foreach (var node in cluster.Nodes)
        {
            Assert.Matches($"quorate_node_disk_free_bytes{{node=\"{node.Id}\"}} [1-9]", metrics);
            Assert.Matches($"quorate_node_log_bytes{{node=\"{node.Id}\"}} [1-9]", metrics);
        }
    }

    [Fact]
    public async Task Metrics_QueueThatWasDeleted_AreGoneWhileOthersStay()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        foreach (var name in (string[])["short-lived", "lasting"])
        {
            (await cluster.Api.PutAsync(Routes.Queue(name), "{}")).Ok();
            (await cluster.Api.PostAsync($"{Routes.Queue(name)}/messages", """{"messages":[{"body":1}]}""")).Ok();
        }

        Assert.Contains("queue=\"short-lived\"", (await cluster.Api.GetAsync(Routes.Metrics)).Text, StringComparison.Ordinal);

        (await cluster.Api.DeleteAsync(Routes.Queue("short-lived"))).Ok();

        var after = (await cluster.Api.GetAsync(Routes.Metrics)).Text;
        Assert.DoesNotContain("short-lived", after, StringComparison.Ordinal);
        Assert.Contains("quorate_queue_enqueued_total{queue=\"lasting\"} 1\n", after, StringComparison.Ordinal);
    }

    /// <summary>Names that dashboards and alerts are built on, with their types.</summary>
    [Theory]
    [InlineData("text/plain", "text/plain")]
    [InlineData("application/openmetrics-text; version=1.0.0", "application/openmetrics-text")]
    public async Task Metrics_AreWhatAStrictReaderExpects(string accepted, string type)
    {
        await using var cluster = await ClusterFixture.StartAsync("--Regions:Embedded=eu,us");
        (await cluster.Api.PutAsync(Routes.Key("a"), """{"value":1}""")).Ok();
        (await cluster.Api.PutAsync(Routes.Queue("""a "name" with \"""), "{}")).Ok();

        // A lag is absent until the regions have first reported their positions.
        await Eventually.HoldsAsync(async () =>
            (await cluster.Api.GetAsync(Routes.Metrics)).Text.Contains("sync_lag_seconds{", StringComparison.Ordinal));

        var answer = (await cluster.Api.SendAsync(HttpMethod.Get, Routes.Metrics, null, ("Accept", accepted))).Ok();

        Assert.Equal(type, answer.ContentHeaders.ContentType?.MediaType);
        var isOpenMetrics = type != "text/plain";
        var total = isOpenMetrics ? "" : "_total";
        var families = Exposition.Read(answer.Text, isOpenMetrics);
        (string, string)[] expected =
        [
            ("sync_events" + total, "counter"), ("sync_queue_size", "gauge"), ("sync_lag_seconds", "gauge"), ("sync_failures" + total, "counter"), ("conflicts" + total, "counter"),
            ("quorate_has_quorum", "gauge"), ("quorate_commands" + total, "counter"), ("quorate_state_bytes", "gauge"), ("quorate_node_fsync_p99_seconds", "gauge"),
            ("quorate_write_duration_seconds", "histogram"), ("http_server_request_duration_seconds", "histogram"),
        ];
        Assert.All(expected, each => Assert.Equal(each.Item2, families.GetValueOrDefault(each.Item1)?.Type));
        Assert.Contains(families["quorate_write_duration_seconds"].Samples, sample => sample is { Below: 0.0005 });
        Assert.Contains(families["quorate_queue_messages"].Samples, sample => sample.Labels.Contains("""queue="a \"name\" with \\""", StringComparison.Ordinal));
    }
}
