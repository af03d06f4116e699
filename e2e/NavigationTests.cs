namespace Quorate.EndToEnd;

/// <summary>The search and a list that cover several regions, against a gateway with three regions.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class NavigationTests(Chromium browser)
{
    [BrowserFact]
    public async Task Console_ofThreeRegions_listsAndFindsReplicatedDataOnce()
    {
        await using var gateway = await Gateway.StartAsync("--regions", "eu,us,ap", "--Regions:NodesPerRegion", "3");
        await gateway.Client.CreateCollectionAsync("acme-customers", ConflictStrategies.Manual);
        await gateway.Client.PutDocumentAsync("acme-customers", "acme-oslo", System.Text.Json.JsonSerializer.SerializeToElement("Tromsø"));
        (await gateway.Http.PutAsync(Routes.LedgerAccount("acme"), new StringContent("{}", null, "application/json"))).EnsureSuccessStatusCode();
        await Deadlines.EventuallyAsync(
            async () => (await gateway.Client.In("all").ListCollectionsAsync("acme")).Items.Count == 3, "every region has the collection");

        foreach (var look in Look.WantsPictures ? [Look.Light, Look.Dark, Look.Phone] : (Look[])[Look.Phone])
        {
            await using var tab = await browser.OpenAsync(gateway, "/documents", look);
            await Expect(tab.Row("collection-row", "acme-customers")).ToHaveCountAsync(1);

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
