using System.Text.Json;

namespace Quorate.EndToEnd;

[Collection(SharedCollection.Name)]
[Trait("Category", "Extended")]
public sealed class WorkflowsTests(SharedGateway shared, Chromium browser)
{
    [BrowserFact]
    public async Task Run_isFollowedLive_approvedSignalledResumedAndCancelled()
    {
        var client = shared.Gateway.Client;
        await client.PutWorkflowAsync("orders", new(
        [
            new("reserve"), new("charge", ["reserve"], BackoffMs: 0), new("review", ["reserve"], StepKinds.Approval, Voters: ["risk", "finance"], Quorum: 1),
            new("packed", ["charge"], StepKinds.Signal), new("ship", ["packed", "review"]), new("cool-off", ["ship"], StepKinds.Timer, DelayMs: 60_000),
        ]));
        await client.StartRunAsync("orders", new("order-1042", JsonElement.Parse("""{"amount":120}""")));
        await client.CompleteTaskAsync("orders", new(await TakeAsync()));
        await client.FailTaskAsync("orders", new(await TakeAsync(), "The payment provider did not answer."));
        var charging = await TakeAsync();
        var limit = await client.ProposeAsync(new("shop/limit", ["risk", "finance"], new(Then: [new Operation.Put("shop/limit", JsonElement.Parse("500"))])), "winter sale");
        await LookAtAsync(
            ("/workflows", "run-row"), ("/workflows/detail?workflow=orders&run=order-1042&step=charge", "step"), ("/definitions?workflow=orders", "run-start"), ($"/proposals?proposal={limit.Id}", "proposal-voter"));

        await using var tab = await browser.OpenAsync(shared.Gateway, "/workflows");
        await tab.MarkAsync();
        await tab.Row("run-row", "orders/order-1042").ClickAsync();
        await tab.TestId("step-proposal").ClickAsync();
        await tab.TestId("proposal-agree").First.ClickAsync();
        await tab.ConfirmAsync();
        await Expect(tab.TestId("proposal-status")).ToHaveTextAsync("Committed");
        await tab.Page.GoBackAsync();
        await client.FailTaskAsync("orders", new(charging, "Declined.", Retry: false));
        await Expect(tab.TestId("run-error")).ToContainTextAsync("charge: Declined.");
        await tab.TestId("run-resume").ClickAsync();
        await tab.ConfirmAsync();
        await client.CompleteTaskAsync("orders", new(await TakeAsync()));
        await tab.TestId("step-signal").ClickAsync();
        await tab.ConfirmAsync();
        await Expect(tab.Page.Locator("[data-testid=step][data-key=ship]")).ToHaveAttributeAsync("data-status", StepStatuses.Ready);
        await tab.TestId("run-cancel").ClickAsync();
        await tab.ConfirmAsync(type: "order-1042", reason: "returned");
        await Expect(tab.TestId("headline")).ToHaveTextAsync("order-1042 was cancelled");
        await tab.ExpectNotReloadedAsync();

        async Task<long> TakeAsync() => (await client.TakeTaskAsync("orders", new("worker-1", 600_000, 30_000)))!.FencingToken;
    }

    private async Task LookAtAsync(params (string Path, string Ready)[] pages)
    {
        foreach (var look in Look.All)
        {
            await using var tab = await browser.OpenAsync(shared.Gateway, "/workflows", look);
            foreach (var (path, ready) in pages)
            {
                await tab.GoAsync(path);
                await Expect(tab.TestId(ready).First).ToBeVisibleAsync();
                await tab.ShootAsync($"workflows-{ready}-{look.Name}");
                Assert.False(await tab.Page.EvaluateAsync<bool>("document.documentElement.scrollWidth > innerWidth"), $"{path} is too wide");
                if (look == Look.Chinese)
                {
                    Assert.Empty((await Axe.ViolationsAsync(tab)).Select(found => $"{path}: {found}"));
                }
            }
        }
    }
}
