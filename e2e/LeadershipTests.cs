namespace Quorate.EndToEnd;

[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class LeadershipTests(SharedGateway shared, Chromium browser) : IClassFixture<SharedGateway>
{
    private readonly Gateway _gateway = shared.Gateway;

    [BrowserFact]
    [Trait("Category", "Smoke")]
    public async Task Leadership_transferredInTheBrowser_isANewTermWithItsCauseAndEveryNodeBelievesIt()
    {
        await using var tab = await browser.OpenAsync(_gateway, "/leaders");
        await tab.MarkAsync();
        var first = await _gateway.LeaderAsync();
        var target = new[] { "n1", "n2", "n3" }.First(id => id != first);

        await tab.TestId("transfer-leadership").ClickAsync();
        await tab.ChooseAsync("transfer-target", target);
        await Expect(tab.Dialog.GetByTestId("command")).ToContainTextAsync($"\"target\":\"{target}\"");
        await tab.ConfirmAsync(reason: "n1 will be restarted");

        await Expect(tab.TestId("leadership-done")).ToContainTextAsync(target);
        await tab.ExpectQuorumAsync($"leader {target}");
        await tab.TestId("system-leaders-row").ClickAsync();
        var newest = tab.Rows("term-row").First;
        await Expect(newest).ToContainTextAsync(target);
        await Expect(newest).ToContainTextAsync("transfer", new() { IgnoreCase = true });
        await tab.TestId("beliefs-open").ClickAsync();
        await Expect(tab.TestId("belief-row")).ToHaveCountAsync(3);
        foreach (var row in await tab.TestId("belief-row").AllAsync())
        {
            await Expect(row).ToContainTextAsync(target);
        }

        await tab.ExpectNotReloadedAsync();
    }

    [BrowserFact]
    public async Task Election_heldInTheBrowser_isANewTermThatAnOperatorCaused()
    {
        await using var tab = await browser.OpenAsync(_gateway, "/leaders");

        // A concurrent write can outdate the candidate's log. It then loses, and a timeout causes a later term.
        await Deadlines.EventuallyAsync(CandidateWinsAsync, "the candidate wins");

        await tab.TestId("system-leaders-row").ClickAsync();
        await Expect(tab.Rows("term-row").First).ToContainTextAsync("operator", new() { IgnoreCase = true });

        async Task<bool> CandidateWinsAsync()
        {
            var before = await TermAsync();
            await tab.TestId("hold-election").ClickAsync();
            await Expect(tab.TestId("confirm-consequences")).ToContainTextAsync(await _gateway.LeaderAsync());
            await tab.ConfirmAsync();
            await Expect(tab.TestId("leadership-done")).ToBeVisibleAsync();
            await Deadlines.EventuallyAsync(async () => await TermAsync() > before, "a new term begins");
            return await TermAsync() == before + 1;
        }

        async Task<long> TermAsync() => (await _gateway.Client.GetLeadersAsync()).Items[0].Term;
    }

    [BrowserFact]
    [Trait("Category", "Smoke")]
    public async Task Member_addedAndRemovedInTheBrowser_showsWhatTheQuorumBecomesFirst()
    {
        // The charts of a gateway keep showing a removed node, so this test cannot share one.
        await using var gateway = await Gateway.StartAsync();
        await using var tab = await browser.OpenAsync(gateway, "/topology?view=members");

        await tab.TestId("member-add").ClickAsync();
        await tab.TestId("member-id").FillAsync("n4");
        await Expect(tab.TestId("member-effect")).ToContainTextAsync("4 voters tolerate no more failures than 3");
        await tab.ConfirmAsync();
        var row = tab.Row("member-row", "n4");
        await Expect(row.GetByTestId("member-state")).ToContainTextAsync("voter", new() { IgnoreCase = true });
        await tab.ExpectQuorumAsync("4 of 4 voters healthy");

        await tab.TestId("member-remove-n4").ClickAsync();
        await Expect(tab.TestId("member-effect")).ToContainTextAsync("Quorum size");
        await tab.ConfirmAsync(type: "n4", reason: "it was a test");
        await Expect(row).ToHaveCountAsync(0);
        await tab.ExpectQuorumAsync("3 of 3 voters healthy");
        await Deadlines.EventuallyAsync(
            async () => (await gateway.Client.GetClusterAsync()).Nodes.Select(node => node.Id).Order().SequenceEqual(["n1", "n2", "n3"]),
            "the topology lists only n1, n2 and n3");
    }

    [BrowserFact]
    public async Task Charts_ofEveryNode_areDrawnWhileWritesGoOn()
    {
        await using var writer = new SteadyWriter(_gateway);
        await using var tab = await browser.OpenAsync(_gateway, "/topology?view=charts");
        await writer.ExpectProgressAsync();

        await Expect(tab.TestId("node-chart")).ToHaveCountAsync(3);
        foreach (var node in await tab.TestId("node-chart").AllAsync())
        {
            await Expect(node.Locator("svg path, svg polyline").First).ToBeAttachedAsync();
        }
    }
}
