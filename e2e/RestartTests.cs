using System.Text.RegularExpressions;

namespace Quorate.EndToEnd;

[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class RestartTests(RestartableGateway shared, Chromium browser) : IClassFixture<RestartableGateway>
{
    private readonly Gateway _gateway = shared.Gateway;

    [BrowserFact]
    public async Task Gateway_thatHangs_isMissedThoughItsConnectionStandsAndNothingLooksLive()
    {
        await using var tab = await browser.OpenAsync(_gateway, "/locks");
        await tab.ExpectLiveAsync();

        await _gateway.HangAsync();
        await Expect(tab.TestId("reconnect-modal")).ToBeVisibleAsync();
        await Expect(tab.TestId("reconnect-since")).ToContainTextAsync(new Regex(@"\d\d:\d\d:\d\d"));
        Assert.Equal("\"stale\"", await tab.TestId("freshness").First.EvaluateAsync<string>("mark => getComputedStyle(mark, '::after').content"));
        Assert.Equal("0px", await tab.TestId("freshness").First.EvaluateAsync<string>("mark => getComputedStyle(mark).fontSize"));

        await _gateway.WakeAsync();
        await Expect(tab.TestId("reconnect-modal")).ToBeHiddenAsync();
    }

    [BrowserFact]
    public async Task Gateway_killedAndStartedAgain_isMissedGreyedAndFoundWithAllData()
    {
        await _gateway.PutAsync("restart/kept", "still here");
        await using var tab = await browser.OpenAsync(_gateway, "/kv?prefix=restart/");
        await Expect(tab.Row("kv-row", "restart/kept")).ToContainTextAsync("still here");

        await _gateway.KillAsync();
        await Expect(tab.TestId("reconnect-modal")).ToBeVisibleAsync();
        await Expect(tab.TestId("reconnect-modal")).ToContainTextAsync("stale");
        await Expect(tab.Page.Locator("main")).ToHaveCSSAsync("filter", "grayscale(1)");

        await _gateway.RestartAsync();
        Assert.Equal("still here", (await _gateway.Client.GetKeyAsync("restart/kept")).Value!.Value.GetString());
        await Expect(tab.TestId("reconnect-modal")).ToBeHiddenAsync();
        await tab.ExpectLiveAsync();
        await Expect(tab.Row("kv-row", "restart/kept")).ToContainTextAsync("still here");
        await tab.ExpectQuorumAsync("3 of 3 voters healthy");
    }

    [BrowserFact]
    [Trait("Category", "Extended")]
    public async Task Gateway_startedAgain_whatWasTypedInADialogIsThereWhenItIsOpenedAgain()
    {
        await _gateway.PutAsync("restart/other", 1);
        await using var tab = await browser.OpenAsync(_gateway, "/events");
        await tab.TestId("event-publish-open").ClickAsync();
        await tab.TestId("event-topic-input").FillAsync("order.created");
        await tab.TestId("event-payload-input").FillAsync("""{"typed":true}""");

        await _gateway.KillAsync();
        await Expect(tab.TestId("reconnect-modal")).ToBeVisibleAsync();
        await _gateway.RestartAsync();
        await Expect(tab.TestId("reconnect-modal")).ToBeHiddenAsync();
        await tab.ExpectLiveAsync();
        await tab.GoAsync("/kv?prefix=restart/&key=restart/other");
        await Expect(tab.TestId("kv-editor")).ToHaveValueAsync("1");
        await tab.GoAsync("/events");
        await tab.TestId("event-publish-open").ClickAsync();

        await Expect(tab.TestId("event-topic-input")).ToHaveValueAsync("order.created");
        await Expect(tab.TestId("event-payload-input")).ToHaveValueAsync("""{"typed":true}""");
        await tab.ConfirmAsync();
    }

    [BrowserFact]
    public async Task Typing_thatTheServerRejects_isSentAgain()
    {
        await _gateway.PutAsync("restart/rejected", 1);
        await using var tab = await browser.OpenAsync(_gateway, "/kv?prefix=restart/&key=restart/rejected");
        await Expect(tab.TestId("kv-editor")).ToHaveValueAsync("1");

        // A fake rejection: the next event does not reach Blazor, and fails as a rejected one does.
        await tab.Page.EvaluateAsync("""
            addEventListener('input', event => {
              event.stopImmediatePropagation();
              Promise.reject(new Error("There was an exception invoking 'DispatchEventAsync'."));
            }, { capture: true, once: true })
            """);
        await tab.TestId("kv-editor").FillAsync("2");

        await Expect(tab.TestId("kv-save")).ToBeEnabledAsync();
    }

    [BrowserFact]
    [Trait("Category", "Extended")]
    public async Task Gateway_startedAgain_formsAreAsTheyWereLeft()
    {
        await using var rules = await browser.OpenAsync(_gateway, "/events?view=routing");
        await rules.TestId("event-rule-add").ClickAsync();
        await rules.TestId("event-rule-pattern").FillAsync("order.#");
        await rules.TestId("event-rule-target").FillAsync("audit");
        await Expect(rules.TestId("event-routing-save")).ToBeEnabledAsync();
        await using var queue = await browser.OpenAsync(_gateway, "/queues");
        await queue.TestId("queue-create").ClickAsync();
        await queue.TestId("queue-form-name").FillAsync("mail");
        await queue.TestId("queue-form-MaxLength").FillAsync("500");
        Tab[] tabs = [rules, queue];

        await _gateway.KillAsync();
        await Task.WhenAll(tabs.Select(tab => Expect(tab.TestId("reconnect-modal")).ToBeVisibleAsync()));
        await _gateway.RestartAsync();
        await Task.WhenAll(tabs.Select(tab => Expect(tab.TestId("reconnect-modal")).ToBeHiddenAsync()));
        await Task.WhenAll(tabs.Select(tab => tab.ExpectLiveAsync()));

        await Expect(rules.TestId("event-rule-pattern")).ToHaveValueAsync("order.#");
        await Expect(rules.TestId("event-routing-save")).ToBeEnabledAsync();
        await queue.TestId("queue-create").ClickAsync();
        await queue.ConfirmAsync();
        Assert.Equal(500, (await _gateway.Client.GetQueueAsync("mail")).Configuration.MaxLength);
    }

    [BrowserFact]
    [Trait("Category", "Extended")]
    public async Task Gateway_startedAgain_whatWasTypedStaysUnlessSomebodyWroteMeanwhile()
    {
        await _gateway.PutAsync("restart/typed", 1);
        await using var tab = await browser.OpenAsync(_gateway, "/kv?prefix=restart/&key=restart/typed");
        await tab.TestId("kv-editor").FillAsync("2");
        await Expect(tab.TestId("kv-save")).ToBeEnabledAsync();

        await RestartAsync();
        await Expect(tab.TestId("kv-editor")).ToHaveValueAsync("2");
        await Expect(tab.TestId("kv-save")).ToBeEnabledAsync();

        await _gateway.KillAsync();
        await Expect(tab.TestId("reconnect-modal")).ToBeVisibleAsync();
        await tab.WhileOfflineAsync(async () =>
        {
            await _gateway.RestartAsync();
            await _gateway.PutAsync("restart/typed", 3);
        });
        await ReloadAsync();
        await Expect(tab.TestId("kv-editor")).ToHaveValueAsync("3");

        async Task RestartAsync()
        {
            await _gateway.KillAsync();
            await Expect(tab.TestId("reconnect-modal")).ToBeVisibleAsync();
            await _gateway.RestartAsync();
            await ReloadAsync();
        }

        async Task ReloadAsync()
        {
            await Expect(tab.TestId("reconnect-modal")).ToBeHiddenAsync();
            await tab.ExpectLiveAsync();
        }
    }
}
