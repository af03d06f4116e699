using static Quorate.Testing.ScriptedJobDriver;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>One scenario for all job libraries. The real library creates the jobs, reports the expected counts, and runs the jobs after each action.</summary>
[Collection(GuardedFixture.Jobs)]
[Trait("Category", "Slow")]
public sealed class JobConformanceTests(GuardedFixture gateways)
{
    /// <summary>Part of each label, to show that a job keeps its data.</summary>
    private const string Mark = " żółw \"漢\"";

    [JobLibraryFact(BullMq5)]
    [Trait("Category", "Smoke")]
    public Task BullMq5_Conforms() => StandaloneAsync(RedisServer.Program, redis => new ScriptedJobDriver(BullMq5, redis.Port), "bull:mail", "bull:mail:wait");

    [JobLibraryFact(BullMq6)]
    public Task BullMq6_WithAnyPrefix_Conforms() =>
        StandaloneAsync(RedisServer.Program, redis => new ScriptedJobDriver(BullMq6, redis.Port, "shop:jobs"), "shop:jobs:mail", "shop:jobs:mail:wait");

    [JobLibraryFact(Bull)]
    public Task Bull_Conforms() => StandaloneAsync(RedisServer.Program, redis => new ScriptedJobDriver(Bull, redis.Port), "bull:mail", "bull:mail:wait");

    [JobLibraryFact(Sidekiq)]
    public Task Sidekiq_Conforms() => StandaloneAsync(RedisServer.Program, redis => new ScriptedJobDriver(Sidekiq, redis.Port), "sidekiq:mail", "queue:mail");

    [JobLibraryFact(Celery)]
    public Task Celery_Conforms() => StandaloneAsync(RedisServer.Program, redis => new ScriptedJobDriver(Celery, redis.Port), "celery:mail", "mail");

    [JobLibraryFact(Rq)]
    public Task Rq_Conforms() => StandaloneAsync(RedisServer.Program, redis => new ScriptedJobDriver(Rq, redis.Port), "rq:mail", "rq:queue:mail");

    [RedisFact]
    public Task Hangfire_Conforms() => StandaloneAsync(RedisServer.Program, redis => new HangfireDriver(redis), "hangfire:default", "{hangfire}:queue:default");

    [JobLibraryFact(BullMq6, RedisServer.Valkey)]
    public Task BullMq6_OnValkey_Conforms() =>
        StandaloneAsync(RedisServer.Valkey, redis => new ScriptedJobDriver(BullMq6, redis.Port), "bull:mail", "bull:mail:wait");

    [JobLibraryFact(BullMq5)]
    public Task BullMq5_InACluster_Conforms() => ClusterAsync(redis => new ScriptedJobDriver(BullMq5, redis.Port, "{a}"), "{a}:mail", "{a}:mail:wait");

    [RedisFact]
    public Task Hangfire_InACluster_WithACustomPrefix_Conforms() =>
        ClusterAsync(redis => new HangfireDriver(redis, "{b}:"), "{b}:hangfire:default", "{b}:queue:default", "&jobs=hangfire:%7Bb%7D:");

    private static async Task BrowseAsync(AttachedQueue queue, Dictionary<string, string> ids)
    {
        var first = await queue.ListAsync(JobStates.Ready, limit: 2);
        var rest = await queue.ListAsync(JobStates.Ready, cursor: first.NextCursor);
        Assert.Equal((2, null), (first.Items.Count, rest.NextCursor));
        Assert.Equal([ids["r1"], ids["r2"], ids["r3"]], first.Items.Concat(rest.Items).Select(job => job.Id).Where(id => id != ids["d1"] && id != ids["d2"]));
        Assert.Equal(ids["r2"], Assert.Single((await queue.ListAsync(JobStates.Ready, text: "R2 ŻÓŁW")).Items).Id);
        var job = await queue.GetAsync(ids["r2"]);
        Assert.Equal(JobStates.Ready, job.State);
        Assert.Contains("r2 ", job.Encoding == "base64" ? System.Text.Encoding.UTF8.GetString(job.Arguments.GetBytesFromBase64()) : job.Arguments.GetRawText());
    }

    /// <returns>The group of the error "alpha".</returns>
    private static async Task<string> BrowseFailuresAsync(AttachedQueue queue, Dictionary<string, string> ids)
    {
        var groups = (await queue.FailuresAsync()).Groups;
        Assert.Equal([(3, "alpha"), (2, "beta")], groups.Select(group => ((int)group.Count, group.Error.Split(' ')[^1])));
        Assert.Equal(
            new[] { ids["b1"], ids["b2"] }.Order(), (await queue.ListAsync(JobStates.Failed, errorGroup: groups[1].Id)).Items.Select(job => job.Id).Order());
        var failed = await queue.GetAsync(ids["b1"]);
        Assert.Equal((JobStates.Failed, groups[1].Id), (failed.State, failed.ErrorGroup));
        Assert.Matches("driver|HangfireJobs", failed.StackTrace);
        Assert.True(failed.Attempts is null or 1 && failed.FinishedAt is not null, $"{failed}");
        Assert.InRange((await queue.GetAsync(ids["d1"])).RunAt!.Value - DateTimeOffset.UtcNow, TimeSpan.FromMinutes(40), TimeSpan.FromMinutes(61));
        return groups[0].Id;
    }

    /// <summary>The failures that a poll counts from each second are those that the filter selects.</summary>
    private static async Task AgreeOnTimesAsync(AttachedQueue queue, DateTimeOffset began)
    {
        // The API does not return the failures per second.
        var observed = Assert.Single(queue.System.Watch.Picture.JobQueues.Values).Assessment.Queue;
        var jobs = observed.Counts.Jobs!;
        var seconds = observed.FailureTimes!.Seconds;
        Assert.Equal(5, observed.FailureTimes.CountSince(0));
        Assert.InRange(seconds[0].At, began.ToUnixTimeSeconds(), DateTimeOffset.UtcNow.ToUnixTimeSeconds());
        Assert.InRange(observed.LastActiveAt!.Value, jobs.LastFailedAt!.Value, DateTimeOffset.UtcNow);
        Assert.Empty((await queue.ListSinceAsync(jobs.LastFailedAt.Value.AddSeconds(1))).Items);

        var expected = seconds[^1].Count;
        var newest = new SystemActionRequest { All = true, State = JobStates.Failed, FailedSince = jobs.LastFailedAt };
        var preview = await queue.PreviewAsync(SystemActions.DeleteJobs, newest);
        Assert.Equal(expected, (await queue.ListSinceAsync(jobs.LastFailedAt.Value)).Items.Count);
        Assert.Equal(expected, (await queue.ExportAsync(newest, preview)).Count);
    }

    private static async Task RefuseRawActionsAsync(Fronted system, string readyKey)
    {
        Assert.NotEmpty((await system.LookAsync("messages", readyKey)).Items);
        Assert.Contains("belongs to", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Publish, readyKey, new(Value: "{}")));
        Assert.Contains("belongs to", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Replay, readyKey, new(To: "other")));
        Assert.Contains("belongs to", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Replay, "other", new(To: readyKey)));
    }

    private async Task StandaloneAsync(string program, Func<RedisServer, JobDriver> open, string name, string readyKey)
    {
        await using var redis = await RedisServer.LaunchAsync(program);
        await ConformAsync([redis], open, name, readyKey, "");
    }

    private async Task ClusterAsync(Func<RedisServer, JobDriver> open, string name, string readyKey, string options = "")
    {
        var servers = await RedisServer.StartClusterAsync(RedisServer.Program);
        await using var low = servers.Low;
        await using var high = servers.High;
        await ConformAsync([low, high], open, name, readyKey, options);
    }

    private async Task ConformAsync(RedisServer[] servers, Func<RedisServer, JobDriver> open, string name, string readyKey, string options)
    {
        await using var library = open(servers[0]);
        var began = DateTimeOffset.UtcNow;
        var ids = new Dictionary<string, string>();
        (library.IsBroken, library.IsHolding) = (true, true);
        await AddAsync("", isDelayed: true, "d1", "d2");
        await using var queue = await AttachedQueue.AddAsync(gateways, name, servers, options);
        var jobs = (await queue.RowAsync(_ => true)).Jobs!;
        var (keepsFailed, canPause) = (jobs.States.Contains(JobStates.Failed), jobs.Actions.Contains(SystemActions.PauseQueue));
        Assert.Equal((jobs.Library != JobLibraries.Celery, jobs.Library is JobLibraries.Bull or JobLibraries.BullMq), (keepsFailed, canPause));

        // With a worker: failed, active and delayed jobs.
        await AddAsync("alpha", isDelayed: false, keepsFailed ? ["a1", "a2", "a3"] : []);
        await AddAsync("beta", isDelayed: false, keepsFailed ? ["b1", "b2"] : []);
        ids["hold"] = await library.AddAsync("hold");
        await library.StartWorkerAsync();
        await queue.AgreeAsync(library, counts => counts is { Ready: 0, Delayed: 2, Active: null or 1, Failed: null or 5, Workers: null or 1 });
        if (keepsFailed)
        {
            await Eventually.HoldsAsync(async () => (await queue.ListAsync(JobStates.Active)).Items.Any(job => job.Id == ids["hold"]));
            Assert.Contains("active", await queue.RefusalAsync(SystemActions.DeleteJobs, new() { Jobs = [ids["hold"]] }));
        }

        library.IsHolding = false;
        await queue.AgreeAsync(library, counts => counts.Active is null or 0 && library.Runs.Length == 1);
        await library.StopWorkerAsync();
        library.IsBroken = false;

        // Without a worker: ready jobs, and no row for events, results or histories. Celery has returned its delayed tasks to the list.
        await AddAsync("", isDelayed: false, "r1", "r2", "r3");
        var row = await queue.AgreeAsync(library, counts => counts.Ready == (keepsFailed ? 3 : 5) && counts.Workers is null or 0);
        Assert.Equal((row.Jobs!.Ready, keepsFailed, null), (row.Depth, row.OldestAt is not null, row.Jobs.ReadOnlyReason));
        await queue.System.RowsAsync<SystemQueue>(rows => rows is [var only] && only.Name == name);
        await queue.System.UntilAsync(view => view.Freshness == SystemFreshness.Live);
        await BrowseAsync(queue, ids);
        await (keepsFailed ? AgreeOnTimesAsync(queue, began) : Task.CompletedTask);
        await servers[0].SayAsync("RPUSH other junk");
        await RefuseRawActionsAsync(queue.System, readyKey);

        await queue.ChangeOneAsync(SystemActions.DeleteJobs, ids["r2"]);
        await queue.ChangeOneAsync(SystemActions.DeleteJobs, ids["d2"]);
        var alpha = keepsFailed ? await BrowseFailuresAsync(queue, ids) : null;
        if (keepsFailed)
        {
            await queue.ChangeOneAsync(SystemActions.DeleteJobs, ids["b1"]);
            await queue.ChangeOneAsync(SystemActions.RunJobs, ids["d1"]);
            await ((library as HangfireDriver)?.EnqueueDueJobsAsync() ?? Task.CompletedTask);
            Assert.Contains("ready", await queue.RefusalAsync(SystemActions.RunJobs, new() { Jobs = [ids["d1"]] }));
        }

        await (canPause ? queue.ActAsync(SystemActions.PauseQueue) : (Task)queue.RefusalAsync(SystemActions.PauseQueue));
        await queue.AgreeAsync(library, counts => counts is { Ready: 3, Delayed: 0, Failed: null or 4 } && (counts.IsPaused == true) == canPause);

        // Beside a running worker.
        await library.StartWorkerAsync();
        await queue.AgreeAsync(library, counts => counts.Workers is null or 1);
        await (keepsFailed ? queue.ChangeOneAsync(SystemActions.RetryJobs, ids["b2"]) : Task.CompletedTask);
        if (canPause)
        {
            await queue.AgreeAsync(library, counts => counts is { Ready: 4, Active: 0, IsPaused: true });
            Assert.Single(library.Runs);
            await queue.ActAsync(SystemActions.ResumeQueue);
        }

        // The worker is idle now, so a retry must wake it.
        await queue.AgreeAsync(library, counts => counts.Ready == 0 && library.Runs.Length == (keepsFailed ? 5 : 3));
        if (keepsFailed)
        {
            Assert.Equal(3, (await queue.ActAsync(SystemActions.RetryJobs, new() { ErrorGroup = alpha }))!.Changed);
        }

        string[] expected = keepsFailed
            ? ["hold|", $"r1{Mark}|", $"r3{Mark}|", $"d1{Mark}|", $"a1{Mark}|alpha", $"a2{Mark}|alpha", $"a3{Mark}|alpha", $"b2{Mark}|beta"]
            : ["hold|", $"r1{Mark}|", $"r3{Mark}|"];
        await queue.AgreeAsync(library, counts => counts is { Ready: 0, Failed: null or 0 } && library.Runs.Length >= expected.Length);
        await library.StopWorkerAsync();
        Assert.Equal(expected.Order(), library.Runs.Order());

        async Task AddAsync(string error, bool isDelayed, params string[] labels)
        {
            foreach (var label in labels)
            {
                ids[label] = await library.AddAsync(label + Mark, error, isDelayed);
            }
        }
    }
}
