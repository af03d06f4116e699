namespace Quorate.EndToEnd;

/// <summary>The key browser, the server page and the stream page on a real Redis.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class RedisKeysTests(Chromium browser)
{
    private static readonly (string Name, string Path, string Ready)[] Pages =
    [
        ("keys", "/systems/keys?system=cache", "keys-folder"),
        ("key", "/systems/keys?system=cache&prefix=user:&key=user:7", "key-element"),
        ("server", "/systems/server?system=cache", "server-chart"),
        ("stream", "/systems/stream?system=cache&stream=mails", "stream-pending-entry"),
    ];

    [BrowserFact("redis-server")]
    public async Task Operator_editsAKeyBesideAnotherWriter_andClaimsAPendingEntry()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", """
            for i = 1, 12 do redis.call('HSET', 'user:' .. i, 'plan', 'free', 'cart', '{"items":[17,4]}', 'avatar', '\137PNG\0\255') end
            for i = 1, 300 do redis.call('SET', 'session:' .. i, 'token', 'EX', 900) end
            for i = 1, 5 do redis.call('XADD', 'mails', i .. '-0', 'to', 'user:' .. i) end
            redis.call('ZADD', 'ranking', 3, 'user:1', 8, 'user:2')
            redis.call('SET', 'banner', 'Closed on Sunday', 'EX', 3600)
            """, 0);
        await redis.SayAsync("XGROUP CREATE mails senders 0", "XREADGROUP GROUP senders worker-1 COUNT 3 STREAMS mails >");
        await using var gateway = await Gateway.StartAsDeliveredAsync(
            "--Systems:cache", $"redis://{redis.Address}?allow=keys,edit-key,expire-key,delete-key,claim-entries,ack-entries");
        await Deadlines.EventuallyAsync(async () => (await gateway.Client.ListSystemRowsAsync<SystemMember>("cache")).Items.Count == 1, "Redis is polled");

        await using var tab = await browser.OpenAsync(gateway, "/systems/cache");
        await tab.TestId("keys-open").ClickAsync();
        await tab.Row("keys-folder", "user:*").GetByRole(AriaRole.Link).ClickAsync();
        await tab.Row("keys-row", "user:7").GetByRole(AriaRole.Link).ClickAsync();
        var plan = tab.Page.Locator("[data-testid=key-element][data-key=plan]");
        await Expect(plan).ToContainTextAsync("free");
        await redis.SayAsync("HSET user:7 plan trial");
        await plan.GetByTestId("key-edit").ClickAsync();
        await Expect(tab.TestId("preview-error")).ToContainTextAsync("has changed since it was read");
        await tab.TestId("confirm-cancel").ClickAsync();

        await tab.TestId("key-reload").ClickAsync();
        await Expect(plan).ToContainTextAsync("trial");
        await plan.GetByTestId("key-edit").ClickAsync();
        await tab.TestId("key-edit-value").FillAsync("pro");
        await Expect(tab.TestId("act-preview").Locator("td")).ToHaveTextAsync(["user:7 [plan]", "trial", "pro"]);
        await AccessibilityTests.CheckAsync(tab, "edit dialog");
        await tab.KeepAsync("redis-edit");
        await tab.ConfirmAsync(reason: "upgrade");
        await Expect(plan).ToContainTextAsync("pro");
        Assert.Equal("pro", await redis.SayAsync("HGET user:7 plan"));

        await tab.Row("keys-row", "user:1").GetByRole(AriaRole.Link).ClickAsync();
        await Expect(plan).ToContainTextAsync("free");
        await tab.TestId("act-delete-key").ClickAsync();
        await Expect(tab.TestId("act-preview")).ToBeVisibleAsync();
        await tab.ShootAsync("redis-delete-light");
        await tab.ConfirmAsync("user:1", reason: "closed account");
        await Expect(tab.TestId("confirm-result")).ToHaveTextAsync("Deleted user:1.");
        await AccessibilityTests.CheckAsync(tab, "result of a deletion");
        await tab.ShootAsync("redis-deleted-light");
        await Expect(tab.Rows("keys-row")).ToHaveCountAsync(11);

        await tab.GoAsync("/systems/stream?system=cache&stream=mails");
        await tab.Page.Locator("[data-testid=pick][data-key='2-0']").CheckAsync();
        await tab.TestId("act-claim-entries").ClickAsync();
        await tab.TestId("stream-claim-to").FillAsync("worker-2");
        await Expect(tab.TestId("act-preview").Locator("td")).ToHaveTextAsync(["2-0", "worker-1", "worker-2"]);
        await tab.ConfirmAsync(reason: "worker-1 is gone");
        await Expect(tab.Row("stream-pending-entry", "2-0")).ToContainTextAsync("worker-2");
        await tab.TestId("stream-view-entries").ClickAsync();
        await Expect(tab.Rows("record")).ToHaveCountAsync(5);
        await tab.ShootAsync("redis-entries-light");

        await tab.GoAsync("/systems/server?system=cache");
        await tab.TestId("server-history").ClickAsync();
        await Expect(tab.TestId("archive-chart")).ToHaveCountAsync(6);
        await tab.ShootAsync("redis-history-light");

        foreach (var look in Look.All)
        {
            await using var viewer = await browser.OpenAsync(gateway, Pages[0].Path, look);
            foreach (var (name, path, ready) in Pages)
            {
                await viewer.GoAsync(path);
                await Expect(viewer.TestId(ready).First).ToBeVisibleAsync();
                await viewer.ShootAsync($"redis-{name}-{look.Name}");
                await (look == Look.Chinese ? AccessibilityTests.CheckAsync(viewer, name) : viewer.ExpectFitsAsync(name));
            }
        }
    }

    [BrowserFact("redis-server")]
    public async Task Operator_createsAndRenamesAKey_undoesAReset_andSeesWhoLosesInAReplay()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("XADD mails 1-0 to a", "XADD mails 2-0 to b", "XADD later 1-0 to c", "XGROUP CREATE mails senders 0");
        await using var gateway = await Gateway.StartAsDeliveredAsync(
            "--Systems:cache", $"redis://{redis.Address}?allow=keys,create-key,rename-key,reset-offsets,replay");
        await Deadlines.EventuallyAsync(async () => (await gateway.Client.ListSystemRowsAsync<SystemLag>("cache")).Total == 1, "the group is seen");

        await using var tab = await browser.OpenAsync(gateway, "/systems/keys?system=cache");
        await tab.TestId("act-create-key").ClickAsync();
        await tab.FillInDialogAsync("act-name", "banner");
        await tab.TestId("key-edit-value").FillAsync("Closed");
        await Expect(tab.TestId("act-preview")).ToContainTextAsync("Closed");
        await tab.ShootAsync("redis-create-light");
        await tab.ConfirmAsync(reason: "holiday");
        await tab.TestId("act-rename-key").ClickAsync();
        await tab.TestId("act-name").FillAsync("notice");
        await tab.ConfirmAsync(reason: "new name");
        await Expect(tab.TestId("key-panel")).ToContainTextAsync("notice");
        Assert.Equal("Closed", await redis.SayAsync("GET notice"));

        await tab.GoAsync("/systems/stream?system=cache&stream=mails");
        await tab.TestId("act-reset-offsets").ClickAsync();
        await tab.TestId("act-field").FillAsync("latest");
        await Expect(tab.TestId("act-consequence").First).ToHaveTextAsync("The group will skip 2 records.");
        await tab.ConfirmAsync("senders", reason: "a mistake");
        await tab.TestId("act-undo-offsets").ClickAsync();
        await Expect(tab.TestId("act-consequence").First).ToHaveTextAsync("The group will read 2 records again.");
        await tab.ShootAsync("redis-undo-light");
        await tab.ConfirmAsync("senders", reason: "undo");

        foreach (var look in Look.All)
        {
            await using var viewer = await browser.OpenAsync(gateway, "/queues?open=cache/mails", look);
            await viewer.TestId("act-replay").ClickAsync();
            await viewer.TestId("act-field").FillAsync("later");
            await Expect(viewer.TestId("act-consequence").Last).ToContainTextAsync("'senders' loses 2");
            await Expect(viewer.TestId("confirm-input")).ToBeVisibleAsync();
            await viewer.ShootAsync($"redis-replay-{look.Name}");
        }
    }
}
