using Quorate.Gateway.Backends.Adapters.Observed;
using static Quorate.Testing.ScriptedJobDriver;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>What real libraries show of successes, running retries, progress and workers.</summary>
public sealed class JobEvidenceTests
{
    [JobLibraryFact(BullMq6)]
    public Task BullMq_ShowsSuccesses_InItsCompletedJobs() => CountSuccessesAsync(JobLibraries.BullMq, BullMq6, isRemoved: false, 12);

    [JobLibraryFact(BullMq6)]
    public Task BullMq_ShowsSuccesses_InItsEvents() => CountSuccessesAsync(JobLibraries.BullMq, BullMq6, isRemoved: true, 12);

    [JobLibraryFact(Bull)]
    public Task Bull_ShowsNoSuccesses_IfItRemovesThem() => CountSuccessesAsync(JobLibraries.Bull, Bull, isRemoved: true, null);

    [JobLibraryFact(BullMq6)]
    public async Task Retry_ThatASampleLoses_StaysUntilItHasEnded()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.BullMq);
        await library.Redis.SayAsync("ACL SETUSER " + await UserOfAsync(library.Redis) + " +client|list");
        await using var app = new ScriptedJobDriver(BullMq6, library.Redis.Port);
        app.IsBroken = true;
        await app.StartWorkerAsync();
        await app.CallAsync(new { command = "persistent", seconds = 3600 });
        await Eventually.HoldsAsync(async () => (await NextAsync(library)).Retries!.Jobs is [{ State: JobStates.Delayed }]);

        // The ready jobs of a queue without a worker are not sampled.
        await app.StopWorkerAsync();
        await Eventually.HoldsAsync(async () => (await library.PollAsync()).Workers == 0);
        await library.Redis.SayAsync("ZREM bull:mail:delayed 1", "LPUSH bull:mail:wait 1");
        Assert.Equal(JobStates.Ready, Assert.Single((await NextAsync(library)).Retries!.Jobs).State);

        app.IsBroken = false;
        await app.StartWorkerAsync();
        await Eventually.HoldsAsync(async () => (await NextAsync(library)).Retries!.Jobs is []);
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Hangfire_RunningRetry_IsFailing()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.Hangfire);
        await using var app = new HangfireDriver(library.Redis);
        app.IsHolding = true;
        app.AddHeldRetry();

        await app.StartWorkerAsync();

        await Eventually.HoldsAsync(async () => await library.PollAsync("default") is { Active: 1 }
            && library.Counter.FailingIn(library.QueueOf("default").Layout) is [{ State: JobStates.Active, Attempts: 1 }]);
        app.IsHolding = false;
    }

    [JobLibraryFact(Celery)]
    [Trait("Category", "Slow")]
    public async Task Celery_DatesItsReservedTasks()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.Celery);
        await using var app = new ScriptedJobDriver(Celery, library.Redis.Port);
        library.Scanned.Add("_kombu.binding.mail");
        app.IsHolding = true;
        await app.AddAsync("hold 1");
        await app.AddAsync("hold 2");
        await app.StartWorkerAsync();
        await Eventually.HoldsAsync(async () => await library.PollAsync() is { Ready: 0, Reserved: 0 });
        await app.AddAsync("prefetched");
        await Eventually.HoldsAsync(async () => (await library.PollAsync()).Reserved == 1);
        var since = library.QueueOf("mail").ReservedSince;

        await app.AddAsync("later");
        await Eventually.HoldsAsync(async () => (await library.PollAsync()).Reserved == 2);

        Assert.Equal(Assert.NotNull(since), library.QueueOf("mail").Observation.ReservedSince);
    }

    [JobLibraryFact(BullMq6)]
    public async Task LongJob_ShowsProgress_WhenItReportsItOrEnds()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.BullMq);
        await using var app = new ScriptedJobDriver(BullMq6, library.Redis.Port);
        app.IsHolding = true;
        await app.AddAsync("hold 1");
        await app.AddAsync("waiting");
        await app.StartWorkerAsync();
        await library.Redis.SayAsync("HSET bull:mail:1 progress 10");
        await Eventually.HoldsAsync(async () => (await library.PollAsync()).Active == 1);
        for (var poll = 0; poll < 4; poll++)
        {
            Assert.Null((await NextAsync(library)).ProgressedAt);
        }

        await library.Redis.SayAsync("HSET bull:mail:1 progress 20");
        var reportedAt = Assert.NotNull((await NextAsync(library)).ProgressedAt);
        Assert.Equal(reportedAt, (await NextAsync(library)).ProgressedAt);

        await library.Redis.SayAsync("LSET bull:mail:active 0 2");
        Assert.True((await NextAsync(library)).ProgressedAt > reportedAt);
    }

    /// <summary>The keys are those that a worker writes. No supported client drops its name on request.</summary>
    [RedisFact]
    public async Task Workers_WithoutANamedConnection_AreUnknown()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.BullMq);
        await library.Redis.SayAsync("ACL SETUSER " + await UserOfAsync(library.Redis) + " +client|list");
        await library.Redis.SayAsync("HSET bull:mail:meta version bullmq:6.0.0", "LPUSH bull:mail:active 1", "SET bull:mail:1:lock a");
        Assert.Null((await library.PollAsync()).Workers);
        Assert.Contains(SystemCaveats.WorkersUnnamed, library.QueueOf("mail").Row.Caveats!);

        await library.Redis.SayAsync("DEL bull:mail:1:lock");
        foreach (var (check, workers) in (ValueTuple<int, int?>[])[(1, 0), (2, 0), (3, null), (3, null)])
        {
            await library.Redis.SayAsync($"SET bull:mail:stalled-check {check}");
            Assert.Equal(workers, (await NextAsync(library)).Counts.Jobs!.Workers);
        }

        library.Ahead += TimeSpan.FromMinutes(2);
        await library.PollAsync();
        Assert.Equal(0, (await library.PollAsync()).Workers);
    }

    [RedisFact]
    public async Task WorkersLimiter_IsFound_WhileJobsRun()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.BullMq);
        await library.Redis.SayAsync(
            "HSET bull:mail:meta version bullmq:6.0.0", "LPUSH bull:mail:wait 9", "LPUSH bull:mail:active 1 2 3 4", "SET bull:mail:4:lock a");
        foreach (var (started, isThrottled) in (ValueTuple<int, bool>[])[(1, false), (3, false), (2, false), (2, false), (2, false), (2, true)])
        {
            await library.Redis.SayAsync($"SET bull:mail:limiter {started} PX 60000");
            Assert.Equal(isThrottled, (await NextAsync(library)).Counts.Jobs!.ThrottledUntil is not null);
        }
    }

    [RedisFact]
    public async Task Errors_AreRead_OnlyForQueuesWithExpectedOnes()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.Sidekiq);
        await library.Redis.SayAsync("SADD queues mail video");
        await library.FailAsync(1, 3, "1700000000 + i");
        await library.FailAsync(4, 8, "1700000000 + i", "video");
        library.Settings = new() { ExpectedErrorsOf = queue => queue == "sidekiq:mail" ? ["Invalid"] : [] };

        Assert.Equal(["mail1", "mail2", "mail3"], (await library.ObserveAsync()).Errors!.Jobs.Select(job => job.Id).Order());
        Assert.Null(library.QueueOf("video").Observation.Errors);

        await library.Redis.SayAsync("ZREMRANGEBYRANK dead 0 1");
        Assert.Equal("mail3", Assert.Single((await NextAsync(library)).Errors!.Jobs).Id);
    }

    private static async Task<string> UserOfAsync(RedisServer redis) =>
        ((string[])(await redis.ExecuteAsync("ACL", "USERS"))!).Single(name => name != "default");

    /// <summary>Polls half a minute later, when every sample is due.</summary>
    private static Task<QueueObservation> NextAsync(PolledLibrary library)
    {
        library.Ahead += TimeSpan.FromSeconds(30);
        return library.ObserveAsync();
    }

    private static async Task CountSuccessesAsync(string name, string driver, bool isRemoved, int? expected)
    {
        await using var library = await PolledLibrary.StartAsync(name);
        await using var app = new ScriptedJobDriver(driver, library.Redis.Port);
        library.Scanned.Add("bull:mail:id");
        app.IsBroken = true;
        for (var job = 0; job < 12; job++)
        {
            await app.CallAsync(new { command = "withOptions", label = "fine", options = new { removeOnComplete = isRemoved } });
            await app.CallAsync(new { command = "failing", label = "bad",
                options = new { jobId = $"row-{job % 4}", attempts = 9, backoff = 3_600_000 } });
        }

        await app.StartWorkerAsync();
        await Eventually.HoldsAsync(async () => await app.CountAsync() is { Ready: 0, Active: 0, Delayed: 4 });

        Assert.Equal(expected, (await library.ObserveAsync()).Retries!.Successes?.Count);
    }
}
