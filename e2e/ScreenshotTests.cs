namespace Quorate.EndToEnd;

/// <summary>No page is wider than its window. With <c>SCREENSHOTS=true</c>, each is saved in artifacts/screenshots.</summary>
/// <remarks>This is each page's one visit in English. <see cref="AccessibilityTests"/> checks the width in Chinese.</remarks>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class ScreenshotTests(Chromium browser)
{
    /// <summary>Seconds of the demo that the pictures in README.md should show.</summary>
    private const int SecondsOfLife = 20;

    private const int PointsInThreeMinutes = 36;

    private static readonly (string Name, string Path, string Ready)[] Pages =
    [
        ("overview", "/", "event-row"),
        ("topology", "/topology", "node-graph"),
        ("topology-node", "/topology?node=n1", "node-panel"),
        ("timeline", "/timeline", "event-row"),
        ("clients", "/clients", "client-row"),
        ("backups", "/backups", "backup-contents"),
        ("settings", "/settings", "setting-row"),
        ("faults", "/faults", "faults"),
        ("locks", "/locks", "data"),
        ("queues", "/queues", "queue-row"),
        ("queue", "/queues/detail?queue=demo/orders", "queue-figures"),
        ("queue-message", "/queues/detail?queue=demo/mails&view=delayed", "queue-message"),
        ("queue-configuration", "/queues/detail?queue=demo/orders&view=configuration", "queue-counters"),
        ("key-value", "/kv", "kv-row"),
        ("key-value-prefix", "/kv?prefix=demo/stock/", "kv-row"),
        ("key-value-key", "/kv?prefix=demo/stock/&key=demo/stock/anvil", "kv-editor"),
        ("key-value-create", "/kv?create=true", "kv-new-key"),
        ("key-value-history", "/kv?prefix=demo/config/&key=demo/config/limits", "kv-history-row"),
        ("cache", "/cache", "cache-prefix"),
        ("cache-key", "/cache?key=demo-product:0", "cache-panel"),
        ("blobs", "/blobs", "blob-transfer"),
        ("documents", "/documents", "collection-row"),
        ("documents-collection", "/documents?collection=demo/customers", "document-row"),
        ("documents-document", "/documents?collection=demo/customers&key=customer-07", "document-panel"),
        ("replication", "/replication", "follower-row"),
        ("elections", "/elections", "election-row"),
        ("election", "/elections?election=demo/nightly-report", "election-leader"),
        ("events", "/events", "bus-event"),
        ("events-statistics", "/events?view=statistics", "event-topic"),
        ("events-routing", "/events?view=routing", "event-routing"),
        ("not-found", "/no/such/page", "frame"),
    ];

    [BrowserFact]
    public async Task Pages_inEveryLook_fitTheirWindow()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync("--demo", "--nodes", "3");
        Look[][] visits = Look.WantsPictures ? [.. Look.All.Select(look => new[] { look })] : [[Look.Phone, Look.Light]];
        foreach (var looks in visits)
        {
            await using var tab = await browser.OpenAsync(gateway, "/", looks[0]);
            foreach (var (name, path, ready) in Pages)
            {
                foreach (var look in looks)
                {
                    await tab.Page.SetViewportSizeAsync(look.Width, look.Height);

                    // The graph chooses its layout when the page loads.
                    if (look == looks[0] || ready == "node-graph")
                    {
                        await tab.GoAsync(path);
                    }

                    await CheckAsync(tab, look, name, ready);
                }
            }
        }

        await DialogsAsync(gateway);
        if (Look.WantsPictures)
        {
            await ReadmeImagesAsync(gateway);
            await OverviewImageAsync();
        }
    }

    private static async Task CheckAsync(Tab tab, Look look, string name, string ready)
    {
        await Expect(ready == "data" ? tab.Page.Locator(".data-table") : tab.TestId(ready).First).ToBeVisibleAsync();
        if (ready == "node-graph")
        {
            await Expect(tab.TestId(ready)).ToHaveAttributeAsync("data-layout", look == Look.Phone ? "narrow" : "wide");
            const string Scrolls = "graph => graph.parentElement.scrollWidth > graph.parentElement.clientWidth";
            Assert.False(await tab.TestId(ready).EvaluateAsync<bool>(Scrolls), "the graph scrolls sideways");
        }

        await tab.ShootAsync($"{name}-{look.Name}");
        const string HasWideTable = "[...document.querySelectorAll('table.stacked')].some(table => table.scrollWidth > table.parentElement.clientWidth)";
        Assert.False(look == Look.Phone && await tab.Page.EvaluateAsync<bool>(HasWideTable), $"a table of {name} is too wide");
        await tab.ExpectFitsAsync($"{name}, {look.Name}");
    }

    private async Task DialogsAsync(Gateway gateway)
    {
        foreach (var look in Look.All)
        {
            await using var tab = await browser.OpenAsync(gateway, "/faults", look);
            await tab.TestId("node-stop-n2").ClickAsync();
            await Expect(tab.TestId("confirm-reason")).ToBeFocusedAsync();
            await tab.ShootAsync($"dialog-{look.Name}");
            await tab.TestId("confirm-cancel").ClickAsync();
            await tab.TestId("command-palette-open").ClickAsync();
            await Expect(tab.TestId("palette-input")).ToBeFocusedAsync();
            await tab.ShootAsync($"palette-{look.Name}");
        }
    }

    private async Task ReadmeImagesAsync(Gateway gateway)
    {
        await using var tab = await browser.OpenAsync(gateway, "/");
        await Deadlines.EventuallyAsync(
            async () => (await gateway.Client.GetClusterAsync()).Nodes.Max(node => node.UptimeMs) > SecondsOfLife * 1000, "the demo has run for a while");
        await tab.GoAsync("/queues/detail?queue=demo/mails&view=delayed");
        await Expect(tab.TestId("queue-message").First).ToBeVisibleAsync();
        await tab.KeepAsync("queue");
        await tab.TestId("command-palette-open").ClickAsync();
        await tab.TestId("palette-input").FillAsync("mail");
        await Expect(tab.TestId("palette-item").Filter(new() { HasText = "demo/mails" }).First).ToBeVisibleAsync();
        await tab.KeepAsync("search", tab.Page.Locator(".mud-dialog"));
        await tab.GoAsync("/faults");
        await tab.TestId($"node-stop-{await gateway.LeaderAsync()}").ClickAsync();
        await Expect(tab.TestId("confirm-reason")).ToBeFocusedAsync();
        await tab.KeepAsync("consequences");
    }

    private static async Task<int> CountPointsAsync(Gateway gateway)
    {
        var overview = await gateway.Client.GetOverviewAsync();
        return overview.Queues.Trend!.Values.Count(value => value is not null);
    }

    private async Task OverviewImageAsync()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync(
            "--demo", "--regions", "eu,us", "--Regions:NodesPerRegion", "3", TestTiming.ProductionDeadlines);
        await using var tab = await browser.OpenAsync(gateway, "/");

        // The demo stages more faults than the README's picture should show.
        string[] hiddenRules =
            [ProblemKinds.RunsFailed, ProblemKinds.DeadLetters, ProblemKinds.ConflictsOpen, ProblemKinds.JobsPaused];
        foreach (var rule in hiddenRules)
        {
            await gateway.Client.PutAlertRuleAsync(rule, new(ProblemSeverities.Warning, "None.", Enabled: false));
        }

        // In a window of three minutes, the demo's start is only a small part. Each wait has its own deadline.
        for (var points = 2; points <= PointsInThreeMinutes; points += 2)
        {
            await Deadlines.EventuallyAsync(async () => await CountPointsAsync(gateway) >= points, "the charts fill");
        }

        await tab.KeepAsync("overview");
        (string Page, string Part)[] views =
            [("topology", "map-node"), ("leaders", "leader-timeline"), ("queues", "row-trend")];
        foreach (var (page, part) in views)
        {
            await tab.GoAsync($"/{page}");
            await tab.ExpectLiveRowsAsync();
            await Expect(tab.TestId(part).First).ToBeVisibleAsync();
            await tab.KeepAsync(page);
        }

        await tab.GoAsync("/queues/jobs?system=demo-redis&queue=bull%3Amails&view=failed");
        await Expect(tab.TestId("job-error").First).ToBeVisibleAsync();
        await tab.KeepAsync("failed-jobs");
        await tab.TestId("error-retry-jobs").First.ClickAsync();
        await Expect(tab.TestId("act-preview")).ToBeVisibleAsync();
        await tab.KeepAsync("jobs-retry", tab.Page.Locator(".mud-dialog"));

        await tab.GoAsync("/");
        await gateway.Client.In("us").ActOnNodeAsync("n1", "stop");
        await gateway.Client.In("us").ActOnNodeAsync("n2", "stop");
        await Expect(tab.TestId("problem-row").First).ToContainTextAsync("n1 and n2");

        IncidentView? incident = null;
        await Deadlines.EventuallyAsync(
            async () => (incident = (await gateway.Client.ListIncidentsAsync(search: "quorum")).Items.FirstOrDefault()) is not null, "the incident is open");
        await tab.GoAsync(Routes.IncidentPage(incident!.Id));
        await Expect(tab.TestId("node-start-n1")).ToBeVisibleAsync();
        await Expect(tab.TestId("incident-charts")).ToBeVisibleAsync();
        await Expect(tab.TestId("incident-charts").GetByTestId("skeleton")).ToHaveCountAsync(0);
        await tab.KeepAsync("incident");

        await tab.GoAsync("/alerts");
        await Expect(tab.TestId("incident-row").First).ToBeVisibleAsync();
        await tab.KeepAsync("incidents");
    }
}
