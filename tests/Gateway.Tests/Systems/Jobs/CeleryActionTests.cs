using StackExchange.Redis;
using static Quorate.Contracts.SystemActions;
using static Quorate.Gateway.Tests.Systems.WatchedCelery;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Which work an action runs, and what the gateway says about a task afterwards.</summary>
[Collection(GuardedFixture.Jobs)]
[Trait("Category", "Slow")]
public sealed class CeleryActionTests(GuardedFixture gateways)
{
    private static readonly SystemActionRequest AllFailed = new() { All = true, State = JobStates.Failed };

    [JobLibraryFact(ScriptedJobDriver.Celery)]
    public async Task ARetry_SkipsATaskThatExistsAgain_NamesAForeignOne_AndLinksToItsNewTask()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var app = AppOn(redis);
        app.Driver.IsBroken = true;
        await app.StartAsync("own", CeleryApp.Solo);
        var id = await app.SendAsync("bad1", data: """[NaN, -Infinity, "NaN", "\" NaN"]""");
        var again = await app.SendAsync("bad2");
        var moved = await app.SendAsync("bad3");
        await StoreFailureAsync(redis, "foreign", Extended());
        await using var celery = await AddAsync(gateways, redis);
        var mail = celery[Mail];
        await celery.RowAsync(Mail, jobs => jobs is { Failed: 4, Workers: 1 });

        var warning = Assert.Single(
            (await mail.PreviewAsync(RetryJobs, AllFailed)).Consequences!, text => text.Contains("another application"));
        Assert.Matches("^Job foreign: .* w@test ", warning);
        await mail.ChangeOneAsync(DeleteJobs, "foreign");
        var preview = await mail.PreviewAsync(RetryJobs, AllFailed);
        await app.SendAsync("bad2", options: new { task_id = again, countdown = 3600 });
        await app.SendAsync("bad3", options: new { task_id = moved, queue = "video" });
        Assert.Contains("is ready", await mail.RefusalAsync(RetryJobs, new() { Jobs = [moved] }));
        await celery.RowAsync(Mail, jobs => jobs.Delayed == 1);
        Assert.Contains("is delayed", await mail.RefusalAsync(RetryJobs, new() { Jobs = [again] }));
        Assert.Equal(JobStates.Delayed, (await mail.GetAsync(again)).State);
        app.Driver.IsBroken = false;
        var retry = Assert.Single((await mail.ActAsync(RetryJobs, AllFailed, preview))!.RetryIds!);

        Assert.Equal(id, retry.Key);
        await Eventually.HoldsAsync(async () => await StateAsync(app, retry.Value) == "SUCCESS");
        Assert.Equal(["""bad1|[nan, -inf, 'NaN', '" NaN']|{'lang': 'de'}"""], app.Driver.Runs);
        var old = await celery.Other.GetJobAsync(celery.System.Name, Mail, id);
        Assert.Equal((JobStates.Retried, retry.Value), (old.State, Assert.Single(old.Children!).Id));
        await gateways.Time.UntilAsync(async () => (await mail.GetAsync(retry.Value)).State == JobStates.Completed);
        Assert.Equal("bad1", $"{(await mail.GetAsync(retry.Value)).Result!.Value}");
        Assert.Contains("already been retried", await mail.RefusalAsync(RetryJobs, new() { Jobs = [id] }));

        // Redis can evict the record.
        await redis.SayAsync($"DEL quorate:celery:failure:{id}");
        await celery.RowAsync(Mail, jobs => jobs.Failed == 3);
        Assert.Contains("already been retried", await mail.RefusalAsync(RetryJobs, new() { Jobs = [id] }));
    }

    [JobLibraryFact(ScriptedJobDriver.Celery)]
    public async Task RevokingAndDeleting_EndAChainOrChord_AsCeleryDoes()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var app = AppOn(redis);
        await using var celery = await AddAsync(gateways, redis);
        app.Driver.IsHolding = true;
        await app.StartAsync("w", CeleryApp.Prefork);
        await app.SendAsync("hold");
        await app.SendAsync("prefetched");
        await celery.RowAsync(Mail, jobs => jobs is { Active: 1, Reserved: 1 });
        string[] kinds = ["chain", "chord"];
        foreach (var kind in kinds)
        {
            await SendAsync(kind, "delete-own");
            await app.Driver.CallAsync(new { command = "purge" });
            await SendAsync(kind, "delete-ours");
            await celery[Mail].ActAsync(DeleteJobs, new() { All = true, State = JobStates.Ready });
        }

        foreach (var kind in kinds)
        {
            await SendAsync(kind, "revoke-own");
            await app.Driver.CallAsync(new { command = "revoke", id = $"{kind}-revoke-own" });
            await SendAsync(kind, "revoke-ours");
            var result = await celery.RevokeAsync($"{kind}-revoke-ours");
            Assert.Contains(kind == "chord" ? "chord then fails" : "Unlike", result.Consequences![0]);
        }

        app.Driver.IsHolding = false;
        await Eventually.HoldsAsync(() => app.Driver.Runs.Count(run => run.Contains("-errback")) == 2);
        await Eventually.HoldsAsync(async () => await StateAsync(app, "chord-revoke-ours-last") == "FAILURE");
        foreach (var name in kinds.SelectMany(kind => new[] { $"{kind}-delete", $"{kind}-revoke" }))
        {
            Assert.Equal(await EffectsAsync($"{name}-own"), await EffectsAsync($"{name}-ours"));
        }

        Assert.Equal(JobStates.Revoked, (await celery[Mail].GetAsync("chord-revoke-ours")).State);

        Task SendAsync(string kind, string name) =>
            app.Driver.CallAsync(new { command = "workflow", kind, label = $"{kind}-{name}" });

        async Task<string> EffectsAsync(string label)
        {
            var runs = app.Driver.Runs.Where(run => run.Contains(label)).Select(run => run[label.Length..]);
            return $"{await StateAsync(app, $"{label}-last")} {string.Join(' ', runs)}";
        }
    }

    [JobLibraryFact(ScriptedJobDriver.Celery)]
    public async Task AnUnregisteredTask_IsAFailure_AndAnotherSubscriber_IsNoWorker()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var app = AppOn(redis);
        await using var other = await ConnectionMultiplexer.ConnectAsync(redis.Address);
        await other.GetSubscriber().SubscribeAsync(RedisChannel.Pattern("*"));
        await other.GetSubscriber().SubscribeAsync(RedisChannel.Literal("/0.celery.pidbox"));
        await app.StartAsync("w", CeleryApp.Solo);
        var id = $"{await app.Driver.CallAsync(new { command = "unregistered" })}";
        await using var celery = await AddAsync(gateways, redis);

        await celery.RowAsync(Mail, jobs => jobs is { Failed: 1, Workers: 1, Active: 0 });

        Assert.Equal("NotRegistered: missing", (await celery[Mail].GetAsync(id)).Error);
    }

    [RedisFact]
    public async Task ARetry_FindsItsTask_InAQueueThatIsNewerThanThePreview()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SADD _kombu.binding.mail mail::mail");
        await StoreFailureAsync(redis, "a", Extended());
        await using var celery = await AddAsync(gateways, redis);
        await celery.RowAsync(Mail, jobs => jobs.Failed == 1);

        var retry = celery.System.ActAsync(RetryJobs, Mail, new() { Jobs = ["a"] }, between: () =>
            redis.SayAsync("SADD _kombu.binding.new new::new", """LPUSH new {"headers":{"id":"a"}}"""));

        await GuardedFixture.RefusedAsync(ErrorCodes.ActionRefused, retry);
        Assert.Equal("0", await redis.SayAsync("LLEN mail"));
    }

    [RedisFact]
    public async Task ARetry_OnABrokerThatIsTooLargeToSearch_IsRefused()
    {
        const string Fill = """
            for i = 1, 101000 do redis.call('LPUSH', 'mail', '{"headers":{"id":"' .. i .. '"}}') end
            """;
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SADD _kombu.binding.mail mail::mail");
        await StoreFailureAsync(redis, "a", Extended());
        await using var celery = await AddAsync(gateways, redis);
        await celery.RowAsync(Mail, jobs => jobs.Failed == 1);
        await redis.ExecuteAsync("EVAL", Fill, 0);

        Assert.Contains("too many tasks", await celery[Mail].RefusalAsync(RetryJobs, new() { Jobs = ["a"] }));
    }

    [RedisFact]
    public async Task AFailedTask_ThatHasSinceSucceeded_IsCompletedBeforeTheIndexIsPruned()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SADD _kombu.binding.mail mail::mail");
        await StoreFailureAsync(redis, "a", Extended());
        await using var celery = await AddAsync(gateways, redis);
        await celery.RowAsync(Mail, jobs => jobs.Failed == 1);

        await redis.SayAsync("""SET celery-task-meta-a {"status":"SUCCESS","queue":"mail"}""");

        Assert.Equal(JobStates.Completed, (await celery[Mail].GetAsync("a")).State);
    }

    [RedisFact]
    public async Task AStoredResult_IsShownOnlyInItsQueue_AndUnderThePayloadPermission()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "SADD _kombu.binding.mail mail::mail video::video",
            """SET celery-task-meta-own {"status":"SUCCESS","result":"secret","queue":"mail"}""",
            """SET celery-task-meta-other {"status":"SUCCESS","queue":"video"}""",
            """SET celery-task-meta-plain {"status":"SUCCESS"}""");
        await using var celery = await AddAsync(gateways, redis, "&payloads=granted");
        await celery.System.AsTeamAsync(Mail);

        Assert.True(await GetAsync("own") is { State: JobStates.Completed, Result: null, PayloadsHidden: not null });
        await GuardedFixture.RefusedAsync(ErrorCodes.NotFound, GetAsync("other"));
        await GuardedFixture.RefusedAsync(ErrorCodes.NotFound, GetAsync("plain"));
        Assert.Equal(JobStates.Completed, (await celery[Mail].GetAsync("plain")).State);

        Task<JobView> GetAsync(string id) => celery.System.Actor.GetJobAsync(celery.System.Name, Mail, id);
    }

    private static CeleryApp AppOn(RedisServer redis) => new(
        redis.Port,
        new { result_backend = $"redis://{redis.Address}", result_extended = true, worker_prefetch_multiplier = 1 });

    private static async Task<string> StateAsync(CeleryApp app, string id) =>
        $"{await app.Driver.CallAsync(new { command = "state", id })}";
}
