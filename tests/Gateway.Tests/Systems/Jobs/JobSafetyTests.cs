using System.Text;
using Quorate.Client;
using Quorate.Gateway.Backends.Redis.Jobs;
using Quorate.Gateway.Backends.Redis.Jobs.Sidekiq;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Layouts that no installed library writes, missing permissions, and invalid requests. The keys are written directly.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class JobSafetyTests(GuardedFixture gateways)
{
    private static readonly string[] FailedJob =
        ["HSET bull:mail:meta version bullmq:6.0.0", "SET bull:mail:id 1", "HSET bull:mail:1 name send data {} failedReason boom", "ZADD bull:mail:failed 5 1"];

    private static readonly SystemActionRequest First = new() { Jobs = ["1"] };

    [RedisFact]
    public async Task AnUnknownVersionOrLayout_IsReadOnly_WithTheReason()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync([.. FailedJob, "HSET bull:mail:meta version bullmq:7.0.0"]);
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        Assert.Empty((await queue.RowAsync(jobs => jobs is { Failed: 1, Version: "7.0.0" })).Jobs!.Actions);
        Assert.Empty(Assert.Single((await queue.ListAsync(JobStates.Failed)).Items).Actions);
        Assert.Contains("version 7.0.0", await queue.RefusalAsync(SystemActions.RetryJobs, First));

        await redis.SayAsync("HSET bull:mail:meta opts.maxLenEvents 10", "HDEL bull:mail:meta version");
        await queue.RowAsync(jobs => jobs.ReadOnlyReason?.Contains("older than version 5") == true);

        await redis.SayAsync("HSET bull:mail:meta version bullmq:6.0.0", "SET bull:mail:delayed text");
        await queue.RowAsync(jobs => jobs.Delayed is null && jobs.ReadOnlyReason?.Contains("bull:mail:delayed") == true);
    }

    [RedisFact]
    public async Task ATransition_ThatCannotFinish_ChangesNothing()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync([.. FailedJob, "SET bull:mail:marker text"]);
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Failed == 1);
        Assert.Contains("unexpected type", await queue.RefusalAsync(SystemActions.RetryJobs, First));
        var bulk = (await queue.ActAsync(SystemActions.RetryJobs, new() { All = true, State = JobStates.Failed }))!;
        Assert.Equal((0L, 1L), (bulk.Changed, Assert.Single(bulk.SkipReasons).Value));

        await redis.SayAsync("DEL bull:mail:marker", "ACL SETUSER quorate -xadd");
        Assert.Contains("XADD", await queue.RefusalAsync(SystemActions.RetryJobs, First, ErrorCodes.SystemUnavailable));
        Assert.Equal(("5", "boom"), (await redis.SayAsync("ZSCORE bull:mail:failed 1"), await redis.SayAsync("HGET bull:mail:1 failedReason")));
    }

    [RedisFact]
    public async Task TheMonitorRules_AreEnoughToReadJobs_InAnyDatabase()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync([.. FailedJob, "SWAPDB 0 3"]);
        await using var system = await Fronted.AddAsync(gateways, $"redis://{await redis.GrantAsync(DocumentedPermissions.Systems, "Monitor")}/3");
        var row = await system.RowAsync<SystemQueue>("bull:mail", each => each.Jobs?.Failed == 1);
        Assert.Null(row.Jobs!.Workers);
        Assert.Equal([SystemCaveats.WorkersUnknown], row.Caveats);
        await system.UntilAsync(view => view.Freshness == SystemFreshness.Live);
        Assert.Equal("boom", (await gateways.Admin.GetJobAsync(system.Name, "bull:mail", "1")).Error);
        await system.PreviewFailsAsync(ErrorCodes.ActionNotAllowed, SystemActions.RetryJobs, "bull:mail", First);
    }

    [RedisFact]
    public async Task ReleaseLock_RefusesCountersAndJobData_AndWarnsAboutAJobLock()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync([.. FailedJob, "SET bull:mail:1:lock token PX 600000", "SET lock:orders:fence 1", "SET lock:tickets 17", "SET lock:orders 1"]);
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis], "&locks=bull:,lock:");
        var system = queue.System;
        Assert.DoesNotContain(await system.RowsAsync<SystemLock>(rows => rows.Any(row => row.Name == "bull:mail:1:lock")), row => row.Name == "bull:mail:id");
        Assert.Contains("not a lock", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.ReleaseLock, "bull:mail:id"));
        Assert.Contains("counter", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.ReleaseLock, "lock:orders:fence"));
        Assert.Contains("counter", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.ReleaseLock, "lock:tickets"));
        await system.ActAsync(SystemActions.ReleaseLock, "lock:orders");
        var preview = await gateways.Admin.PreviewSystemActionAsync(system.Name, SystemActions.ReleaseLock, "bull:mail:1:lock", new());
        Assert.Contains("twice", Assert.Single(preview.Consequences!));
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task TheGuard_KnowsQueuesBeforeAPoll_AndLeavesSimilarNamesAlone()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SADD queues orders", "RPUSH queue:orders {}", "HSET user:1:meta version 3", "RPUSH user:1:wait a", "ZADD schedule 1 lunch");
        await using var queue = await AttachedQueue.AddAsync(gateways, "", [redis]);
        Assert.All(await queue.System.RowsAsync<SystemQueue>(rows => rows.Count == 2), row => Assert.Null(row.Jobs));
        await queue.System.ActAsync(SystemActions.Publish, "queue:orders", new(Value: "x"));
        await queue.System.ActAsync(SystemActions.Publish, "user:1:wait", new(Value: "x"));

        await redis.SayAsync("HSET app:new:meta version bullmq:5.1.0", "RPUSH app:new:wait 1", "SADD _kombu.binding.video video\x06\x16\x06\x16video");
        foreach (var key in new[] { "app:new:wait", "video" })
        {
            Assert.Contains("belongs to", await queue.System.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Publish, key, new(Value: "x")));
        }

        // Each action starts a poll, so the previews that follow it run while that poll is in flight.
        for (var i = 0; i < 30; i++)
        {
            await queue.System.ActAsync(SystemActions.Publish, "queue:orders", new(Value: "x"), between: async () =>
            {
                await redis.ExecuteAsync("HSET", $"app:q{i}:meta", "version", "bullmq:5.1.0");
                await redis.ExecuteAsync("RPUSH", $"app:q{i}:wait", "1");
            });
            var error = await queue.System.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Publish, $"app:q{i}:wait", new(Value: "x"));
            Assert.Contains("belongs to", error);
        }
    }

    [RedisFact]
    public async Task DataWrites_AreRefusedForLibraryKeys_EvenBeforeAPoll()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?allow=set,delete");
        await redis.SayAsync([.. FailedJob, "SADD rq:queues rq:queue:mail"]);
        var value = new SetSystemValueRequest(System.Text.Json.JsonSerializer.SerializeToElement(0));
        await GuardedFixture.RefusedAsync(ErrorCodes.ActionRefused, gateways.Admin.SetSystemValueAsync(system.Name, "bull:mail:id", value));
        await GuardedFixture.RefusedAsync(ErrorCodes.ActionRefused, gateways.Admin.SetSystemValueAsync(system.Name, "rq:suspended", value));
        await GuardedFixture.RefusedAsync(ErrorCodes.ActionRefused, gateways.Admin.DeleteSystemValueAsync(system.Name, "bull:mail:id"));
        await gateways.Admin.SetSystemValueAsync(system.Name, "bull:market", value);
        Assert.Equal("1", await redis.SayAsync("GET bull:mail:id"));
    }

    [RedisFact]
    public async Task Publishing_IsRefusedForLibraryChannels_ButNotForChannelsNamedLikeTheirKeys()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            [.. FailedJob, "SADD _kombu.binding.news \x06\x16\x06\u0016bcast.1", "SADD _kombu.binding.celery celery\x06\x16\x06\u0016celery"]);
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?allow=pubsub");
        await system.RowAsync<SystemQueue>("celery:bcast.1", _ => true);
        await redis.SayAsync("SET bull:video:id 1", "SADD rq:queues rq:queue:mail", "SADD {hangfire}:queues default");
        var message = new PublishToChannelRequest(System.Text.Json.JsonSerializer.SerializeToElement("x"));

        string[] owned =
        [
            "bull:video:progress", "rq:pubsub:worker-1", "{hangfire}:JobFetchChannel", "/0.celery.pidbox", "/3.celeryev/task.sent", "/0.news",
            "celery-task-meta-7",
        ];
        foreach (var channel in owned)
        {
            await GuardedFixture.RefusedAsync(ErrorCodes.ActionRefused, gateways.Admin.PublishToChannelAsync(system.Name, channel, message));
        }

        foreach (var channel in new[] { "news", "celery", "bull:mail:updates", "/0.other" })
        {
            Assert.Equal(0, (await gateways.Admin.PublishToChannelAsync(system.Name, channel, message)).Receivers);
        }
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Sidekiq_CountsALargeSharedSetByQueue_UnderACustomPrefix()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", """
            for i = 1, 3000 do
                redis.call('ZADD', 'shop:retry', 4e9, cjson.encode({
                    jid = 'j' .. i, class = 'Send', args = {i}, queue = i % 3 == 0 and 'mail' or 'video',
                    retry_count = 2, error_class = 'E', error_message = 'm'}))
            end
            """, 0);
        await using var queue = await AttachedQueue.AddAsync(gateways, "shop:sidekiq:mail", [redis], "&jobs=sidekiq:shop");
        await queue.RowAsync(jobs => jobs is { Retrying: 1000, Ready: 0, Active: 0, IsPaused: null });
        Assert.Contains("no such job", await queue.RefusalAsync(SystemActions.RetryJobs, new() { Jobs = ["j1"] }));
        Assert.Equal(1000, (await queue.ActAsync(SystemActions.RetryJobs, new() { All = true, State = JobStates.Retrying }))!.Changed);
        await queue.RowAsync(jobs => jobs is { Retrying: 0, Ready: 1000 });
        Assert.Equal("2000", await redis.SayAsync("ZCARD shop:retry"));
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task HangfireHistories_DoNotUseUpTheTrackedKeys_AndALongOneStillNamesTheQueue()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", """
            for i = 1, 10500 do redis.call('RPUSH', '{hangfire}:job:' .. i .. ':history', '{"State":"Enqueued","Queue":"mail"}') end
            for i = 1, 10 do redis.call('RPUSH', '{hangfire}:job:1:history', '{"State":"Processing"}') end
            """, 0);
        await redis.SayAsync(
            "SADD {hangfire}:queues mail", "HSET {hangfire}:job:1 Type Mail Method Send State Failed", "HSET {hangfire}:job:1:state State Failed",
            "ZADD {hangfire}:failed 5 1", "RPUSH orders a");
        await using var queue = await AttachedQueue.AddAsync(gateways, "hangfire:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Failed == 1);
        await queue.System.RowsAsync<SystemQueue>(rows => rows.Select(row => row.Name).Order().SequenceEqual(["hangfire:mail", "orders"]));
        await queue.System.UntilAsync(view => view.Freshness == SystemFreshness.Live);
    }

    [RedisFact]
    public async Task ABulkDeletion_OfCeleryTasks_LeavesLaterTasks()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("SADD", "_kombu.binding.celery", "celery\u0006\u0016\u0006\u0016celery");
        await redis.ExecuteAsync("LPUSH", "celery", """{"headers":{"id":"1","task":"send"}}""");
        await using var queue = await AttachedQueue.AddAsync(gateways, "celery:celery", [redis]);
        await queue.RowAsync(jobs => jobs.Ready == 1);
        var request = new SystemActionRequest { All = true, State = JobStates.Ready };
        var preview = await queue.PreviewAsync(SystemActions.DeleteJobs, request);
        await redis.ExecuteAsync("LPUSH", "celery", """{"headers":{"id":"2","task":"send"}}""");
        Assert.Equal(1, (await queue.ActAsync(SystemActions.DeleteJobs, request, preview))!.Changed);
        Assert.Equal("2", Assert.Single((await queue.ListAsync(JobStates.Ready)).Items).Id);
    }

    [RedisFact]
    public async Task TheGuard_KnowsASidekiqQueue_ThatHasOnlyScheduledJobs()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("ZADD", "schedule", "4000000000", """{"jid":"1","class":"Send","args":[],"queue":"mail"}""");
        await redis.SayAsync("RPUSH other x");
        await using var queue = await AttachedQueue.AddAsync(gateways, "sidekiq:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Delayed == 1);
        Assert.Contains("belongs to", await queue.System.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Replay, "other", new(To: "queue:mail")));
    }

    [RedisFact]
    public async Task AnObliteratedQueue_ReturnsWithoutAScan()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(FailedJob);
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Failed == 1);
        await redis.SayAsync("FLUSHDB");
        await queue.System.RowsAsync<SystemQueue>(rows => rows.Count == 0);
        await redis.SayAsync(["ACL SETUSER quorate -scan", .. FailedJob]);
        await queue.RowAsync(jobs => jobs.Failed == 1);
    }

    [RedisFact]
    public async Task InvalidRequests_NameTheirField()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(FailedJob);
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Failed == 1);
        var wave = new SystemActionRequest { All = true, State = JobStates.Failed, FailedSince = DateTime.UnixEpoch };
        (string Action, SystemActionRequest Request, string Field)[] cases =
        [
            (SystemActions.DeleteJobs, new(), "jobs"), (SystemActions.DeleteJobs, First with { All = true }, "jobs"),
            (SystemActions.DeleteJobs, new() { Jobs = [] }, "jobs"), (SystemActions.DeleteJobs, new() { All = true }, "state"),
            (SystemActions.DeleteJobs, new() { All = true, State = JobStates.Reserved }, "state"),
            (SystemActions.DeleteJobs, new(Count: 1) { All = true, State = JobStates.Failed }, "count"),
            (SystemActions.RetryJobs, new() { ErrorGroup = "boom" }, "errorGroup"), (SystemActions.PauseQueue, First, "jobs"),
            (SystemActions.Replay, First with { To = "other" }, "jobs"),
            (SystemActions.RetryJobs, First with { FailedSince = wave.FailedSince }, "failedSince"),
            (SystemActions.DeleteJobs, wave with { State = JobStates.Completed }, "failedSince"),
            (SystemActions.Replay, new(To: "other", Partition: 1), "partition"), (SystemActions.Replay, new(To: "other", Key: "k"), "key"),
        ];
        foreach (var (action, request, field) in cases)
        {
            Assert.StartsWith($"'{field}'", await queue.RefusalAsync(action, request, ErrorCodes.InvalidArgument));
        }

        Assert.Equal(ErrorCodes.InvalidArgument, (await Assert.ThrowsAsync<QuorateException>(() => queue.ListAsync(JobStates.Failed, cursor: "x"))).Code);
        Assert.Equal(ErrorCodes.NotFound, (await Assert.ThrowsAsync<QuorateException>(() => queue.GetAsync("meta"))).Code);
    }

    [Theory]
    [InlineData("1700000000.5", "1800000000.000")]
    [InlineData("1700000000500", "1800000000000")]
    public void ASidekiqRetry_KeepsTheBytesOfItsArguments_AndTheUnitOfItsTimes(string created, string enqueued)
    {
        var job = $$"""{"args":[12345678901234567890123,1.10,"\u00e9",{},[]],"created_at":{{created}},"retry_count":3""";
        var entry = new JobEntry(new(JobStates.Failed, "dead", JobSetKind.SortedSet), Encoding.UTF8.GetBytes(job + ""","enqueued_at":1}"""));
        var text = Encoding.UTF8.GetString(SidekiqJob.Enqueued(entry, DateTimeOffset.FromUnixTimeSeconds(1_800_000_000)));
        Assert.Equal($$"""{{job[..^1]}}2,"enqueued_at":{{enqueued}}}""", text);
    }
}
