using System.Text.Json;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Tests.Archive;

[Trait("Category", "Slow")]
public sealed class QueueHistoryTests
{
    [Fact]
    public async Task History_HasTheFirstMessagesOfAQueue_AndItsZeros()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Archive:IntervalMs=200");
        var sampler = cluster.Service<SeriesSampler>();
        (await cluster.Api.PutAsync(Routes.Queue("idle"), "{}")).Ok();
        await Eventually.HoldsAsync(() => sampler.Tracked.Any(sample => sample.Series.Text.Contains("\"idle\"")));

        (await cluster.Api.PutAsync(Routes.Queue("new"), "{}")).Ok();
        await EnqueueAsync("new");
        await EnqueueAsync("idle");

        await PointsAsync("""quorate_queue_enqueued_total{queue="new"}""");
        var depths = await PointsAsync("""quorate_queue_messages{queue="idle",state="ready"}""");
        Assert.Equal(0, depths[0].Min);
        Assert.Equal(1, depths[^1].Last);

        Task EnqueueAsync(string queue) =>
            cluster.Api.PostAsync($"{Routes.Queue(queue)}/messages", """{"messages":[{"body":1}]}""");

        async Task<List<SeriesPoint>> PointsAsync(string selector)
        {
            List<SeriesPoint> points = [];
            await Eventually.HoldsAsync(async () =>
            {
                var response = await cluster.Api.GetAsync($"/api/v1/series?query={Uri.EscapeDataString(selector)}");
                var view = JsonSerializer.Deserialize<SeriesView>(response.Text, ContractJson.Options)!;
                points = [.. view.Lines.SelectMany(line => line.Points)];
                return points.Exists(point => point.Max > 0);
            });
            return points;
        }
    }
}
