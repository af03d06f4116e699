using System.Text.Json;
using System.Text.RegularExpressions;

namespace Quorate.EndToEnd;

[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class TrendTests(Chromium browser)
{
    [BrowserFact("redis-server")]
    [Trait("Category", "Extended")]
    public async Task Queues_ofQuorateAndRedis_haveATrend_andAreSortedByIt()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("XGROUP CREATE mails senders 0 MKSTREAM");
        await redis.SayAsync($"RPUSH todo {string.Join(' ', Enumerable.Range(0, 5000))}");
        await using var gateway = await Gateway.StartAsync(["--Systems:shop", $"redis://{redis.Address}?queues=todo,mails"]);
        var client = gateway.Client;
        await client.PutQueueAsync("idle", new QueueConfiguration());
        await client.PutQueueAsync("orders", new QueueConfiguration());
        await Deadlines.EventuallyAsync(WorkAsync, "the list drains", TimeSpan.FromMinutes(2));

        await using var tab = await browser.OpenAsync(gateway, "/queues?sort=growth");
        await Expect(tab.TestId("sparkline")).ToHaveCountAsync(4);
        await Expect(tab.Row("queue-row", "idle").GetByTestId("row-trend")).ToHaveTextAsync("steady");
        await tab.GoAsync("/replication");
        await Expect(tab.TestId("lag-worst")).ToHaveAttributeAsync("data-key", "shop/senders/mails");
        await Expect(tab.TestId("headline")).ToContainTextAsync(new Regex("senders is .+ behind"));

        async Task<bool> WorkAsync()
        {
            await redis.SayAsync("LPOP todo");
            await redis.SayAsync("-r 5 XADD mails * to you");
            await client.EnqueueAsync("orders", [new NewQueueMessage(JsonElement.Parse("1"))]);
            var page = await client.ListSystemRowsAsync<SystemQueue>(sort: "growth");
            var filled = page.Items.Where(row => row.Name is "mails" or "orders");
            return page.Items.First(row => row.Name is "todo" or "idle") is { Name: "todo", Trend.EmptyInSeconds: > 0 }
                && filled.Count(row => row.Trend is { InPerSecond: > 0 }) == 2;
        }
    }
}
