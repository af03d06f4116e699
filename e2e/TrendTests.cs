using System.Text.Json;

namespace Quorate.EndToEnd;

[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class TrendTests(Chromium browser)
{
    [BrowserFact("redis-server")]
    public async Task GrowingQueues_ofQuorateAndRedis_haveATrend_andAreSortedByIt()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("XGROUP CREATE mails senders 0 MKSTREAM");
        await using var gateway = await Gateway.StartAsync(["--Systems:shop", $"redis://{redis.Address}"]);
        var client = gateway.Client;
        await client.PutQueueAsync("idle", new QueueConfiguration());
        await client.PutQueueAsync("orders", new QueueConfiguration());
        await Deadlines.EventuallyAsync(GrowAsync, "both queues grow");

        await using var tab = await browser.OpenAsync(gateway, "/queues?sort=-growth");
        await Expect(tab.TestId("sparkline")).ToHaveCountAsync(3);
        await Expect(tab.Row("queue-row", "idle").GetByTestId("row-trend")).ToHaveTextAsync("steady");
        await tab.GoAsync("/replication");
        await Expect(tab.TestId("lag-worst")).ToHaveAttributeAsync("data-key", "shop/senders/mails");
        await Expect(tab.TestId("headline")).ToContainTextAsync("senders (stopped) needs attention");

        async Task<bool> GrowAsync()
        {
            await redis.SayAsync("-r 5 XADD mails * to you");
            await client.EnqueueAsync("orders", [new NewQueueMessage(JsonElement.Parse("1"))]);
            var page = await client.ListSystemRowsAsync<SystemQueue>(limit: 2, sort: "-growth");
            return page.Items is [{ Name: "mails" }, { Name: "orders" }]
                && page.Items.All(row => row.Trend is { GrowthPerSecond: > 0, InPerSecond: > 0, OutPerSecond: 0 });
        }
    }
}
