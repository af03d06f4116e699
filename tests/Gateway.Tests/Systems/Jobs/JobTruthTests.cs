using System.Diagnostics;
using Quorate.Gateway.Backends.Redis.Jobs;
using Quorate.Gateway.Backends.Redis.Jobs.Actions;
using Quorate.Server.Platform.Permissions;
using static Quorate.Contracts.SystemActions;
using static Quorate.Testing.ScriptedJobDriver;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>What a preview states is true now, and a job is where its name and its queue say.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class JobTruthTests(GuardedFixture gateways)
{
    private static readonly SystemActionRequest AllFailed = new() { All = true, State = JobStates.Failed };

    [Theory]
    [InlineData("send-mail", true)]
    [InlineData("step-2", true)]
    [InlineData("Admin::UserMailer#welcome", true)]
    [InlineData("shop.tasks.<lambda>", true)]
    [InlineData("Shop.Jobs+Mail`1[[System.String.Send", true)]
    [InlineData("Reset the password", false)]
    [InlineData("reset:ada@example.org", false)]
    [InlineData("invoice-4711", false)]
    [InlineData("https://example.org", false)]
    [InlineData("重置密码", false)]
    [InlineData("send\n", false)]
    public void Name_IsShownWithoutPayloads_IfItLooksLikeCode(string name, bool isShown) =>
        Assert.Equal(isShown ? name : PayloadPolicies.Placeholder, CodeNames.OrPlaceholder(name));

    [JobLibraryFact(Celery)]
    [Trait("Category", "Slow")]
    public async Task MovedCeleryTask_RetriesInItsNewQueue_AndAnRqJobHasTheNameOfItsFunction()
    {
        await using var redis = await RedisServer.StartAsync();
        string[] driver = [PathOf("moved_task.py"), $"{redis.Port}"];
        await LocalServer.RunAsync(Python, [.. driver, "add"]);
        await using var rq = await AttachAsync(redis, "rq:mail");
        Assert.Equal(["shop.reset", "shop.send"], (await rq.ListAsync(JobStates.Ready)).Items.Select(job => job.Name));

        await rq.System.ActAsync(Replay, "retired", new(To: "celery"));

        using var worker = Process.Start(Python, [.. driver, "work"]);
        try
        {
            await Eventually.HoldsAsync(async () => await redis.SayAsync("EXISTS retried retired") != "0");
            Assert.Equal("celery", await redis.SayAsync("GET retried"));
        }
        finally
        {
            worker.Kill(entireProcessTree: true);
        }
    }

    [RedisFact]
    public async Task MovedOrPublishedJob_NamesItsNewQueue_AndKeepsItsOtherBytes()
    {
        const string Job = """
            {"jid":"1", "class":"W","queue":"@","args":[{"job_class":"A","queue_name":"@","n":1.50}],"retry_queue":"@","é":1e400}
            """;
        const string Message = """{"body":"","headers":{"task":"t"},"properties":{"delivery_tag":"1","delivery_info":{@}}}""";
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SADD queues old mail", "SADD _kombu.binding.celery work::work");
        await redis.ExecuteAsync("RPUSH", "queue:old", Job.Replace("@", "old"), Job.Replace("@", "mail"));
        await using var queue = await AttachAsync(redis, "sidekiq:old");

        await queue.System.ActAsync(Replay, "queue:old", new(To: "queue:mail"));
        await queue.System.ActAsync(Publish, "queue:mail", new(Value: Job.Replace("@", "older")));
        await queue.System.ActAsync(Publish, "work:6", new(Value: Message.Replace("@", "")));

        var stored = (string[])(await redis.ExecuteAsync("LRANGE", "queue:mail", 0, -1))!;
        Assert.Equal(Enumerable.Repeat(Job.Replace("@", "mail"), 3), stored);
        Assert.Equal(
            Message.Replace("@", "\"routing_key\":\"work\",\"exchange\":\"\""), await redis.SayAsync("LPOP work:6"));
    }

    [JobLibraryFact(BullMq6)]
    [Trait("Category", "Slow")]
    public async Task FailedFlow_IsCountedByQueueAndState_AndItsRetryNamesTheChildren()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(BullMq6, redis.Port) { IsBroken = true };
        var ids = await library.CallAsync(new { command = "failingFlow" });
        await library.CallAsync(new { command = "failingFlow" });
        await library.StartWorkerAsync();
        await using var queue = await AttachAsync(redis, "bull:mail");
        await queue.RowAsync(jobs => jobs.Failed == 4);

        var deletion = await queue.PreviewAsync(DeleteJobs, AllFailed);
        Assert.Equal([new("4 jobs", "failed", null), new("2 jobs in bull:sign", "ready", null)], deletion.Changes);
        Assert.Equal("The action deletes 6 jobs, including 4 child jobs.", deletion.Consequences![0]);
        var listed = await queue.PreviewAsync(DeleteJobs, new() { Jobs = [$"{ids[0]}"] });
        Assert.Equal("The action deletes 3 jobs, including 2 child jobs.", listed.Consequences![0]);
        foreach (var request in (SystemActionRequest[])[AllFailed, new() { Jobs = [$"{ids[0]}"] }])
        {
            var retry = (await queue.PreviewAsync(RetryJobs, request)).Consequences!;
            Assert.Contains(
                retry, each => each.StartsWith($"Job {ids[0]}: 2 children have not", StringComparison.Ordinal));
            Assert.Contains($"Job {ids[0]}: First retry its failed children in bull:mail: {ids[1]}.", retry);
        }

        // No Queue object has recorded the version of this queue.
        await library.CallAsync(new { command = "flowFrom", parents = "reports" });
        var reports = new AttachedQueue(gateways.Admin, queue.System, "bull:reports");
        Assert.Equal(2, (await reports.ActAsync(DeleteJobs, new() { All = true, State = JobStates.Blocked }))!.Changed);
    }

    [Fact]
    public void Effects_OnMoreJobsThanAreNamed_BeginWithTheirTotal()
    {
        var findings = new Backends.Redis.Jobs.Actions.JobFindings(maxNamed: 1);
        findings.Add("1", new("") { Note = "Its parent becomes ready." });
        findings.Add("2", new("") { Note = "Its parent becomes ready." });

        Assert.StartsWith("The change of 2 jobs also affects", findings.Effects[0]);
    }

    [RedisFact]
    public async Task FailedChild_IsNamed_OnlyToAReaderOfItsQueue()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "HSET bull:mail:meta version bullmq:6.0.0", "HSET bull:mail:1 name a data 1", "ZADD bull:mail:failed 1 1",
            "SADD bull:mail:1:dependencies bull:sign:7 bull:sign:8", "ZADD bull:sign:failed 1 7");
        await using var queue = await AttachAsync(redis, "bull:mail");
        await queue.System.AsTeamAsync("bull:mail");

        var whole = await queue.PreviewAsync(RetryJobs, AllFailed);
        var limited = await queue.System.Actor.PreviewSystemActionAsync(
            queue.System.Name, RetryJobs, "bull:mail", AllFailed);

        Assert.Equal(["Job 1: First retry its failed children in bull:sign: 7."],
            whole.Consequences!.Except(limited.Consequences!));
        Assert.DoesNotContain("bull:sign", string.Concat(limited.Consequences!));
    }

    [RedisFact]
    public async Task JobThatAWorkerHasTaken_IsNoFinding()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "HSET bull:mail:meta version bullmq:6.0.0", "LPUSH bull:mail:wait 1 2 3", "ZADD bull:mail:completed 1 3");
        await using var attached = await AttachAsync(redis, "bull:mail");
        var system = attached.System.Watch.Attached;
        var queue = system.Get<JobCatalog>().Find("bull:mail")!;
        var script = new JobScript(queue, DeleteJobs, system.Get<JobWriter>());
        var jobs = await script.NextAsync(new(queue.Reader, queue.SetsOf(JobStates.Ready), JobDepth.Brief));

        await redis.SayAsync(
            "RPOPLPUSH bull:mail:wait bull:mail:active", "RPOP bull:mail:wait", "ZADD bull:mail:completed 1 2");
        var outcomes = jobs.Zip(await script.PreviewAsync(jobs)).ToDictionary(
            each => each.First.Id, each => each.Second);

        Assert.All(["1", "2"], id => Assert.Equal((JobFrame.Gone, ""), (outcomes[id].Reason, outcomes[id].Note)));
        Assert.StartsWith("It is also completed", outcomes["3"].Note);
    }

    [RedisFact]
    public async Task Preview_ReadsThePauseTheWorkersAndTheMemory_WithoutAPoll()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "HSET bull:mail:meta version bullmq:6.0.0 paused 1", "HSET bull:mail:1 name a data 1",
            "ZADD bull:mail:failed 1 1",
            "SADD rq:queues rq:queue:mail", "ZADD rq:failed:mail -1 a", "HSET rq:job:a status failed origin mail",
            "SET rq:suspended 1", "RPUSH plain a");
        await using var bull = await AttachAsync(redis, "bull:mail");
        var rq = new AttachedQueue(gateways.Admin, bull.System, "rq:mail");
        Assert.Contains("is paused", await SentencesAsync(bull));
        Assert.Contains("is paused", await SentencesAsync(rq));

        await redis.SayAsync("HDEL bull:mail:meta paused", "DEL rq:suspended");
        Assert.Contains("no workers", await SentencesAsync(bull));
        Assert.Contains("no workers", await SentencesAsync(rq));

        await redis.SayAsync("SADD rq:workers rq:worker:a", "HSET rq:worker:a queues mail");
        Assert.DoesNotContain("no workers", await SentencesAsync(rq));

        await redis.SayAsync("HSET bull:mail:meta version bullmq:7.0.0", "CONFIG SET maxmemory 1");
        Assert.Contains("read-only", await bull.RefusalAsync(RetryJobs, AllFailed));
        Assert.Contains("maxmemory", await rq.RefusalAsync(RetryJobs, AllFailed));
        Assert.Contains(
            "maxmemory",
            await bull.System.PreviewFailsAsync(ErrorCodes.ActionRefused, Publish, "plain", new(Value: "b")));

        static async Task<string> SentencesAsync(AttachedQueue queue) =>
            string.Concat((await queue.PreviewAsync(RetryJobs, AllFailed)).Consequences!);
    }

    [JobLibraryFact(Sidekiq)]
    [Trait("Category", "Slow")]
    public async Task AddedSidekiqJob_OfAnUnknownClass_IsRetried()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(Sidekiq, redis.Port);
        await library.StartWorkerAsync();
        await using var queue = await AttachAsync(redis, "sidekiq:mail");

        await queue.ActAsync(AddJob, new(Value: "[]") { JobName = "NotDeployedYet" });

        await queue.RowAsync(jobs => jobs.Retrying == 1);
    }

    private async Task<AttachedQueue> AttachAsync(RedisServer redis, string name)
    {
        var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?{AttachedQueue.Allow},add-job");
        var queue = new AttachedQueue(gateways.Admin, system, name);
        await queue.RowAsync(_ => true);
        return queue;
    }
}
