using System.Text.RegularExpressions;

namespace Quorate.EndToEnd;

[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class FailoverTests(Chromium browser)
{
    [BrowserFact]
    [Trait("Category", "Smoke")]
    public async Task Leader_stoppedInTheBrowser_isReplacedWhileWritesGoOn()
    {
        await using var gateway = await Gateway.StartAsync(TestTiming.ProductionDeadlines);
        await using var writer = new SteadyWriter(gateway);
        await using var tab = await browser.OpenAsync(gateway, "/faults");
        await tab.MarkAsync();
        var first = await gateway.LeaderAsync();
        await Expect(tab.TestId($"node-card-{first}")).ToHaveAttributeAsync("data-role", NodeRoles.Leader);
        await writer.ExpectProgressAsync();

        await FrameAsync(1);
        await tab.TestId($"node-stop-{first}").ClickAsync();
        var consequences = tab.TestId("confirm-consequences");
        await Expect(consequences).ToContainTextAsync("2 of 3 voters remain; writes continue; the next failure stops writes.");
        await Expect(consequences).ToContainTextAsync($"{first} is the leader.");
        await FrameAsync(2);
        await tab.ConfirmAsync(reason: "failover drill");

        await Expect(tab.TestId($"node-card-{first}")).ToHaveAttributeAsync("data-condition", NodeConditions.Down);
        var second = await NewLeaderAsync(tab, first);
        await tab.ExpectQuorumAsync("2 of 3 voters healthy, none can fail");
        await Expect(tab.QuorumSentence).ToHaveAttributeAsync("data-severity", "warning");
        Assert.Equal(second, await gateway.LeaderAsync());
        await writer.ExpectProgressAsync();

        await FrameAsync(3);
        await tab.TestId($"node-stop-{second}").ClickAsync();
        await Expect(consequences).ToContainTextAsync("1 of 3 voters remain: no quorum. All writes are rejected until a majority is available.");
        await tab.TestId("confirm-cancel").ClickAsync();
        await Expect(tab.Dialog).ToHaveCountAsync(0);

        await tab.TestId($"node-start-{first}").ClickAsync();
        await tab.ConfirmAsync();
        await ExpectWholeAsync(tab);
        await Expect(tab.TestId($"node-card-{first}")).ToHaveAttributeAsync("data-role", NodeRoles.Follower);
        await writer.ExpectProgressAsync();
        await writer.ExpectNothingLostAsync();
        await tab.ExpectNotReloadedAsync();
        await FrameAsync(4);

        // For docs/images: convert -delay 200 failover-?.png -resize 1100x -layers Optimize failover.gif
        Task FrameAsync(int number) => tab.ShootAsync($"failover-{number}");
    }

    [BrowserFact]
    public async Task Leader_isolatedInTheBrowser_isReplacedAndFollowsOnceHealed()
    {
        await using var gateway = await Gateway.StartAsync(TestTiming.ProductionDeadlines);
        await using var writer = new SteadyWriter(gateway);
        await using var tab = await browser.OpenAsync(gateway, "/faults");
        var first = await gateway.LeaderAsync();
        await writer.ExpectProgressAsync();

        await tab.TestId($"node-isolate-{first}").ClickAsync();
        await tab.ConfirmAsync();
        await Expect(tab.TestId($"node-card-{first}")).ToHaveAttributeAsync("data-condition", NodeConditions.Partitioned);
        await NewLeaderAsync(tab, first);
        await Expect(tab.Page.Locator($"[data-testid^='link-'][data-testid*='{first}'][data-state='{LinkStates.Cut}']")).ToHaveCountAsync(2);
        await writer.ExpectProgressAsync();

        await tab.TestId($"node-heal-{first}").ClickAsync();
        await tab.ConfirmAsync();
        await ExpectWholeAsync(tab);
        await Expect(tab.TestId($"node-card-{first}")).ToHaveAttributeAsync("data-role", NodeRoles.Follower);
        await writer.ExpectProgressAsync();
        await writer.ExpectNothingLostAsync();
    }

    private static async Task<string> NewLeaderAsync(Tab tab, string old)
    {
        await tab.ExpectQuorumAsync($@"leader (?!{old}\b)n\d");
        return Regex.Match((await tab.TestId("open-incidents").GetAttributeAsync("title"))!, @"leader (n\d)").Groups[1].Value;
    }

    private static Task ExpectWholeAsync(Tab tab) =>
        tab.ExpectQuorumAsync("3 of 3 voters healthy, 1 can fail");
}
