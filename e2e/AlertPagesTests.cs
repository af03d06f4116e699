using System.Text.Json;
using System.Text.RegularExpressions;

namespace Quorate.EndToEnd;

/// <summary>The Alerts page and the repairs of Quorate's own objects, in a console that shows two regions.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class AlertPagesTests(AlertPagesTests.TwoRegions shared, Chromium browser) : IClassFixture<AlertPagesTests.TwoRegions>
{
    private static readonly NewQueueMessage Message = new(JsonSerializer.SerializeToElement(1));

    private readonly Gateway _gateway = shared.Gateway;

    [BrowserFact]
    public async Task Alerts_of264Queues_have40Rows_andTheRestIsSearchedAndSilenced()
    {
        foreach (var region in (string[])["eu", "us"])
        {
            await _gateway.Client.In(region).UpdateAlertRuleAsync(ProblemKinds.QueueUnattended, new(ForMs: 0, Enabled: true));
        }

        await _gateway.WriteManyAsync(264, async (client, number) =>
        {
            var writer = client.In(number % 2 == 0 ? "eu" : "us");
            await writer.PutQueueAsync($"idle/{number:000}", new QueueConfiguration());
            await writer.EnqueueAsync($"idle/{number:000}", [Message]);
        });

        await using var tab = await browser.OpenAsync(_gateway, "/alerts");
        var rest = tab.Row("alert-group", ProblemKinds.QueueUnattended).Filter(new() { HasText = "112 queues" });
        await Expect(rest).ToHaveCountAsync(2);
        await Expect(tab.Row("alert", ProblemKinds.QueueUnattended)).ToHaveCountAsync(40);
        await Expect(tab.TestId("nav-alerts-badge")).ToHaveTextAsync(new Regex(@"^4\d$"));
        await Expect(tab.TestId("headline")).ToHaveTextAsync(new Regex(@"^\s*4\d open incidents"));
        await Axe.InspectAsync(tab, "alerts-grouped");

        foreach (var (index, region) in ((string[])["eu", "us"]).Index())
        {
            var group = tab.Row("alert-group", ProblemKinds.QueueUnattended).Nth(index);
            await group.GetByTestId("alert-group-silence").ClickAsync();
            await Expect(tab.Dialog).ToContainTextAsync($"{region}: Every alert of the rule");
            await tab.ConfirmAsync();
            await Expect(group.GetByTestId("alert-group-silenced")).ToBeVisibleAsync();
        }

        await tab.TestId("alerts-search").FillAsync("idle/13");
        await Expect(tab.TestId("alerts-object")).ToHaveCountAsync(10);
        await Axe.InspectAsync(tab, "alerts-search");

        await tab.GoAsync("/alerts?view=silences");
        var silences = tab.Rows("silence-row").Filter(new() { HasText = ProblemKinds.QueueUnattended });
        await Expect(silences).ToHaveCountAsync(2);
        await Axe.InspectAsync(tab, "alerts-silences");
        await silences.Last.GetByTestId("silence-end").ClickAsync();
        await tab.ConfirmAsync();
        await Expect(silences).ToHaveCountAsync(1);
        Assert.Empty((await _gateway.Client.In("us").ListSilencesAsync()).Items);
    }

    [BrowserFact]
    public async Task DeadLetters_ofAnotherRegion_areRedriven_andEndInTheHistory()
    {
        var us = _gateway.Client.In("us");
        await us.UpdateAlertRuleAsync(ProblemKinds.QueueUnattended, new(Enabled: false));
        await us.PutQueueAsync("parcels", new QueueConfiguration(MaxDeliveries: 1));
        await us.EnqueueAsync("parcels", [Message, Message]);
        var taken = await us.DequeueAsync("parcels", new DequeueRequest(Max: 2));
        await us.NackAsync("parcels", new NackRequest([.. taken.Messages.Select(message => message.Receipt)]));

        await using var tab = await OpenIncidentAsync("parcels has dead letters");
        await Expect(tab.Row("incident-figure", "dead")).ToHaveTextAsync("2");
        await Expect(tab.TestId("incident-dead-letter")).ToContainTextAsync("Dead letter");
        await Axe.InspectAsync(tab, "incident-dead-letters");
        await tab.TestId("queue-redrive").ClickAsync();
        await tab.ConfirmAsync();
        await Expect(tab.Row("incident-figure", "dead")).ToHaveTextAsync("0");
        await Expect(tab.Row("incident-figure", "ready")).ToHaveTextAsync("2");
        await Expect(tab.TestId("incident-state")).ToHaveAttributeAsync("data-state", IncidentStates.Resolved);

        // Without a consumer, the queue would join the alerts of another test.
        await us.DeleteQueueAsync("parcels");
        await tab.GoAsync("/alerts?view=history&tab=us");
        var resolved = tab.Rows("alert-row").Filter(new() { HasTextRegex = new Regex("parcels.*dead letter") });
        await Expect(resolved).ToBeVisibleAsync();
        await Axe.InspectAsync(tab, "alerts-history");
        await resolved.GetByTestId("alert-incident").ClickAsync();
        await Expect(tab.TestId("incident-cause")).ToBeVisibleAsync();
        await Expect(tab.TestId("incident-object").Filter(new() { HasText = "parcels" }).First).ToBeVisibleAsync();
    }

    [BrowserFact]
    public async Task FailedRuns_showTheirErrors_andAreResumedTogether()
    {
        var client = _gateway.Client;
        await client.PutWorkflowAsync("billing", new([new("charge")]));
        foreach (var id in (string[])["run-1", "run-2", "run-3"])
        {
            await client.StartRunAsync("billing", new(id));
            var task = await client.TakeTaskAsync("billing", new("worker-1", 600_000, 30_000));
            await client.FailTaskAsync("billing", new(task!.FencingToken, "The card was declined.", Retry: false));
        }

        await using var tab = await OpenIncidentAsync("3 failed runs");
        await Expect(tab.TestId("incident-run").Filter(new() { HasText = "The card was declined." })).ToHaveCountAsync(3);
        await Axe.InspectAsync(tab, "incident-runs");
        await tab.TestId("incident-silence").ClickAsync();
        await tab.ConfirmAsync();
        await Expect(tab.TestId("incident-silenced")).ToBeVisibleAsync();
        await tab.TestId("runs-resume").ClickAsync();
        await Expect(tab.TestId("confirm-reason")).ToBeFocusedAsync();
        await tab.ConfirmAsync(type: "3");

        await Expect(tab.Page.Locator($"[data-testid=incident-run][data-state={RunStatuses.Running}]")).ToHaveCountAsync(3);
        await Expect(tab.TestId("incident-state")).ToHaveAttributeAsync("data-state", IncidentStates.Resolved);
    }

    [BrowserFact]
    public async Task Pages_ofViewsEditorsAndThePast_haveNoAxeFindings_andFitAPhone()
    {
        await _gateway.Client.PutSavedViewAsync("orders", new(Prefixes: ["orders/"]));
        var then = "";
        await Deadlines.EventuallyAsync(
            async () =>
            {
                then = $"{(await _gateway.Client.GetOverviewAsync()).At.UtcDateTime:O}";
                using var response = await _gateway.Http.GetAsync($"{Routes.Overview}?at={then}");
                return response.IsSuccessStatusCode;
            },
            "the state is archived");

        await using var tab = await browser.OpenAsync(_gateway, "/views");
        (string Name, string Path, string Ready)[] pages =
        [
            ("views", "/views", "view-row"),
            ("past-overview", $"/?at={then}", "overview-row"),
            ("past-leaders", $"/leaders?at={then}", "past-row"),
            ("workflow-editor", "/definitions/edit", "code-field"),
        ];
        foreach (var (name, path, ready) in pages)
        {
            await tab.GoAsync(path);
            await Expect(tab.TestId(ready).First).ToBeVisibleAsync();
            await Expect(tab.Page.Locator("[data-testid=code-field]:not(:has(.line-numbers))")).ToHaveCountAsync(0);
            await Axe.InspectAsync(tab, $"inspected-{name}");
        }
    }

    private async Task<Tab> OpenIncidentAsync(string text)
    {
        var tab = await browser.OpenAsync(_gateway, "/alerts");

        // The row's center can be on a button.
        await tab.TestId("incident-row").Filter(new() { HasText = text }).Locator("a.opens").ClickAsync();
        return tab;
    }

    public sealed class TwoRegions : SharedGateway
    {
        private protected override Task<Gateway> StartAsync() =>
            Gateway.StartAsync(["--regions", "eu,us", "--Archive:Enabled", "true", "--Archive:IntervalMs", "200"]);
    }
}
