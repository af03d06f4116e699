using System.Text.Json;
using Quorate.Client;

namespace Quorate.EndToEnd;

/// <summary>What an operator asks at 3 a.m.: at most two clicks from the start page to an answer, three more to a repair.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class TimedTasksTests(Chromium browser)
{
    [BrowserFact]
    public async Task Questions_fromTheStartPage_takeTwoClicks()
    {
        await using var gateway = await Gateway.StartAsync();
        var client = gateway.Client;
        await client.AcquireLockAsync("orders/settle", new AcquireLockRequest("worker-211", TtlMs: 300_000));
        var waiting = client.AcquireLockAsync("orders/settle", new AcquireLockRequest("worker-7", WaitMs: 300_000));
        await client.PutQueueAsync("orders/new", new QueueConfiguration());
        await client.EnqueueAsync("orders/new", [.. Enumerable.Repeat(new NewQueueMessage(JsonSerializer.SerializeToElement(1)), 500)]);
        await using var tab = await browser.OpenAsync(gateway, "/");

        await AskAsync(tab, "who holds the lock, and who waits", [tab.TestId("go-locks"), tab.TestId("lock-row")],
            tab.TestId("lock-panel"), "worker-211", "worker-7");
        await AskAsync(tab, "why the queue grows",
            [tab.TestId("command-palette-open"), tab.TestId("palette-item").Filter(new() { HasText = "orders/new" }).First],
            tab.TestId("queue-story"), "No consumer");
        await AskAsync(tab, "whether n2 may be stopped", [tab.TestId("nav-cluster"), tab.TestId("node-card-n2")],
            tab.TestId("node-if-stopped"), "2 of 3 voters remain; writes continue");
        await AskAsync(tab, "what changed lately", [tab.TestId("nav-activity")], tab.TestId("timeline"), "became the leader");
        await AskAsync(
            tab, "when the leader changed, and why", [tab.TestId("overview-lane"), tab.TestId("system-leaders-row")],
            tab.Rows("term-row").First, "Initial election");

        await client.ForceReleaseLockAsync("orders/settle");
        await waiting;
    }

    [BrowserFact]
    public async Task Repairs_ofALockAndADeadLetter_takeThreeClicksMore()
    {
        await using var gateway = await Gateway.StartAsync();
        var client = gateway.Client;
        await client.AcquireLockAsync("orders/settle", new AcquireLockRequest("worker-211", TtlMs: 300_000));
        await client.PutQueueAsync("mail/out", new QueueConfiguration(MaxDeliveries: 1));
        await client.EnqueueAsync("mail/out", [new NewQueueMessage(JsonSerializer.SerializeToElement(1))]);
        var taken = await client.DequeueAsync("mail/out", new DequeueRequest());
        await client.NackAsync("mail/out", new NackRequest([.. taken.Messages.Select(message => message.Receipt)]));
        await using var tab = await browser.OpenAsync(gateway, "/locks?lock=orders/settle");

        await tab.TestId("lock-force-release").ClickAsync();
        await tab.ConfirmAsync(type: "orders/settle", reason: "worker-211 is gone");
        await Expect(tab.TestId("lock-holder")).ToHaveCountAsync(0);

        await tab.GoAsync("/");
        await ProblemLink(tab, ProblemKinds.DeadLetters).ClickAsync();
        await tab.TestId("queue-redrive").ClickAsync();
        await tab.ConfirmAsync();
        await Deadlines.EventuallyAsync(async () => (await client.GetQueueAsync("mail/out")) is { Dead: 0, Ready: 1 }, "the message is ready again");
    }

    [BrowserFact]
    public async Task Conflict_theVersionThatLost_isBackAfterThreeClicksMore()
    {
        await using var gateway = await Gateway.StartAsync("--regions", "eu,us");
        var (eu, us) = (gateway.Client, gateway.Client.In("us"));
        await eu.CreateCollectionAsync("customers", ConflictStrategies.Manual);
        await Deadlines.EventuallyAsync(async () => (await us.ListCollectionsAsync()).Items.Any(collection => collection.Name == "customers"), "us has the collection");
        await eu.CutLinkAsync("eu", "us");
        await eu.PutDocumentAsync("customers", "alice", JsonSerializer.SerializeToElement("Oslo"));
        await us.PutDocumentAsync("customers", "alice", JsonSerializer.SerializeToElement("Boston"));
        await eu.HealLinkAsync("eu", "us");
        await Deadlines.EventuallyAsync(async () => (await eu.ListConflictsAsync(ConflictStatuses.Open)).Items.Count == 1, "the conflict is found");
        await using var tab = await browser.OpenAsync(gateway, "/");

        await AskAsync(tab, "which version lost", [tab.TestId("nav-conflicts"), tab.TestId("conflict-row")],
            tab.TestId("conflict-story"), "eu", "us");
        var shown = (await eu.GetDocumentAsync("customers", "alice")).Region;
        var lost = shown == "eu" ? "us" : "eu";
        await tab.TestId($"conflict-take-{lost}").ClickAsync();
        await tab.ConfirmAsync();
        await Deadlines.EventuallyAsync(async () => (await eu.GetDocumentAsync("customers", "alice")).Value!.Value.GetString() == (lost == "eu" ? "Oslo" : "Boston"), "the version that lost is back");
    }

    /// <summary>A busy machine can add problems of its own, such as a slow disk.</summary>
    private static ILocator ProblemLink(Tab tab, string kind) => tab.Page.Locator($"[data-testid=problem-row][data-kind={kind}]").GetByRole(AriaRole.Link);

    /// <param name="clicks">From the start page; what is clicked after a search field has opened is found by typing.</param>
    private static async Task AskAsync(Tab tab, string question, ILocator[] clicks, ILocator answer, params string[] words)
    {
        Assert.True(clicks.Length <= 2, question);
        await tab.GoAsync("/");
        foreach (var click in clicks)
        {
            var searches = await click.GetAttributeAsync("data-testid") == "command-palette-open";
            await click.ClickAsync();
            if (searches)
            {
                await tab.TestId("palette-input").FillAsync("orders/new");
            }
        }

        foreach (var word in words)
        {
            await Expect(answer).ToContainTextAsync(word);
        }
    }
}
