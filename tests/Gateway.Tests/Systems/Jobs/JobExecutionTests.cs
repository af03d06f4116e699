using System.Text.RegularExpressions;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>An action's scripts are bounded, and its result is true when Redis stalls or fails over.</summary>
[Collection(GuardedFixture.Jobs)]
[Trait("Category", "Slow")]
public sealed class JobExecutionTests(GuardedFixture gateways)
{
    private static readonly SystemActionRequest Junk = new() { All = true, State = JobStates.Ready, Text = "junk" };
    private static readonly SystemActionRequest AllFailed = new() { All = true, State = JobStates.Failed };

    [RedisFact]
    public async Task JobsInALongList_AreRemovedFromTheNearerEnd_WithFewTraversalsPerScript()
    {
        await using var redis = await RedisServer.StartAsync();
        await SidekiqData.PushAsync(redis, 1, 40_000, "i <= 100 or (i > 20000 and i <= 20020)");
        await using var queue = await AttachedQueue.AddAsync(gateways, "sidekiq:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Ready == 40_000);
        var preview = await queue.PreviewAsync(SystemActions.DeleteJobs, Junk);
        using var monitor = new ScriptMonitor(redis);
        Assert.Equal(120, (await queue.ActAsync(SystemActions.DeleteJobs, Junk, preview))!.Changed);

        var scripts = await monitor.TakeAsync();
        var oldest = scripts.SelectMany(script => script.Commands).Where(words => words[0] == "LREM").TakeLast(100);
        Assert.All(oldest, words => Assert.Equal("-1", words[2]));
        Assert.All(scripts.SkipLast(1), script => Assert.True(script.CountOf("LREM") <= 3 || !script.Commands.Exists(IsInTheMiddle)));
        Assert.Equal("39880", await redis.SayAsync("LLEN queue:mail"));

        static bool IsInTheMiddle(string[] words) => words[0] == "LREM" && words[3].Contains("j200", StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task WithLset_OneTraversalRemovesManyJobs_AndLeavesTheOthersInOrder()
    {
        await using var redis = await RedisServer.StartAsync();
        await SidekiqData.PushAsync(redis, 1, 10_000, "i % 2 == 0");
        await using var queue = await AttachedQueue.AddAsync(gateways, "sidekiq:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Ready == 10_000);
        await redis.SayAsync("ACL SETUSER quorate +lset");
        var expected = JobsOf(await redis.SayAsync("LRANGE queue:mail 0 -1")).Where(job => !job.Contains("junk", StringComparison.Ordinal));
        using var monitor = new ScriptMonitor(redis);
        Assert.Equal(5000, (await queue.ActAsync(SystemActions.DeleteJobs, Junk))!.Changed);
        Assert.Equal(expected, JobsOf(await redis.SayAsync("LRANGE queue:mail 0 -1")));
        var scripts = await monitor.TakeAsync();
        Assert.InRange(scripts.Sum(script => script.CountOf("LREM")), 1, 1000);
        Assert.All(scripts, script => Assert.InRange(script.Commands.Count, 0, 5000));

        static string[] JobsOf(string reply) => reply.Split('\n');
    }

    [RedisFact]
    public async Task Hangfire_KeepsItsListOfDeletedJobsShort()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new HangfireDriver(redis);
        for (var i = 0; i < 600; i++)
        {
            await library.AddAsync($"job{i}");
        }

        await using var queue = await AttachedQueue.AddAsync(gateways, "hangfire:default", [redis]);
        await queue.RowAsync(jobs => jobs.Ready == 600);
        using var monitor = new ScriptMonitor(redis);
        Assert.Equal(600, (await queue.ActAsync(SystemActions.DeleteJobs, new() { All = true, State = JobStates.Ready }))!.Changed);
        Assert.Equal("500", await redis.SayAsync("LLEN {hangfire}:deleted"));
        Assert.All(await monitor.TakeAsync(), script => Assert.InRange(script.Commands.Count, 0, 5000));
    }

    [RedisFact]
    public async Task AScript_ThatOutlastsTheUsualTimeout_IsStillCounted()
    {
        await using var redis = await RedisServer.StartAsync();
        await SidekiqData.PushAsync(redis, 1, 4, "true");
        await using var queue = await AttachedQueue.AddAsync(gateways, "sidekiq:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Ready == 4);
        var preview = await queue.PreviewAsync(SystemActions.DeleteJobs, Junk);
        await redis.SayAsync("CLIENT PAUSE 7000 WRITE");
        Assert.Equal(4, (await queue.ActAsync(SystemActions.DeleteJobs, Junk, preview))!.Changed);
    }

    [RedisFact]
    public async Task AfterALostConnection_TheResultIsRecounted_AndThePreviewStillApplies()
    {
        await using var redis = await RedisServer.StartAsync();
        await SidekiqData.PushAsync(redis, 1, 4, "true");
        await using var queue = await AttachedQueue.AddAsync(gateways, "sidekiq:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Ready == 4);
        var preview = await queue.PreviewAsync(SystemActions.DeleteJobs, Junk);
        await redis.SayAsync("CLIENT PAUSE 600000 WRITE");
        var lost = await StartAsync(queue, SystemActions.DeleteJobs, Junk with { Preview = preview.Id });
        await redis.SayAsync($"CLIENT KILL ID {await BlockedScriptAsync(redis)}", "CLIENT UNPAUSE");
        await EndsUnchangedAsync(queue, lost);
        Assert.Equal(4, (await queue.ActAsync(SystemActions.DeleteJobs, Junk, preview))!.Changed);
    }

    [RedisFact]
    public async Task AfterAFailover_AnActionReachesTheNewPrimary_AndDuringOne_ItsResultIsCorrected()
    {
        await using var primary = await RedisServer.StartAsync();
        await using var replica = await RedisServer.StartAsync($"replicaof 127.0.0.1 {primary.Port}");
        await primary.ExecuteAsync("EVAL", """
            for i = 1, 50 do redis.call('ZADD', 'dead', i, cjson.encode({jid = 'j' .. i, class = 'Send', args = {i}, queue = 'mail'})) end
            """, 0);
        await Eventually.HoldsAsync(async () => await replica.SayAsync("ZCARD dead") == "50");
        await using var sentinel = await RedisServer.StartAsync($"sentinel monitor shop 127.0.0.1 {primary.Port} 1");
        await sentinel.AwaitReplicaAsync("shop");
        var system = await Fronted.AddAsync(gateways, $"redis://{sentinel.Address}?{AttachedQueue.Allow}");
        await using var queue = new AttachedQueue(gateways.Admin, system, "sidekiq:mail");
        await queue.RowAsync(jobs => jobs.Failed == 50);
        var preview = await queue.PreviewAsync(SystemActions.RetryJobs, AllFailed);

        // The script waits on the former primary until the replica has been promoted.
        await primary.SayAsync("CLIENT PAUSE 600000 WRITE");
        var lost = await StartAsync(queue, SystemActions.RetryJobs, AllFailed with { Preview = preview.Id });
        await BlockedScriptAsync(primary);
        await sentinel.SayAsync("SENTINEL FAILOVER shop");
        await replica.AwaitPromotionAsync();
        await primary.SayAsync("CLIENT UNPAUSE");
        await EndsUnchangedAsync(queue, lost);

        Assert.Equal(50, (await queue.ActAsync(SystemActions.RetryJobs, AllFailed, preview))!.Changed);
        Assert.Equal("50", await replica.SayAsync("LLEN queue:mail"));
    }

    /// <returns>The id of the client whose script waits for the end of a pause.</returns>
    private static async Task<string> BlockedScriptAsync(RedisServer redis)
    {
        var client = Match.Empty;
        await Eventually.HoldsAsync(async () =>
        {
            client = Regex.Match(await redis.SayAsync("CLIENT LIST"), "(?m)^id=([0-9]+) .* flags=b .* cmd=eval");
            return client.Success;
        });
        return client.Groups[1].Value;
    }

    private async Task<string> StartAsync(AttachedQueue queue, string action, SystemActionRequest request) =>
        (await gateways.Admin.ActOnSystemAsync(queue.System.Name, action, "sidekiq:mail", request, "a test")).Operation!.Id;

    private async Task EndsUnchangedAsync(AttachedQueue queue, string id)
    {
        await Eventually.HoldsAsync(async () => (await gateways.Admin.GetJobOperationAsync(queue.System.Name, id)).EndedAt is not null);
        var ended = await gateways.Admin.GetJobOperationAsync(queue.System.Name, id);
        Assert.True(ended is { State: JobOperation.Failed, Changed: 0, Unconfirmed: 0 }, $"{ended}");
    }
}
