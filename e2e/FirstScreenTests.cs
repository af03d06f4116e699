using System.Text.Json;

namespace Quorate.EndToEnd;

[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class FirstScreenTests(Chromium browser)
{
    [BrowserFact]
    public async Task NewCluster_offersAFailover_andASampleLockThatExpires()
    {
        await using var gateway = await Gateway.StartAsync();
        var leader = await gateway.LeaderAsync();
        await using var tab = await browser.OpenAsync(gateway, "/");
        var failover = tab.TestId("first-failover");

        await failover.GetByTestId($"node-stop-{leader}").ClickAsync();
        await tab.ConfirmAsync();
        await Expect(tab.Row("overview-node", leader)).ToContainTextAsync("down");
        await failover.GetByTestId($"node-start-{leader}").ClickAsync();
        await tab.ConfirmAsync();
        await Expect(failover).ToContainTextAsync("Stop the leader");
        await tab.TestId("sample-lock").ClickAsync();

        await Expect(tab.Row("overview-panel", SystemFacets.Locks)).ToContainTextAsync("sample/first-lock");
        var holder = Assert.Single((await gateway.Client.GetLockAsync("sample/first-lock"))!.Holders);
        Assert.InRange(holder.ExpiresAt!.Value, DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddMinutes(2));
    }

    [BrowserFact]
    public async Task Overview_withManyIncidents_keepsItsSixPanelsOnTheFirstScreen()
    {
        await using var gateway = await Gateway.StartAsync();
        var client = gateway.Client;
        await client.UpdateAlertRuleAsync(ProblemKinds.QueueUnattended, new(ForMs: 0));
        await gateway.WriteManyAsync(30, async (writer, number) =>
        {
            await writer.AcquireLockAsync($"lock/{number}", new AcquireLockRequest("worker", TtlMs: 600_000));
            await writer.PutQueueAsync($"queue/{number}", new QueueConfiguration());
            await writer.EnqueueAsync($"queue/{number}", [new NewQueueMessage(JsonSerializer.SerializeToElement(1))]);
        });
        await using var tab = await browser.OpenAsync(gateway, "/");

        await Expect(tab.TestId("problems-others")).ToContainTextAsync("more incidents");
        await Expect(tab.TestId("problem-row")).ToHaveCountAsync(4);
        await Axe.InspectAsync(tab, "overview-incidents");
        for (var panel = 0; panel < 6; panel++)
        {
            await Expect(tab.TestId("overview-panel").Nth(panel)).ToBeInViewportAsync(new() { Ratio = 1 });
        }

        await tab.TestId("problems-others").ClickAsync();
        await tab.ExpectUrlAsync("/alerts");
    }
}
