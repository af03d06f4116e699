namespace Quorate.EndToEnd;

/// <summary>Topology and Leaders with the demo's regions and Kafka, and a real Redis.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class SystemMapTests(Chromium browser)
{
    [BrowserFact("redis-server")]
    [Trait("Category", "Extended")]
    public async Task TopologyAndLeaders_showAllSystems_andFollowAnOutage()
    {
        await using var primary = await RedisServer.StartAsync();
        await using var replica = await RedisServer.StartAsync($"replicaof 127.0.0.1 {primary.Port}");
        await using var gateway = await Gateway.StartAsDeliveredAsync(
            "--demo", "--Systems:shop", $"redis://{primary.Address},{replica.Address}");
        await using var tab = await browser.OpenAsync(gateway, "/topology");
        var id = $"shop/{primary.Address}";

        await Expect(tab.TestId("map-gateway")).ToHaveCountAsync(1);
        await Expect(tab.Row("system-members-row", id)).ToContainTextAsync("Writes stop until a failover");
        await Expect(tab.TestId("node-row")).ToHaveTextAsync(["n1", "n2", "n3", "n1", "n2", "n3"]);
        await CheckAsync(tab, "map");

        await tab.GoAsync("/leaders");
        var partitions = tab.Page.Locator("[data-testid=system-leaders-row][data-key$=':0']");
        var expand = tab.Page.GetByRole(AriaRole.Link, new() { Name = "Show partitions" }).First;
        await Expect(expand).ToBeVisibleAsync();
        await Expect(partitions).ToHaveCountAsync(0);
        await expand.ClickAsync();
        await Expect(partitions).ToHaveCountAsync(1);
        await CheckAsync(tab, "map-leaders");

        primary.Kill();
        var row = tab.Row("system-leaders-row", id);
        await Expect(row).ToContainTextAsync($"{primary.Address} was down");
        await Expect(row.GetByTestId("leader-timeline").Locator("[data-state=leaderless]")).ToBeVisibleAsync();
        await Expect(tab.TestId("headline")).ToContainTextAsync($"{primary.Address} in shop has no leader");
        foreach (var look in Look.WantsPictures ? (Look[])[Look.Dark, Look.Phone] : [Look.Phone])
        {
            await using var other = await browser.OpenAsync(gateway, "/leaders", look);
            await CheckAsync(other, $"map-leaders-outage-{look.Name}");
            await other.GoAsync("/topology");
            await Expect(other.Page.Locator("[data-testid=map-node][data-state=unreachable]")).ToHaveCountAsync(1);
            await CheckAsync(other, $"map-outage-{look.Name}");
        }
    }

    private static async Task CheckAsync(Tab tab, string name)
    {
        await tab.ShootAsync(name);
        await tab.ExpectFitsAsync(name);
        Assert.Empty(await Axe.ViolationsAsync(tab));
    }
}
