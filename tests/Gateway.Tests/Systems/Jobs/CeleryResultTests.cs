using Quorate.Gateway.Backends.Redis.Jobs.Celery;
using static Quorate.Contracts.SystemActions;
using static Quorate.Gateway.Tests.Systems.WatchedCelery;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Results that are written directly, as Celery stores them.</summary>
[Collection(GuardedFixture.Jobs)]
[Trait("Category", "Slow")]
public sealed class CeleryResultTests(GuardedFixture gateways)
{
    private const string Unknown = "celery:(unknown)";

    [RedisFact]
    public async Task WithoutTheWatch_NothingIsWritten_Sent_OrCounted()
    {
        await using var redis = await StartAsync("mail");
        await StoreFailureAsync(redis, "a", Extended());
        await using var queue = await AttachedQueue.AddAsync(gateways, Mail, [redis]);
        var changes = await redis.SayAsync("DBSIZE");

        var row = await queue.RowAsync(jobs => jobs is { Failed: null, Workers: null, Active: null });
        await gateways.Admin.ListJobWorkersAsync(queue.System.Name);

        Assert.Null(row.Caveats);
        Assert.Equal([DeleteJobs, AddJob, RemoveQueue], row.Jobs!.Actions);
        Assert.Contains("watch-celery", await queue.RefusalAsync(RetryJobs, new() { Jobs = ["a"] }));
        Assert.Equal(changes, await redis.SayAsync("DBSIZE"));
        Assert.DoesNotMatch("cmdstat_(publish|psubscribe|getrange)", await redis.SayAsync("INFO commandstats"));
    }

    [RedisFact]
    public async Task AFailure_WhoseArgumentsOrQueueAreInDoubt_IsListed_ButNotRetried()
    {
        await using var redis = await StartAsync("mail", "video");
        await StoreFailureAsync(redis, "good", Extended());
        await StoreFailureAsync(redis, "malformed", Extended("[nil]"));
        await StoreFailureAsync(redis, "large", Extended($"[\"{new string('x', CeleryResults.MaxBytes)}\"]"));
        await StoreFailureAsync(redis, "unbound", Extended(queue: "retired"));
        await StoreFailureAsync(redis, "plain", "");
        await redis.ExecuteAsync("SET", "celery-task-meta-pickled", new byte[] { 0x80, 4, 0x95 });
        await using var celery = await AddAsync(gateways, redis);

        var row = await celery.RowAsync(Mail, jobs => jobs.Failed == 3);
        Assert.Contains(SystemCaveats.ResultsNotJson, row.Caveats!);
        var preview = await celery[Mail].PreviewAsync(RetryJobs, new() { All = true, State = JobStates.Failed });
        Assert.Equal((1, 2), (preview.Count!.Selected, preview.Count.Skipped));
        Assert.Equal("KeyError: large", (await celery[Mail].GetAsync("large")).Error);
        Assert.Contains(
            "routing key", await celery["celery:retired"].RefusalAsync(RetryJobs, new() { Jobs = ["unbound"] }));
        Assert.Equal(
            [SystemCaveats.QueueNotRecorded], (await celery.RowAsync(Unknown, jobs => jobs.Failed == 1)).Caveats!);
        Assert.Contains("no such", await celery["celery:video"].RefusalAsync(DeleteJobs, new() { Jobs = ["good"] }));
        Assert.Equal([DeleteJobs], (await celery[Unknown].ListAsync(JobStates.Failed)).Actions);

        var all = new SystemActionRequest { All = true, State = JobStates.Failed };
        var deletion = await celery[Unknown].PreviewAsync(DeleteJobs, all);
        Assert.Equal("KeyError: plain", Assert.Single(await celery[Unknown].ExportAsync(all, deletion)).Error);
        await celery[Unknown].ActAsync(DeleteJobs, all, deletion);
        Assert.Equal("1", (await redis.SayAsync("EXISTS celery-task-meta-plain")).Trim());
    }

    [RedisFact]
    public async Task AFailure_EndsWithItsResult_AndReturnsOnlyIfTheTaskFailsAgain()
    {
        await using var redis = await StartAsync("mail");
        await StoreFailureAsync(redis, "dismissed", Extended());
        await StoreFailureAsync(redis, "forgotten", Extended());
        await StoreFailureAsync(redis, "succeeded", Extended());
        await using var celery = await AddAsync(gateways, redis);
        await celery.RowAsync(Mail, jobs => jobs.Failed == 3);
        var request = new SystemActionRequest { Jobs = ["succeeded"] };
        var preview = await celery[Mail].PreviewAsync(RetryJobs, request);

        await celery[Mail].ChangeOneAsync(DeleteJobs, "dismissed");
        await redis.SayAsync("DEL celery-task-meta-forgotten", """SET celery-task-meta-succeeded {"status":"SUCCESS"}""");
        await GuardedFixture.RefusedAsync(ErrorCodes.ActionRefused, celery[Mail].ActAsync(RetryJobs, request, preview));
        await celery.RowAsync(Mail, jobs => jobs is { Failed: 0, Ready: 0 });

        await StoreFailureAsync(redis, "dismissed", Extended(), at: "2026-01-01T01:00:00");
        await celery.RowAsync(Mail, jobs => jobs.Failed == 1);
        Assert.Equal("1", (await redis.SayAsync("EXISTS quorate:celery:failure:dismissed")).Trim());
        Assert.True(long.Parse(await redis.SayAsync("TTL quorate:celery:failure:dismissed"), null) > 3600);
    }

    [RedisFact]
    public async Task TheAdviceToExtendResults_EndsWithTheFirstExtendedFailure()
    {
        await using var redis = await StartAsync("mail");
        await StoreFailureAsync(redis, "old", "");
        await using var celery = await AddAsync(gateways, redis);
        await celery.UntilAsync(Mail, row => row.Caveats?.Contains(SystemCaveats.ResultsNotExtended) == true);

        await StoreFailureAsync(redis, "new", Extended(), at: "2026-01-02T00:00:00");
        await celery.UntilAsync(Mail, row => row.Caveats?.Contains(SystemCaveats.ResultsNotExtended) != true);
        await StoreFailureAsync(redis, "older", "", at: "2025-01-01T00:00:00");

        var last = await celery.RowAsync(Mail, jobs => jobs.Failed == 3);
        Assert.DoesNotContain(SystemCaveats.ResultsNotExtended, last.Caveats!);

        // The failure that was found last is the oldest.
        var newest = new DateTimeOffset(2026, 1, 2, 0, 0, 0, TimeSpan.Zero);
        Assert.Equal(newest, last.Jobs!.LastFailedAt);
        Assert.Equal("new", Assert.Single((await celery[Mail].ListSinceAsync(newest)).Items).Id);
    }

    [RedisFact]
    public async Task ADeniedWatch_IsAGap_AndNeverAnEmptyList()
    {
        await using var redis = await StartAsync("mail");
        await StoreFailureAsync(redis, "a", Extended());
        var address = await redis.GrantAsync(DocumentedPermissions.Systems, "Monitor");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{address}?allow=watch-celery");

        await system.UntilAsync(view => view.Gaps.Count(gap => gap.IsDenied && gap.Request.Contains("Celery")) >= 3);

        await system.RowAsync<SystemQueue>(Mail, row => row.Jobs is { Ready: 0, Workers: null, Failed: null });
    }

    [RedisFact]
    public async Task AReplay_NamesTheTasksOfOtherPriorities()
    {
        const string Message = """{"body":"","headers":{"task":"t"},"properties":{"delivery_tag":"1","delivery_info":{}}}""";
        await using var redis = await StartAsync("mail", "video");
        await redis.ExecuteAsync("LPUSH", "mail", Message);
        await redis.ExecuteAsync("LPUSH", "mail\u0006\u00166", Message, Message);
        await using var queue = await AttachedQueue.AddAsync(gateways, Mail, [redis]);
        await redis.GrantAsync(DocumentedPermissions.Systems, "Monitor", "replay");
        await queue.RowAsync(jobs => jobs.Ready == 3);

        var preview = await gateways.Admin.PreviewSystemActionAsync(queue.System.Name, Replay, "mail", new(To: "video"));

        Assert.Contains("Ready jobs with another priority stay in the list 'mail\u0006\u00166': 2.", preview.Consequences!);
        await redis.SayAsync("DEL mail");
        var refusal = await queue.System.PreviewFailsAsync(ErrorCodes.ActionRefused, Replay, "mail", new(To: "video"));
        Assert.Contains("another priority", refusal);
    }

    [Theory]
    [InlineData("one")]
    [InlineData("-1")]
    [InlineData("")]
    public Task TheOptionResults_MustBeADatabase(string value) => GuardedFixture.RefusedAsync(
        ErrorCodes.InvalidArgument, gateways.Admin.PutSystemAsync("results", $"redis://127.0.0.1:1?results={value}"));

    private static async Task<RedisServer> StartAsync(params string[] queues)
    {
        var redis = await RedisServer.StartAsync();
        foreach (var queue in queues)
        {
            await redis.ExecuteAsync("SADD", $"_kombu.binding.{queue}", $"{queue}\u0006\u0016\u0006\u0016{queue}");
        }

        return redis;
    }
}
