using static Quorate.Contracts.SystemActions;

namespace Quorate.ConsoleActions.Tests;

/// <summary>
/// The jobs are written as BullMQ stores them. <c>Gateway.Tests</c> checks the actions with the real libraries.
/// </summary>
[Trait("Category", "Slow")]
public sealed class JobTests(OneNode gateway) : SystemTest(gateway), IClassFixture<OneNode>
{
    [RedisFact]
    public Task FailedJobs_AreRetried() => AssertReadyAfterAsync(JobStates.Failed, RetryJobs);

    [RedisFact]
    public Task DelayedJobs_AreRun() => AssertReadyAfterAsync(JobStates.Delayed, RunJobs);

    [RedisFact]
    public Task CompletedJobs_AreRunAgain() => AssertReadyAfterAsync(JobStates.Completed, RerunJobs);

    [RedisFact]
    public async Task FailedJob_IsCorrected()
    {
        var redis = await OpenQueueAsync(JobStates.Failed);
        Click("job-row");

        Act("job-edit-job", ("job-data", "\"corrected\""));

        See("job-arguments", "corrected");
        Assert.Equal("\"corrected\"", (await redis.SayAsync("HGET bull:mail:1 data")).Trim());
    }

    [RedisFact]
    public async Task Queue_IsPaused_AndResumed_AndAJobIsAdded_AndDeleted()
    {
        var redis = await OpenQueueAsync(JobStates.Completed);
        Click("jobs-view-ready");

        Act("act-pause-queue");
        SeeEnabled("act-resume-queue");
        Assert.Equal("1", (await redis.SayAsync("HEXISTS bull:mail:meta paused")).Trim());

        Act("act-resume-queue");
        SeeEnabled("act-pause-queue");

        Act("act-add-job", ("job-data-name", "welcome"));
        See("job-row", "welcome");
        Assert.Equal("1", (await redis.SayAsync("LLEN bull:mail:wait")).Trim());

        Check("pick");
        Act("picked-delete-jobs");
        SeeNo("job-row");
        Assert.Equal("0", (await redis.SayAsync("LLEN bull:mail:wait")).Trim());
    }

    [RedisFact]
    public async Task Schedule_IsRemoved_AndAProcessIsQuieted()
    {
        var redis = await StartRedisAsync();
        await redis.SayAsync(
            "HSET bull:mail:meta version bullmq:6.0.0", "ZADD bull:mail:repeat 5000 nightly",
            "HSET bull:mail:repeat:nightly name send every 1000 ic 1",
            "SADD queues mail", "SADD processes web:1",
            """HSET web:1 info {"identity":"web:1","queues":["mail"]}""");
        await AttachAsync($"redis://{redis.Address}", QuietWorker, RemoveSchedule);

        await OpenAsync(Dashboard.Model.JobPlaces.OfSystem(Name, "schedules"));
        Act("act-remove-schedule");
        SeeNo("job-schedule-row");
        Assert.Equal("0", (await redis.SayAsync("ZCARD bull:mail:repeat")).Trim());

        await OpenAsync(Dashboard.Model.JobPlaces.OfSystem(Name, "workers"));
        Act("act-quiet-worker");
        Assert.Equal("TSTP", (await redis.SayAsync("LRANGE web:1-signals 0 -1")).Trim());
    }

    [RedisFact]
    public async Task RetryingJob_IsMovedToTheDeadSet()
    {
        var redis = await StartRedisAsync();
        await redis.SayAsync("SADD queues mail", """ZADD retry 4000000000 {"jid":"1","class":"A","args":[],"queue":"mail"}""");
        await AttachAsync($"redis://{redis.Address}", KillJobs);
        await OpenAsync(Dashboard.Model.Addresses.JobQueue($"{Name}/sidekiq:mail", JobStates.Retrying));
        See("job-row");

        Act("jobs-kill-jobs");

        SeeExactly("jobs-failed", "1");
        Assert.Equal("0", (await redis.SayAsync("ZCARD retry")).Trim());
    }

    [RedisFact]
    public async Task UnusedQueue_IsRemoved()
    {
        var redis = await StartRedisAsync();
        await redis.SayAsync("HSET bull:mail:meta version bullmq:6.0.0", "SET bull:mail:id 7");
        await AttachAsync($"redis://{redis.Address}", RemoveQueue);
        await OpenAsync(Dashboard.Model.Addresses.JobQueue($"{Name}/bull:mail"));

        Act("act-remove-queue");

        SeeNo("jobs-figures");
        Assert.Equal("0", (await redis.SayAsync("DBSIZE")).Trim());
    }

    [RedisFact]
    public async Task CeleryTask_IsRevoked_OnceTheWatchThatItsPageOffersIsEnabled()
    {
        var redis = await StartRedisAsync();
        await redis.ExecuteAsync("SADD", "_kombu.binding.celery", "celery\u0006\u0016\u0006\u0016celery");
        await redis.ExecuteAsync("LPUSH", "celery", """{"body":"","headers":{"id":"t1","task":"send"},"properties":{}}""");
        await AttachAsync($"redis://{redis.Address}", RevokeJobs);
        var page = Dashboard.Model.Addresses.JobQueue($"{Name}/celery:celery", JobStates.Ready);
        await OpenAsync(page);
        See("jobs-not-watched");
        SeeRow("watch-enable", SystemCapabilities.WatchCelery);

        await AttachAsync($"redis://{redis.Address}", RevokeJobs, SystemCapabilities.WatchCelery);
        await Eventually.HoldsAsync(async () =>
            (await Api.ListSystemRowsAsync<SystemQueue>(Name)).Items.Any(row => row.Jobs?.Workers == 0));
        await OpenAsync(page);
        See("row-caveat", "worker_send_task_events", key: SystemCaveats.NoTaskEvents);
        Click("job-row");
        Act("job-revoke-jobs");

        SeeResult("No worker of this queue has confirmed.");
        Assert.Equal("0", (await redis.SayAsync("LLEN celery")).Trim());
    }

    [RedisFact]
    public async Task RetriedCeleryTask_LinksToItsNewTask()
    {
        var redis = await StartRedisAsync();
        await redis.SayAsync(
            "SADD _kombu.binding.celery celery::celery",
            """SET celery-task-meta-1 {"status":"FAILURE","name":"a","args":[],"kwargs":{},"worker":"w","queue":"celery"}""");
        await AttachAsync($"redis://{redis.Address}", RetryJobs, SystemCapabilities.WatchCelery);
        await Eventually.HoldsAsync(async () =>
            (await Api.ListSystemRowsAsync<SystemQueue>(Name)).Items.Any(row => row.Jobs?.Failed == 1));
        await OpenAsync(Dashboard.Model.Addresses.JobQueue($"{Name}/celery:celery", JobStates.Failed));

        Click("job-row");
        Act("job-retry-jobs");

        SeeExactly("job-state", "Retried");
        See("job-retried", (await Api.ListJobsAsync(Name, "celery:celery", JobStates.Ready)).Items[0].Id);
    }

    private async Task AssertReadyAfterAsync(string state, string action)
    {
        var redis = await OpenQueueAsync(state);

        Act($"jobs-{action}");

        SeeExactly("jobs-ready", "1");
        Assert.Equal("1", (await redis.SayAsync("LLEN bull:mail:wait")).Trim());
    }

    /// <summary>Shows a queue that has one job in a state.</summary>
    private async Task<RedisServer> OpenQueueAsync(string state)
    {
        var redis = await StartRedisAsync();
        await redis.SayAsync(
            "HSET bull:mail:meta version bullmq:6.0.0", "SET bull:mail:id 1",
            "HSET bull:mail:1 name send data 1 opts {}",
            $"ZADD bull:mail:{state} 1 1");
        await AttachAsync(
            $"redis://{redis.Address}", RetryJobs, RunJobs, RerunJobs, EditJob, AddJob, DeleteJobs, PauseQueue,
            ResumeQueue);
        await OpenAsync($"/queues/jobs?system={Name}&queue=bull:mail&view={state}");
        See("job-row");
        return redis;
    }
}
