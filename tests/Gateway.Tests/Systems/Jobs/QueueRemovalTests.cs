using Hangfire;
using Quorate.Client;
using static Quorate.Contracts.SystemActions;
using static Quorate.Testing.ScriptedJobDriver;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>The removal of an obsolete queue, with the documented permissions.</summary>
[Collection(GuardedFixture.Jobs)]
[Trait("Category", "Slow")]
public sealed class QueueRemovalTests(GuardedFixture gateways)
{
    [JobLibraryFact(BullMq5)]
    public Task BullMq5Queue_LeavesNoKey() => RemoveBullQueueAsync(BullMq5);

    [JobLibraryFact(BullMq6)]
    public Task BullMq6Queue_LeavesNoKey() => RemoveBullQueueAsync(BullMq6);

    [JobLibraryFact(Bull)]
    public Task BullQueue_LeavesNoKey() => RemoveBullQueueAsync(Bull);

    [JobLibraryFact(BullMq5)]
    public async Task BullMq5Queue_InACluster_LeavesNoKey()
    {
        var servers = await RedisServer.StartClusterAsync(RedisServer.Program);
        await using var low = servers.Low;
        await using var high = servers.High;
        await using var library = new ScriptedJobDriver(BullMq5, low.Port, "{a}");
        await library.AddAsync("first", priority: 2);
        await using var queue = await AttachedQueue.AddAsync(gateways, "{a}:mail", [low, high], $",{RemoveQueue}");
        await queue.RowAsync(_ => true);
        await RefuseWhileInUseAsync(queue, library);

        await RemoveAsync(queue, "{a}:mail");
        Assert.Equal("0", await low.SayAsync("DBSIZE"));
        Assert.Equal("0", await high.SayAsync("DBSIZE"));
    }

    [JobLibraryFact(Sidekiq)]
    public Task SidekiqQueue_IsNoLongerListed() => RemoveRegisteredQueueAsync(Sidekiq);

    [JobLibraryFact(Rq)]
    public Task RqQueue_IsNoLongerListed() => RemoveRegisteredQueueAsync(Rq);

    [RedisFact]
    public async Task HangfireQueue_IsNoLongerListed_UnlessARecurringJobUsesIt()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new HangfireDriver(redis);
        await library.AddAsync("first");
        await using var queue = await AttachAsync(redis, "hangfire:default");
        await DeleteAsync(queue, JobStates.Ready);
        var outdated = await queue.PreviewAsync(RemoveQueue, new());

        var recurring = new RecurringJobManager(library.Storage);
        recurring.AddOrUpdate("report", () => HangfireJobs.Send("", "report", ""), Cron.Never());
        await RefuseAsync(queue, outdated, "schedules");
        recurring.RemoveIfExists("report");

        await RemoveAsync(queue, "hangfire:default");
        Assert.Empty(library.Storage.GetMonitoringApi().Queues());
    }

    [JobLibraryFact(Celery)]
    public async Task CeleryQueue_LosesItsBinding_OnlyIfItsWorkersAreKnown()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(Celery, redis.Port);
        await library.AddAsync("first");
        await redis.ExecuteAsync("SADD", "_kombu.binding.mail", "pdf\u0006\u0016\u0006\u0016pdf");
        await using (var unwatched = await AttachAsync(redis, "celery:mail"))
        {
            await DeleteAsync(unwatched, JobStates.Ready);
            Assert.Contains(SystemCapabilities.WatchCelery, await unwatched.RefusalAsync(RemoveQueue));
        }

        await using var queue = await AttachAsync(redis, "celery:mail", SystemCapabilities.WatchCelery);
        await queue.RowAsync(jobs => jobs.Workers == 0);
        await RemoveAsync(queue, "celery:mail");
        Assert.EndsWith("pdf", (await redis.SayAsync("SMEMBERS _kombu.binding.mail")).Trim());
        Assert.Equal("1", await redis.SayAsync("SCARD _kombu.binding.mail"));
    }

    [RedisFact]
    public async Task AnAllowOfOtherActions_DoesNotRemoveAQueue_AndUnknownWorkersPreventIt()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("HSET bull:mail:meta version bullmq:6.0.0");
        await using var other = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        await other.RowAsync(_ => true);
        var denial = await Assert.ThrowsAsync<QuorateException>(() => other.PreviewAsync(RemoveQueue, new()));
        Assert.Contains("allow", denial.Message);

        await redis.SayAsync("ACL SETUSER blind on >secret +@all ~* &* -client|list");
        await using var system = await Fronted.AddAsync(gateways, $"redis://blind:secret@{redis.Address}?allow={RemoveQueue}");
        var queue = new AttachedQueue(gateways.Admin, system, "bull:mail");
        await queue.RowAsync(_ => true);
        Assert.Contains("CLIENT LIST", await queue.RefusalAsync(RemoveQueue));
    }

    private static Task<JobOperation?> DeleteAsync(AttachedQueue queue, string state) =>
        queue.ActAsync(DeleteJobs, new() { All = true, State = state });

    private static async Task RefuseAsync(AttachedQueue queue, SystemPreview preview, string why)
    {
        var refusal = await Assert.ThrowsAsync<QuorateException>(() => queue.ActAsync(RemoveQueue, new(), preview));
        Assert.Contains(why, refusal.Message);
    }

    private static async Task RemoveAsync(AttachedQueue queue, string name)
    {
        await queue.ActAsync(RemoveQueue);
        await Eventually.HoldsAsync(() =>
        {
            queue.System.Watch.Refresh();
            return queue.System.Watch.Picture.Rows[SystemFacets.Queues].All(row => row.Name != name);
        });
    }

    /// <summary>Each preview becomes outdated by a job or a worker.</summary>
    private static async Task RefuseWhileInUseAsync(AttachedQueue queue, JobDriver library)
    {
        Assert.Contains("1 ready job", await queue.RefusalAsync(RemoveQueue));
        await DeleteAsync(queue, JobStates.Ready);
        var preview = await queue.PreviewAsync(RemoveQueue, new());
        await library.AddAsync("tomorrow", isDelayed: true);
        await RefuseAsync(queue, preview, "1 delayed job");

        await DeleteAsync(queue, JobStates.Delayed);
        preview = await queue.PreviewAsync(RemoveQueue, new());
        await library.StartWorkerAsync();
        await queue.RowAsync(jobs => jobs.Workers > 0);
        await RefuseAsync(queue, preview, "workers");
        await library.StopWorkerAsync();
        await queue.RowAsync(jobs => jobs.Workers == 0);
    }

    private async Task RemoveBullQueueAsync(string driver)
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(driver, redis.Port);
        await library.AddAsync("first", priority: 2);
        await using var queue = await AttachAsync(redis, "bull:mail");
        await RefuseWhileInUseAsync(queue, library);

        // A schedule has no delayed job while its last run has not created the next.
        var preview = await queue.PreviewAsync(RemoveQueue, new());
        Assert.Contains(preview.Changes, change => change.Subject == "bull:mail:id");
        await redis.SayAsync("ZADD bull:mail:repeat 1 nightly");
        await RefuseAsync(queue, preview, "schedules");
        await redis.SayAsync("DEL bull:mail:repeat");

        await RemoveAsync(queue, "bull:mail");
        Assert.Equal("0", await redis.SayAsync("DBSIZE"));
        Assert.Equal("1", await library.AddAsync("again"));
    }

    private async Task RemoveRegisteredQueueAsync(string driver)
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(driver, redis.Port);
        await library.AddAsync("first");
        await using var queue = await AttachAsync(redis, $"{driver}:mail");
        await RefuseWhileInUseAsync(queue, library);
        Assert.Equal(1, (await library.CallAsync(new { command = "queues" })).GetArrayLength());

        await RemoveAsync(queue, $"{driver}:mail");
        Assert.Equal(0, (await library.CallAsync(new { command = "queues" })).GetArrayLength());
    }

    private async Task<AttachedQueue> AttachAsync(RedisServer redis, string name, params string[] allowed)
    {
        var address = await redis.GrantAsync(
            DocumentedPermissions.Systems,
            ["Monitor", "Count the workers of BullMQ and Bull", "Actions on job queues", .. allowed]);
        var allow = string.Join(',', [RemoveQueue, DeleteJobs, .. allowed]);
        var queue = new AttachedQueue(gateways.Admin, await Fronted.AddAsync(gateways, $"redis://{address}?allow={allow}"), name);
        await queue.RowAsync(_ => true);
        return queue;
    }
}
