using System.Text.Json;

namespace Quorate.EndToEnd;

[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class ReplicationTests(Chromium browser)
{
    [BrowserFact]
    [Trait("Category", "Smoke")]
    public async Task Followers_whileDocumentsAreWritten_areSeenCatchingUp()
    {
        await using var gateway = await Gateway.StartAsync("--followers", "f1,f2");
        await using var tab = await browser.OpenAsync(gateway, "/replication");
        await Expect(tab.Row("follower-row", "f2")).ToContainTextAsync("healthy");
        await tab.MarkAsync();

        await gateway.Client.CreateCollectionAsync("customers");
        for (var i = 0; i < 30; i++)
        {
            await gateway.Client.PutDocumentAsync("customers", $"customer-{i}", JsonSerializer.SerializeToElement(new { number = i }));
        }

        await tab.Row("follower-row", "f2").GetByRole(AriaRole.Link).ClickAsync();
        await Expect(tab.TestId("sync-last")).ToContainTextAsync("31");
        await tab.TestId("sync-trigger").ClickAsync();
        await Expect(tab.TestId("sync-answer")).ToContainTextAsync("2 of 2 read replicas were in sync up to change 31");
        await Expect(tab.TestId("follower-chart")).ToBeVisibleAsync();
        await tab.ExpectNotReloadedAsync();
    }
}
