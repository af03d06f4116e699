using Quorate.Client;
using Quorate.Gateway.Backends.Redis.Jobs;
using Quorate.Gateway.Backends.Redis.Jobs.Rq;
using Quorate.Server.Platform.Hosting;
using static Quorate.Testing.ScriptedJobDriver;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>A preview is a contract: it counts every job, names who is affected, and its action changes no other job.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class JobPreviewTests(GuardedFixture gateways)
{
    private static readonly SystemActionRequest AllReady = new() { All = true, State = JobStates.Ready };
    private static readonly SystemActionRequest AllDelayed = new() { All = true, State = JobStates.Delayed };
    private static readonly SystemActionRequest AllFailed = new() { All = true, State = JobStates.Failed };

    [JobLibraryFact(BullMq6)]
    [Trait("Category", "Slow")]
    public async Task AParent_ThatBecomesReadyAfterThePreview_IsNotDeleted()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(BullMq6, redis.Port) { IsHolding = true };
        var child = (await library.CallAsync(new { command = "flow", label = "hold", error = "" })).ToString();
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Blocked == 1);
        var blocked = await queue.PreviewAsync(SystemActions.DeleteJobs, new() { All = true, State = JobStates.Blocked });
        Assert.Equal([new("1 job", "blocked", null), new("1 job in bull:mail", "ready", null)], blocked.Changes);
        var orphaning = await queue.PreviewAsync(SystemActions.DeleteJobs, AllReady);
        Assert.Contains(orphaning.Consequences!, each => each.StartsWith($"Job {child}: Its parent", StringComparison.Ordinal));

        await library.StartWorkerAsync();
        await queue.AgreeAsync(library, counts => counts.Active == 1);
        blocked = await queue.PreviewAsync(SystemActions.DeleteJobs, new() { All = true, State = JobStates.Blocked });
        Assert.Contains("running a child", Assert.Single(blocked.Skipped!).Why);
        await library.CallAsync(new { command = "pause" });
        await library.AddAsync("ready");
        var preview = await queue.PreviewAsync(SystemActions.DeleteJobs, AllReady);
        library.IsHolding = false;
        await queue.AgreeAsync(library, counts => counts.Ready == 2);
        Assert.Equal(1, (await queue.ActAsync(SystemActions.DeleteJobs, AllReady, preview))!.Changed);
        await library.CallAsync(new { command = "resume" });
        await Eventually.HoldsAsync(() => library.Runs is ["hold|", "parent of hold|"]);
    }

    [JobLibraryFact(Bull)]
    [Trait("Category", "Slow")]
    public Task Bull_KeepsTheNextRunOfASchedule() => KeepsScheduleAsync(Bull);

    [JobLibraryFact(BullMq5)]
    [Trait("Category", "Slow")]
    public Task BullMq_KeepsTheNextRunOfASchedule() => KeepsScheduleAsync(BullMq5);

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task AnotherGateway_ProvesThePreviewedJobs_OrRefuses()
    {
        await using var redis = await RedisServer.StartAsync();
        await SidekiqData.PushAsync(redis, 1, 300, "i % 100 == 0");
        await using var queue = await AttachedQueue.AddAsync(gateways, "sidekiq:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Ready == 300);
        var other = gateways.At(gateways.Strict, gateways.Plain.Token!);
        await gateways.Strict.Cluster.ReadAsync(state => state.AppliedIndex, default);
        await gateways.Time.UntilAsync(
            async () => (await other.ListSystemsAsync()).Items.Any(each => each.Name == queue.System.Name));
        await gateways.Time.UntilAsync(
            async () => (await other.ListSystemRowsAsync<SystemQueue>(queue.System.Name)).Items.Count > 0);
        Task<SystemPreview> ActAsync(SystemActionRequest request, SystemPreview preview) => other.ActOnSystemAsync(
            queue.System.Name, SystemActions.DeleteJobs, "sidekiq:mail", request with { Preview = preview.Id }, "a test");

        // The id of a small selection names its jobs, so some of them may leave. The stamps of a large one were evicted.
        var junk = AllReady with { Text = "junk" };
        var few = await queue.PreviewAsync(SystemActions.DeleteJobs, junk);
        var many = await queue.PreviewAsync(SystemActions.DeleteJobs, AllReady);
        await EvictAsync();
        await redis.SayAsync("LPOP queue:mail");
        await SidekiqData.PushAsync(redis, 301, 310, "true");
        await GuardedFixture.RefusedAsync(ErrorCodes.ActionRefused, ActAsync(AllReady, many));
        await GuardedFixture.RefusedAsync(ErrorCodes.ActionRefused, ActAsync(AllReady, few));
        await ActAsync(junk, few);
        await queue.RowAsync(jobs => jobs.Ready == 307);

        many = await queue.PreviewAsync(SystemActions.DeleteJobs, AllReady);
        await EvictAsync();
        await SidekiqData.PushAsync(redis, 311, 315, "true");
        await ActAsync(AllReady, many);
        await queue.RowAsync(jobs => jobs.Ready == 5);
        Assert.Equal(["j311", "j312", "j313", "j314", "j315"], (await queue.ListAsync(JobStates.Ready)).Items.Select(job => job.Id));

        // With the shared stamps, jobs of a large selection may leave too.
        await SidekiqData.PushAsync(redis, 316, 500, "true");
        many = await queue.PreviewAsync(SystemActions.DeleteJobs, AllReady);
        await redis.SayAsync("LPOP queue:mail");
        await SidekiqData.PushAsync(redis, 501, 502, "true");
        await ActAsync(AllReady, many);
        await queue.RowAsync(jobs => jobs.Ready == 2);

        async Task EvictAsync()
        {
            var records = new SharedRecords<byte[]>(RecordBudget.JobPreviews);
            foreach (var name in records.Read(gateways.Plain.Cluster).Keys)
            {
                await records.TryPutAsync(gateways.Plain.Cluster, name, null, expected: -1, default);
            }
        }
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task ALongCount_ReportsItsProgress_AndCannotBeExecutedUntilItIsComplete()
    {
        await using var redis = await RedisServer.StartAsync();
        await SidekiqData.PushAsync(redis, 1, 20_000, "i <= 10000");
        await using var queue = await AttachedQueue.AddAsync(gateways, "sidekiq:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Ready == 20_000);
        var request = AllReady with { Text = "junk" };
        await redis.SayAsync("CLIENT PAUSE 600000 WRITE");
        var partial = await queue.PreviewAsync(SystemActions.DeleteJobs, request with { ReportsCount = true });
        await redis.SayAsync("CLIENT UNPAUSE");
        Assert.True(partial is { Id: "", Changes: [], Count.IsComplete: false });
        await GuardedFixture.RefusedAsync(ErrorCodes.ActionRefused, queue.ActAsync(SystemActions.DeleteJobs, request, partial));

        var preview = await queue.PreviewAsync(SystemActions.DeleteJobs, request);
        Assert.Equal(new(10_000, 0, 20_000, 20_000, true), preview.Count);
        Assert.Equal("10,000 jobs", Assert.Single(preview.Changes).Subject);
        await SidekiqData.PushAsync(redis, 20_001, 20_005, "true");
        var exported = await queue.ExportAsync(request, preview);
        Assert.Equal(Enumerable.Range(1, 10_000).Select(number => $"j{number}").Reverse(), exported.Select(job => job.Id));
        Assert.Equal(await redis.SayAsync("LINDEX queue:mail -1"), exported[^1].Entry);
    }

    [RedisFact]
    public async Task WherePayloadsAreHidden_TheIdShowsNoDigestOfAJob_AndStillNamesTheJobs()
    {
        await using var redis = await RedisServer.StartAsync();
        await SidekiqData.PushAsync(redis, 1, 3, "true");
        await using var queue = await AttachedQueue.AddAsync(gateways, "sidekiq:mail", [redis], "&payloads=granted");
        await queue.RowAsync(jobs => jobs.Ready == 3);
        var preview = await queue.PreviewAsync(SystemActions.DeleteJobs, AllReady);
        Assert.Matches("^[0-9a-f]{24}-[-_0-9A-Za-z]+$", preview.Id);
        await SidekiqData.PushAsync(redis, 4, 4, "true");
        Assert.Equal(["j3", "j2", "j1"], (await queue.ExportAsync(AllReady, preview)).Select(job => job.Id));
        Assert.Equal(3, (await queue.ActAsync(SystemActions.DeleteJobs, AllReady, preview))!.Changed);
    }

    [RedisFact]
    public async Task MalformedSidekiqJobs_AreCounted_Shown_AndDeleted()
    {
        await using var redis = await RedisServer.StartAsync();
        await SidekiqData.PushAsync(redis, 1, 1, "false");
        await redis.ExecuteAsync(
            "ZADD", "dead", 1, """{"class":"Job","args":[1],"queue":"default","error_class":"E","error_message":"m"}""", 2, "not json");
        await redis.SayAsync("SADD queues default");
        await redis.ExecuteAsync("LPUSH", ["queue:default", .. Enumerable.Repeat("junk", 40)]);
        await using var queue = await AttachedQueue.AddAsync(gateways, "sidekiq:default", [redis]);
        await queue.RowAsync(jobs => jobs is { Failed: 2, Ready: 40 });
        var jobs = (await queue.ListAsync(JobStates.Failed)).Items;
        Assert.Equal(["The entry is not a valid Sidekiq job.", "E: m"], jobs.Select(job => job.Error));
        Assert.All(jobs, job => Assert.Equal([SystemActions.DeleteJobs], job.Actions));
        Assert.Equal(2, (await queue.PreviewAsync(SystemActions.RetryJobs, AllFailed)).Count!.Skipped);

        await queue.ChangeOneAsync(SystemActions.DeleteJobs, jobs[1].Id);
        Assert.Equal(1, (await queue.ActAsync(SystemActions.DeleteJobs, AllFailed))!.Changed);
        Assert.Equal(40, (await queue.ActAsync(SystemActions.DeleteJobs, AllReady))!.Changed);
        Assert.Equal("0", await redis.SayAsync("EXISTS dead queue:default"));
    }

    [RedisFact]
    public async Task AnEntry_WhoseKeyIsNoJob_IsDeletedWithoutThatKey()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("HSET bull:mail:meta version bullmq:6.0.0", "ZADD bull:mail:failed 5 wait", "LPUSH bull:mail:wait 1");
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Failed == 1);
        Assert.Equal(1, (await queue.ActAsync(SystemActions.DeleteJobs, AllFailed))!.Changed);
        await queue.RowAsync(jobs => jobs is { Failed: 0, Ready: 1 });
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Hangfire_RunNow_DoesNotGuessTheQueue_WhenOnlyTheDefaultQueueExists()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new HangfireDriver(redis);
        var urgent = library.ScheduleUrgent("urgent");
        await library.StartWorkerAsync();
        await using var queue = await AttachedQueue.AddAsync(gateways, "hangfire:default", [redis]);
        await queue.RowAsync(jobs => jobs.Delayed == 1);
        await queue.ChangeOneAsync(SystemActions.RunJobs, urgent);
        await queue.System.RowAsync<SystemQueue>("hangfire:urgent", row => row.Jobs?.Ready == 1);
        Assert.Empty(library.Runs);
    }

    [ServerTheory("python3")]
    [InlineData("raise ExceptionGroup('tasks', [caught(KeyError('a'))])", "ExceptionGroup: KeyError: 'a'")]
    [InlineData("asyncio.run(group(TimeoutError()))", "ExceptionGroup: TimeoutError")]
    [InlineData(
        "raise ExceptionGroup('outer', [OSError('x\\ny'), ExceptionGroup('inner', [caught(KeyError('a')), KeyError('a')])]) from KeyError()",
        "ExceptionGroup: KeyError: 'a'; OSError: x")]
    [InlineData("raise OSError('last') from caught(ExceptionGroup('tasks', [KeyError('a')]))", "OSError: last")]
    public async Task AnRqError_NamesTheExceptionsOfAGroup(string statement, string expected)
    {
        var program = $"""
            import asyncio, traceback
            def caught(error):
                try: raise error
                except Exception as raised: return raised
            async def fail(error): raise error
            async def group(error):
                async with asyncio.TaskGroup() as tasks: tasks.create_task(fail(error))
            try: {statement}
            except Exception: print('.\n' + traceback.format_exc())
            """;
        Assert.Equal(expected, RqJob.ErrorOf((await LocalServer.RunAsync("python3", "-c", program))[2..]));
    }

    private async Task KeepsScheduleAsync(string package)
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(package, redis.Port);
        await library.AddVariantAsync(JobDriver.Schedule, "nightly", "");
        await library.AddAsync("once", isDelayed: true);
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Delayed == 2);
        var running = await queue.PreviewAsync(SystemActions.RunJobs, AllDelayed);
        Assert.Single(running.Consequences!, each => each.Contains("is the next run of", StringComparison.Ordinal));

        var preview = await queue.PreviewAsync(SystemActions.DeleteJobs, AllDelayed);
        Assert.Equal("1 job", Assert.Single(preview.Changes).Subject);
        Assert.Matches("would end '.*nightly", Assert.Single(preview.Skipped!).Why);
        Assert.True(await queue.ActAsync(SystemActions.DeleteJobs, AllDelayed, preview) is { Changed: 1, Skipped: 1 });
        Assert.StartsWith("repeat:", Assert.Single((await queue.ListAsync(JobStates.Delayed)).Items).Id);
    }
}
