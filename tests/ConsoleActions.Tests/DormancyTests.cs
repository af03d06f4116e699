using static Quorate.Contracts.SystemActions;

namespace Quorate.ConsoleActions.Tests;

/// <summary>A BullMQ queue without a worker has two jobs that failed 20 days ago.</summary>
[Trait("Category", "Slow")]
public sealed class DormancyTests(OneNode gateway) : SystemTest(gateway), IClassFixture<OneNode>
{
    [RedisFact]
    public async Task Option_IsOfferedAndSet_AndTheDormantQueueIsCleanedUp()
    {
        var redis = await AttachOldQueueAsync();
        await OpenAsync("/");
        See("dormant-offer", $"1 problem in {Name}");
        SeeEnabled("dormant-offer-open");
        await OpenAsync($"/systems/{Name}");
        Click("system-edit");
        See("system-tested");
        Check("system-dormant");
        Confirm();
        Assert.Contains("dormant=1d", (await Api.GetSystemConnectionAsync(Name)).ConnectionString);

        await OpenAsync($"/systems/{Name}/queues");
        See("dormant-kinds", "1 keeps old failed jobs");
        Click("dormant-toggle");
        See("dormant-row", "20 d");
        Act("dormant-delete-jobs-failed");

        SeeNo("dormant-row");
        Assert.Equal("0", (await redis.SayAsync("ZCARD bull:mail:failed")).Trim());
    }

    [RedisFact]
    public async Task IncidentOfAWave_AndTheListThatItLinks_RetryOnlyItsJobs()
    {
        await Api.UpdateAlertRuleAsync(ProblemKinds.JobsFailed, new(ForMs: 0));
        var redis = await AttachOldQueueAsync();
        await FailAsync(redis, 3, 6, DateTimeOffset.UtcNow);
        HealthProblem? wave = null;
        await Eventually.HoldsAsync(async () =>
        {
            await Api.ListSystemRowsAsync<SystemQueue>(Name);
            wave = (await Api.GetProblemsAsync()).Items.FirstOrDefault(each => each.Subject == $"{Name}/bull:mail");
            return wave is { IncidentId: not null, Failures.NewCount: 6 };
        });

        await OpenAsync(Dashboard.Model.ProblemPlaces.AddressOf(wave!));
        SeeExactly("job-error-count", "6");
        Click("jobs-retry-jobs");
        See("act-preview", "6 jobs");
        await OpenAsync(Dashboard.Model.ProblemPlaces.AddressOf(wave!));
        Click("jobs-failed-since");
        SeeExactly("job-error-count", "8");

        await OpenAsync(Routes.IncidentPage(wave!.IncidentId!));
        See("incident-older", "does not include older failed jobs");
        See("jobs-retry-jobs", "Retry 6 failed jobs");
        Act("jobs-retry-jobs");

        See("jobs-operation", "6 jobs retried");
        Assert.Equal("2", (await redis.SayAsync("ZCARD bull:mail:failed")).Trim());

        await Eventually.HoldsAsync(async () =>
        {
            await Api.ListSystemRowsAsync<SystemQueue>(Name);
            return (await Api.GetProblemsAsync()).Items.Any(each => each.Subject == wave.Subject && each.Value == 2);
        });
        await OpenAsync(Routes.IncidentPage(wave.IncidentId!));
        See("incident-older", "does not include older failed jobs");
        SeeNo("jobs-retry-jobs");
    }

    private static Task FailAsync(RedisServer redis, int first, int count, DateTimeOffset at) => redis.SayAsync(
    [
        .. Enumerable.Range(first, count).SelectMany(id => new[]
        {
            $"HSET bull:mail:{id} name send data 1 failedReason busy finishedOn {at.ToUnixTimeMilliseconds()}",
            $"ZADD bull:mail:failed {at.ToUnixTimeMilliseconds()} {id}",
        }),
    ]);

    private async Task<RedisServer> AttachOldQueueAsync()
    {
        var redis = await StartRedisAsync();
        await redis.SayAsync("HSET bull:mail:meta version bullmq:6.0.0", "SET bull:mail:id 9");
        await FailAsync(redis, 1, 2, DateTimeOffset.UtcNow.AddDays(-20).AddHours(-1));
        await AttachAsync($"redis://{redis.Address}", RetryJobs, DeleteJobs);
        return redis;
    }
}
