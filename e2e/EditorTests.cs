namespace Quorate.EndToEnd;

/// <summary>Drafts survive navigation, and code fields are highlighted.</summary>
[Collection(SharedCollection.Name)]
[Trait("Category", "Slow")]
public sealed class EditorTests(SharedGateway shared, Chromium browser)
{
    private readonly Gateway _gateway = shared.Gateway;

    [BrowserTheory]
    [InlineData("/definitions/edit", "definition-name", "definition-text", """{"steps":[{"name":"draft"}]}""")]
    [InlineData("/procedures/edit", "procedure-name", "procedure-source", "function run() { return 'draft'; }")]
    public async Task Editor_LeftAndReloaded_KeepsItsDraftUntilItIsCancelled(string path, string name, string editor, string text)
    {
        await using var tab = await browser.OpenAsync(_gateway, path);
        await tab.TestId(name).FillAsync("unsaved");
        await tab.TestId(editor).FillAsync(text);

        await LeaveAsync(tab, editor);
        await tab.Page.GoBackAsync();
        await Expect(tab.TestId(editor)).ToHaveValueAsync(text);
        await tab.GoAsync(path);
        await Expect(tab.TestId(editor)).ToHaveValueAsync(text);
        await Expect(tab.TestId(name)).ToHaveValueAsync("unsaved");
        await Expect(tab.TestId("draft-notice")).ToHaveAttributeAsync("data-state", "restored");

        await tab.TestId("editor-cancel").ClickAsync();
        await Expect(tab.TestId(editor)).ToHaveCountAsync(0);
        await tab.Page.GoBackAsync();
        await Expect(tab.TestId(name)).ToHaveValueAsync("");
        await Expect(tab.TestId("draft-notice")).ToHaveAttributeAsync("data-state", "none");
    }

    [BrowserFact]
    public async Task Draft_OfAnEarlierVersion_IsOnlyOffered()
    {
        await _gateway.PutAsync("drafts/key", 1);
        await using var tab = await browser.OpenAsync(_gateway, "/kv?prefix=drafts/&key=drafts/key");
        await tab.TestId("kv-editor").FillAsync("2");
        await LeaveAsync(tab, "kv-editor");
        await _gateway.PutAsync("drafts/key", 3);

        await tab.Page.GoBackAsync();
        await Expect(tab.TestId("draft-notice")).ToHaveAttributeAsync("data-state", "outdated");
        await Expect(tab.TestId("kv-editor")).ToHaveValueAsync("3");
        await tab.TestId("draft-restore").ClickAsync();
        await tab.TestId("kv-save").ClickAsync();

        await Expect(tab.TestId("kv-saved")).ToBeVisibleAsync();
        await Expect(tab.TestId("draft-notice")).ToBeHiddenAsync();
        Assert.Equal(2, (await _gateway.Client.GetKeyAsync("drafts/key")).Value!.Value.GetInt32());
    }

    [BrowserFact]
    public async Task Dialog_Reloaded_KeepsTextAndChoicesUntilItIsSubmitted()
    {
        await using var tab = await browser.OpenAsync(_gateway, "/events");
        await tab.TestId("event-publish-open").ClickAsync();
        await tab.FillInDialogAsync("event-topic-input", "drafts.kept");
        await tab.ChooseAsync("event-scope", EventScopes.Local);
        await Expect(tab.Dialog.GetByTestId("command")).ToContainTextAsync(EventScopes.Local);

        await tab.GoAsync("/events");
        await tab.TestId("event-publish-open").ClickAsync();
        await Expect(tab.Dialog.GetByTestId("command")).ToContainTextAsync("drafts.kept");
        await Expect(tab.Dialog.GetByTestId("command")).ToContainTextAsync(EventScopes.Local);
        await tab.ConfirmAsync();

        await tab.GoAsync("/events");
        await tab.TestId("event-publish-open").ClickAsync();
        await Expect(tab.TestId("event-topic-input")).ToHaveValueAsync("");
    }

    [BrowserFact]
    public async Task Secret_InADraft_IsKeptInMemoryOnly()
    {
        await using var tab = await browser.OpenAsync(_gateway, "/systems");
        await tab.TestId("system-add").ClickAsync();
        await tab.FillInDialogAsync("system-name", "drafted");
        await tab.TestId("system-connection").FillAsync("hunter2");
        await LeaveAsync(tab, "system-connection");
        await tab.Page.GoBackAsync();
        await tab.TestId("system-add").ClickAsync();
        await Expect(tab.TestId("system-connection")).ToHaveValueAsync("hunter2");

        var stored = await tab.Page.EvaluateAsync<string>("dispatchEvent(new Event('beforeunload')), JSON.stringify([sessionStorage, localStorage])");

        Assert.Contains("drafted", stored);
        Assert.DoesNotContain("hunter2", stored);
    }

    [BrowserFact]
    public async Task CodeField_ShowsTokensLinesAndErrors_AndLoadsItsLibraryOnDemand()
    {
        await using var tab = await browser.OpenAsync(_gateway, "/procedures");
        Assert.False(await tab.Page.EvaluateAsync<bool>("performance.getEntriesByType('resource').some(file => file.name.includes('monaco'))"));
        await tab.TestId("procedure-create").ClickAsync();

        foreach (var (id, text) in new[] { ("procedure-source", "function run() {\n  return 17 +;\n}"), ("procedure-args", "[\n  17,\n  x]") })
        {
            var field = tab.TestId("code-field").Filter(new() { Has = tab.TestId(id) });
            await tab.TestId(id).FillAsync(text);

            await Expect(field.Locator(".view-line span[class^=mtk]:not(.mtk1)", new() { HasText = "17" })).ToHaveTextAsync("17");
            await Expect(field.Locator(".line-numbers")).ToHaveCountAsync(3);
            await Expect(field.Locator(".squiggly-error")).ToHaveCountAsync(1);
        }

        await Expect(tab.TestId("procedure-syntax")).ToContainTextAsync("2:14");
        Assert.Empty(await Axe.ViolationsAsync(tab));
        await tab.TestId("procedure-args").PressAsync("Shift+Tab");
        await Expect(tab.TestId("grant-add")).ToBeFocusedAsync();
    }

    private static async Task LeaveAsync(Tab tab, string editor)
    {
        await tab.Page.EvaluateAsync("Blazor.navigateTo('/queues')");
        await Expect(tab.TestId(editor)).ToHaveCountAsync(0);
    }
}
