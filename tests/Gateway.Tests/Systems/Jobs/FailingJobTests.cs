using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Redis.Jobs;
using static Quorate.Testing.ScriptedJobDriver;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>What each library records about failed and successful attempts.</summary>
public sealed class FailingJobTests
{
    [JobLibraryFact(BullMq6)]
    public Task BullMq_DatesAFailureByTheEndOfItsAttempt() => FailSlowlyAsync(JobLibraries.BullMq, BullMq6);

    [JobLibraryFact(Bull)]
    public Task Bull_DatesAFailureByTheEndOfItsAttempt() => FailSlowlyAsync(JobLibraries.Bull, Bull);

    [RedisFact]
    public async Task AnInterruptedContinuation_IsNotFailing_AndRescuedErrorsAreAttempts()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.Sidekiq);
        await AddAsync(1, """ "Interrupted at 'import', cursor '7' (stopping)":1 """);
        await AddAsync(2, """ "[Net::ReadTimeout]":2,"Interrupted after 'import' (stopping)":1 """);
        await AddAsync(3, """ "[Net::ReadTimeout]":5 """, """ "retry_count":0, """);

        var failing = await FailingAsync(library);

        Assert.Equal([null, 2, 6], failing.Select(job => job?.Attempts));
        Assert.Equal("Net::ReadTimeout", failing[1]!.Error);

        Task AddAsync(int id, string rescued, string retried = "") => library.Redis.ExecuteAsync("ZADD", "schedule", 4e9 + id, $$$"""
            {"jid":"{{{id}}}","class":"Sidekiq::ActiveJob::Wrapper","queue":"mail",{{{retried}}}
            "args":[{"job_class":"Import","job_id":"a{{{id}}}","executions":3,"exception_executions":{ {{{rescued}}} } }]}
            """);
    }

    [RedisFact]
    public async Task AnRqJob_ThatReturnsRetry_IsFailing()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.Rq);
        await library.Redis.SayAsync(
            "SADD rq:queues rq:queue:mail", "ZADD rq:scheduled:mail 4000000001 a 4000000002 b",
            "HSET rq:job:a status scheduled ended_at 2026-01-02T03:04:05Z number_of_retries 3",
            "HSET rq:job:b status scheduled retries_left 3");

        Assert.Equal([3, null], (await FailingAsync(library)).Select(job => job?.Attempts));
    }

    [JobLibraryFact(Rq)]
    public async Task TheAttemptsOfAnRqJob_RiseWithEachFailure()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.Rq);
        await using var app = new ScriptedJobDriver(Rq, library.Redis.Port) { IsBroken = true };
        await app.CallAsync(new { command = "persistent", seconds = 3600 });
        await app.StartWorkerAsync();
        await Eventually.HoldsAsync(async () => await FailingAsync(library) is [not null]);
        var first = (await FailingAsync(library))[0]!;

        await library.Redis.SayAsync($"ZREM rq:scheduled:mail {first.Id}", $"RPUSH rq:queue:mail {first.Id}");

        await Eventually.HoldsAsync(async () => await FailingAsync(library) is [{ } job] && job.Attempts == first.Attempts + 1);
    }

    [JobLibraryFact(Sidekiq)]
    [Trait("Category", "Slow")]
    public async Task Sidekiq_CountsItsSuccessfulAttempts()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.Sidekiq);
        await using var app = new ScriptedJobDriver(Sidekiq, library.Redis.Port);
        await SucceedTwiceAsync(library, app, "mail");

        await library.Redis.SayAsync("DEL stat:failed", "SADD stat:failed other");
        await library.PollAsync();
        Assert.Null(library.Counter.Succeeded);
        Assert.Empty(library.Gaps);
    }

    [RedisFact]
    public async Task Hangfire_CountsItsSuccessfulAttempts()
    {
        await using var library = await PolledLibrary.StartAsync(JobLibraries.Hangfire);
        await using var app = new HangfireDriver(library.Redis);
        await SucceedTwiceAsync(library, app, "default");
    }

    private static async Task SucceedTwiceAsync(PolledLibrary library, JobDriver app, string queue)
    {
        app.IsBroken = true;
        await app.AddAsync("bad", "boom");
        await app.AddAsync("first");
        await app.AddAsync("second");
        await library.PollAsync(queue);
        Assert.Equal(0, library.Counter.Succeeded);

        await app.StartWorkerAsync();
        await Eventually.HoldsAsync(async () => (await library.PollAsync(queue)).Failed == 1 && app.Runs.Length == 2);
        await app.StopWorkerAsync();
        await library.PollAsync(queue);
        Assert.Equal(2, library.Counter.Succeeded);
    }

    private static async Task FailSlowlyAsync(string name, string driver)
    {
        await using var library = await PolledLibrary.StartAsync(name);
        await using var app = new ScriptedJobDriver(driver, library.Redis.Port) { IsBroken = true, IsHolding = true };
        library.Scanned.Add("bull:mail:id");
        var options = new { attempts = 5, backoff = new { type = "exponential", delay = 600_000 } };
        await app.CallAsync(new { command = "failing", label = "hold late", options });
        await app.StartWorkerAsync();
        await Eventually.HoldsAsync(async () => await library.Redis.SayAsync("HEXISTS bull:mail:1 processedOn") == "1");
        await library.Redis.SayAsync("HINCRBY bull:mail:1 processedOn -300000");

        var releasedAt = DateTimeOffset.UtcNow.AddSeconds(-1);
        app.IsHolding = false;
        await Eventually.HoldsAsync(async () => await FailingAsync(library) is [not null]);

        var job = (await FailingAsync(library))[0]!;
        Assert.Equal(1, job.Attempts);
        Assert.InRange(job.FirstAt!.Value, releasedAt, DateTimeOffset.UtcNow);
    }

    /// <summary>One element for each delayed job.</summary>
    private static async Task<List<FailingJob?>> FailingAsync(PolledLibrary library)
    {
        await library.PollAsync();
        var queue = library.QueueOf("mail");
        var set = queue.SetsOf(JobStates.Delayed)[0];
        var page = await queue.Reader.PageAsync(set, set.Range(0, 10), abbreviates: false);
        return (await queue.Library.ReadAsync(page.Entries, JobDepth.Times)).ConvertAll(job => job.Failing);
    }
}
