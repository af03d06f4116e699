using System.Net;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>A queue that the gateway cannot read is never reported as empty or absent.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class UnreadJobTests(GuardedFixture gateways)
{
    private QuorateClient Admin => gateways.Admin;

    [RedisFact]
    public async Task AQueueWhoseOnlyJobIsScheduled_IsReadOnRequest()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}");
        foreach (var name in new[] { "first", "second" })
        {
            await redis.SayAsync($$"""ZADD schedule 4000000000 {"jid":"1","class":"A","args":[],"queue":"{{name}}"}""");

            Assert.Single((await gateways.Admin.ListJobsAsync(system.Name, $"sidekiq:{name}", JobStates.Delayed)).Items);
        }
    }

    [RedisFact]
    public async Task DeniedQueue_IsAGap_UntilItIsGranted()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            [.. FailedJobIn("bull:mail"), .. FailedJobIn("bull:pay"), "ACL SETUSER u on >p &* ~bull:mail:* +@all"]);
        await using var system = await Fronted.AddAsync(gateways, $"redis://u:p@{redis.Address}");
        await system.UntilAsync(view => view.Gaps.Any(gap => gap.Why.StartsWith("Job queues", StringComparison.Ordinal)));

        await UnavailableAsync(Admin.ListJobsAsync(system.Name, "bull:pay", JobStates.Failed));
        await AssertGapsAsync(system, "Job queues that the Redis user may not read", failedJobs: 1);
        await AssertGapsAsync(system, "Sidekiq", failedJobs: 1);

        await redis.SayAsync("ACL SETUSER u ~bull:*");
        await system.UntilAsync(view => view.Gaps.Count == 0);
        Assert.Equal(2, (await Admin.ListFailedJobsAsync(system.Name)).Items.Count);
        var absent = await Assert.ThrowsAsync<QuorateException>(
            () => Admin.ListJobsAsync(system.Name, "bull:other", JobStates.Failed));
        Assert.Equal(ErrorCodes.NotFound, absent.Code);
    }

    [RedisFact]
    public async Task DeniedScan_IsAGap()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync([.. FailedJobIn("bull:mail"), "ACL SETUSER u on >p &* ~* +@all -scan"]);
        await using var system = await Fronted.AddAsync(gateways, $"redis://u:p@{redis.Address}");

        await AssertGapsAsync(system, "No scan", failedJobs: 0);
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task ShardThatWasNeverReached_IsAGap()
    {
        var (low, high) = await RedisServer.StartClusterAsync(RedisServer.Program);
        await using var reachable = low;
        await low.SayAsync([.. FailedJobIn("bull:{b}"), "CONFIG SET cluster-require-full-coverage no"]);
        await high.DisposeAsync();
        await using var system = await Fronted.AddAsync(gateways, $"redis://{low.Address}");

        await UnavailableAsync(Admin.ListJobsAsync(system.Name, "bull:{a}", JobStates.Failed));
        await AssertGapsAsync(system, "not reachable", failedJobs: 1);
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task MigratingSlot_IsAGap()
    {
        var (low, high) = await RedisServer.StartClusterAsync(RedisServer.Program);
        await using var target = low;
        await using var source = high;
        var slot = await high.SayAsync("CLUSTER KEYSLOT {a}");
        await low.SayAsync($"CLUSTER SETSLOT {slot} IMPORTING {await high.SayAsync("CLUSTER MYID")}");
        await high.SayAsync(
            "SET {a}k 1", $"CLUSTER SETSLOT {slot} MIGRATING {await low.SayAsync("CLUSTER MYID")}",
            $"MIGRATE 127.0.0.1 {low.Port} {{a}}k 0 60000");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{low.Address}?allow=keys");

        await AssertGapsAsync(system, "migrated", failedJobs: 0);
        Assert.Contains("migrated", Assert.Single((await Admin.ListSystemKeysAsync(system.Name)).Skipped!).Why);
        Assert.Contains("(ASK)", (await Assert.ThrowsAsync<QuorateException>(() => Admin.ListJobsAsync(system.Name, "bull:{a}", "ready"))).Message);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task ServerThatWasNeverReached_FailsEveryList()
    {
        await using var cluster = await ClusterFixture.StartAsync($"--Systems:down=redis://127.0.0.1:{FreePort.Next()}");
        foreach (var list in (string[])["failed-jobs", "job-failures", "job-schedules", "job-workers"])
        {
            (await cluster.Api.GetAsync(Routes.OfSystem("down", list)))
                .Problem(HttpStatusCode.FailedDependency, ErrorCodes.SystemUnavailable);
        }
    }

    private static string[] FailedJobIn(string queue) =>
        [$"HSET {queue}:meta version bullmq:5.0.0", $"HSET {queue}:1 name send failedReason boom", $"ZADD {queue}:failed 1 1"];

    private static async Task UnavailableAsync(Task request) =>
        Assert.Equal(ErrorCodes.SystemUnavailable, (await Assert.ThrowsAsync<QuorateException>(() => request)).Code);

    private async Task AssertGapsAsync(Fronted system, string why, int failedJobs)
    {
        var failed = await Admin.ListFailedJobsAsync(system.Name);
        Assert.Equal(failedJobs, failed.Items.Count);
        IEnumerable<string>[] reasons =
        [
            failed.Gaps!.Select(gap => gap.Why),
            (await Admin.GetJobFailuresByPatternAsync(system.Name)).Gaps!.Select(gap => gap.Why),
            (await Admin.ListJobWorkersAsync(system.Name)).Gaps.Select(gap => gap.Why),
            (await Admin.ListJobSchedulesAsync(system.Name)).Missing!.Select(missing => missing.Detail),
        ];
        Assert.All(reasons, each => Assert.Contains(why, string.Join(' ', each)));
    }
}
