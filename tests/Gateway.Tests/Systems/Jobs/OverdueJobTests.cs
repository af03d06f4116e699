using Hangfire;
using static Quorate.Testing.ScriptedJobDriver;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Jobs that stay delayed after their due time.</summary>
public sealed class OverdueJobTests
{
    private readonly long _now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();

    [JobLibraryFact(BullMq6)]
    public Task BullMq_HasOverdueJobs() => CountAsync(JobLibraries.BullMq, BullMq6);

    [JobLibraryFact(Bull)]
    public Task Bull_HasOverdueJobs() => CountAsync(JobLibraries.Bull, Bull);

    [JobLibraryFact(Sidekiq)]
    public Task Sidekiq_HasOverdueJobs() => CountAsync(JobLibraries.Sidekiq, Sidekiq);

    [JobLibraryFact(Rq)]
    public Task Rq_HasOverdueJobs() => CountAsync(JobLibraries.Rq, Rq);

    [JobLibraryFact(Celery)]
    [Trait("Category", "Slow")]
    public async Task Celery_HasOverdueTasks_WhileItsWorkerIsStuck()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.Celery);
        await using var app = new ScriptedJobDriver(Celery, library.Redis.Port);
        library.Scanned.Add("_kombu.binding.mail");
        app.IsHolding = true;
        await app.AddAsync("hold 1");
        await app.AddAsync("hold 2");
        await app.AddAsync("tomorrow", isDelayed: true);
        await app.StartWorkerAsync();
        await Eventually.HoldsAsync(async () => await library.PollAsync() is { Ready: 0, Reserved: 0, Delayed: 1 });
        await app.AddAsync("prefetched");
        await app.CallAsync(new { command = "late", due = _now - 600 });

        await Eventually.HoldsAsync(async () => (await library.PollAsync()).Reserved == 2);
        AssertOverdue(await library.PollAsync(), 1, _now - 600);
    }

    [RedisFact]
    public async Task Hangfire_HasOverdueJobs_AndOverdueRecurringJobs()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.Hangfire);
        await using var app = new HangfireDriver(library.Redis);
        await app.AddAsync("tomorrow", isDelayed: true);
        var recurring = new RecurringJobManager(app.Storage);
        recurring.AddOrUpdate("report", () => HangfireJobs.Send("", "report", ""), Cron.Yearly());
        recurring.AddOrUpdate("never", () => HangfireJobs.Send("", "never", ""), Cron.Never());
        AssertOverdue(await library.PollAsync("default"), 0, null);

        var dueAt = DateTimeOffset.FromUnixTimeSeconds(_now - 600);
        new BackgroundJobClient(app.Storage).Schedule(() => HangfireJobs.Send("", "late", ""), dueAt);
        AssertOverdue(await library.PollAsync("default"), 1, _now - 600);

        await library.Redis.SayAsync($"ZADD {{hangfire}}:recurring-jobs XX {_now - 900} report");
        AssertOverdue(await library.PollAsync("default"), 2, _now - 900);
    }

    [RedisFact]
    public async Task ALargeSharedSet_IsCountedByQueue_AlsoWhereJobsHaveOneScore()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.Sidekiq);
        await AddAsync("schedule", "mail", 3000, $"{_now - 100} - i");
        await AddAsync("retry", "mail", 3000, $"{_now - 5000}");
        await AddAsync("schedule", "video", 3000, $"{_now + 3600} + i");
        AssertOverdue(await library.PollAsync(), 6000, _now - 5000);
        AssertOverdue(await library.PollAsync("video"), 0, null);

        await library.Redis.SayAsync("DEL retry", $"ZREMRANGEBYSCORE schedule -inf ({_now - 110}");
        AssertOverdue(await library.PollAsync(), 10, _now - 110);

        // These become overdue without a change of the set.
        var soon = DateTimeOffset.UtcNow.ToUnixTimeSeconds() - 27;
        await AddAsync("schedule", "video", 250, $"{soon} + i / 1000");
        await Eventually.HoldsAsync(async () => (await library.PollAsync("video")).Overdue == 250);

        Task AddAsync(string set, string queue, int count, string due) => library.Redis.ExecuteAsync("EVAL", $$"""
            for i = 1, {{count}} do
                local at = {{due}}
                redis.call('ZADD', '{{set}}', at, '{"jid":"' .. at .. i .. '","class":"A","args":[],"queue":"{{queue}}"}')
            end
            """, 0);
    }

    [RedisFact]
    public async Task OnlyAQueueWithDelayedJobs_IsAsked_AndAKeyOfAnotherTypeIsUnknown()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.BullMq);
        await library.Redis.SayAsync("HSET bull:mail:meta version bullmq:6.0.0");
        AssertOverdue(await library.PollAsync(), 0, null);
        Assert.Equal(0, await library.CallsOfPollAsync("zcount|zrangebyscore|mget|pttl"));

        await library.Redis.SayAsync("SET bull:mail:delayed text");
        Assert.Null((await library.PollAsync()).Overdue);
    }

    private static void AssertOverdue(JobQueueView jobs, long count, long? since) =>
        Assert.Equal((count, since), (jobs.Overdue, jobs.OldestOverdueAt?.ToUnixTimeSeconds()));

    private async Task CountAsync(string name, string driver)
    {
        await using var library = await PolledLibrary.StartAsync(name);
        await using var app = new ScriptedJobDriver(driver, library.Redis.Port);
        library.Scanned.Add("bull:mail:id");
        await app.AddAsync("tomorrow", isDelayed: true);
        AssertOverdue(await library.PollAsync(), 0, null);

        await app.CallAsync(new { command = "late", due = _now - 600 });
        await app.CallAsync(new { command = "late", due = _now - 60 });
        await app.AddVariantAsync(JobDriver.Soon, "just due", "");
        var jobs = await library.PollAsync();

        AssertOverdue(jobs, 2, _now - 600);
        Assert.Equal((0, 4), (jobs.Ready, jobs.Delayed));
        Assert.Null(library.QueueOf("mail").Row.OldestAt);
    }
}
