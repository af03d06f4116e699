using System.Text.Json;

namespace Quorate.EndToEnd;

[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class FirstScreenTests(Chromium browser)
{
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
