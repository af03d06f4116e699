using Quorate.Gateway.Redis;
using static Quorate.Testing.ScriptedJobDriver;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Which jobs with retries left count as failing.</summary>
public sealed class RetryWaveTests
{
    private const int Jobs = 16;
    private const string Error = "down for 3600 s";

    private static readonly DateTimeOffset Start = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    [JobLibraryFact(Sidekiq)]
    [Trait("Category", "Slow")]
    public Task Sidekiq_HasAWave() => FollowAsync(JobLibraries.Sidekiq, Sidekiq, hasErrors: true);

    [JobLibraryFact(BullMq6)]
    [Trait("Category", "Slow")]
    public Task BullMq_HasAWave() => FollowAsync(JobLibraries.BullMq, BullMq6, hasErrors: true);

    [JobLibraryFact(Bull)]
    [Trait("Category", "Slow")]
    public Task Bull_HasAWave() => FollowAsync(JobLibraries.Bull, Bull, hasErrors: true);

    [JobLibraryFact(Rq)]
    [Trait("Category", "Slow")]
    public Task Rq_HasAWave() => FollowAsync(JobLibraries.Rq, Rq, hasErrors: false);

    [JobLibraryFact(Celery)]
    [Trait("Category", "Slow")]
    public Task Celery_HasAWave() => FollowAsync(JobLibraries.Celery, Celery, hasErrors: false);

    [RedisFact]
    [Trait("Category", "Slow")]
    public Task Hangfire_HasAWave() => FollowAsync(JobLibraries.Hangfire, null, hasErrors: true);

    [RedisFact]
    public async Task ActiveJob_HasAWave_InItsOwnQueue()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.Sidekiq);
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        for (var id = 0; id < 2 * Jobs; id++)
        {
            var queue = id < Jobs ? "mail" : "video";
            var rescued = id < Jobs ? """ "executions":1,"exception_executions":{"[Net::ReadTimeout]":1} """
                : """ "executions":0,"exception_executions":{} """;
            await library.Redis.ExecuteAsync("ZADD", "schedule", now + 3600, $$"""
                {"jid":"{{id}}","class":"Sidekiq::ActiveJob::Wrapper","queue":"{{queue}}","created_at":{{now}},
                "args":[{"job_class":"Send","job_id":"a{{id}}",{{rescued}}}]}
                """);
        }

        library.Ahead = TimeSpan.FromSeconds(90);
        Assert.Equal("Net::ReadTimeout", Assert.Single((await library.PollAsync()).RetryWave!.Errors).Error);
        Assert.Null((await library.PollAsync("video")).RetryWave);
    }

    /// <param name="every">The seconds between two new jobs that fail.</param>
    /// <param name="lasts">The seconds until such a job succeeds.</param>
    [Theory]
    [InlineData(0.5, 9999, true)]
    [InlineData(10, 9999, true)]
    [InlineData(30, 9999, false)]
    [InlineData(0.5, 45, false)]
    [InlineData(0.5, 90, false)]
    public void OnlyJobsThatKeepFailing_AreAWave_WithinFourMinutes(double every, int lasts, bool isWave)
    {
        var log = new RetryLog();
        for (var second = 0; second <= 1800; second += 30)
        {
            var starts = Enumerable.Range(0, (int)(second / every)).Select(id => id * every);
            var failing = starts.Where(at => second - at < lasts).Select(at => new FailingJob($"{at}", 1, null));
            log.Update([.. failing], isSample: false, Start.AddSeconds(second));
            if (second >= 240 || !isWave)
            {
                Assert.Equal(isWave, log.Wave is not null);
            }
        }

        log.Update([], isSample: false, Start.AddSeconds(1860));
        Assert.Null(log.Wave);
    }

    [Fact]
    public void OldJobsWithoutTimes_AreNoWave_HoweverOftenTheyFail()
    {
        var log = new RetryLog();
        for (var poll = 0; poll < 60; poll++)
        {
            var failing = Enumerable.Range(0, 500).Select(id => new FailingJob($"{id}", 1 + poll, null));
            log.Update([.. failing], isSample: false, Start.AddSeconds(30 * poll));
            Assert.Null(log.Wave);
            Assert.Equal(poll < 10, log.IsUnknown);
        }
    }

    [Fact]
    public void AGateway_ThatStartsDuringAWave_CountsAllOfIt()
    {
        var log = new RetryLog();
        var wave = Enumerable.Range(0, 600).Select(age => new FailingJob($"{age}", 1, Start.AddSeconds(-age)));

        log.Update([.. wave, new("earlier", 1, Start.AddSeconds(-800))], isSample: false, Start);

        Assert.Equal((600, Start.AddSeconds(-599), false), (log.Wave!.Count, log.Wave.Since, log.Wave.IsAtLeast));
    }

    /// <param name="driver">Null for Hangfire.</param>
    private static async Task FollowAsync(string name, string? driver, bool hasErrors)
    {
        await using var library = await PolledLibrary.StartAsync(name);
        await using JobDriver app =
            driver is null ? new HangfireDriver(library.Redis) : new ScriptedJobDriver(driver, library.Redis.Port);
        var queue = driver is null ? "default" : "mail";
        library.Scanned.AddRange(["bull:mail:id", "_kombu.binding.mail"]);
        app.IsBroken = true;
        await app.StartWorkerAsync();
        await app.AddAsync("first");
        await Eventually.HoldsAsync(() => app.Runs.Length == 1);
        await library.PollAsync(queue);
        for (var job = 0; job < Jobs; job++)
        {
            await app.AddAsync("scheduled", isDelayed: true);
            (app as HangfireDriver)?.AddPersistent(Error);
            if (app is ScriptedJobDriver scripted)
            {
                await scripted.CallAsync(new { command = "persistent", seconds = 3600 });
            }
        }

        await Eventually.HoldsAsync(async () =>
            await library.PollAsync(queue) is var jobs && jobs.Delayed + (jobs.Retrying ?? 0) == 2 * Jobs);
        await WaveAtAsync(20);
        var wave = await WaveAtAsync(100);
        Assert.Equal(Jobs, wave!.Count);
        Assert.Equal(hasErrors ? Jobs : 0, wave.Errors.Where(each => each.Error.EndsWith(Error)).Sum(each => each.Count));
        Assert.True(library.Queues.Single().Failed is null or 0);
        Assert.Null(await WaveAtAsync(400));

        async Task<RetryWave?> WaveAtAsync(int seconds)
        {
            library.Ahead = TimeSpan.FromSeconds(seconds);
            return (await library.PollAsync(queue)).RetryWave;
        }
    }
}
