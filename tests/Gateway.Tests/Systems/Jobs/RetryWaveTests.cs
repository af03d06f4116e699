using Quorate.Gateway.Backends.Systems.Assessment.Queues;
using static Quorate.Testing.ScriptedJobDriver;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Which jobs with retries left count as failing.</summary>
public sealed class RetryWaveTests
{
    private const int Jobs = 16;
    private const string Error = "down for 3600 s";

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

        var failing = (await library.ObserveAsync()).Retries!.Jobs;
        Assert.Equal(Enumerable.Repeat("Net::ReadTimeout", Jobs), failing.Select(job => job.Error));
        Assert.Empty((await library.ObserveAsync("video")).Retries!.Jobs);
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
        var memory = RetryAssessor.Assess(RetryMemory.Empty, await library.ObserveAsync(queue));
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
        Assert.Null(await WaveAtAsync(20));
        Assert.Null(await WaveAtAsync(100));
        var wave = await WaveAtAsync(225);
        Assert.Equal(Jobs, wave!.Count);
        Assert.Equal(hasErrors ? Jobs : 0, wave.Errors.Where(each => each.Error.EndsWith(Error)).Sum(each => each.Count));
        Assert.True(library.Queues.Single().Failed is null or 0);
        Assert.Equal(Jobs, (await WaveAtAsync(1800))?.Count);

        async Task<FailingJobs?> WaveAtAsync(int seconds)
        {
            library.Ahead = TimeSpan.FromSeconds(seconds);
            memory = RetryAssessor.Assess(memory, await library.ObserveAsync(queue));
            return memory.Failing;
        }
    }
}
