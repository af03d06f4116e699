using System.Text.Json;

namespace Quorate.EndToEnd;

[Collection(SharedCollection.Name)]
[Trait("Category", "Slow")]
public sealed class DocumentsTests(SharedGateway shared, Chromium browser)
{
    private readonly Gateway _gateway = shared.Gateway;

    [BrowserFact]
    public async Task Pages_withoutRegions_teachHowToRunThem()
    {
        foreach (var page in new[] { "/replication?view=regions", "/conflicts" })
        {
            await using var tab = await browser.OpenAsync(_gateway, page);
            await Expect(tab.TestId("empty-state")).ToContainTextAsync("--regions eu,us,ap");
        }
    }

    [BrowserFact]
    public async Task Document_changedByTwo_isRefusedAndSettled()
    {
        await using var tab = await browser.OpenAsync(_gateway, "/documents");
        await tab.TestId("collection-create").ClickAsync();
        await tab.TestId("collection-name").FillAsync("customers");
        await tab.TestId("confirm-submit").ClickAsync();
        await Expect(tab.TestId("collection-title")).ToHaveTextAsync("customers");

        await tab.TestId("document-create").ClickAsync();
        await tab.TestId("document-new-key").FillAsync("alice");
        await tab.TestId("document-new-next").ClickAsync();
        await tab.TestId("document-editor").FillAsync("""{ "city": "Oslo" }""");
        await tab.TestId("document-save").ClickAsync();
        await Expect(tab.Row("document-row", "alice")).ToContainTextAsync("Oslo");

        await tab.TestId("document-editor").FillAsync("""{ "city": "Bergen" }""");
        await Expect(tab.TestId("document-save")).ToBeEnabledAsync();
        await _gateway.Client.PutDocumentAsync("customers", "alice", JsonSerializer.SerializeToElement(new { city = "Bodø" }));
        await Expect(tab.TestId("document-theirs")).ToContainTextAsync("Bodø");
        await tab.TestId("document-keep-mine").ClickAsync();

        await Expect(tab.TestId("document-saved")).ToBeVisibleAsync();
        var document = await _gateway.Client.GetDocumentAsync("customers", "alice");
        Assert.Equal("Bergen", document.Value!.Value.GetProperty("city").GetString());
        Assert.Equal(3, document.Generation);
    }
}
