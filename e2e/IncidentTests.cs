using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Quorate.EndToEnd;

/// <summary>From the link in a webhook delivery, the cause needs no click, and a repair needs two: its button and the confirmation.</summary>
[Collection(OwnGatewayCollection.Name)]
public sealed class IncidentTests : IDisposable
{
    private readonly ConcurrentQueue<AlertView> _delivered = new();
    private readonly TempDirectory _directory = new();
    private readonly Chromium _browser;
    private readonly StubHttpServer _pager;

    public IncidentTests(Chromium browser)
    {
        _browser = browser;
        _pager = new StubHttpServer((_, body) =>
        {
            _delivered.Enqueue(JsonSerializer.Deserialize<AlertView>(body, ContractJson.Options)!);
            return "{}";
        });
    }

    [BrowserFact]
    [Trait("Category", "Extended")]
    public async Task LostQuorum_namesItsNodes_isAcknowledgedAndSilenced_andRecoversWhenOneStarts()
    {
        await using var gateway = await StartAsync();
        await gateway.PutAsync("config/limit", 5);
        await Task.WhenAll(gateway.Client.ActOnNodeAsync("n1", FaultActions.Stop), gateway.Client.ActOnNodeAsync("n2", FaultActions.Stop));

        await using var tab = await FollowLinkAsync(gateway, ProblemKinds.NoQuorum, "has no quorum");
        await Expect(tab.TestId("node-start-n1")).ToBeVisibleAsync();
        await Axe.InspectAsync(tab, "incident-quorum");
        await tab.TestId("incident-acknowledge").ClickAsync();
        await tab.ConfirmAsync();
        await Expect(tab.TestId("incident-acknowledged")).ToBeVisibleAsync();
        await tab.TestId("incident-silence").ClickAsync();
        await tab.ConfirmAsync();
        Assert.Contains((await gateway.Client.ListSilencesAsync()).Items, silence =>
            silence is { Rule: ProblemKinds.NoQuorum, IncidentId: not null });
        await tab.TestId("incident-note-text").FillAsync("The rack lost power.");
        await tab.TestId("incident-note-add").ClickAsync();
        await Expect(tab.TestId("incident-note")).ToContainTextAsync("The rack lost power.");

        await RepairAsync(tab, "node-start-n1");

        await Expect(tab.TestId("headline")).ToContainTextAsync("n2");
        await Expect(tab.Row("incident-object", "n1")).ToHaveAttributeAsync("data-state", AlertStates.Resolved);
        await Expect(tab.Row("incident-figure", "leader")).ToHaveTextAsync(new Regex("^n[13]$"));
        await tab.ShootAsync("incident-quorum-restored", fullPage: true);
        await Expect(tab.TestId("incident-timeline")).Not.ToContainTextAsync("config/limit");
        await tab.TestId("incident-nearby-toggle").ClickAsync();
        await Expect(tab.TestId("incident-entry").Filter(new() { HasText = "config/limit" }).First).ToContainTextAsync("Same period");
        var download = await tab.Page.RunAndWaitForDownloadAsync(() => tab.TestId("incident-export").ClickAsync());
        Assert.Contains("The rack lost power", await File.ReadAllTextAsync((await download.PathAsync())!), StringComparison.Ordinal);
    }

    [BrowserFact]
    [Trait("Category", "Slow")]
    public async Task StuckLockHolder_isNamed_andReleased()
    {
        await using var gateway = await StartAsync();
        var client = gateway.Client;
        await client.UpdateAlertRuleAsync(ProblemKinds.LockAwaited, new(ForMs: 0, Expression: "lock.times_the_usual_hold_or_wait >= 0"));
        await client.AcquireLockAsync("orders", new AcquireLockRequest("worker-1", TtlMs: 600_000));
        var waiting = client.AcquireLockAsync("orders", new AcquireLockRequest("worker-2", TtlMs: 600_000, WaitMs: 300_000));

        await using var tab = await FollowLinkAsync(gateway, ProblemKinds.LockAwaited, "The lock orders is stuck");
        await Expect(tab.TestId("lock-force-release")).ToBeVisibleAsync();
        await Expect(tab.TestId("incident-renewal")).ToContainTextAsync("never");
        await Expect(tab.TestId("incident-timeline")).ToContainTextAsync("worker-1 acquired the lock orders.");
        await Expect(tab.TestId("incident-timeline")).ToContainTextAsync("worker-2 began to wait");
        await Axe.InspectAsync(tab, "incident-lock");
        await RepairAsync(tab, "lock-force-release", type: "orders");

        await waiting;
        await Expect(tab.Row("incident-figure", "holder")).ToHaveTextAsync("worker-2");
        await Expect(tab.TestId("incident-state")).ToHaveAttributeAsync("data-state", IncidentStates.Resolved);
        await Expect(tab.TestId("lock-force-release")).ToHaveCountAsync(0);
        await Expect(tab.TestId("incident-timeline")).ToContainTextAsync("worker-1 is gone");

        var fired = tab.Page.Locator("[data-testid=incident-entry][data-relation=incident]").First.GetByTestId("incident-entry-time");
        await fired.ClickAsync();
        await Expect(tab.TestId("scrubber-time")).ToHaveTextAsync((await fired.InnerTextAsync()).Trim());
        await tab.ShootAsync("incident-lock-resolved", fullPage: true);
    }

    [BullMqFact]
    [Trait("Category", "Extended")]
    public async Task FailingRedisJobs_showTheirError_andAreRetried()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(ScriptedJobDriver.BullMq6, redis.Port) { IsBroken = true };
        await library.AddAsync("first", "SMTP 421 busy");
        await library.AddAsync("second", "SMTP 421 busy");
        await library.StartWorkerAsync();
        await Deadlines.EventuallyAsync(async () => (await library.CountAsync()).Failed == 2, "both jobs have failed");
        library.IsBroken = false;
        await using var gateway = await StartAsync("--Systems:shop", $"redis://{redis.Address}?allow=retry-jobs");

        await using var tab = await FollowLinkAsync(gateway, ProblemKinds.JobsFailed, "bull:mail has new failed jobs");
        await Expect(tab.TestId("incident-job-error")).ToContainTextAsync("SMTP 421 busy");
        await Axe.InspectAsync(tab, "incident-jobs");
        await RepairAsync(tab, "jobs-retry-jobs");

        await Expect(tab.TestId("jobs-operation")).ToContainTextAsync("2 jobs retried");
        await Expect(tab.Row("incident-figure", "failed")).ToHaveTextAsync("0");
        await Expect(tab.Page.Locator("[data-testid=incident-entry][data-related=true][data-kind=action]"))
            .ToContainTextAsync("Retried 2 jobs: bull:mail in shop");
    }

    [BrowserFact(RedisServer.Program)]
    [Trait("Category", "Extended")]
    public async Task FullRedis_showsItsLimit_andThePrefixThatFillsIt()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "SETRANGE report:1 4000000 x", "SETRANGE report:2 2000000 x", "SET cart:1 x", "CONFIG SET maxmemory 5mb");
        await using var gateway = await StartAsync("--Systems:cache", $"redis://{redis.Address}?allow=keys");
        await gateway.Client.UpdateAlertRuleAsync(ProblemKinds.SystemDegraded, new(ForMs: 0));

        await using var tab = await FollowLinkAsync(gateway, ProblemKinds.SystemDegraded, "cache is out of memory");
        await Expect(tab.TestId("incident-prefix").First).ToContainTextAsync("report:*");
        await Expect(tab.TestId("incident-charts")).ToContainTextAsync("Memory limit");
        await Axe.InspectAsync(tab, "incident-memory");
        await tab.TestId("incident-prefix").First.GetByRole(AriaRole.Link).ClickAsync();

        await Expect(tab.TestId("keys-row").First).ToHaveTextAsync("1");
    }

    [BrowserFact("java", "npm")]
    [Trait("Category", "Extended")]
    public async Task StoppedKafkaGroup_isNamed_andItsOffsetsAreReset()
    {
        await using var kafka = await OldKafka.StartAsync();
        await kafka.FillAsync("orders", 40);
        using var member = kafka.Join("billing", "orders", offset: 5);
        await using var gateway = await StartAsync("--Systems:events", $"{kafka.ConnectionString}&allow=reset-offsets");
        await Deadlines.EventuallyAsync(async () => (await gateway.Client.ListSystemRowsAsync<SystemLag>("events")).Total == 1, "the group is seen");
        member.Close();
        await gateway.Client.UpdateAlertRuleAsync(ProblemKinds.ReaderStuck, new(ForMs: 0));

        await using var tab =
            await FollowLinkAsync(gateway, ProblemKinds.ReaderStuck, "billing has stopped reading orders");
        await Expect(tab.TestId("act-reset-offsets")).ToBeVisibleAsync();
        await Axe.InspectAsync(tab, "incident-kafka");
        await tab.TestId("incident-repairs").GetByTestId("act-reset-offsets").ClickAsync();
        await tab.FillInDialogAsync("act-field", "latest");
        await tab.ConfirmAsync("billing", reason: "the cause is fixed");

        await Expect(tab.Row("incident-figure", "lag")).ToHaveTextAsync(new Regex(@"^0\b"));
    }

    [BrowserFact(RedisServer.Program)]
    [Trait("Category", "Extended")]
    public async Task StuckRedisGroup_namesItsConsumer_andItsEntriesAreClaimedAndAcknowledged()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("XGROUP CREATE mail/out senders 0 MKSTREAM", "XADD mail/out 1000-0 to you", "XREADGROUP GROUP senders w1 STREAMS mail/out >");
        await using var gateway = await StartAsync("--Systems:shop", $"redis://{redis.Address}?allow=claim-entries,ack-entries");

        // The built-in rule fires only after the group has stood still for 5 minutes.
        await gateway.Client.UpdateAlertRuleAsync(
            "unread", new(Severity: ProblemSeverities.Warning, Advice: "Check the senders.", ForMs: 0, Expression: "quorate_system_lag > 0"));

        await using var tab = await FollowLinkAsync(gateway, "unread", "senders");
        await Expect(tab.TestId("incident-next-step")).ToContainTextAsync("The consumer w1");
        await Axe.InspectAsync(tab, "incident-stream");
        await tab.TestId("act-claim-entries-oldest").ClickAsync();
        await tab.FillInDialogAsync("stream-claim-to", "w2");
        await Expect(tab.TestId("act-preview")).ToContainTextAsync("w2");
        await tab.ConfirmAsync(reason: "w1 is gone");
        await Expect(tab.TestId("incident-next-step")).ToContainTextAsync("The consumer w2");

        await RepairAsync(tab, "act-ack-entries-oldest");

        await Expect(tab.Row("incident-figure", "pending")).ToHaveTextAsync("0");
    }

    public void Dispose()
    {
        _pager.Dispose();
        _directory.Dispose();
    }

    private static async Task RepairAsync(Tab tab, string button, string? type = null)
    {
        await tab.TestId("incident-repairs").GetByTestId(button).ClickAsync();
        await tab.ExpectDialogFocusedAsync();
        await tab.ConfirmAsync(type, reason: type is null ? "the cause is fixed" : "worker-1 is gone");
    }

    private async Task<Gateway> StartAsync(params string[] arguments)
    {
        var channels = Path.Combine(_directory.Path, "channels");
        await File.WriteAllTextAsync(channels, $"pager webhook {_pager.Url}/hook\n");
        return await Gateway.StartAsDeliveredAsync(["--Alerts:ChannelsFile", channels, .. arguments]);
    }

    private async Task<Tab> FollowLinkAsync(Gateway gateway, string rule, string cause)
    {
        await Deadlines.EventuallyAsync(() => _delivered.Any(alert => alert.Rule == rule), $"the webhook has received {rule}");
        var tab = await _browser.OpenAsync(gateway, _delivered.First(alert => alert.Rule == rule).Group!.IncidentUrl!);
        await Expect(tab.TestId("incident-cause")).ToContainTextAsync(cause);
        await Expect(tab.TestId("incident-entry").First).ToBeAttachedAsync();
        await Expect(tab.TestId("incident-charts")).ToBeVisibleAsync();
        await Expect(tab.TestId("scrubber")).ToHaveCountAsync(0);
        return tab;
    }
}
