using System.IO.Compression;
using System.Text;
using System.Text.Json;
using static Quorate.Testing.ScriptedJobDriver;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Repairs, copies and guards behave like the library's own. Most keys are written directly.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class JobFidelityTests(GuardedFixture gateways)
{
    private const string Allow = ",add-job,delete-key,edit-key,keys";
    private const string SidekiqJob = """{"jid":"1","class":"Send","args":[],"queue":"mail"}""";

    private static readonly SystemActionRequest AllFailed = new() { All = true, State = JobStates.Failed };

    [RedisFact]
    public async Task RetryAll_KeepsTheOrderOfTheFailures_AndAPriorityOnlySinceBullMq69()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", """
            redis.call('HSET', 'bull:mail:meta', 'version', 'bullmq:6.2.0')
            for i = 1, 700 do
                local at = 1.7e12 + math.floor(i / 7)
                redis.call('HSET', 'bull:mail:' .. i, 'name', 'send', 'priority', 3, 'timestamp', 1.7e12, 'finishedOn', at)
                redis.call('ZADD', 'bull:mail:failed', at, i)
            end
            """, 0);
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Failed == 700);
        await queue.ActAsync(SystemActions.RetryJobs, AllFailed);
        Assert.Equal(string.Join('\n', Enumerable.Range(1, 700).Reverse()), await redis.SayAsync("LRANGE bull:mail:wait 0 -1"));

        await redis.SayAsync("HSET bull:mail:meta version bullmq:6.10.0", "DEL bull:mail:wait", "ZADD bull:mail:failed 1.7e12 1");
        await queue.RowAsync(jobs => jobs.Version == "6.10.0");
        await queue.ChangeOneAsync(SystemActions.RetryJobs, "1");
        Assert.Equal("1", await redis.SayAsync("ZCARD bull:mail:prioritized"));
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task AFailedJob_ThatIsAlsoReady_KeepsItsData()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "SADD rq:queues rq:queue:mail", "HSET rq:job:a status failed created_at 1 origin mail", "ZADD rq:failed:mail -1 a",
            "RPUSH rq:queue:mail a",
            "SET bull:mail:id 1", "HSET bull:mail:1 data {}", "ZADD bull:mail:failed 5 1", "RPUSH bull:mail:wait 1");
        await using var rq = await AttachedQueue.AddAsync(gateways, "rq:mail", [redis]);
        foreach (var queue in new[] { rq, new(gateways.Admin, rq.System, "bull:mail") })
        {
            await queue.RowAsync(jobs => jobs.Failed == 1);
            Assert.Contains(
                "also ready", Assert.Single((await queue.PreviewAsync(SystemActions.RetryJobs, AllFailed)).Skipped!).Why);
            await queue.ActAsync(SystemActions.DeleteJobs, AllFailed);
            await queue.RowAsync(jobs => jobs is { Failed: 0, Ready: 1 });
        }

        Assert.Equal("2", await redis.SayAsync("EXISTS rq:job:a bull:mail:1"));
    }

    [RedisFact]
    public async Task AnRqId_ThatAnotherQueueReused_ShowsNothingOfThatJob()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "SADD rq:queues rq:queue:mail rq:queue:pay", "ZADD rq:failed:mail -1 a", "ZADD rq:failed:pay -1 a",
            "HSET rq:job:a status failed created_at 1 origin pay description secret() data secret exc_info secret",
            "XADD rq:results:a * exc_string secret");
        await using var queue = await AttachedQueue.AddAsync(gateways, "rq:mail", [redis]);
        var preview = await queue.PreviewAsync(SystemActions.DeleteJobs, AllFailed);
        object[] reads =
        [
            Assert.Single((await queue.ListAsync(JobStates.Failed)).Items), await queue.GetAsync("a"), await queue.FailuresAsync(),
            Assert.Single(await queue.ExportAsync(AllFailed, preview)),
        ];

        Assert.DoesNotContain("secret", JsonSerializer.Serialize(reads));
        Assert.Empty((await queue.ListAsync(JobStates.Failed, text: "secret")).Items);
        await queue.ActAsync(SystemActions.DeleteJobs, AllFailed, preview);
        Assert.Equal("secret()", (await gateways.Admin.GetJobAsync(queue.System.Name, "rq:pay", "a")).Details["call"]);
    }

    [RedisFact]
    public async Task AnRqQueue_WithOnlyDeferredJobs_IsFoundByName_AndAPreviewNamesIndirectDependents()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "SADD rq:queues rq:queue:mail", "ZADD rq:failed:mail -1 a", "HSET rq:job:a status failed created_at 1 origin mail",
            "ZADD rq:deferred:new -1 b -1 c", "SADD rq:job:a:dependents b", "SADD rq:job:b:dependents c",
            "SADD rq:job::c:dependencies b",
            "HSET rq:job:b status deferred created_at 1 origin new", "HSET rq:job:c status deferred created_at 1 origin new");
        await using var queue = await AttachedQueue.AddAsync(gateways, "rq:mail", [redis]);
        var deferred = new AttachedQueue(gateways.Admin, queue.System, "rq:new");

        var preview = await queue.PreviewAsync(SystemActions.DeleteJobs, AllFailed);

        Assert.Contains(preview.Consequences!, each => each.EndsWith(": b, c.", StringComparison.Ordinal));
        await deferred.ChangeOneAsync(SystemActions.DeleteJobs, "c");
        await deferred.RowAsync(jobs => jobs.Blocked == 1);
        Assert.Equal("0", await redis.SayAsync("EXISTS rq:job::c:dependencies"));
    }

    [RedisFact]
    public async Task AJob_ThatGainsARelativeAfterThePreview_IsNotDeleted()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "SADD rq:queues rq:queue:mail", "ZADD rq:failed:mail -1 1", "HSET rq:job:1 status failed created_at 1 origin mail",
            "HSET bull:mail:meta version bullmq:5.0.0", "ZADD bull:mail:failed 5 1", "HSET bull:mail:1 name a deid d",
            "SET bull:mail:de:d 1");
        await using var rq = await AttachedQueue.AddAsync(gateways, "rq:mail", [redis]);
        var bull = new AttachedQueue(gateways.Admin, rq.System, "bull:mail");
        (AttachedQueue Queue, string Change)[] cases =
            [(rq, "SADD rq:job:1:dependents 2"), (bull, "HSET bull:mail:1 parentKey bull:mail:2"), (bull, "HSET bull:mail:dn:d jid 3")];
        foreach (var (queue, change) in cases)
        {
            var listed = new SystemActionRequest { Jobs = ["1"] };
            var one = await queue.PreviewAsync(SystemActions.DeleteJobs, listed);
            var all = await queue.PreviewAsync(SystemActions.DeleteJobs, AllFailed);
            await redis.SayAsync(change);

            await Assert.ThrowsAsync<Client.QuorateException>(() => queue.ActAsync(SystemActions.DeleteJobs, listed, one));
            await Record.ExceptionAsync(() => queue.ActAsync(SystemActions.DeleteJobs, AllFailed, all));
            Assert.Single((await queue.ListAsync(JobStates.Failed)).Items);
        }
    }

    [RedisFact]
    public async Task ANamedJob_WhoseDataChangedAfterThePreview_IsNotDeleted()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "HSET bull:mail:meta version bullmq:5.0.0", "ZADD bull:mail:failed 5 1", "HSET bull:mail:1 name a data 1");
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        var request = new SystemActionRequest { Jobs = ["1"] };
        var preview = await queue.PreviewAsync(SystemActions.DeleteJobs, request);
        await redis.SayAsync("HSET bull:mail:1 data 2");

        await Assert.ThrowsAsync<Client.QuorateException>(() => queue.ActAsync(SystemActions.DeleteJobs, request, preview));
    }

    [RedisFact]
    public async Task AStream_ThatGainsAGroupAfterThePreview_IsNotDeleted()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("XADD events * a 1");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?allow=keys,delete-key");

        await Assert.ThrowsAsync<Client.QuorateException>(
            () => system.ActAsync(SystemActions.DeleteKey, "events", between: () => redis.SayAsync("XGROUP CREATE events late 0")));

        Assert.Equal("1", await redis.SayAsync("EXISTS events"));
    }

    [RedisFact]
    public async Task APreview_NamesTheExpiryOfTheKeyThatReceivesMessages()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("RPUSH dead a", "RPUSH work b", "EXPIRE work 3600");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?{AttachedQueue.Allow}");
        SystemPreview[] previews =
        [
            await gateways.Admin.PreviewSystemActionAsync(system.Name, SystemActions.Replay, "dead", new(To: "work")),
            await gateways.Admin.PreviewSystemActionAsync(system.Name, SystemActions.Publish, "work", new(Value: "c")),
        ];

        Assert.All(previews, preview => Assert.StartsWith("'work' expires at", preview.Consequences![^1]));
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task TheGuard_RecognizesAnUnconfiguredPrefix_AndStillAcceptsValidJobs()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("RPUSH", "app:mail", CeleryTask("[[],{},{}]"));
        await redis.SayAsync(
            $"RPUSH shop:queue:mail {SidekiqJob}", "SET b:mail:id 1", "HSET b:mail:1 timestamp 1700000000000",
            "RPUSH b:mail:wait 1",
            "SADD r:queues r:queue:mail", "RPUSH r:queue:mail a", "HSET r:job:a created_at 2026-01-01T00:00:00Z",
            "SADD h.queues mail", "RPUSH h.queue:mail a", "HSET h.job:a Method Send CreatedAt 1700000000000",
            "HSET c_unacked tag []", "ZADD c_unacked_index 1 tag",
            "SADD ns:queues mail", "SET ns:stat:processed 1", "SET ns:stat:failed 1",
            "SET user:1:id 7", "RPUSH user:1:wait a", "SADD user:queues a");
        await using var queue = await AttachedQueue.AddAsync(gateways, "", [redis], Allow);
        var system = queue.System;
        (string Key, string Option)[] owned =
            [("app:mail", "celery:app:"), ("shop:queue:mail", "sidekiq:shop"), ("b:mail:1", "bull:b"), ("r:job:a", "rq:r"), ("h.job:a", "hangfire:h.")];
        foreach (var (key, option) in owned)
        {
            Assert.Contains($"jobs={option} ", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Publish, key, new(Value: "{}")));
        }

        Assert.Contains(
            "jobs=celery:c_ ", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.DeleteKey, "c_unacked"));
        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.DeleteKey, "ns:stat:processed");
        await system.ActAsync(SystemActions.Publish, "shop:queue:mail", new(Value: SidekiqJob));
        await system.ActAsync(SystemActions.Publish, "app:mail", new(Value: CeleryTask("[[],{},{}]")));
        await system.ActAsync(SystemActions.Publish, "user:1:wait", new(Value: "x"));
    }

    [RedisFact]
    public async Task SidekiqAndCeleryJobs_AreUnderstood_AndTheirCopiesKeepTheirOptions()
    {
        await using var redis = await RedisServer.StartAsync();
        const string Mail = """[{"job_class":"ActionMailer::MailDeliveryJob","arguments":["UserMailer","welcome"]}]""";
        await redis.SayAsync("SADD queues mail", "SADD _kombu.binding.celery mail::mail");
        await redis.ExecuteAsync("RPUSH", "queue:mail", $$"""
            {"jid":"1","class":"Wrapper","wrapped":"ActionMailer::MailDeliveryJob","args":{{Mail}},"queue":"mail","retry_for":60,"bid":"b",
            "cattr":{"tenant":"acme"},"retry_count":3}
            """);
        await redis.ExecuteAsync("RPUSH", "mail:6", CeleryTask($$"""
            [["{{new string('x', 3000)}}needle"],{},{"chain":[{"task":"notify"},{"task":"ship"}],"errbacks":[{"task":"alarm"}]}]
            """));
        await using var sidekiq = await AttachedQueue.AddAsync(gateways, "sidekiq:mail", [redis], Allow);
        var celery = new AttachedQueue(gateways.Admin, sidekiq.System, "celery:mail");
        await celery.RowAsync(jobs => jobs.Ready == 1);

        Assert.True(await sidekiq.GetAsync("1") is { Name: "UserMailer#welcome", MaxAttempts: null });
        var preview = await sidekiq.PreviewAsync(SystemActions.AddJob, new(Value: Mail) { Jobs = ["1"] });
        await sidekiq.ActAsync(SystemActions.AddJob, new(Value: Mail) { Jobs = ["1"] }, preview);
        var copy = JsonElement.Parse(await redis.SayAsync("LINDEX queue:mail 0"));
        Assert.Equal(
            ["args", "cattr", "class", "created_at", "enqueued_at", "jid", "queue", "retry", "retry_for", "wrapped"],
            copy.EnumerateObject().Select(member => member.Name).Order(StringComparer.Ordinal));
        Assert.Equal("Wrapper", copy.GetProperty("class").GetString());
        Assert.Contains("acme", preview.Changes[^1].After);
        Assert.Contains("These options of the template are not copied: bid.", preview.Consequences!);

        Assert.Single((await celery.ListAsync(JobStates.Ready, text: "needle")).Items);
        var deletion = await celery.PreviewAsync(SystemActions.DeleteJobs, new() { All = true, State = JobStates.Ready });
        Assert.Contains(deletion.Consequences!, each => each.EndsWith("do not run: ship, notify.", StringComparison.Ordinal));
        var request = new SystemActionRequest(Value: "[[],{}]") { Jobs = ["1"] };
        var consequences = string.Join(' ', (await celery.PreviewAsync(SystemActions.AddJob, request)).Consequences!);
        Assert.DoesNotContain("deleted", consequences);
        Assert.Contains("not copied: compression, chain.", consequences);
        await celery.ActAsync(SystemActions.AddJob, request);
        var body = JsonElement.Parse(await redis.SayAsync("LINDEX mail:6 0")).GetProperty("body").GetBytesFromBase64();
        Assert.Equal("""[[],{},{"callbacks":null,"errbacks":[{"task":"alarm"}]}]""", Encoding.UTF8.GetString(body));
        Assert.Matches("""^(?!.*compression).*"timelimit":\[9,5\].*"priority":6""", await redis.SayAsync("LINDEX mail:6 0"));
    }

    [JobLibraryFact(BullMq6)]
    [Trait("Category", "Slow")]
    public async Task ABullMqCopy_HasTheOptionsOfItsTemplate()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(BullMq6, redis.Port);
        var options = new { attempts = 4, backoff = 900, removeOnComplete = 7, priority = 2, delay = 3_600_000 };
        var template = $"{await library.CallAsync(new { command = "withOptions", label = "a", options })}";
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis], Allow);
        await queue.RowAsync(jobs => jobs.Delayed == 1);
        Assert.Contains("backoff", (await queue.GetAsync(template)).Details["options"]);

        await queue.ActAsync(SystemActions.AddJob, new(Value: "{}") { Jobs = [template] });

        var copy = await library.CallAsync(
            new { command = "options", id = await redis.SayAsync("ZRANGE bull:mail:prioritized 0 0") });
        Assert.Equal("4 900 7", $"{copy.GetProperty("attempts")} {copy.GetProperty("backoff").GetProperty("delay")} {copy.GetProperty("removeOnComplete")}");
    }

    private static string CeleryTask(string body)
    {
        using var compressed = new MemoryStream();
        using (var zlib = new ZLibStream(compressed, CompressionLevel.Fastest))
        {
            zlib.Write(Encoding.UTF8.GetBytes(body));
        }

        return JsonSerializer.Serialize(new
        {
            body = compressed.ToArray(),
            headers = new { id = "1", task = "send", compression = "application/x-gzip", timelimit = new[] { 9, 5 } },
            properties = new { delivery_tag = "t", priority = 6, body_encoding = "base64", delivery_info = new { exchange = "", routing_key = "mail" } },
        });
    }
}
