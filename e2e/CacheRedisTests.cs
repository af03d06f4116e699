using System.Text.Json;

namespace Quorate.EndToEnd;

/// <summary>A real redis-server behind the cache that dies and comes back: the page says so, and the cache goes on.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class CacheRedisTests(Chromium browser)
{
    [BrowserFact(RedisServer.Program)]
    public async Task Redis_diesAndComesBack_isAStripWithTheConsequence()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var gateway = await Gateway.StartAsync("--demo", "--nodes", "3", $"--ConnectionStrings:Redis={redis.Address}");
        await using var tab = await browser.OpenAsync(gateway, "/cache");
        await Expect(tab.TestId("cache-redis")).ToHaveAttributeAsync("data-state", "up");
        await gateway.Client.PutCachedAsync("e2e:anvil", JsonSerializer.SerializeToElement(new { price = 42 }));

        redis.Kill();

        await Expect(tab.TestId("cache-redis")).ToHaveAttributeAsync("data-state", "down");
        await Expect(tab.TestId("cache-redis")).ToHaveAttributeAsync("role", "alert");
        Assert.Equal(42, (await gateway.Client.GetCachedAsync("e2e:anvil")).Value.GetProperty("price").GetInt32());
        await ShootAsync(gateway);
        await redis.StartAgainAsync();
        await Expect(tab.TestId("cache-redis")).ToHaveAttributeAsync("data-state", "up");
    }

    private async Task ShootAsync(Gateway gateway)
    {
        foreach (var look in Look.All)
        {
            await using var tab = await browser.OpenAsync(gateway, "/cache", look);
            await Expect(tab.TestId("cache-redis")).ToHaveAttributeAsync("data-state", "down");
            await Expect(tab.TestId("cache-prefix").First).ToBeVisibleAsync();
            await tab.ShootAsync($"cache-redis-down-{look.Name}");
            Assert.False(await tab.Page.EvaluateAsync<bool>("document.documentElement.scrollWidth > innerWidth"), $"too wide in {look.Name}");
        }
    }
}
