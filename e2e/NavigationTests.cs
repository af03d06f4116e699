namespace Quorate.EndToEnd;

/// <summary>The menu, the search and the pages that cover several regions, against a gateway with three regions.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class NavigationTests(Chromium browser)
{
    private static readonly string[] Panels = ["topology", "leaders", "locks", "queues", "conflicts", "replication"];

    private static readonly (string Name, string Path, string Ready)[] Pages =
    [
        ("topology", "/topology", "node-graph"), ("members", "/topology?view=members", "member-row"), ("changes", "/changes", "change-row"),
        ("settings", "/settings?tab=us", "setting-row"), ("backups", "/backups", "backup-contents"), ("documents", "/documents", "collection-row"),
    ];

    [BrowserFact]
    public async Task Console_ofThreeRegions_reachesPanelsAndObjects_andListsReplicatedDataOnce()
    {
        await using var gateway = await Gateway.StartAsync(
            ["--regions", "eu,us,ap", "--Regions:NodesPerRegion", "3", "--Archive:Enabled", "true"]);
        await gateway.PutAsync("changed", 1);
        await gateway.Client.CreateCollectionAsync("acme-customers", ConflictStrategies.Manual);
        await gateway.Client.PutDocumentAsync("acme-customers", "acme-oslo", System.Text.Json.JsonSerializer.SerializeToElement("Tromsø"));
        (await gateway.Http.PutAsync(Routes.LedgerAccount("acme"), new StringContent("{}", null, "application/json"))).EnsureSuccessStatusCode();
        await Deadlines.EventuallyAsync(
            async () => (await gateway.Client.In("all").ListCollectionsAsync("acme")).Items.Count == 3, "every region has the collection");
        await Deadlines.EventuallyAsync(async () => (await gateway.Client.ListChangesAsync(kind: "key")).Items.Count > 0, "the archive has the change");

        foreach (var look in Look.WantsPictures ? [Look.Light, Look.Dark, Look.Phone] : (Look[])[Look.Phone])
        {
            await using var tab = await browser.OpenAsync(gateway, "/documents", look);
            await Expect(tab.Row("collection-row", "acme-customers")).ToHaveCountAsync(1);
            foreach (var panel in Panels)
            {
                await tab.ChooseInSidebarAsync($"go-{panel}");
                await tab.ExpectUrlAsync($"/{panel}");
            }

            foreach (var (name, path, ready) in Pages)
            {
                await tab.GoAsync(path);
                await Expect(tab.TestId(ready).First).ToBeVisibleAsync();
                await tab.ShootAsync($"navigation-{name}-{look.Name}");
                await tab.ExpectFitsAsync($"{name}, {look.Name}");
            }

            await tab.TestId("command-palette-open").ClickAsync();
            await tab.TestId("palette-input").FillAsync("acme");
            foreach (var kind in (string[])["ledger account", "collection", "document"])
            {
                await Expect(tab.TestId("palette-item").Filter(new() { HasText = kind })).ToHaveCountAsync(1);
            }

            await tab.ShootAsync($"navigation-search-{look.Name}");
            await tab.TestId("palette-item").Filter(new() { HasText = "ledger account" }).ClickAsync();
            await tab.ExpectUrlAsync("/ledger/detail?account=acme");
        }
    }
}
