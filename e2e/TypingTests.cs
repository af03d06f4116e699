using System.Text;
using System.Text.Json;

namespace Quorate.EndToEnd;

/// <summary>What can be stored can be typed, and what is saved is what is shown.</summary>
[Collection(SharedCollection.Name)]
[Trait("Category", "Slow")]
public sealed class TypingTests(SharedGateway shared, Chromium browser)
{
    /// <summary>Lets a test lose what the page sends, and cut its connections.</summary>
    private const string BreakableSockets = """
        window.losing = false; window.sockets = [];
        const send = WebSocket.prototype.send;
        WebSocket.prototype.send = function (data) {
          if (!window.sockets.includes(this)) window.sockets.push(this);
          if (!window.losing) send.call(this, data);
        };
        window.cut = () => { for (const socket of window.sockets.splice(0)) socket.close(); window.losing = false; };
        """;

    /// <summary>Lets a test delay what the page sends, by milliseconds.</summary>
    private const string SlowSockets = """
        window.delay = 0;
        const send = WebSocket.prototype.send;
        WebSocket.prototype.send = function (data) { setTimeout(() => send.call(this, data), window.delay); };
        """;

    private readonly Gateway _gateway = shared.Gateway;

    [BrowserTheory]
    [InlineData("a", 20_000)]
    [InlineData("\\u0001", 50_000)]
    public Task Key_LargePaste_IsStoredAsShown(string part, int count) => PasteAsync(part, count);

    /// <summary>The browser needs up to a minute to lay out each of these.</summary>
    [BrowserTheory]
    [InlineData("\\\"", 500_000)]
    [InlineData("水", 330_000)]
    [InlineData("😀", 250_000)]
    [Trait("Category", "Extended")]
    public Task Key_LargestPaste_IsStoredAsShown(string part, int count) => PasteAsync(part, count);

    private async Task PasteAsync(string part, int count)
    {
        var key = $"typing/{count}";
        await _gateway.PutAsync(key, "before");
        await using var tab = await browser.OpenAsync(_gateway, $"/kv?prefix=typing/&key={key}");
        await tab.MarkAsync();
        var pasted = $"\"{new StringBuilder().Insert(0, part, count)}\"";

        await tab.TestId("kv-editor").FillAsync(pasted);
        await tab.TestId("kv-save").ClickAsync();
        await Expect(tab.TestId("kv-saved")).ToBeVisibleAsync();

        Assert.Equal(JsonSerializer.Deserialize<string>(pasted), (await _gateway.Client.GetKeyAsync(key)).Value!.Value.GetString());
        await tab.ExpectNotReloadedAsync();
    }

    [BrowserFact]
    public async Task Message_LargePaste_IsPublishedAsShown()
    {
        await _gateway.Client.PutQueueAsync("typing", new QueueConfiguration());
        await using var tab = await browser.OpenAsync(_gateway, "/queues/detail?queue=typing");
        await tab.TestId("queue-publish").ClickAsync();
        var pasted = new string('x', 100_000);

        await tab.TestId("publish-body").FillAsync($"\"{pasted}\"");
        await tab.ConfirmAsync();

        var taken = await _gateway.Client.DequeueAsync("typing", new DequeueRequest());
        Assert.Equal(pasted, Assert.Single(taken.Messages).Body.GetString());
    }

    [BrowserFact]
    public async Task Key_PasteLostWithTheConnection_IsSentAgainBeforeItIsSaved()
    {
        await _gateway.PutAsync("typing/lost", 1);
        await using var tab = await browser.OpenAsync(_gateway, "/kv");
        await tab.Page.AddInitScriptAsync(BreakableSockets);
        await tab.GoAsync("/kv?prefix=typing/&key=typing/lost");
        await tab.TestId("kv-editor").FillAsync("2");
        await Expect(tab.TestId("kv-save")).ToBeEnabledAsync();

        await tab.Page.EvaluateAsync("window.losing = true");
        await tab.TestId("kv-editor").FillAsync("3");
        await tab.WhileOfflineAsync(async () =>
        {
            await tab.Page.EvaluateAsync("window.cut()");
            await Expect(tab.TestId("reconnect-modal")).ToBeVisibleAsync();
        });
        await Expect(tab.TestId("reconnect-modal")).ToBeHiddenAsync();
        await tab.TestId("kv-save").ClickAsync();
        await Expect(tab.TestId("kv-saved")).ToBeVisibleAsync();

        Assert.Equal(3, (await _gateway.Client.GetKeyAsync("typing/lost")).Value!.Value.GetInt32());
    }

    [BrowserFact]
    public async Task Dialog_TypedInBeforeTheServerKnowsThatItIsOpen_KeepsEveryLetter()
    {
        var grant = await _gateway.Client.AcquireLockAsync("typing/lock", new AcquireLockRequest("ann", TtlMs: 120_000));
        await using var tab = await browser.OpenAsync(_gateway, "/locks");
        await tab.Page.AddInitScriptAsync(SlowSockets);
        await tab.GoAsync("/locks?lock=typing/lock");
        await Expect(tab.TestId("lock-force-release")).ToBeVisibleAsync();
        await tab.Page.EvaluateAsync("window.delay = 300");

        await tab.TestId("lock-force-release").ClickAsync();
        await tab.TestId("confirm-reason").ClickAsync();
        await tab.Page.Keyboard.TypeAsync("ann is on leave", new KeyboardTypeOptions { Delay = 60 });

        await Expect(tab.Dialog.GetByTestId("command")).ToContainTextAsync("X-Reason: ann is on leave");
        await Expect(tab.TestId("confirm-input")).ToHaveValueAsync("");
        await _gateway.Client.ReleaseLockAsync("typing/lock", new ReleaseLockRequest("ann", grant.FencingToken));
    }

    [BrowserFact]
    [Trait("Category", "Extended")]
    public async Task Key_TextTooLargeForAMessage_StaysAndIsNotSaved()
    {
        await using var gateway = await Gateway.StartAsync("--Gateway:MaxPayloadBytes", "4096");
        await gateway.PutAsync("typing/huge", 1);
        await using var tab = await browser.OpenAsync(gateway, "/kv?prefix=typing/&key=typing/huge");
        await tab.MarkAsync();
        await tab.TestId("kv-editor").FillAsync("2");
        await Expect(tab.TestId("kv-save")).ToBeEnabledAsync();
        await Expect(tab.TestId("unsent-notice")).ToBeHiddenAsync();

        await tab.Page.EvaluateAsync("""
            const editor = document.querySelector('[data-testid=kv-editor]');
            editor.value = `"${'x'.repeat(30_000)}"`;
            editor.dispatchEvent(new Event('input', { bubbles: true }));
            """);
        await Expect(tab.TestId("unsent-notice")).ToBeVisibleAsync();
        await tab.TestId("kv-save").ClickAsync();

        Assert.Equal(30_002, await tab.Page.EvaluateAsync<int>("document.querySelector('[data-testid=kv-editor]').value.length"));
        Assert.Equal(1, (await gateway.Client.GetKeyAsync("typing/huge")).Value!.Value.GetInt32());
        await tab.TestId("kv-editor").FillAsync("3");
        await Expect(tab.TestId("unsent-notice")).ToBeHiddenAsync();
        await tab.TestId("kv-save").ClickAsync();
        await Expect(tab.TestId("kv-saved")).ToBeVisibleAsync();
        Assert.Equal(3, (await gateway.Client.GetKeyAsync("typing/huge")).Value!.Value.GetInt32());
        await tab.ExpectNotReloadedAsync();
    }
}
