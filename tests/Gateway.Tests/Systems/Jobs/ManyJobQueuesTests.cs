using Quorate.Client;
using Quorate.Gateway.Backends.Redis.Jobs;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>More job queues than one poll reads. The keys are written directly.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class ManyJobQueuesTests(GuardedFixture gateways)
{
    private const int Count = JobInstallation.QueuesPerPoll + 500;

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Queues_AreReadInTurns_AndTheLastOneAlertsAndCanBeRepaired()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", $"for i = 1, {Count} do redis.call('HSET', 'bull:t' .. i .. ':meta', 'version', 'bullmq:6.0.0') end", 0);
        await AddFailedJobAsync(redis, "bull:z");
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:z", [redis]);

        await queue.System.UntilAsync(view => view.Freshness == SystemFreshness.Live && view.Rows[SystemFacets.Queues] == Count + 1);
        var picture = queue.System.Watch.Picture;
        var ages = picture.Rows[SystemFacets.Queues].Cast<SystemQueue>().ToLookup(row => row.ReadAt!.Value == picture.View.ReadAt);
        Assert.Equal(JobInstallation.QueuesPerPoll, ages[true].Count());
        await queue.System.FindingAsync("jobs_failed", "bull:z", 1);
        await queue.ChangeOneAsync(SystemActions.RetryJobs, "1");
        await queue.RowAsync(jobs => jobs is { Ready: 1, Failed: 0 });
    }

    [RedisFact]
    public async Task AQueue_IsOpenedByItsName_WithoutAScan()
    {
        await using var redis = await RedisServer.StartAsync();
        await AddFailedJobAsync(redis, "bull:named");
        await redis.SayAsync("ACL SETUSER limited on >secret +@all ~* -scan");
        await using var system = await Fronted.AddAsync(gateways, $"redis://limited:secret@{redis.Address}?{AttachedQueue.Allow}&queues=bull:named");
        await system.RowAsync<SystemQueue>("bull:named", row => row.Jobs?.Failed == 1);
        await AddFailedJobAsync(redis, "shop:read");
        await AddFailedJobAsync(redis, "shop:repaired");
        await redis.SayAsync("SADD _kombu.binding.video video::video");

        Assert.Equal("boom", (await gateways.Admin.GetJobAsync(system.Name, "shop:read", "1")).Error);
        Assert.Empty((await gateways.Admin.ListJobsAsync(system.Name, "celery:video", JobStates.Ready)).Items);
        await system.ActAsync(SystemActions.RetryJobs, "shop:repaired", new() { Jobs = ["1"] });
        Assert.Equal("1", await redis.SayAsync("LLEN shop:repaired:wait"));
        await GuardedFixture.RefusedAsync(ErrorCodes.NotFound, gateways.Admin.ListJobsAsync(system.Name, "shop:none", JobStates.Ready));
    }

    [RedisFact]
    public async Task AJob_InTheMiddleOfALongList_IsFoundWithoutSearchingTheListInOneCommand()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", "for i = 1, 150000 do redis.call('LPUSH', 'bull:mail:wait', i) end", 0);
        await redis.SayAsync("HSET bull:mail:meta version bullmq:6.0.0", "HSET bull:mail:75000 name send", "CONFIG SET slowlog-log-slower-than 0");
        await redis.SayAsync("CONFIG SET slowlog-max-len 10000");
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);

        Assert.Equal(JobStates.Ready, (await queue.GetAsync("75000")).State);
        Assert.DoesNotContain("LPOS\nbull:mail:wait", await redis.SayAsync("SLOWLOG GET 10000"));
    }

    private static Task<string> AddFailedJobAsync(RedisServer redis, string queue) => redis.SayAsync(
        $"HSET {queue}:meta version bullmq:6.0.0", $"HSET {queue}:1 name send data {{}} failedReason boom", $"ZADD {queue}:failed 5 1");
}
