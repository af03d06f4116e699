namespace Quorate.EndToEnd;

/// <summary>Clicks and keystrokes between the document's paint and the start of its circuit.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class EarlyInputTests(Chromium browser)
{
    private const string HoldCircuit = """
        const released = new Promise(resolve => window.releaseCircuit = resolve);
        const sendNow = WebSocket.prototype.send;
        WebSocket.prototype.send = function (data) { released.then(() => sendNow.call(this, data)); };
        """;

    [Fact]
    public async Task Input_beforeTheCircuit_takesEffectOrIsReported()
    {
        await using var gateway = await Gateway.StartAsync();
        await gateway.Client.AcquireLockAsync("shop/door", new AcquireLockRequest("alice", TtlMs: 600_000));
        await gateway.Client.AcquireLockAsync("shop/till", new AcquireLockRequest("bob", TtlMs: 600_000));
        await using var tab = await browser.OpenAsync(gateway, "/locks");
        await tab.Page.AddInitScriptAsync(HoldCircuit);
        var notice = tab.TestId("early-input-notice");
        var search = tab.TestId("table-filter");

        await OpenAsync("/locks", search);
        await search.PressSequentiallyAsync("shop/");
        await ReleaseAsync();
        await tab.ExpectUrlAsync("filter=shop");
        await tab.Page.Keyboard.TypeAsync("d");
        await Expect(search).ToHaveValueAsync("shop/d");

        var head = tab.Page.Locator(".first-rows .sortable-column-header").Last;
        await OpenAsync("/locks", head);
        await search.FillAsync("shop");
        await head.ClickAsync();
        await ReleaseAsync();
        await tab.ExpectUrlAsync("sort=");
        await tab.ExpectUrlAsync("filter=shop");

        await OpenAsync("/locks", search);
        await tab.Page.Keyboard.PressAsync("Control+k");
        await tab.Page.Keyboard.TypeAsync("shop/ti");
        await ReleaseAsync();
        await Expect(tab.TestId("palette-input")).ToHaveValueAsync("shop/ti");
        await Expect(tab.TestId("palette-item").First).ToContainTextAsync("shop/till");

        var create = tab.TestId("queue-create").First;
        await OpenAsync("/", tab.TestId("nav-queues"));
        await tab.TestId("nav-queues").ClickAsync();
        await Expect(tab.Page.Locator("h1")).ToHaveTextAsync("Queues");
        await OpenAsync("/queues", create);
        await create.DblClickAsync();
        await Expect(create).ToHaveAttributeAsync("aria-busy", "true");
        await ReleaseAsync();
        await Expect(tab.Page.Locator(".mud-dialog")).ToHaveCountAsync(1);
        await Expect(notice).ToBeHiddenAsync();

        await OpenAsync("/queues", create);
        await create.ClickAsync();
        await tab.Page.Keyboard.TypeAsync("mail");
        await Expect(notice).ToBeVisibleAsync();

        // The circuit renders no button with this key, as if its row had gone.
        await OpenAsync("/queues", create);
        await create.EvaluateAsync("button => button.dataset.key = 'gone'");
        await create.ClickAsync();
        await ReleaseAsync();
        await Expect(notice).ToBeVisibleAsync();

        // On a busy machine, a document can lack a part whose read was slow.
        Task OpenAsync(string path, ILocator part) => Deadlines.EventuallyAsync(
            async () =>
            {
                await tab.Page.GotoAsync(path);
                return await part.IsVisibleAsync();
            },
            $"the document of {path} is complete");

        async Task ReleaseAsync()
        {
            await tab.Page.EvaluateAsync("releaseCircuit()");
            await tab.ExpectLiveAsync();
        }
    }
}
