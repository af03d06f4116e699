using Quorate.Server.Platform.Metrics;
using static Quorate.Contracts.JobLibraries;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>The times that polls find for a queue. The keys are written directly, to give the queue a past.</summary>
public sealed class JobTimesTests
{
    private const long Day = 86_400;

    /// <summary>Far enough back that a shared set does not expect more failures in the newest second.</summary>
    private readonly long _now = DateTimeOffset.UtcNow.ToUnixTimeSeconds() - 600;

    private long Old => _now - (20 * Day);

    [RedisFact]
    public Task BullMq_HasTheTimesOfAWave() => FollowAsync(BullMq, "bull:mail:failed", 50_000);

    [RedisFact]
    public Task Sidekiq_HasTheTimesOfAWave() => FollowAsync(Sidekiq, "dead", 1500);

    [RedisFact]
    public Task Hangfire_HasTheTimesOfAWave() => FollowAsync(JobLibraries.Hangfire, "{hangfire}:failed", 1500);

    [RedisFact]
    public Task Rq_HasTheTimesOfAWave() => FollowAsync(Rq, "rq:failed:mail", 1500);

    [RedisFact]
    public Task BullMq_WithRemoveOnFail_ShowsNewFailures() => TrimAsync(BullMq, "bull:mail:failed");

    [RedisFact]
    public Task Sidekiq_AtItsCap_ShowsNewFailures() => TrimAsync(Sidekiq, "dead");

    [RedisFact]
    public async Task AnOldFailure_ThatIsDiscoveredLate_KeepsItsTime()
    {
        await using var library = await PolledLibrary.StartAsync(BullMq);
        await library.FailAsync(1, 1, $"{_now}");
        await library.PollAsync();
        await library.FailAsync(2, 3, $"{Old}");

        Assert.Equal([new(Old, 2), new(_now, 1)], (await library.ObserveAsync()).FailureTimes!.Seconds);
    }

    [RedisFact]
    public async Task Rq_FindsANewFailure_BetweenOtherLifetimes()
    {
        await using var library = await PolledLibrary.StartAsync(Rq);
        await library.FailAsync(1, 1500, $"{Old}", ttl: "math.huge");
        await library.FailAsync(1501, 1600, $"{Old + 1}", ttl: $"{21 * Day}");
        Assert.Equal(Old + 1, (await library.PollAsync()).LastFailedAt!.Value.ToUnixTimeSeconds());

        await library.FailAsync(2001, 2003, $"{_now}", ttl: $"{7 * Day}");
        await library.FailAsync(2004, 2005, $"{_now}", ttl: "math.huge");
        await library.FailAsync(2006, 2006, $"{_now}", ttl: "3600");

        Assert.Equal(6, (await library.ObserveAsync()).FailureTimes!.CountSince(_now));
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task TwoThousandQueues_HaveTheirNewestFailure_InTheFirstPoll_AndThenCostTwoCommands()
    {
        await using var library = await PolledLibrary.StartAsync(BullMq);
        await library.FailAsync(1, 1, $"{_now}");
        await library.Redis.ExecuteAsync("EVAL", $"""
            for queue = 1, 1999 do
                redis.call('HSET', 'bull:q' .. queue .. ':meta', 'version', 'bullmq:6.0.0')
                for i = 0, 39 do redis.call('ZADD', 'bull:q' .. queue .. ':failed', ({_now} - i) * 1000, i) end
            end
            """, 0);
        library.Scanned.AddRange(Enumerable.Range(1, 1999).Select(queue => $"bull:q{queue}:meta"));

        await library.PollAsync();
        Assert.Equal(2000, library.Queues.Count(jobs => jobs.LastFailedAt?.ToUnixTimeSeconds() == _now));
        Assert.Contains(library.Observations, queue => queue.FailureTimes!.IsCut);

        await library.PollAsync();
        Assert.All(library.Observations, queue => Assert.Equal(queue.Counts.Jobs!.Failed, queue.FailureTimes!.CountSince(0)));
        Assert.Equal(4000, await library.CallsOfPollAsync("zcount|z.*range.*"));
    }

    [RedisFact]
    public async Task ADeniedRead_KeepsTheTimes_AndIsAGap()
    {
        await using var library = await PolledLibrary.StartAsync(BullMq);
        await library.FailAsync(1, 1, $"{Old}");
        await library.Redis.SayAsync($"HSET bull:mail:1 timestamp {Old * 1000}", "LPUSH bull:mail:wait 1");
        var known = await library.ObserveAsync();
        Assert.NotNull(known.LastActiveAt);

        await library.Redis.SayAsync("ACL SETUSER quorate -zrevrangebyscore");
        var jobs = await library.ObserveAsync();
        Assert.Same(known.FailureTimes, jobs.FailureTimes);
        Assert.NotNull(jobs.FailuresReadAt);
        Assert.True(Assert.Single(library.Gaps).IsDenied);

        await library.Redis.SayAsync("ACL SETUSER quorate +zrevrangebyscore resetkeys ~bull:mail:[^f]*");
        jobs = await library.ObserveAsync();
        Assert.Null(jobs.Counts.Jobs!.Failed);
        Assert.Equal(known.LastActiveAt, jobs.LastActiveAt);
        Assert.True(Assert.Single(library.Gaps).IsDenied);

        await library.Redis.SayAsync("ACL SETUSER quorate ~*");
        Assert.Null((await library.ObserveAsync()).FailuresReadAt);
        Assert.Empty(library.Gaps);
    }

    [RedisFact]
    public async Task TheTotal_AgreesWithTheTimes_WhileJobsFail()
    {
        await using var library = await PolledLibrary.StartAsync(BullMq);
        await library.FailAsync(1, 90, $"{Old}");
        await library.PollAsync();
        var failing = Task.Run(async () =>
        {
            for (var id = 100; id < 600; id++)
            {
                await library.FailAsync(id, id, $"{_now} + i / 1000 - 0.5");
            }
        });

        while (!failing.IsCompleted)
        {
            var jobs = await library.ObserveAsync();
            Assert.Equal(jobs.Counts.Jobs!.Failed - 90, jobs.FailureTimes!.CountSince(_now));
        }

        await failing;
    }

    [RedisFact]
    public async Task BullMq_IsActive_WhenAJobIsAdded_OrAWorkerHasTheLastEvent()
    {
        await using var library = await PolledLibrary.StartAsync(BullMq);
        await library.Redis.SayAsync("HSET bull:mail:meta version bullmq:6.0.0");
        await AddAsync(1, Old);
        await AddAsync(2, Old + 1);
        await library.Redis.SayAsync($"XADD bull:mail:events {(Old + 2) * 1000}-0 event waiting jobId 2");
        Assert.Equal(Old + 1, await ActiveAtAsync(library));
        Assert.Equal(0, await library.CallsOfPollAsync("xrevrange"));

        await library.Redis.SayAsync("ZADD bull:mail:completed 1 7", $"HSET bull:mail:7 finishedOn {(Old + 3) * 1000}");
        Assert.Equal(Old + 3, await ActiveAtAsync(library));

        await library.Redis.SayAsync("RPOP bull:mail:wait");
        await library.Redis.SayAsync($"XADD bull:mail:events {(Old + 4) * 1000}-0 event completed");
        await library.Redis.SayAsync($"XADD bull:mail:events {(Old + 9) * 1000}-0 event paused");
        Assert.Equal(Old + 4, await ActiveAtAsync(library));

        await library.FailAsync(8, 8, $"{Old + 5}");
        Assert.Equal(Old + 5, await ActiveAtAsync(library));

        // A job with a priority can be between the others.
        await AddAsync(3, Old);
        await library.Redis.SayAsync("SET bull:mail:id 9", $"HSET bull:mail:9 timestamp {(Old + 6) * 1000}");
        await library.Redis.SayAsync("LINSERT bull:mail:wait AFTER 3 9");
        Assert.Equal(Old + 6, await ActiveAtAsync(library));

        await library.Redis.SayAsync("LPUSH bull:mail:wait timeless");
        Assert.Null(await ActiveAtAsync(library));

        Task AddAsync(int id, long at) =>
            library.Redis.SayAsync($"HSET bull:mail:{id} timestamp {at * 1000}", $"LPUSH bull:mail:wait {id}");
    }

    [RedisFact]
    public async Task Sidekiq_IsActive_WhenAJobIsAddedBehindOldOnes()
    {
        await using var library = await PolledLibrary.StartAsync(Sidekiq);
        await library.Redis.SayAsync("SADD queues mail");
        foreach (var at in new[] { Old, _now })
        {
            var job = $$"""{"jid":"{{at}}","class":"Send","args":[],"enqueued_at":{{at}}}""";
            await library.Redis.ExecuteAsync("LPUSH", "queue:mail", job);
            Assert.Equal(at, await ActiveAtAsync(library));
        }
    }

    private static async Task<long?> ActiveAtAsync(PolledLibrary library) =>
        (await library.ObserveAsync()).LastActiveAt?.ToUnixTimeSeconds();

    private async Task FollowAsync(string name, string key, int wave)
    {
        await using var library = await PolledLibrary.StartAsync(name);
        await library.FailAsync(1, 90, $"{Old} - 90 + i");
        var old = await library.ObserveAsync();
        Assert.Equal(Old, old.Counts.Jobs!.LastFailedAt!.Value.ToUnixTimeSeconds());
        Assert.Equal(old.FailureTimes!.CountSince(0) < 90, old.FailureTimes.IsCut);
        Assert.Same(old.FailureTimes, (await library.ObserveAsync()).FailureTimes);

        await library.FailAsync(101, 100 + wave, $"{_now} + i % 5");
        await library.FailAsync(1, 7, $"{_now}", "video");
        var times = (await library.ObserveAsync()).FailureTimes!;
        var expected = Enumerable.Range(0, 5).Select(second => new FailureSecond(_now + second, wave / 5));
        Assert.Equal([new(Old, 1), .. expected], times.Seconds.TakeLast(6));
        Assert.Null(times.MissingUntil);
        Assert.Same(times, (await library.ObserveAsync()).FailureTimes);

        // The newest job is retried and fails again. The first poll after that must show it.
        await library.FailAsync(100 + wave - 1, 100 + wave - 1, $"{_now + 60}");
        Assert.Equal(1, (await library.ObserveAsync()).FailureTimes!.CountSince(_now + 5));

        await library.FailAsync(99, 99, $"{_now + (2 * Day)}");
        Assert.Equal(_now + 60, (await library.ObserveAsync()).FailureTimes!.Seconds[^1].At);

        await library.Redis.SayAsync($"ZREMRANGEBYRANK {key} 90 -1");
        Assert.Equal(Old, (await library.ObserveAsync()).FailureTimes!.Seconds[^1].At);

        await library.FailAsync(1, 1, $"{_now}", "video");
        await library.Redis.SayAsync($"ZREMRANGEBYRANK {key} 0 89", "SADD queues mail", "SADD {hangfire}:queues mail");
        Assert.True(await library.ObserveAsync() is { Counts.Jobs: { Failed: 0, LastFailedAt: null }, FailureTimes: null });
    }

    private async Task TrimAsync(string name, string key)
    {
        await using var library = await PolledLibrary.StartAsync(name);
        await library.FailAsync(1, 100, $"{_now - 100}");
        await library.PollAsync();

        await library.FailAsync(101, 160, $"{_now}");
        await library.Redis.SayAsync($"ZREMRANGEBYRANK {key} 0 -101");
        var times = (await library.ObserveAsync()).FailureTimes!;
        Assert.Equal([new(_now - 100, 100), new(_now, 60)], times.Seconds);
        Assert.Null(times.MissingUntil);

        await library.FailAsync(200, 499, $"{_now} + math.floor(i / 100)");
        await library.Redis.SayAsync($"ZREMRANGEBYRANK {key} 0 -101");
        times = (await library.ObserveAsync()).FailureTimes!;
        Assert.Equal([new(_now - 100, 100), new(_now, 60), new(_now + 4, 100)], times.Seconds);
        Assert.Equal(_now + 4, times.MissingUntil);
    }
}
