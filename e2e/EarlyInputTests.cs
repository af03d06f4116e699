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

    private const string AddLatency = """
        const sendSoon = WebSocket.prototype.send;
        WebSocket.prototype.send = function (data) { setTimeout(() => sendSoon.call(this, data), 200); };
        """;

    [BrowserFact]
    public async Task FastTyping_withLatency_arrivesWhole()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync();
        await gateway.Client.AcquireLockAsync("shop/door", new AcquireLockRequest("alice", TtlMs: 600_000));
        await gateway.Client.AcquireLockAsync("shop/till", new AcquireLockRequest("bob", TtlMs: 600_000));
        await using var tab = await browser.OpenAsync(gateway, "/");
        await tab.Page.AddInitScriptAsync(AddLatency);
        await tab.GoAsync("/");
        var keyboard = tab.Page.Keyboard;

        // The dialog appears after the first text, and in the middle of the second.
        foreach (var (name, delayMs) in new[] { ("door", 0), ("till", 100) })
        {
            await keyboard.PressAsync("Control+k");
            await keyboard.TypeAsync($"shop/{name}\n", new() { Delay = delayMs });
            await Expect(tab.Page.Locator("tr.open .row")).ToHaveAttributeAsync("data-key", $"shop/{name}");
            await Expect(tab.Page.Locator(".mud-dialog")).ToHaveCountAsync(0);
        }

        // The second search begins while the first one is still on the page.
        await keyboard.PressAsync("Control+k");
        await Expect(tab.TestId("palette-input")).ToBeFocusedAsync();
        await keyboard.PressAsync("Escape");
        await keyboard.PressAsync("Control+k");
        await keyboard.TypeAsync("shop/till");
        await Expect(tab.Page.Locator("#early-search")).ToHaveCountAsync(0);
        await Expect(tab.TestId("palette-input")).ToHaveValueAsync("shop/till");
        await keyboard.PressAsync("Escape");
        await Expect(tab.Page.Locator(".mud-dialog")).ToHaveCountAsync(0);

        // With the focus outside the field, the dialog closes itself, and leaves before the server knows that.
        await keyboard.PressAsync("Control+k");
        await tab.Page.WaitForFunctionAsync("document.querySelector('.mud-dialog-container')?.mudKeyInterceptor");
        await tab.Page.Locator(".mud-dialog").EvaluateAsync("dialog => { dialog.tabIndex = -1; dialog.focus(); }");
        await keyboard.PressAsync("Escape");
        await keyboard.PressAsync("Control+k");

        // The first dialog can request the focus as late as this.
        await tab.Page.EvaluateAsync("document.querySelector('[data-testid=palette-input]')?.focus()");
        await keyboard.TypeAsync("shop/door");
        await Expect(tab.Page.Locator("#early-search")).ToHaveCountAsync(0);
        await Expect(tab.TestId("palette-input")).ToHaveValueAsync("shop/door");
        await keyboard.PressAsync("Escape");
        await Expect(tab.Page.Locator(".mud-dialog")).ToHaveCountAsync(0);

        await tab.TestId("lock-force-release").ClickAsync();
        await tab.Dialog.WaitForAsync();
        await keyboard.TypeAsync("the whole reason");
        await keyboard.PressAsync("Tab");
        await keyboard.TypeAsync("shop/till\n\n");
        await Expect(tab.Dialog).ToHaveCountAsync(0);
        await Deadlines.EventuallyAsync(
            async () => (await gateway.Http.GetStringAsync(Routes.Audit)).Contains("\"the whole reason\""),
            "the audit log has the reason");
    }

    [BrowserFact]
    public async Task Table_withLatency_neverLacksItsTopRow()
    {
        await using var gateway = await Gateway.StartAsync();
        await Task.WhenAll(Enumerable.Range(100, 80).Select(
            number => gateway.Client.AcquireLockAsync($"{number}", new AcquireLockRequest("alice", TtlMs: 600_000))));
        await using var tab = await browser.OpenAsync(gateway, "/");
        await tab.Page.EvaluateAsync($$"""
            () => {
              {{AddLatency}}
              window.topRows = new Set();
              const note = () => topRows.add(document.querySelector('.data-table .row')?.dataset.key);
              new MutationObserver(note).observe(document.body, { childList: true, subtree: true });
            }
            """);

        await tab.TestId("nav-locks").ClickAsync();
        await Expect(tab.Page.Locator(".data-table .row").First).ToBeVisibleAsync();

        // The dialog follows every measurement that the browser has sent.
        await tab.Page.Keyboard.PressAsync("Control+k");
        await Expect(tab.TestId("palette-input")).ToBeVisibleAsync();
        Assert.Single(await tab.Page.EvaluateAsync<string[]>("[...topRows].filter(Boolean)"));
    }

    [BrowserFact]
    public async Task FirstRender_withLatency_hasTheFocusOnTheHeading_andRoutesLinks()
    {
        await using var gateway = await Gateway.StartAsync();
        await using var tab = await browser.OpenAsync(gateway, "/");
        await tab.Page.AddInitScriptAsync($$"""
            {{AddLatency}}
            new MutationObserver((_, observer) => {
              if (!document.querySelector('[data-ready=true]')) return;
              observer.disconnect();
              setTimeout(() => {
                window.firstFocus = document.activeElement.textContent.trim();
                document.querySelector('[data-testid=nav-queues]').click();
              });
            }).observe(document, { childList: true, subtree: true, attributes: true });
            """);

        await tab.Page.GotoAsync("/locks");

        await Expect(tab.Page.Locator("h1")).ToHaveTextAsync("Queues");
        await Expect(tab.Page.Locator("h1")).ToBeFocusedAsync();

        // A new document would have lost this value.
        Assert.Equal("Locks", await tab.Page.EvaluateAsync<string>("window.firstFocus"));
    }

    [BrowserFact]
    public async Task Input_beforeTheCircuit_worksOrVisiblyWaits()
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

        var field = tab.TestId("cache-look-up-form").Locator("input");
        await OpenAsync("/cache", field);
        await Expect(field).ToBeDisabledAsync();
        await Task.WhenAll(field.FillAsync("greeting"), ReleaseAsync());
        await field.PressAsync("Enter");
        await tab.ExpectUrlAsync("greeting");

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
        await Expect(create).ToBeDisabledAsync();
        await Task.WhenAll(create.ClickAsync(), ReleaseAsync());
        await Expect(tab.Page.Locator(".mud-dialog")).ToHaveCountAsync(1);
        await Expect(notice).ToBeHiddenAsync();

        // A user's click does not wait. The search would not open above a dialog.
        await OpenAsync("/queues", create);
        await create.ClickAsync(new() { Force = true });
        await Expect(notice).ToBeVisibleAsync();
        await ReleaseAsync();
        await tab.Page.Keyboard.PressAsync("Control+k");
        await Expect(tab.TestId("palette-input")).ToBeVisibleAsync();
        await Expect(tab.Dialog).ToHaveCountAsync(0);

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
