namespace Quorate.EndToEnd;

/// <summary>What happened earlier, and what fires now.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class HistoryTests(ArchivingGateway shared, Chromium browser) : IClassFixture<ArchivingGateway>
{
    private readonly Gateway _gateway = shared.Gateway;

    [BrowserFact]
    public async Task Range_showsChartsWithMarks_andAMarkLeadsToTheLocksAsTheyWere()
    {
        var client = _gateway.Client;
        await client.AcquireLockAsync("orders/settle", new AcquireLockRequest("worker-211", TtlMs: 300_000));
        await using var tab = await browser.OpenAsync(_gateway, "/locks");
        await Deadlines.EventuallyAsync(
            async () => (await (await _gateway.Http.GetAsync($"{Routes.SystemRows(SystemFacets.Locks)}?at={DateTime.UtcNow.AddSeconds(-1):O}"))
                .Content.ReadAsStringAsync()).Contains("worker-211"),
            "the lock is archived");
        await client.AnnotateAsync("checkout deployed");
        await client.ForceReleaseLockAsync("orders/settle");
        await Deadlines.EventuallyAsync(async () => (await client.ListChangesAsync(kind: "lock")).Items.Count == 1, "the archive has it");

        await tab.TestId("time-picker-open").ClickAsync();
        await tab.TestId("past-hour").ClickAsync();
        await Expect(tab.TestId("archive-chart").Locator("[data-chart]")).ToHaveCountAsync(2);
        await AccessibilityTests.CheckAsync(tab, "range");
        await tab.Rows("mark-row").Filter(new() { HasText = "checkout deployed" }).GetByRole(AriaRole.Link).ClickAsync();

        await Expect(tab.Rows("lock-row")).ToContainTextAsync("worker-211");
        await Expect(tab.TestId("past-banner")).ToContainTextAsync("Point-in-time view at");
        await AccessibilityTests.CheckAsync(tab, "moment");
        await tab.TestId("time-picker-open").ClickAsync();
        await tab.TestId("past-live").ClickAsync();
        await Expect(tab.TestId("empty-state")).ToBeVisibleAsync();

        await tab.GoAsync("/changes?kind=lock");
        await Expect(tab.Rows("change-row")).ToContainTextAsync("worker-211");
        await AccessibilityTests.CheckAsync(tab, "changes");
    }

    [BrowserFact]
    public async Task Alert_ofARuleWrittenInTheConsole_leadsTheStartPage_andIsAcknowledgedAndSilenced()
    {
        await _gateway.PutAsync("k", 1);
        await using var tab = await browser.OpenAsync(_gateway, "/alerts?view=rules");
        await tab.TestId("rule-add").ClickAsync();
        await Expect(tab.TestId("rule-name")).ToBeFocusedAsync();
        foreach (var (field, text) in new[] { ("name", "any-key"), ("expression", "quorate_keys > 0"), ("seconds", "0"), ("advice", "Delete it.") })
        {
            await tab.TestId($"rule-{field}").FillAsync(text);
        }

        await tab.ConfirmAsync();

        await tab.TestId("nav-overview").ClickAsync();

        // The problem appears before it has an incident. Until then, its link opens the list.
        await tab.TestId("problem-row").Filter(new() { HasText = "any-key" })
            .GetByRole(AriaRole.Link, new() { Name = "Open incident" }).ClickAsync();
        await Expect(tab.TestId("incident-advice")).ToContainTextAsync("Delete it.");
        await tab.TestId("nav-alerts").ClickAsync();
        var alert = tab.TestId("alert").Filter(new() { HasText = "Delete it." });
        await Expect(alert.GetByTestId("archive-chart")).ToBeVisibleAsync();
        await AccessibilityTests.CheckAsync(tab, "alerts");
        foreach (var act in (string[])["alert-acknowledge", "alert-silence"])
        {
            await alert.GetByTestId(act).ClickAsync();
            await tab.ConfirmAsync();
            await Expect(alert.GetByTestId(act + "d")).ToBeVisibleAsync();
        }
    }

    [BrowserFact]
    public async Task AlertOnThis_previewsARuleForTheQueue_andSavesIt()
    {
        await _gateway.Client.PutQueueAsync("mail", new QueueConfiguration());
        await _gateway.Client.EnqueueAsync("mail", [new NewQueueMessage(System.Text.Json.JsonSerializer.SerializeToElement(1))]);
        await using var tab = await browser.OpenAsync(_gateway, "/queues/detail?queue=mail");

        await tab.TestId("alert-on-this").ClickAsync();
        await Expect(tab.TestId("rule-preview")).ToHaveAttributeAsync("data-matching", "0");
        await tab.TestId("rule-threshold").FillAsync("0");
        await Expect(tab.TestId("rule-preview")).ToHaveAttributeAsync("data-matching", "1");
        await Expect(tab.TestId("confirm-submit")).ToBeInViewportAsync();
        await tab.TestId("rule-enabled").UncheckAsync();
        await tab.ConfirmAsync();

        await Expect(tab.TestId("alert-on-this-saved")).ToBeVisibleAsync();
        var rule = (await _gateway.Client.ListAlertRulesAsync()).Items.Single(each => each.Name == "queue-mail");
        Assert.Equal("""quorate_queue_messages{queue="mail",state="ready"} > 0""", rule.Expression);
    }

    [BrowserFact]
    public async Task Channel_isTestedAddedAndRemoved_inTheConsole()
    {
        await using var tab = await browser.OpenAsync(_gateway, "/alerts?view=channels");
        await tab.TestId("channel-add").ClickAsync();
        await Expect(tab.TestId("channel-name")).ToBeFocusedAsync();
        await tab.TestId("channel-name").FillAsync("room");

        // The gateway itself rejects the request.
        await tab.TestId("channel-address").FillAsync(new Uri(_gateway.Http.BaseAddress!, "/api/v1/no-such-hook").AbsoluteUri);
        await tab.TestId("channel-try").ClickAsync();
        await Expect(tab.TestId("channel-test-error")).ToBeVisibleAsync();
        await tab.ConfirmAsync();

        await tab.TestId("channel-delete").ClickAsync();
        await tab.ConfirmAsync();
        await Expect(tab.TestId("channel-row")).ToHaveCountAsync(0);
    }
}
