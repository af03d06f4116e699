using System.Globalization;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>CI has only RQ 1, so these tests write the keys by hand, as RQ 3.1 was observed to write them.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class RqThreeTests(GuardedFixture gateways)
{
    private const string Created = "2026-05-01T12:00:00.000000Z";
    private const string Execution = "0123456789abcdef0123456789abcdef";
    private const long Since = 1_777_640_000;

    private static readonly string[] Worker =
    [
        "SADD rq:queues rq:queue:mail rq:queue:sms", "SADD rq:workers rq:worker:w",
        "HSET rq:worker:w queues mail version 3.1.0 state busy",
    ];

    [RedisFact]
    public async Task RateLimitedJobs_WaitInTheirQueue_AlsoBehindLimitsThatAreNotListed()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.Rq);
        await library.Redis.SayAsync(
        [
            .. Worker, .. Held("a", Since), .. Held("b", Since + 1, "sms"), .. Held("c", Since + 2),
            $"ZADD rq:rl:smtp:rate_limited {Since - 1} expired",
            $"HSET rq:job:d origin mail status ready_to_enqueue created_at {Created}", $"ZADD rq:ready:mail {Since + 3} d",
        ]);

        Assert.Equal(3, (await library.PollAsync()).Ready);
        Assert.Equal(Since, library.QueueOf("mail").Row.OldestAt?.ToUnixTimeSeconds());
        var sms = library.QueueOf("sms");
        Assert.Equal(1, sms.Row.Depth);
        Assert.Equal(Since + 1, sms.Row.OldestAt?.ToUnixTimeSeconds());
        var states = await sms.Library.StatesOfAsync([(sms.Layout, "b"), (sms.Layout, "d")]);
        Assert.Equal([JobStates.Ready, JobStates.Ready], states);

        await library.Redis.ExecuteAsync("EVAL", $"""
            for i = 1, 300 do
                redis.call('SADD', 'rq:rl-keys', 'user' .. i % 100)
                redis.call('HSET', 'rq:job:u' .. i, 'origin', 'sms', 'status', 'rate_limited')
                redis.call('ZADD', 'rq:rl:user' .. i % 100 .. ':rate_limited', {Since} - i, 'u' .. i)
            end
            """, 0);

        Assert.Equal(301, (await library.PollAsync("sms")).Ready);
        Assert.Equal(Since - 300, library.QueueOf("sms").Row.OldestAt?.ToUnixTimeSeconds());
    }

    [RedisFact]
    public async Task RetriedAndDelayedJobs_PassThroughTheirLimit()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
        [
            .. Worker, Limited("a", "failed"), "ZADD rq:failed:mail +inf a", Limited("b", "failed"),
            "ZADD rq:failed:mail +inf b", Limited("c", "scheduled"), "ZADD rq:scheduled:mail 9999999999 c",
        ]);
        await using var queue = await AttachedQueue.AddAsync(gateways, "rq:mail", [redis]);
        await queue.RowAsync(jobs => jobs is { Failed: 2, Version: "3.1.0", ReadOnlyReason: null });

        await queue.ActAsync(SystemActions.RetryJobs, new() { All = true, State = JobStates.Failed });
        await queue.ChangeOneAsync(SystemActions.RunJobs, "c");

        Assert.Equal("a", await redis.SayAsync("LRANGE rq:queue:mail 0 -1"));
        Assert.Equal("a", await redis.SayAsync("ZRANGE rq:rl:smtp:allowed 0 -1"));
        Assert.Equal("b\nc", await redis.SayAsync("ZRANGE rq:rl:smtp:rate_limited 0 -1"));
        Assert.Equal("rate_limited", await redis.SayAsync("HGET rq:job:b status"));
        Assert.Equal("1", await redis.SayAsync("HGET rq:rl:smtp concurrency"));
        var stored = await redis.SayAsync("HGET rq:job:a enqueued_at");
        var enqueuedAt = DateTimeOffset.Parse(stored, CultureInfo.InvariantCulture);
        Assert.InRange(enqueuedAt, DateTimeOffset.UtcNow.AddHours(-12), DateTimeOffset.UtcNow.AddHours(12));
        await queue.RowAsync(jobs => jobs.Ready == 3);
        Assert.Equal(["a", "b", "c"], (await queue.ListAsync(JobStates.Ready)).Items.Select(job => job.Id).Order());
    }

    [RedisFact]
    public async Task Deletion_GivesTheSlotToTheNextJob_OfAnyQueue()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
        [
            .. Worker, Limited("a", "queued"), "RPUSH rq:queue:mail a", $"ZADD rq:rl:smtp:allowed {Since} a",
            $"ZADD rq:rl:smtp:rate_limited {Since} expired", .. Held("b", Since + 1), .. Held("c", Since + 2),
            .. Held("d", Since + 3), .. Held("e", Since + 4, "sms"),
        ]);
        await using var queue = await AttachedQueue.AddAsync(gateways, "rq:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Ready == 4);

        await queue.ChangeOneAsync(SystemActions.DeleteJobs, "a");
        Assert.Equal("b", await redis.SayAsync("LRANGE rq:queue:mail 0 -1"));
        Assert.Equal("queued", await redis.SayAsync("HGET rq:job:b status"));

        var all = await queue.ActAsync(SystemActions.DeleteJobs, new() { All = true, State = JobStates.Ready });
        Assert.Equal(3, all!.Changed);
        Assert.Equal("e", await redis.SayAsync("LRANGE rq:queue:sms 0 -1"));
        Assert.Equal("e", await redis.SayAsync("ZRANGE rq:rl:smtp:allowed 0 -1"));
        Assert.Equal("0", await redis.SayAsync("EXISTS rq:queue:mail rq:rl:smtp:rate_limited rq:job:c"));
    }

    [RedisFact]
    public async Task BusyWorker_ShowsItsExecutions_ExceptExpiredOnes()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
        [
            .. Worker, Limited("a", "started"), $"HSET rq:execution:a:{Execution} job_id a",
            $"SADD rq:worker:w:executions a:{Execution} expired:{Execution}",
        ]);
        await using var queue = await AttachedQueue.AddAsync(gateways, "rq:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Workers == 1);

        var worker = Assert.Single((await gateways.Admin.ListJobWorkersAsync(queue.System.Name)).Items);

        Assert.Equal(JobWorkerStates.Busy, worker.State);
        Assert.Equal("a", Assert.Single(worker.Jobs).Id);
    }

    [RedisFact]
    public async Task JobThatReturnedRetryTooOften_HasAnError()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            [.. Worker, Limited("a", "failed"), "ZADD rq:failed:mail +inf a", "XADD rq:results:a * type 5"]);
        await using var queue = await AttachedQueue.AddAsync(gateways, "rq:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Failed == 1);

        Assert.Contains("no retries left", (await queue.GetAsync("a")).Error);
    }

    private static string Limited(string id, string status, string queue = "mail") =>
        $"HSET rq:job:{id} origin {queue} status {status} created_at {Created} "
        + "rate_limit_key smtp rate_limit_concurrency 1";

    private static string[] Held(string id, long since, string queue = "mail") =>
    [
        Limited(id, "rate_limited", queue), "SADD rq:rl-keys smtp", "HSET rq:rl:smtp concurrency 1",
        $"ZADD rq:rl:smtp:rate_limited {since} {id}",
    ];
}
