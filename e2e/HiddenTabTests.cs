namespace Quorate.EndToEnd;

/// <summary>A hidden tab receives no updates, and does not present its old data as current when it is shown again.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class HiddenTabTests(FreezableGateway shared, Chromium browser) : IClassFixture<FreezableGateway>
{
    private readonly Gateway _gateway = shared.Gateway;

    [BrowserFact]
    public async Task HiddenTab_IsPaused_AndCatchesUpWithItsDraftAndSignIn()
    {
        await _gateway.PutAsync("hidden/edited", 1);
        await using var tab = await browser.OpenAsync(_gateway, "/kv?prefix=hidden/&key=hidden/edited");
        await tab.TestId("kv-editor").FillAsync("2");
        await tab.MarkAsync();

        await SetHiddenAsync(tab, true);
        await Expect(tab.TestId("tab-paused")).ToBeVisibleAsync();
        await Expect(tab.TestId("live-indicator")).ToHaveAttributeAsync("data-state", "connecting");
        await Expect(tab.TestId("freshness").First).ToHaveAttributeAsync("data-state", "stale");
        await tab.ShootAsync("tab-paused");
        await _gateway.PutAsync("hidden/meanwhile", 3);

        await SetHiddenAsync(tab, false);
        await Expect(tab.TestId("tab-paused")).ToHaveCountAsync(0);
        await tab.ExpectLiveAsync();
        await Expect(tab.Row("kv-row", "hidden/meanwhile")).ToBeVisibleAsync();
        await Expect(tab.TestId("kv-editor")).ToHaveValueAsync("2");
        await tab.TestId("kv-save").ClickAsync();
        await Expect(tab.TestId("kv-saved")).ToBeVisibleAsync();
        Assert.Equal(2, (await _gateway.Client.GetKeyAsync("hidden/edited")).Value!.Value.GetInt32());
        await tab.ExpectNotReloadedAsync();
    }

    [BrowserFact]
    public async Task HiddenWallboard_RaisesItsAlarmOnlyForALostGateway_AndResumesAfterTheReconnect()
    {
        await using var tab = await browser.OpenAsync(_gateway, "/?wallboard=true");
        await Expect(tab.TestId("overview-board")).ToHaveAttributeAsync("data-state", "live");

        await SetHiddenAsync(tab, true);
        await Expect(tab.TestId("tab-paused")).ToBeVisibleAsync();
        await Expect(tab.TestId("overview-board")).ToHaveAttributeAsync("data-state", "stale");
        await Expect(tab.TestId("wallboard-disconnected")).ToBeHiddenAsync();
        await tab.ShootAsync("wallboard-paused");

        await _gateway.HangAsync();
        try
        {
            await Expect(tab.TestId("reconnect-wallboard")).ToBeVisibleAsync();
            await SetHiddenAsync(tab, false);
        }
        finally
        {
            await _gateway.WakeAsync();
        }

        await Expect(tab.TestId("reconnect-modal")).ToBeHiddenAsync();
        await Expect(tab.TestId("tab-paused")).ToHaveCountAsync(0);
        await Expect(tab.TestId("overview-board")).ToHaveAttributeAsync("data-state", "live");
    }

    /// <summary>Playwright keeps every page visible, so the test sets what the Page Visibility API reports.</summary>
    private static async Task SetHiddenAsync(Tab tab, bool isHidden) => await tab.Page.EvaluateAsync(
        """
        hidden => {
          Object.defineProperty(document, 'hidden', { value: hidden, configurable: true });
          document.dispatchEvent(new Event('visibilitychange'));
        }
        """,
        isHidden);
}
