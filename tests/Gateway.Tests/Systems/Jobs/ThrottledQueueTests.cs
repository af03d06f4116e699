using static Quorate.Testing.ScriptedJobDriver;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Rate limits, and the age of jobs that a worker has put back.</summary>
public sealed class ThrottledQueueTests
{
    private const int HourMs = 3_600_000;

    private readonly DateTimeOffset _old = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds() - 600);

    [JobLibraryFact(BullMq5)]
    public async Task AJob_ThatARateLimitPutsBack_KeepsItsAge()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.BullMq);
        await using var app = new ScriptedJobDriver(BullMq5, library.Redis.Port);
        await AddAsync(app, _old);
        await app.CallAsync(new { command = "throttle", limiter = new { max = 100, duration = 1000 }, isRejected = true });
        await Eventually.HoldsAsync(async () => (await library.PollAsync()).ThrottledUntil > DateTimeOffset.UtcNow.AddMinutes(50));
        Assert.Equal(_old, library.QueueOf("mail").Row.OldestAt);

        // Without the limit, the jobs behind it still show how long the queue has waited.
        await app.StopWorkerAsync();
        await AddAsync(app, _old.AddSeconds(1));
        await AddAsync(app, DateTimeOffset.UtcNow);
        await library.Redis.SayAsync("DEL bull:mail:limiter");
        Assert.Null((await library.PollAsync()).ThrottledUntil);
        Assert.Equal(_old.AddSeconds(1), library.QueueOf("mail").Row.OldestAt);
    }

    [JobLibraryFact(BullMq5)]
    public Task BullMq_HasTheOldestAgeOfAnyPriority() => OldestOfAnyPriorityAsync(JobLibraries.BullMq, BullMq5);

    [JobLibraryFact(Bull)]
    public Task Bull_HasTheOldestAgeOfAnyPriority() => OldestOfAnyPriorityAsync(JobLibraries.Bull, Bull);

    [JobLibraryFact(BullMq6)]
    public async Task TheGlobalLimits_AreShown_AndThrottleOnceTheyAreReached()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.BullMq);
        await using var app = new ScriptedJobDriver(BullMq6, library.Redis.Port);
        await AddAsync(app, _old, count: 3);
        Assert.Null((await library.PollAsync()).RateLimitMax);

        await app.CallAsync(new { command = "limit", max = 2, duration = HourMs, concurrency = 5 });
        Assert.True(await library.PollAsync()
            is { RateLimitMax: 2, RateLimitDurationMs: HourMs, GlobalConcurrency: 5, ThrottledUntil: null });

        await app.StartWorkerAsync();
        await Eventually.HoldsAsync(async () => await library.PollAsync() is { Ready: 1, ThrottledUntil: not null });
    }

    [JobLibraryFact(BullMq6)]
    public async Task AWorkersLimiter_ThrottlesWithoutAStoredLimit()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.BullMq);
        await using var app = new ScriptedJobDriver(BullMq6, library.Redis.Port);
        await AddAsync(app, _old, count: 3);
        await app.CallAsync(new { command = "throttle", limiter = new { max = 1, duration = HourMs } });

        await Eventually.HoldsAsync(async () =>
            await library.PollAsync() is { Ready: 2, RateLimitMax: null, ThrottledUntil: not null });
    }

    [JobLibraryFact(Bull)]
    public async Task TheJobs_ThatBullsLimiterDelays_AreOverdue()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.Bull);
        await using var app = new ScriptedJobDriver(Bull, library.Redis.Port);
        library.Scanned.Add("bull:mail:id");
        await AddAsync(app, _old, count: 4);
        await app.AddAsync("tomorrow", isDelayed: true);
        await app.CallAsync(new { command = "throttle", limiter = new { max = 1, duration = HourMs } });
        await Eventually.HoldsAsync(async () => (await library.PollAsync()).Delayed == 4);

        var jobs = await library.PollAsync();
        Assert.Equal((3, _old), (jobs.Overdue, jobs.OldestOverdueAt));
        Assert.True(jobs.ThrottledUntil > DateTimeOffset.UtcNow.AddMinutes(50));
    }

    [RedisFact]
    public async Task AStalledJob_KeepsItsAge_ButOneThatHasPostponedItselfDoesNot()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.BullMq);
        var takenAt = _old.AddMinutes(9);
        await library.Redis.SayAsync(
            "HSET bull:mail:meta version bullmq:6.0.0", "LPUSH bull:mail:wait 1",
            $"HSET bull:mail:1 timestamp {_old.ToUnixTimeMilliseconds()} processedOn {takenAt.ToUnixTimeMilliseconds()} ats 1");
        await library.PollAsync();
        Assert.Equal(takenAt, library.QueueOf("mail").Row.OldestAt);

        await library.Redis.SayAsync("HSET bull:mail:1 stc 1");
        await library.PollAsync();
        Assert.Equal(_old, library.QueueOf("mail").Row.OldestAt);
    }

    private static async Task AddAsync(ScriptedJobDriver app, DateTimeOffset createdAt, int count = 1)
    {
        var options = new { timestamp = createdAt.ToUnixTimeMilliseconds() };
        for (var job = 0; job < count; job++)
        {
            await app.CallAsync(new { command = "withOptions", label = "limited", options });
        }
    }

    private async Task OldestOfAnyPriorityAsync(string kind, string package)
    {
        await using var library = await PolledLibrary.StartAsync(kind);
        await using var app = new ScriptedJobDriver(package, library.Redis.Port);
        library.Scanned.Add("bull:mail:id");
        var oldest = await app.AddAsync("starved", priority: 5);
        await library.Redis.SayAsync($"HSET bull:mail:{oldest} timestamp {_old.ToUnixTimeMilliseconds()}");
        for (var job = 0; job < 48; job++)
        {
            await app.AddAsync("new", priority: (int)Math.Pow(job % 4, 2) + 1);
        }

        Assert.Equal(49, (await library.PollAsync()).Ready);
        Assert.Equal(_old, library.QueueOf("mail").Row.OldestAt);
    }
}
