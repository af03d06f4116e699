using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>When real problems end, and what their incidents keep.</summary>
[Trait("Category", "Slow")]
public sealed class IncidentEvidenceTests : IDisposable
{
    private readonly Receiver _receiver = new();
    private readonly GatewayTime _time = new();
    private readonly HttpClient _http = new();
    private QuorateClient _admin = null!;

    public void Dispose()
    {
        _receiver.Dispose();
        _http.Dispose();
    }

    [RedisFact]
    public async Task Incident_OfADetachedSystem_EndsWithoutARepair()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("XGROUP CREATE orders billing 0 MKSTREAM", "XADD orders 1 a b");
        await using var gateway = await StartAsync("--Cluster:Embedded:Nodes=1");
        await _admin.PutSystemAsync("shop", $"redis://{redis.Address}");
        await _admin.UpdateAlertRuleAsync(ProblemKinds.ReaderStuck, new(ForMs: 0));
        var stuck = await OpenAsync("shop/billing/orders");

        await _admin.DeleteSystemAsync("shop");

        var ended = await ResolvedAsync(stuck);
        Assert.Equal((AlertEndings.Removed, true), (ended.Incident.Ending?.Code, ended.Incident.Ending?.Detached));
    }

    [RedisFact]
    public async Task Redis_StoppedGroupOutlastsAnOperator_FullServerKeepsItsFigures_AndOneGatewayNamesItself()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "XGROUP CREATE orders billing 0 MKSTREAM", "XADD orders 1 a b", "XADD orders 2 a b", "XADD orders 3 a b",
            "SETRANGE cache:big 2000000 x");
        await using var first = await StartAsync("--Cluster:Embedded:Nodes=1", $"--Systems:shared=redis://{redis.Address}");
        await _admin.PutSystemAsync("shop", $"redis://{redis.Address}?allow=ack-entries,keys");
        await _admin.UpdateAlertRuleAsync(ProblemKinds.ReaderStuck, new(ForMs: 0));
        await _admin.UpdateAlertRuleAsync(ProblemKinds.SystemDegraded, new(ForMs: 0));

        var stuck = await OpenAsync("shop/billing/orders");

        // Saving the system without a change is no repair.
        await _admin.PutSystemAsync("shop", $"redis://{redis.Address}?allow=ack-entries,keys");
        await _time.UntilAsync(async () => await GroupAsync() is { State: SystemStates.Stopped });

        // This makes entries pending without a read, which would be progress.
        await redis.SayAsync("XCLAIM orders billing gone 0 1-0 2-0 3-0 FORCE JUSTID");
        var ack = new SystemActionRequest { Group = "billing", Count = 2 };
        var preview = await _admin.PreviewSystemActionAsync("shop", SystemActions.AckEntries, "orders", ack);
        await _admin.ActOnSystemAsync("shop", SystemActions.AckEntries, "orders", ack with { Preview = preview.Id }, "poison");
        await Eventually.HoldsAsync(async () => await GroupAsync() is { Pending: 1 });
        var health = first.Service<HealthMonitor>();
        var seenAt = DateTimeOffset.UtcNow;
        await _time.UntilAsync(() => health.Current.At > seenAt);
        Assert.Contains(health.Current.Items, problem => problem.Subject == "shop/billing/orders");

        // Another group of the stream has no part in this incident.
        await redis.SayAsync("XGROUP CREATE orders billing2 0", "XCLAIM orders billing2 gone 0 1-0 FORCE JUSTID");
        ack = ack with { Group = "billing2" };
        preview = await _admin.PreviewSystemActionAsync("shop", SystemActions.AckEntries, "orders", ack);
        ack = ack with { Preview = preview.Id };
        await _admin.ActOnSystemAsync("shop", SystemActions.AckEntries, "orders", ack, "poison");
        await redis.SayAsync("XGROUP DESTROY orders billing", "XGROUP DESTROY orders billing2");
        var removed = await ResolvedAsync(stuck);
        Assert.Equal(AlertEndings.Removed, removed.Alerts[0].Ending!.Code);
        Assert.Equal((2, "entries"), (Assert.Single(removed.Repairs).Count, removed.Repairs[0].Unit));
        await Eventually.HoldsAsync(async () => (await RelationsAsync("actOnSystem")).Count > 1);
        Assert.Equal([true, false], await RelationsAsync("actOnSystem"));
        Assert.Equal([false, false], await RelationsAsync("putSystem"));

        await redis.SayAsync("CONFIG SET maxmemory 1000000");
        var full = await OpenAsync("shop/writes");
        await _time.UntilAsync(async () => (await _admin.GetIncidentAsync(full)).Alerts[0].Evidence is { Prefixes.Count: > 0 });
        await redis.SayAsync("DEL cache:big", "CONFIG SET maxmemory 0");
        await ResolvedAsync(full);
        var report = await _admin.GetIncidentReportAsync(full);
        Assert.All(["| limit | 1,000,000 bytes |", "| memory |", @"| prefix cache:\* | 1 key, about 2,"],
            part => Assert.Contains(part, report));

        // Only the delay of system_away is long, so that a slow exchange between the gateways cannot raise it.
        await _admin.UpdateAlertRuleAsync(ProblemKinds.GatewayPartitioned, new(ForMs: 0));
        await _admin.UpdateAlertRuleAsync(ProblemKinds.SystemAway, new(ForMs: 3_600_000));
        await using var locked = await RedisServer.StartAsync();
        await locked.SayAsync("CONFIG SET requirepass unknown");
        await using var second =
            await ClusterFixture.JoinAsync(first, "--Auth:Mode=Tokens", $"--Systems:shared=redis://{locked.Address}");
        await OpenAsync($"shared/{second.Service<GatewayId>().Value}");
        Assert.DoesNotContain(second.Service<HealthMonitor>().Verdicts, each => each.Rule == ProblemKinds.SystemAway);

        async Task<List<bool>> RelationsAsync(string operation)
        {
            var timeline = await _admin.GetIncidentTimelineAsync(stuck);
            return [.. timeline.Entries.Where(entry => entry.OperationId == operation).Select(each => each.IsRelated)];
        }

        async Task<SystemLag?> GroupAsync() => (await _admin.ListSystemRowsAsync<SystemLag>("shop")).Items.SingleOrDefault();
    }

    [Fact]
    public async Task Lock_OutlastsItsWaiter_AndAConflictLinksToItsDocument()
    {
        await using var cluster = await StartAsync("--Regions:Embedded=eu,us", "--Regions:NodesPerRegion=1");
        await _admin.UpdateAlertRuleAsync(ProblemKinds.DocumentsBlocked, new(ForMs: 0));
        await _admin.UpdateAlertRuleAsync(
            ProblemKinds.LockAwaited, new(ForMs: 0, Expression: "lock.times_the_usual_hold_or_wait >= 0"));
        (await cluster.Api.PostAsync($"{Routes.Lock("import")}/acquire", """{"owner":"stuck","ttlMs":600000}""")).Ok();
        foreach (var owner in (string[])["gone", "gone", "next", "next"])
        {
            await cluster.Api.PostAsync(
                $"{Routes.Lock("import")}/acquire", $$"""{"owner":"{{owner}}","ttlMs":1000,"waitMs":50}""");
        }

        using var patience = new CancellationTokenSource();
        using var content = new StringContent("""{"owner":"next","ttlMs":1000,"waitMs":60000}""", null, "application/json");
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{Routes.Lock("import")}/acquire") { Content = content };
        request.Headers.Authorization = new("Bearer", cluster.Token);
        var waiter = _http.SendAsync(request, patience.Token);
        var held = await OpenAsync("import");
        await _admin.AcknowledgeAlertAsync((await _admin.GetIncidentAsync(held)).Alerts[0].Id, "Looking.");
        Assert.Equal("admin", (await _admin.GetIncidentAsync(held)).Incident.AcknowledgedBy);
        await _time.UntilAsync(async () => (await _admin.GetIncidentAsync(held)).Alerts[0].Evidence?.Figures
            .Any(figure => figure is { Name: "gave_up", Value: 1 }) == true);
        await patience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiter);
        await _time.UntilAsync(async () => (await _admin.GetIncidentAsync(held)).Incident.Group.Message
            .EndsWith("Its waiters gave up.", StringComparison.Ordinal));
        await _admin.ForceReleaseLockAsync("import", "stuck");
        Assert.Equal(AlertEndings.ForceReleased, Assert.Single((await ResolvedAsync(held)).Alerts).Ending!.Code);

        await _admin.CreateCollectionAsync("orders", ConflictStrategies.Manual);
        await Eventually.HoldsAsync(async () => (await _admin.In("us").ListCollectionsAsync("orders")).Items.Count == 1);
        await _admin.CutLinkAsync("eu", "us", "a test");
        await _admin.PutDocumentAsync("orders", "o-7", JsonSerializer.SerializeToElement(1));
        await _admin.In("us").PutDocumentAsync("orders", "o-7", JsonSerializer.SerializeToElement(2));
        await _admin.HealLinkAsync("eu", "us");
        var blocked = await OpenAsync("orders");
        await _time.UntilAsync(async () => (await _admin.GetIncidentAsync(blocked)).Alerts[0].Evidence is not null);
        await _time.UntilAsync(async () =>
            (await _admin.GetIncidentAsync(blocked)).Alerts.Any(alert => alert.Rule == ProblemKinds.ConflictsOpen));
        var conflict = Assert.Single((await _admin.GetIncidentAsync(blocked)).Alerts[0].Evidence!.Documents).ConflictId;
        await _time.UntilAsync(() => _receiver.Bodies("/chat")
            .Exists(body => body.Contains($"/conflicts/detail?conflict={conflict}", StringComparison.Ordinal)));
        await Eventually.HoldsAsync(async () => (await _admin.GetDocumentAsync("orders", "o-7")).Conflict == conflict);
        await _admin.ResolveConflictAsync(conflict, new ResolveConflictRequest(Region: "eu"), "ours");
        var resolved = await ResolvedAsync(blocked);
        Assert.Single((await _admin.ListIncidentsAsync(search: ProblemKinds.ConflictsOpen)).Items);
        Assert.Equal("o-7", Assert.Single(resolved.Alerts[0].Evidence!.Documents).Key);
        Assert.Equal("resolveConflict", Assert.Single(resolved.Repairs).OperationId);
    }

    [Fact]
    public async Task Lock_WhoseWaiterRetries_IsAwaitedSinceItsFirstAttempt()
    {
        await using var cluster = await StartAsync("--Cluster:Embedded:Nodes=1");
        var acquire = $"{Routes.Lock("import")}/acquire";
        (await cluster.Api.PostAsync(acquire, """{"owner":"stuck","ttlMs":600000}""")).Ok();
        for (var attempt = 0; attempt < 2; attempt++)
        {
            await cluster.Api.PostAsync(acquire, """{"owner":"next","ttlMs":1000,"waitMs":20}""");
        }

        var retriedAt = cluster.Service<TimeProvider>().GetUtcNow();
        var waiter = cluster.Api.PostAsync(acquire, """{"owner":"next","ttlMs":1000,"waitMs":60000}""");
        var facts = (LockRules.Facts)cluster.Service<LockRules>().Read(retriedAt)!;
        await Eventually.HoldsAsync(() => facts.Find("import")!.Waiters == 1);

        Assert.InRange(facts.Find("import")!.Since, DateTimeOffset.MinValue, retriedAt.AddMilliseconds(-20));
        await _admin.ForceReleaseLockAsync("import", "stuck");
        (await waiter).Ok();
    }

    private async Task<ClusterFixture> StartAsync(params string[] settings)
    {
        var cluster = await ClusterFixture.StartAsync(
            _time.Register, ["--Auth:Mode=Tokens", $"--Alerts:Channels=chat chat {_receiver.Address}chat", .. settings]);
        _http.BaseAddress = cluster.Address;
        _admin = new(_http, cluster.Token);
        return cluster;
    }

    private async Task<string> OpenAsync(string subject)
    {
        string? id = null;
        await _time.UntilAsync(async () =>
            (id = (await _admin.ListAlertsAsync()).Items
                .FirstOrDefault(alert => alert.Problem.Subject == subject)?.IncidentId) is not null);
        return id!;
    }

    private async Task<IncidentDetails> ResolvedAsync(string id)
    {
        await _time.UntilAsync(async () => (await _admin.GetIncidentAsync(id)).Incident.End is not null);
        return await _admin.GetIncidentAsync(id);
    }
}
