using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>A real Redis withdraws permissions from the gateway's user.</summary>
[Collection(GuardedFixture.Servers)]
public sealed class CoverageTests(GuardedFixture gateways)
{
    private const string Granted = "ACL SETUSER watch on >secret ~* +@read +info +ping +pubsub +client|list";

    private static readonly string[] Data =
    [
        "RPUSH mail 1", "XGROUP CREATE orders billing 0 MKSTREAM", "XADD orders * a b", "SET lock:a me",
        "HSET bull:a:meta version bullmq:6.0.0", "RPUSH bull:a:wait 1",
        "SADD queues video", "MSET stat:processed 0 stat:failed 0", "SADD rq:queues rq:queue:high",
    ];

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task WithdrawnPermissions_AreNamed_AndEndNoOtherProblem()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync([.. Data, Granted]);
        await using var system = await Fronted.AddAsync(gateways, $"redis://watch:secret@{redis.Address}");
        await system.RowsAsync<SystemQueue>(rows => rows.Count == 5);
        await system.FindingAsync(ProblemKinds.JobsUnattended, "bull:a", value: 1);
        (string Rule, string Cause, string[] Parts)[] losses =
        [
            ("-scan", "SCAN at", ["new queues and locks"]),
            ("-info", "INFO at", ["rejected writes"]),
            // A poll sends several kinds of XINFO. The permission can end between any two.
            ("-xinfo", "XINFO ", ["1 queue ('orders')", "1 consumer group ('billing')"]),
            ("resetkeys", "", ["2 queues", "3 job queues", "1 consumer group", "1 lock ('lock:a')"]),
        ];

        foreach (var (rule, cause, parts) in losses)
        {
            await redis.SayAsync($"ACL SETUSER watch {rule}");
            await system.UntilAsync(_ => parts.All(part => WarningOf(system)?.Message.Contains(part) == true));
            Assert.StartsWith(cause, WarningOf(system)!.Detail);
            Assert.Equal(5, system.Watch.Picture.Rows[SystemFacets.Queues].Count());
            Assert.Single(system.Watch.Picture.Rows[SystemFacets.Lag]);

            await redis.SayAsync(Granted);
            await system.UntilAsync(_ => WarningOf(system) is null);
        }

        // This request is repeated only a minute after its denial.
        await redis.SayAsync("ACL SETUSER watch -client|list");
        await system.UntilAsync(_ => WarningOf(system)?.Message.Contains("the workers of job queues") == true);
    }

    [RedisFact]
    public async Task Permissions_ThatWereNeverGranted_LoseNothing()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("RPUSH shop:mail 1", "ACL SETUSER shop on >secret ~shop:* +@read -xinfo +ping");
        await using var system = await Fronted.AddAsync(gateways, $"redis://shop:secret@{redis.Address}");
        await system.RowsAsync<SystemQueue>();

        await redis.SayAsync([.. Data, "XADD shop:orders * a b", "HSET shop:jobs:meta version bullmq:6.0.0"]);
        await system.RowAsync<SystemQueue>("shop:jobs", row => row.Jobs is { Ready: 0, Workers: null });
        await system.UntilAsync(view => view.Gaps.Count >= 4);

        Assert.Null(system.Watch.Picture.Coverage.Loss);
    }

    [RedisFact]
    public async Task WithdrawnInfo_EndsNoAlert_AndItsReturnRaisesNone()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(Granted, "SET a b EX 600", "CONFIG SET maxmemory-policy allkeys-lru maxmemory 1");
        await redis.SayAsync("CONFIG SET maxmemory 0 min-replicas-to-write 1");
        await using var system = await Fronted.AddAsync(gateways, $"redis://watch:secret@{redis.Address}");
        var writes = await system.FindingAsync(ProblemKinds.SystemDegraded, "writes", value: 1);
        var evicted = (await system.RowsAsync<SystemMember>())[0].EvictedKeys;

        await redis.SayAsync("ACL SETUSER watch -info");
        await system.UntilAsync(_ => system.Watch.Picture.Coverage.Loss is not null);
        Assert.True(new SystemFacts(system.Watch.Picture).IsUnknown(writes));

        await redis.SayAsync("CONFIG SET min-replicas-to-write 0", Granted);
        var server = (await system.RowsAsync<SystemMember>(rows => rows is [{ Statistics: not null }]))[0];
        Assert.Equal((null, evicted), (server.RejectsWrites, server.EvictedKeys));
        Assert.False(new SystemFacts(system.Watch.Picture).IsUnknown(writes));
    }

    [RedisFact]
    public async Task AReplica_ThatIsDown_IsOnlyAnOutage()
    {
        await using var primary = await RedisServer.StartAsync();
        await using var replica = await RedisServer.StartAsync($"replicaof 127.0.0.1 {primary.Port}");
        await primary.SayAsync(Data);
        await using var system = await Fronted.AddAsync(gateways, $"redis://{primary.Address}");
        await system.RowAsync<SystemMember>(replica.Address, row => row.State == SystemStates.Ok);

        replica.Kill();
        await system.RowAsync<SystemMember>(replica.Address, row => row.State == SystemStates.Unreachable);

        Assert.Null(system.Watch.Picture.Coverage.Loss);
    }

    [RedisFact]
    public async Task AGateway_ThatStartsAfterTheLoss_ContinuesTheAlert_UntilItReadsTheRows()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SADD queues mail", "MSET stat:processed 0 stat:failed 0", Granted);
        var address = $"redis://watch:secret@{redis.Address}";
        await using var system = await Fronted.AddAsync(gateways, address);
        await system.RowsAsync<SystemQueue>();
        await gateways.Admin.UpdateAlertRuleAsync(ProblemKinds.SystemUnreadable, new(ForMs: 0));
        try
        {
            await redis.SayAsync("ACL SETUSER watch resetkeys");
            await system.UntilAsync(async () => await FiringAsync(system) is [_]);

            // An edit replaces the watch, as a restart does.
            await gateways.Admin.PutSystemAsync(system.Name, address + "?dormant=1d");
            await system.UntilAsync(view => view is { DormantAfterMs: > 0, ReadAt: not null });
            var picture = system.Watch.Picture;
            Assert.Null(picture.Coverage.Loss);
            var finding = CoverageFindings.Of(picture, await FiringAsync(system));
            Assert.Contains("('sidekiq:mail')", finding?.Sentence(ProblemKinds.SystemUnreadable));

            // The edit ends the pause that follows a denial.
            await redis.SayAsync(Granted);
            await gateways.Admin.PutSystemAsync(system.Name, address);
            await system.UntilAsync(async () => await FiringAsync(system) is []);
        }
        finally
        {
            await gateways.Admin.DeleteAlertRuleAsync(ProblemKinds.SystemUnreadable);
        }
    }

    private async Task<List<AlertView>> FiringAsync(Fronted system)
    {
        var alerts = (await gateways.Admin.ListAlertsAsync()).Items.Where(alert => alert.Problem.Subject == system.Name);
        return [.. alerts.Where(alert => alert is { Rule: ProblemKinds.SystemUnreadable, State: AlertStates.Firing })];
    }

    private HealthProblem? WarningOf(Fronted system) => gateways.Plain.Service<HealthMonitor>().Verdicts
        .Select(verdict => verdict.Problem)
        .FirstOrDefault(problem => problem.Kind == ProblemKinds.SystemUnreadable && problem.Subject == system.Name);
}
