using System.Text.Json;
using static Quorate.Testing.ScriptedJobDriver;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>A real worker runs each added, corrected and repeated job exactly once.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class JobEditTests(GuardedFixture gateways)
{
    private const string Allow = ",add-job,edit-job,rerun-jobs";

    /// <summary>Part of each new label, to show that the data stays text in Lua and JSON.</summary>
    private const string Mark = " żółw \"漢\" ]] \\ 😀";

    [JobLibraryFact(BullMq5)]
    [Trait("Category", "Slow")]
    public Task BullMq5_AddsCorrectsAndRepeats() =>
        RunAsync(redis => new ScriptedJobDriver(BullMq5, redis.Port), "bull:mail", "send");

    [JobLibraryFact(BullMq6)]
    [Trait("Category", "Slow")]
    public Task BullMq6_AddsCorrectsAndRepeats() =>
        RunAsync(redis => new ScriptedJobDriver(BullMq6, redis.Port), "bull:mail", "send");

    [JobLibraryFact(Bull)]
    [Trait("Category", "Slow")]
    public Task Bull_AddsCorrectsAndRepeats() => RunAsync(redis => new ScriptedJobDriver(Bull, redis.Port), "bull:mail", null);

    [JobLibraryFact(Sidekiq)]
    [Trait("Category", "Slow")]
    public Task Sidekiq_AddsAndCorrects() =>
        RunAsync(redis => new ScriptedJobDriver(Sidekiq, redis.Port), "sidekiq:mail", "SendMail");

    [JobLibraryFact(Celery)]
    [Trait("Category", "Slow")]
    public Task Celery_Adds() => RunAsync(redis => new ScriptedJobDriver(Celery, redis.Port), "celery:mail", "send");

    [JobLibraryFact(Rq)]
    [Trait("Category", "Slow")]
    public Task Rq_Repeats_AndRefusesToWriteAPickle() =>
        RunAsync(redis => new ScriptedJobDriver(Rq, redis.Port), "rq:mail", null);

    [RedisFact]
    [Trait("Category", "Slow")]
    public Task Hangfire_AddsCorrectsAndRepeats() => RunAsync(redis => new HangfireDriver(redis), "hangfire:default", null);

    [JobLibraryFact(BullMq6)]
    [Trait("Category", "Slow")]
    public async Task RepeatingAChild_WhoseParentHasCompleted_DoesNotRepeatTheParent()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(BullMq6, redis.Port);
        var child = new SystemActionRequest { Jobs = [$"{await library.CallAsync(new { command = "flow", label = "a", error = "" })}"] };
        await library.StartWorkerAsync();
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis], Allow);
        await queue.RowAsync(jobs => jobs.Completed == 2);

        var preview = await queue.PreviewAsync(SystemActions.RerunJobs, child);
        await queue.ActAsync(SystemActions.RerunJobs, child, preview);

        Assert.Contains("does not receive the new result", string.Join(' ', preview.Consequences!));
        await queue.AgreeAsync(library, counts => counts is { Ready: 0, Active: 0 } && library.Runs.Length >= 3);
        Assert.Equal(["a|", "parent of a|", "a|"], library.Runs);
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task TheActions_NeedTheirOwnPermission_ValidInput_AndAnUnchangedJob()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "HSET bull:mail:meta version bullmq:6.0.0", "HSET bull:mail:1 name send data 1", "ZADD bull:mail:failed 1 1");
        await using var released = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis], Allow);
        await queue.RowAsync(jobs => jobs.Failed == 1);
        var edit = new SystemActionRequest(Value: "2") { Jobs = ["1"] };
        foreach (var action in Allow.Split(',')[1..])
        {
            await released.RefusalAsync(action, edit, ErrorCodes.ActionNotAllowed);
        }

        (string Action, SystemActionRequest Request, string Field)[] invalid =
        [
            (SystemActions.AddJob, new(Value: "{}"), "jobName"),
            (SystemActions.AddJob, new(Value: "{") { JobName = "send" }, "value"),
            (SystemActions.AddJob, edit with { JobName = "send" }, "jobName"),
            (SystemActions.EditJob, edit with { Value = null }, "value"),
            (SystemActions.EditJob, edit with { Jobs = ["1", "2"] }, "jobs"),
            (SystemActions.EditJob, edit with { All = true }, "all"),
            (SystemActions.EditJob, edit with { Value = $"\"{new string('x', 300_000)}\"" }, "value"),
        ];
        foreach (var (action, request, field) in invalid)
        {
            Assert.Contains($"'{field}'", await queue.RefusalAsync(action, request, ErrorCodes.InvalidArgument));
        }

        var preview = await queue.PreviewAsync(SystemActions.EditJob, edit);
        await redis.SayAsync("HSET bull:mail:1 data 3");
        await GuardedFixture.RefusedAsync(ErrorCodes.ActionRefused, queue.ActAsync(SystemActions.EditJob, edit, preview));
        Assert.Equal(JobStates.Failed, (await queue.GetAsync("1")).State);
    }

    /// <param name="like">The arguments of another job. Those of Hangfire begin with the driver's folder.</param>
    private static string DataOf(string kind, string label, JsonElement like) => JsonSerializer.Serialize<object>(kind switch
    {
        JobLibraries.Sidekiq => new[] { label + Mark, "" },
        JobLibraries.Celery => new object[] { new[] { label + Mark }, new { error = "" } },
        JobLibraries.Hangfire => new object[] { like[0], label + Mark, "" },
        _ => new { label = label + Mark, error = "" },
    });

    private async Task RunAsync(Func<RedisServer, JobDriver> open, string name, string? jobName)
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = open(redis);
        library.IsBroken = true;
        var failed = await library.AddAsync("wrong", "boom");
        var completed = await library.AddAsync("done");
        await library.StartWorkerAsync();
        await using var queue = await AttachedQueue.AddAsync(gateways, name, [redis], Allow);
        await Eventually.HoldsAsync(() => library.Runs is [_]);
        var jobs = (await queue.AgreeAsync(library, counts => counts is { Failed: null or 1, Active: null or 0 })).Jobs!;
        var like = jobs.Library == JobLibraries.Hangfire ? (await queue.GetAsync(failed)).Arguments : default;
        var add = new SystemActionRequest(Value: DataOf(jobs.Library, "new", like)) { JobName = jobName };
        var similar = new SystemActionRequest(Value: DataOf(jobs.Library, "similar", like)) { Jobs = [failed] };
        var edit = new SystemActionRequest(Value: DataOf(jobs.Library, "right", like)) { Jobs = [failed] };
        List<string> expected = ["done|"];

        if (jobs.Library is JobLibraries.Rq or JobLibraries.Hangfire)
        {
            Assert.Matches("pickle|existing job", await queue.RefusalAsync(SystemActions.AddJob, add));
        }
        else
        {
            await OnceAsync(SystemActions.AddJob, add, $"new{Mark}|");
        }

        if (jobs.Library is JobLibraries.Rq or JobLibraries.Celery)
        {
            Assert.Matches("pickle|Use add-job", await queue.RefusalAsync(SystemActions.EditJob, edit));
        }
        else
        {
            await OnceAsync(SystemActions.AddJob, similar, $"similar{Mark}|");
            await OnceAsync(SystemActions.EditJob, edit, $"right{Mark}|");
        }

        if (jobs.Library is JobLibraries.Sidekiq or JobLibraries.Celery)
        {
            Assert.Contains(
                "does not keep completed", await queue.RefusalAsync(SystemActions.RerunJobs, new() { Jobs = [completed] }));
        }
        else
        {
            await OnceAsync(SystemActions.RerunJobs, new() { Jobs = [completed] }, "done|");
            await queue.RowAsync(row => row is { Ready: 0, Active: 0 } && row.Completed == expected.Count - 1);
        }

        await library.StopWorkerAsync();
        await queue.AgreeAsync(library, counts => counts is { Ready: 0, Active: null or 0 });
        Assert.Equal(expected.Order(), library.Runs.Order());

        // The repeated request comes after the worker has run the job.
        async Task OnceAsync(string action, SystemActionRequest request, string run)
        {
            var preview = await queue.PreviewAsync(action, request);
            await queue.ActAsync(action, request, preview);
            expected.Add(run);
            await Eventually.HoldsAsync(() => library.Runs.Length >= expected.Count);
            await GuardedFixture.RefusedAsync(ErrorCodes.ActionRefused, queue.ActAsync(action, request, preview));
        }
    }
}
