using System.Text.Json;
using System.Text.RegularExpressions;
using Quorate.Client;

namespace Quorate.EndToEnd;

/// <summary>Two regions and a Redis: opening an object keeps the filter and the focus, and no filter or sentence hides a failure.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class FilterTests(Chromium browser)
{
    [BrowserFact(RedisServer.Program)]
    public async Task Failures_stayVisible_acrossObjectsFiltersAndALostConnection()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("XGROUP CREATE orders billing 0 MKSTREAM", "XADD orders 1000-0 to you");
        await using var gateway = await Gateway.StartAsync(
            [Gateway.OwnProcess, "--regions", "eu,us", "--Systems:cache", $"redis://{redis.Address}"]);
        var (eu, us) = (gateway.Client, gateway.Client.In("us"));
        await eu.UpdateAlertRuleAsync(ProblemKinds.ReaderStuck, new(ForMs: 0));
        await eu.UpdateAlertRuleAsync(ProblemKinds.SystemDegraded, new(ForMs: 0));
        await eu.PutQueueAsync("mails", new QueueConfiguration());
        await eu.AcquireLockAsync("same", new AcquireLockRequest("alice", TtlMs: 600_000));
        await us.AcquireLockAsync("same", new AcquireLockRequest("bob", TtlMs: 600_000));
        await us.PutKeyAsync("colour", JsonElement.Parse("\"red\""));

        await using var tab = await browser.OpenAsync(gateway, "/locks");
        await CheckPanelsAsync(tab, us);

        await tab.GoAsync("/queues?open=cache/orders");
        await Expect(tab.TestId("stream-readers")).ToContainTextAsync("billing");
        await Expect(tab.Row("system-queues-row", "cache/orders").GetByTestId("row-state")).ToHaveAttributeAsync("data-severity", RowSeverities.Warning);
        await tab.ShootAsync("filter-stream");

        await redis.SayAsync("CONFIG SET maxmemory 1");
        await Expect(tab.QuorumSentence).ToHaveTextAsync("1 open incident");
        await Expect(tab.TestId("nav-topology-badge")).ToHaveTextAsync("1");
        await Expect(tab.TestId("nav-leaders-badge")).ToHaveCountAsync(0);
        await us.ActOnNodeAsync("n1", FaultActions.Stop);
        await CheckOutageAsync(gateway, tab);

        await tab.GoAsync("/?wallboard=true");
        await gateway.HangAsync();
        await Expect(tab.TestId("reconnect-wallboard")).ToBeInViewportAsync();
        await tab.ShootAsync("filter-wallboard");
        await gateway.WakeAsync();
        await Expect(tab.TestId("reconnect-wallboard")).ToBeHiddenAsync();
    }

    private static async Task CheckPanelsAsync(Tab tab, QuorateClient us)
    {
        await tab.MarkAsync();
        foreach (var holder in (string[])["bob", "alice"])
        {
            await Link(holder).PressAsync("Enter");
            await Expect(tab.TestId("lock-holder")).ToContainTextAsync(holder);
            await Expect(tab.TestId("lock-panel")).ToBeFocusedAsync();
            await Expect(tab.Rows("lock-row")).ToHaveCountAsync(2);
        }

        await tab.Page.Keyboard.PressAsync("Escape");
        await Expect(tab.Page).ToHaveURLAsync(new Regex("/locks$"));
        await Expect(Link("alice")).ToBeFocusedAsync();
        await tab.ExpectNotReloadedAsync();

        await tab.GoAsync("/kv?key=colour&region=us");
        await Expect(tab.TestId("region-all")).ToHaveAttributeAsync("aria-current", "true");
        await Expect(tab.TestId("kv-revision")).ToBeVisibleAsync();
        await us.DeleteKeyAsync("colour");
        await Expect(tab.TestId("kv-removed").Or(tab.TestId("kv-removal")).Or(tab.TestId("kv-conflict")).First).ToBeVisibleAsync();

        await tab.GoAsync("/topology?node=n1&region=us");
        await Expect(tab.TestId("node-panel")).ToContainTextAsync(new Regex(@"Region\s*us"));

        ILocator Link(string holder) => tab.Rows("lock-row").Filter(new() { HasText = holder }).GetByTestId("lock-row");
    }

    private async Task CheckOutageAsync(Gateway gateway, Tab tab)
    {
        await tab.GoAsync("/");
        await tab.Page.Locator("[data-testid=overview-row][data-key=mails]").ClickAsync();
        await Expect(tab.TestId("object-region")).ToContainTextAsync("eu");
        await Expect(tab.TestId("queue-figures")).ToBeVisibleAsync();
        await tab.ShootAsync("filter-object");
        await tab.TestId("nav-now").ClickAsync();
        await Expect(tab.Page.Locator("[data-testid=problem-row][data-kind=no_quorum]")).ToBeVisibleAsync();
        await Expect(tab.Page.Locator("[data-testid=problem-row][data-kind=system_degraded]")).ToHaveCountAsync(1);
        await tab.ShootAsync("filter-none");

        foreach (var (look, path) in new[] { (Look.Light, "/?region=eu"), (Look.Dark, "/locks?region=eu"), (Look.Phone, "/?system=cache") })
        {
            await using var filtered = await browser.OpenAsync(gateway, path, look);
            await Expect(filtered.TestId("outside-filter")).ToContainTextAsync("quorum");
            Assert.Empty(await Axe.ViolationsAsync(filtered));
            await filtered.ShootAsync($"filter-outside-{look.Name}");
            await filtered.ExpectFitsAsync(path);
        }
    }
}
