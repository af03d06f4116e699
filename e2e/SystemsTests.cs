namespace Quorate.EndToEnd;

/// <summary>A real Kafka, Redis and etcd beside the cluster.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class SystemsTests(Chromium browser)
{
    private static readonly (string Name, string Path, string Ready)[] Pages =
    [
        ("list", "/systems", "system-row"),
        ("kafka", "/systems/orders-kafka", "system-figure"),
        ("groups", "/systems/orders-kafka/groups", "system-lag-row"),
        ("etcd", "/systems/config-etcd", "system-locks-row"),
        ("members", "/topology", "system-members-row"),
        ("leaders", "/leaders", "system-leaders-row"),
        ("locks", "/locks", "system-locks-row"),
        ("queues", "/queues", "system-queues-row"),
        ("messages", "/queues?open=orders-kafka/orders", "look-entry"),
        ("lag", "/replication", "system-lag-row"),
        ("group", "/replication?open=orders-kafka/billing/orders", "look-entry"),
        ("conflicts", "/conflicts", "system-conflicts-row"),
    ];

    [BrowserFact("java", "npm", "etcd", "etcdctl", "redis-server")]
    [Trait("Category", "Extended")]
    public async Task Operator_addsASystem_resetsAStuckGroup_andReleasesALockOfRedis()
    {
        await using var kafka = await OldKafka.StartAsync();
        await using var etcd = await LocalEtcd.StartAsync();
        await using var redis = await RedisServer.StartAsync();
        await using var second = await RedisServer.StartAsync();
        await kafka.FillAsync("orders", 2400);
        using var member = kafka.Join("billing", "orders", offset: 200);
        await redis.SayAsync("SET lock:invoice-7 worker-3 EX 900", "SET redlock:stock 7f3a EX 900", "-r 40 XADD mails * to you", "XGROUP CREATE mails senders $", "-r 12 RPUSH thumbnails 1");
        await second.SayAsync("SET redlock:stock 91c2 EX 900");
        await etcd.LockAsync("/locks/deploy", "pipeline-18");
        await etcd.LockAsync("/locks/deploy", "pipeline-19");
        await using var gateway = await Gateway.StartAsDeliveredAsync(
            "--Systems:orders-kafka", $"{kafka.ConnectionString}&allow=reset-offsets",
            "--Systems:cache-redis", $"redis://{redis.Address},{second.Address}?allow=release-lock&payloads=open");
        await gateway.Client.AcquireLockAsync("reports/nightly", new AcquireLockRequest("worker-1", TtlMs: 900_000));
        await Deadlines.EventuallyAsync(async () => (await gateway.Client.ListSystemRowsAsync<SystemLag>("orders-kafka")).Total == 1, "the group is seen");
        member.Close();
        await gateway.Client.UpdateAlertRuleAsync(ProblemKinds.ReaderStuck, new(ForMs: 0));

        await using var tab = await browser.OpenAsync(gateway, "/systems");
        await tab.TestId("system-add").ClickAsync();
        await tab.FillInDialogAsync("system-name", "config-etcd");
        await tab.TestId("system-connection").FillAsync(etcd.Hosts);
        await Expect(tab.TestId("confirm-submit")).ToBeDisabledAsync();
        await tab.TestId("system-test").ClickAsync();
        await Expect(tab.TestId("system-tested")).ToHaveTextAsync("connected");
        await tab.ShootAsync("systems-add-light");
        await tab.ConfirmAsync();
        await Expect(tab.Rows("system-row")).ToHaveCountAsync(3);
        await LookAtEachPageAsync(gateway);

        await tab.GoAsync("/replication");
        var group = tab.Row("system-lag-row", "orders-kafka/billing/orders");
        await Expect(group).ToContainTextAsync("stopped");
        await group.GetByRole(AriaRole.Link).ClickAsync();
        await tab.TestId("act-reset-offsets").ClickAsync();
        await Expect(tab.TestId("act-field")).ToBeEmptyAsync();
        await tab.TestId("act-field").FillAsync("latest");
        await Expect(tab.TestId("act-consequence").First).ToHaveTextAsync("The group will skip 2,000 records.");
        await Expect(tab.TestId("act-preview").Locator("td")).ToHaveTextAsync(["orders:0", "200", "1200", "orders:1", "200", "1200"]);
        await Expect(tab.TestId("confirm-submit")).ToBeDisabledAsync();
        await tab.ShootAsync("systems-reset-light");
        await tab.ConfirmAsync("billing", reason: "skip what cannot be read");
        await Expect(tab.TestId("headline")).ToContainTextAsync("No follower or consumer is");

        await tab.GoAsync("/locks");
        var held = tab.Row("system-locks-row", "cache-redis/lock:invoice-7");
        await Expect(held).ToContainTextAsync("worker-3");
        await held.GetByRole(AriaRole.Link).ClickAsync();
        await tab.TestId("act-release-lock").ClickAsync();
        await tab.ConfirmAsync(reason: "the worker is gone");
        await Expect(held).ToHaveCountAsync(0);
        Assert.Equal("0", await redis.SayAsync("EXISTS lock:invoice-7"));

        await tab.Row("lock-row", "reports/nightly").GetByRole(AriaRole.Link).ClickAsync();
        await Expect(tab.TestId("lock-holder")).ToContainTextAsync("worker-1");
    }

    [BullMqFact]
    public async Task NewUser_attachesARedis_enablesRepairs_andRetriesAFailedJob()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("ACL SETUSER monitor on >hunter2 ~* &* +@all", "CONFIG SET maxmemory 8mb", "XADD orders * id 1");
        await using var library = new ScriptedJobDriver(ScriptedJobDriver.BullMq6, redis.Port) { IsBroken = true };
        await library.AddAsync("receipt", "SMTP 421");
        await library.StartWorkerAsync();
        await Deadlines.EventuallyAsync(async () => (await library.CountAsync()).Failed == 1, "the job has failed");
        library.IsBroken = false;
        await using var gateway = await Gateway.StartAsDeliveredAsync();
        await using var tab = await browser.OpenAsync(gateway, "/");

        // The name is also that of the page /systems/jobs.
        await tab.TestId("nav-add-system").ClickAsync();
        await tab.FillInDialogAsync("system-name", "jobs");
        await tab.TestId("system-connection").FillAsync($"redis://monitor:hunter2@{redis.Address}?locks=mutex:");
        await tab.TestId("system-test").ClickAsync();
        await Expect(tab.TestId("system-found")).ToContainTextAsync("1 primary, 1 job queue (BullMQ), 1 stream");
        await tab.ConfirmAsync();

        await Expect(tab.TestId("system-about")).ToContainTextAsync("1 primary");
        await tab.Row("system-queues-row", "jobs/bull:mail").GetByRole(AriaRole.Link).ClickAsync();
        await tab.TestId("jobs-view-failed").ClickAsync();
        await Expect(tab.TestId("error-retry-jobs")).ToBeDisabledAsync();
        await Expect(tab.TestId("action-enable")).ToHaveCountAsync(1);
        await tab.ShootAsync("systems-disabled-light");
        await tab.TestId("job-error").GetByRole(AriaRole.Link, new() { Name = "Enable “Retry jobs”" }).ClickAsync();

        await Expect(tab.TestId("system-connection")).ToHaveValueAsync($"redis://monitor:***@{redis.Address}");
        await Expect(tab.TestId("system-options")).ToHaveValueAsync("locks=mutex:");
        await Expect(tab.TestId("system-found")).ToContainTextAsync("Connected");
        await Expect(tab.Dialog.GetByLabel("Repair jobs")).ToBeCheckedAsync();
        await Expect(tab.Dialog.GetByTestId("command")).ToContainTextAsync("locks=mutex:&dormant=1d&allow=retry-jobs,");
        await tab.ShootAsync("systems-edit-light");
        await AccessibilityTests.CheckAsync(tab, "edit dialog");
        await tab.ConfirmAsync();

        await tab.TestId("error-retry-jobs").ClickAsync();
        await tab.ConfirmAsync(reason: "the mail server is back");
        await Deadlines.EventuallyAsync(() => library.Runs.Contains("receipt|SMTP 421"), "the worker has run the job");
        Assert.Equal(PayloadPolicies.Granted, (await gateway.Client.ListSystemsAsync()).Items[^1].Payloads);

        await tab.GoAsync("/timeline");
        await Expect(tab.TestId("event-row").Filter(new() { HasText = "Retried jobs" }).GetByTestId("event-who"))
            .ToHaveTextAsync("admin");
        await Expect(tab.Page.Locator("[data-testid=event-row][data-topic='system.alert.fired']").First)
            .ToContainTextAsync("bull:mail");

        foreach (var look in Look.All)
        {
            await using var home = await browser.OpenAsync(gateway, "/systems/jobs", look);
            await Expect(home.TestId("system-change").First).ToContainTextAsync("the mail server is back");
            await Expect(home.TestId("system-figure")).ToHaveCountAsync(4);
            await home.ShootAsync($"systems-home-{look.Name}", fullPage: true);
            await home.ExpectFitsAsync("home");
            if (look == Look.Chinese)
            {
                await AccessibilityTests.CheckAsync(home, "home");
            }

            await home.TestId("system-edit").ClickAsync();
            await Expect(home.TestId("system-tested")).ToBeVisibleAsync();
            await home.ShootAsync($"systems-dialog-{look.Name}");
        }
    }

    [BrowserFact("etcd", "etcdctl")]
    public async Task Console_onEtcdsLog_showsTheEngine_andSaysWhatNeedsNodes()
    {
        await using var etcd = await LocalEtcd.StartAsync(3);
        await using var gateway = await Gateway.StartAsync(
            "--Cluster:Log", $"etcd://{etcd.Hosts}", TestTiming.ProductionDeadlines);
        await using var tab = await browser.OpenAsync(gateway, "/blobs");
        await Expect(tab.TestId("headline")).ToContainTextAsync("Quorate nodes");

        await tab.GoAsync("/topology");
        await Expect(tab.TestId("engine")).ToContainTextAsync("3 in sync, 2 required");
        await Expect(tab.TestId("map-gateway")).ToHaveCountAsync(1);
        await tab.ShootAsync("systems-engine-light");
        Array.ForEach(etcd.Members[1..], member => member.Kill());
        await Expect(tab.TestId("engine")).ToContainTextAsync("Writes are waiting for etcd://");
    }

    private async Task LookAtEachPageAsync(Gateway gateway)
    {
        foreach (var look in Look.All)
        {
            await using var tab = await browser.OpenAsync(gateway, "/systems", look);
            foreach (var (name, path, ready) in Pages)
            {
                await tab.GoAsync(path);
                await Expect(tab.TestId(ready).First).ToBeVisibleAsync();
                await tab.ShootAsync($"systems-{name}-{look.Name}");
                Assert.False(await tab.Page.EvaluateAsync<bool>("document.documentElement.scrollWidth > innerWidth"), $"{name} is too wide");
                if (look == Look.Chinese && name is "list" or "group")
                {
                    Assert.Empty((await Axe.ViolationsAsync(tab)).Select(found => $"{name}: {found}"));
                }
            }
        }
    }
}
