using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Xunit.Abstractions;

namespace Quorate.EndToEnd;

[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class OverviewBoardTests(Chromium browser, ITestOutputHelper output)
{
    private const int Locks = 5_000;
    private const int Queues = 2_000;

    /// <summary>Resolves in the frame in which a panel's figure begins with the text. Playwright's own assertions poll too seldom to time it.</summary>
    private const string ShowsFigure = """
        ([panel, text]) => document.querySelector(`[data-testid=overview-panel][data-key=${panel}] [data-testid=overview-figure]`)?.textContent.startsWith(text)
        """;

    /// <summary>Prints the delays. <c>QUORATE_MEASURE=true</c> times 40 changes instead of 4.</summary>
    [BrowserFact]
    public async Task Overview_withThousandsOfLocksAndQueues_followsEachChange_andGroupsTheIdleQueues()
    {
        await using var gateway = await Gateway.StartAsync();
        var client = gateway.Client;
        await using var tab = await browser.OpenAsync(gateway, "/");
        await Expect(tab.TestId("first-step")).ToHaveCountAsync(4);
        Assert.Empty(await Axe.ViolationsAsync(tab));
        await tab.ShootAsync("overview-empty");

        NewQueueMessage[] message = [new(JsonSerializer.SerializeToElement(1))];
        await gateway.WriteManyAsync(Locks, (writer, number) => writer.AcquireLockAsync($"lock/{number}", new AcquireLockRequest("worker", TtlMs: 600_000)));
        await gateway.WriteManyAsync(Queues, async (writer, number) =>
        {
            await writer.PutQueueAsync($"queue/{number}", new QueueConfiguration());
            await writer.EnqueueAsync($"queue/{number}", message);
        });
        await client.PutAlertRuleAsync(ProblemKinds.QueueUnattended, new PutAlertRuleRequest(ProblemSeverities.Warning, "Start a consumer.", 0));
        await tab.TestId("problems-more").ClickAsync();
        await Expect(tab.TestId("problems")).ToContainTextAsync("1,980 queues have messages but no consumer");
        await Expect(tab.TestId("first-step")).ToHaveCountAsync(0);

        var delays = new List<double>();
        for (var added = 1; added <= (Environment.GetEnvironmentVariable("QUORATE_MEASURE") == "true" ? 20 : 2); added++)
        {
            await TimeAsync(() => client.AcquireLockAsync($"added/{added}", new AcquireLockRequest("worker", TtlMs: 600_000)), "locks", Locks + added);
            await TimeAsync(() => client.EnqueueAsync("queue/7", message), "queues", Queues + added);
        }

        delays.Sort();
        output.WriteLine($"From request to screen, {delays.Count} changes: median {delays[delays.Count / 2]:F0} ms, maximum {delays[^1]:F0} ms");
        await tab.Page.Locator("[data-testid=overview-row][data-key='queue/7']").ClickAsync();
        await Expect(tab.TestId("queue-figures")).ToBeVisibleAsync();

        async Task TimeAsync(Func<Task> change, string panel, int figure)
        {
            var begun = Stopwatch.GetTimestamp();
            await change();
            await tab.Page.WaitForFunctionAsync(ShowsFigure, new[] { panel, FormattableString.Invariant($"{figure:N0}") });
            delays.Add(Stopwatch.GetElapsedTime(begun).TotalMilliseconds);
        }
    }

    [BrowserFact]
    public async Task Overview_ofARegionWithoutQuorum_namesTheCause_inEveryLook()
    {
        await using var gateway = await Gateway.StartAsync(
            "--regions", "eu,us", "--Regions:NodesPerRegion", "3", "--Archive:Enabled", "true",
            "--Archive:IntervalMs", "100", TestTiming.ProductionDeadlines);
        var us = gateway.Client.In("us");

        // A problem of the test machine would add a row, and push the board out of the viewport.
        foreach (var kind in (string[])[ProblemKinds.DiskSlow, ProblemKinds.DiskLow, ProblemKinds.LeadersLost])
        {
            await Task.WhenAll(gateway.Client.UpdateAlertRuleAsync(kind, new(Enabled: false)), us.UpdateAlertRuleAsync(kind, new(Enabled: false)));
        }

        await us.AcquireLockAsync("checkout", new AcquireLockRequest("worker", TtlMs: 600_000));
        await us.ActOnNodeAsync("n1", "stop");
        await us.ActOnNodeAsync("n2", "stop");

        foreach (var look in (Look[])[Look.Light, Look.Dark, Look.Phone])
        {
            await using var tab = await browser.OpenAsync(gateway, "/", look);
            await ExpectOutageAsync(tab);
            Assert.Empty(await Axe.ViolationsAsync(tab));
            await tab.ShootAsync($"overview-outage-{look.Name}");
            await tab.ExpectFitsAsync($"the overview in {look.Name}");
            if (look != Look.Phone)
            {
                await Expect(tab.TestId("overview-board")).ToBeInViewportAsync(new() { Ratio = 1 });
            }
        }

        await using var wall = await browser.OpenAsync(gateway, "/");
        await wall.TestId("wallboard-open").ClickAsync();
        await Expect(wall.TestId("nav-overview")).ToBeHiddenAsync();
        await ExpectOutageAsync(wall);
        Assert.False(await wall.Page.EvaluateAsync<bool>("document.documentElement.scrollHeight > innerHeight"), "the wallboard scrolls");

        await wall.GoAsync("/?region=eu");
        await Expect(wall.TestId("overview-source")).ToHaveAttributeAsync("data-key", "eu");

        var then = DateTimeOffset.UtcNow;
        await Deadlines.EventuallyAsync(
            async () => (await gateway.Client.GetOverviewAsync(at: then = DateTimeOffset.UtcNow)).Problems is [{ Nodes.Count: 2 }, ..],
            "the outage is archived");
        await us.ActOnNodeAsync("n1", "start");
        await wall.GoAsync($"/?at={then.UtcDateTime:O}");
        await Expect(wall.TestId("overview-board")).ToHaveAttributeAsync("data-state", "past");
        await ExpectOutageAsync(wall);
        Assert.Empty(await Axe.ViolationsAsync(wall));
    }

    private static async Task ExpectOutageAsync(Tab tab)
    {
        await Expect(tab.TestId("problem-row").First)
            .ToContainTextAsync("us: Quorate has no quorum n1 and n2 are down");
        await Expect(tab.Page.Locator("[data-testid=problem-row][data-kind=node_away]")).ToHaveCountAsync(0);
        await Expect(tab.Row("overview-panel", "members")).ToContainTextAsync(new Regex(@"4 of 6\s*nodes up, 2 down"));
        await Expect(tab.Row("overview-panel", "locks").GetByTestId("overview-unknown"))
            .ToHaveTextAsync("No current data from region us");
    }
}
