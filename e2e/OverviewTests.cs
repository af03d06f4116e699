using System.Text.RegularExpressions;
using Quorate.Client;

namespace Quorate.EndToEnd;

[Collection(SharedCollection.Name)]
[Trait("Category", "Slow")]
public sealed class OverviewTests(SharedGateway shared, Chromium browser)
{
    private readonly Gateway _gateway = shared.Gateway;

    [BrowserFact]
    public async Task Overview_ofAHealthyCluster_saysSoInOneSentence()
    {
        var leader = await _gateway.LeaderAsync();
        await using var tab = await browser.OpenAsync(_gateway, "/");
        await Expect(tab.QuorumSentence).ToHaveTextAsync(new Regex(@"^\s*(No|\d+) open incidents?\s*$"));
        await Expect(tab.QuorumSentence).ToHaveAttributeAsync("data-severity", "healthy");

        await tab.TestId("nav-data").ClickAsync();
        await Expect(tab.TestId("overview-region")).ToContainTextAsync("3 of 3, 1 can fail");
        await Expect(tab.TestId("overview-region")).ToContainTextAsync(leader);
        await Expect(tab.Page.Locator(".page-head p")).ToHaveTextAsync(new Regex(
            $@"^3 of 3 voters healthy, 1 can fail, leader {leader} since (\d\d\d\d-\d\d-\d\d )?\d\d:\d\d, term \d+$"));
    }

    [BrowserFact]
    public async Task Page_whoseCircuitHasFailed_isGrey_neverSaysLive_andReloads()
    {
        await using var tab = await browser.OpenAsync(_gateway, "/");

        // This is all that the framework does in the page when a circuit fails.
        var shown = await tab.Page.EvaluateAsync<string[]>("""
            async () => {
                document.getElementById('blazor-error-ui').style.display = 'block';
                await new Promise(resolve => setTimeout(resolve));
                const indicator = document.querySelector('[data-testid=live-indicator]');
                return [getComputedStyle(document.querySelector('main')).filter, indicator.textContent, indicator.dataset.state];
            }
            """);

        Assert.Equal(["grayscale(1)", "", "reconnecting"], shown);
        await Expect(tab.TestId("page-failed")).ToBeHiddenAsync();
        await tab.ExpectLiveAsync();
    }

    [BrowserFact]
    public async Task Throughput_whileKeysAreWritten_rises()
    {
        await using var tab = await browser.OpenAsync(_gateway, "/cluster");
        var writes = tab.TestId("writes-chart").Locator("summary b");

        // Concurrent writes commit together, so a burst falls into one or two samples however slow the machine is.
        await Deadlines.EventuallyAsync(
            async () =>
            {
                await Task.WhenAll(Enumerable.Range(0, 50).Select(number => _gateway.PutAsync("throughput/key", number)));
                return Figure(await writes.InnerTextAsync()) >= 10;
            },
            "the page shows a burst of writes");
        await Deadlines.EventuallyAsync(
            async () => Figure(await writes.InnerTextAsync()) < 10, "the page shows less than 10 writes a second again");
    }

    [BrowserFact]
    public async Task Deadlock_madeOverRest_isRefusedAndListed()
    {
        await using var tab = await browser.OpenAsync(_gateway, "/");
        var client = _gateway.Client;
        await client.AcquireLockAsync("cycle/left", new AcquireLockRequest("ann", TtlMs: 60_000));
        await client.AcquireLockAsync("cycle/right", new AcquireLockRequest("ben", TtlMs: 60_000));
        var waiting = client.AcquireLockAsync("cycle/right", new AcquireLockRequest("ann", WaitMs: 60_000));
        await Deadlines.EventuallyAsync(
            async () => (await client.GetLockAsync("cycle/right")).Waiters.Count == 1, "ann waits for the right lock");

        var refused = await Assert.ThrowsAsync<QuorateException>(
            () => client.AcquireLockAsync("cycle/left", new AcquireLockRequest("ben", WaitMs: 60_000)));
        Assert.Equal(ErrorCodes.Deadlock, refused.Code);

        var listed = tab.Page.Locator("[data-testid='event-row'][data-topic='system.lock.deadlock']").Filter(new() { HasText = "cycle/left" });
        await Expect(listed).ToContainTextAsync("Deadlock broken: the request of ben for cycle/left was rejected");
        await Expect(listed).ToContainTextAsync("ann → ben (cycle/right)");

        await client.ForceReleaseLockAsync("cycle/right");
        await waiting;
    }

    [BrowserFact]
    public async Task Charts_pointedAt_allShowTheSameInstant()
    {
        await using var tab = await OpenChartsAsync();
        var charts = tab.TestId("overview-charts").Locator("[data-chart]");

        await charts.First.Locator(".plot").HoverAsync();
        await Deadlines.EventuallyAsync(
            async () => await charts.Locator(".cross").EvaluateAllAsync<int>("lines => new Set(lines.map(line => line.dataset.time)).size") == 1
                && await charts.Locator("[data-then]").CountAsync() == 4,
            "one instant goes through all charts");

        await tab.TestId("headline").HoverAsync();
        await Expect(charts.First.Locator(".cross")).ToBeHiddenAsync();
    }

    [BrowserFact]
    public async Task Charts_withATimeChosenInOne_allShowThat_untilAllIsWantedAgain()
    {
        await using var tab = await OpenChartsAsync();
        var charts = tab.TestId("overview-charts").Locator("[data-chart]");

        // With the mouse.
        await charts.First.Locator(".plot").ScrollIntoViewIfNeededAsync();
        var box = (await charts.First.Locator(".plot").BoundingBoxAsync())!;
        await tab.Page.Mouse.MoveAsync(box.X + (box.Width * 0.4f), box.Y + 20);
        await tab.Page.Mouse.DownAsync();
        await tab.Page.Mouse.MoveAsync(box.X + (box.Width * 0.9f), box.Y + 30, new() { Steps = 3 });
        await tab.Page.Mouse.UpAsync();
        await Expect(tab.TestId("time-window")).ToBeVisibleAsync();
        await Expect(tab.Page).ToHaveURLAsync(new Regex("from=.+&to=.+"));
        await Deadlines.EventuallyAsync(
            async () => await charts.EvaluateAllAsync<int>("all => new Set(all.map(chart => chart.dataset.from)).size") == 1,
            "all charts show the same time");

        await tab.Page.Keyboard.PressAsync("Escape");
        await Expect(tab.TestId("time-window")).ToHaveCountAsync(0);

        // With the keyboard.
        await charts.Nth(1).Locator(".plot").FocusAsync();
        foreach (var key in (string[])["ArrowLeft", "Shift+ArrowLeft", "Shift+ArrowLeft", "Enter"])
        {
            await tab.Page.Keyboard.PressAsync(key);
        }

        await Expect(tab.TestId("time-window")).ToBeVisibleAsync();
        await tab.Page.GoBackAsync();
        await Expect(tab.TestId("time-window")).ToHaveCountAsync(0);
    }

    private async Task<Tab> OpenChartsAsync()
    {
        // Without a write there is no latency to draw.
        await _gateway.PutAsync("charts/key", 1);
        var tab = await browser.OpenAsync(_gateway, "/cluster");
        await Expect(tab.TestId("overview-charts").Locator("[data-chart]")).ToHaveCountAsync(4);

        // The arrow keys move over three samples, which a gateway that has just started does not have.
        await Expect(tab.TestId("overview-charts").Locator("[data-chart]").Nth(1)).ToHaveAttributeAsync("data-instants", new Regex(@"(\S+ ){3}"));
        return tab;
    }

    /// <summary>The number in a figure such as <c>1 234 /s</c>.</summary>
    private static double Figure(string text) =>
        double.TryParse(Regex.Replace(text, @"[^\d.]", ""), System.Globalization.CultureInfo.InvariantCulture, out var figure) ? figure : 0;
}
