using Hangfire;
using Quorate.Client;
using static Quorate.Testing.ScriptedJobDriver;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Bulk actions, and the transitions that only some libraries have.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class JobActionTests(GuardedFixture gateways)
{
    /// <summary>ARGV: the id of a failed job, the prefix of the copies' ids, and their number.</summary>
    private const string CopyFailedJob = """
        local job, score = redis.call('HGETALL', 'bull:mail:' .. ARGV[1]), redis.call('ZSCORE', 'bull:mail:failed', ARGV[1])
        for i = 1, ARGV[3] do
            redis.call('HSET', 'bull:mail:' .. ARGV[2] .. i, unpack(job))
            redis.call('ZADD', 'bull:mail:failed', score, ARGV[2] .. i)
        end
        """;

    [JobLibraryFact(BullMq6)]
    [Trait("Category", "Extended")]
    public async Task AnErrorGroup_Among100000FailedJobs_IsCountedAndRetried()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(BullMq6, redis.Port) { IsBroken = true };
        string[] ids = [await library.AddAsync("a", "alpha"), await library.AddAsync("b", "beta")];
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        await library.StartWorkerAsync();
        await queue.AgreeAsync(library, counts => counts.Failed == 2);
        await library.StopWorkerAsync();
        for (var part = 0; part < 20; part++)
        {
            await redis.ExecuteAsync("EVAL", CopyFailedJob, 0, ids[part < 2 ? 1 : 0], $"copy{part}-", part is 0 or 2 ? 4999 : 5000);
        }

        await queue.AgreeAsync(library, counts => counts.Failed == 100_000);
        var groups = (await queue.FailuresAsync()).Groups;
        Assert.Equal([("alpha", 90_000L), ("beta", 10_000L)], groups.Select(group => (group.Error, group.Count)));
        var search = await queue.ListAsync(JobStates.Failed, text: "no job has this");
        Assert.True(search is { Items: [], Scanned: > 0 and <= 5000, NextCursor: not null });

        var request = new SystemActionRequest { ErrorGroup = groups[1].Id };
        var preview = await queue.PreviewAsync(SystemActions.RetryJobs, request);
        Assert.Equal("10,000 jobs: beta", Assert.Single(preview.Changes).Subject);
        var done = (await queue.ActAsync(SystemActions.RetryJobs, request, preview))!;
        Assert.Equal((10_000, 0, 100_000), ((int)done.Changed, (int)done.Skipped, (int)done.Scanned));
        Assert.Equal(done.Id, Assert.Single((await gateways.Admin.ListJobOperationsAsync(queue.System.Name)).Items).Id);
        await queue.AgreeAsync(library, counts => counts is { Ready: 10_000, Failed: 90_000 });

        // Deleting shifts the list that is being read.
        Assert.Equal(4999, (await queue.ActAsync(SystemActions.DeleteJobs, new() { All = true, State = JobStates.Ready, Text = "copy0-" }))!.Changed);
        await queue.AgreeAsync(library, counts => counts.Ready == 5001);
    }

    [JobLibraryFact(BullMq6)]
    [Trait("Category", "Slow")]
    public async Task ABulkAction_LeavesTheJobsThatFailAfterItsPreview()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(BullMq6, redis.Port) { IsBroken = true };
        var early = await library.AddAsync("early", "alpha");
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        await library.StartWorkerAsync();
        await queue.AgreeAsync(library, counts => counts.Failed == 1);
        var request = new SystemActionRequest { All = true, State = JobStates.Failed };
        var preview = await queue.PreviewAsync(SystemActions.RetryJobs, request);
        var late = await library.AddAsync("late", "alpha");
        await queue.AgreeAsync(library, counts => counts.Failed == 2);

        Assert.Equal(1, (await queue.ActAsync(SystemActions.RetryJobs, request, preview))!.Changed);
        await queue.AgreeAsync(library, counts => counts.Failed == 2);
        Assert.Equal((2, 1), ((await queue.GetAsync(early)).Attempts!.Value, (await queue.GetAsync(late)).Attempts!.Value));
        var repeated = await Assert.ThrowsAsync<QuorateException>(() => queue.ActAsync(SystemActions.RetryJobs, request, preview));
        Assert.Equal(ErrorCodes.ActionRefused, repeated.Code);
    }

    [JobLibraryFact(BullMq5)]
    [Trait("Category", "Slow")]
    public Task BullMq5_KeepsPrioritiesAndFlows() => PrioritiesAndFlowsAsync(BullMq5);

    [JobLibraryFact(BullMq6)]
    [Trait("Category", "Slow")]
    public Task BullMq6_KeepsPrioritiesAndFlows() => PrioritiesAndFlowsAsync(BullMq6);

    [JobLibraryFact(Bull)]
    [Trait("Category", "Slow")]
    public Task Bull_KeepsPriorities() => PrioritiesAndFlowsAsync(Bull);

    [RedisFact]
    public async Task Hangfire_RunNow_LetsTheSchedulerChooseAnUnknownQueue_AndDeleteKeepsTheHistory()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new HangfireDriver(redis) { Queues = ["urgent"] };
        var (urgent, waiting, locked) = (library.ScheduleUrgent("urgent"), await library.AddAsync("waiting"), await library.AddAsync("locked"));
        await library.StartWorkerAsync();
        await using var queue = await AttachedQueue.AddAsync(gateways, "hangfire:default", [redis]);
        await queue.System.RowAsync<SystemQueue>("hangfire:urgent", row => row.Jobs?.Workers == 1);

        await queue.ChangeOneAsync(SystemActions.RunJobs, urgent);
        await queue.System.RowAsync<SystemQueue>("hangfire:urgent", row => row.Jobs?.Completed == 1);
        Assert.Equal(["urgent|"], library.Runs);

        await queue.ChangeOneAsync(SystemActions.DeleteJobs, waiting);
        Assert.NotNull(Assert.Single(library.Storage.GetMonitoringApi().DeletedJobs(0, 10), job => job.Key == waiting).Value.DeletedAt);
        Assert.Contains(library.Storage.GetMonitoringApi().JobDetails(waiting).History, state => state.StateName == "Deleted");
        Assert.True(new BackgroundJobClient(library.Storage).Requeue(waiting, "Deleted"));

        await redis.SayAsync($"SET {{hangfire}}:job:{locked}:state-lock server");
        Assert.Contains("is changing", await queue.RefusalAsync(SystemActions.DeleteJobs, new() { Jobs = [locked] }));
    }

    private async Task PrioritiesAndFlowsAsync(string package)
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(package, redis.Port) { IsBroken = true };
        await library.CallAsync(new { command = "pause" });
        await library.AddAsync("first", priority: 1);
        await library.AddAsync("third", priority: 3);
        var second = await library.AddAsync("second", isDelayed: true, priority: 2);
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        await queue.AgreeAsync(library, counts => counts is { Ready: 2, IsPaused: true });
        Assert.Contains("already paused", await queue.RefusalAsync(SystemActions.PauseQueue));
        await queue.ChangeOneAsync(SystemActions.RunJobs, second);
        await library.CallAsync(new { command = "resume" });
        await library.StartWorkerAsync();
        await queue.AgreeAsync(library, _ => library.Runs.Length == 3);
        Assert.Equal(["first|", "second|", "third|"], library.Runs);
        if (package == Bull)
        {
            return;
        }

        var retried = (await library.CallAsync(new { command = "flow", label = "retried", error = "alpha" })).ToString();
        var deleted = (await library.CallAsync(new { command = "flow", label = "deleted", error = "alpha" })).ToString();
        await queue.RowAsync(jobs => jobs is { Failed: 2, Blocked: 2 });
        library.IsBroken = false;
        var parent = (await queue.ListAsync(JobStates.Blocked)).Items[0].Id;
        var cancellation = await queue.PreviewAsync(SystemActions.DeleteJobs, new() { Jobs = [parent] });
        Assert.Equal([JobStates.Blocked, JobStates.Failed], cancellation.Changes.Select(change => change.Before));
        await queue.ChangeOneAsync(SystemActions.RetryJobs, retried);
        await queue.ChangeOneAsync(SystemActions.DeleteJobs, deleted);
        await queue.AgreeAsync(library, _ => library.Runs.Length == 6);
        Assert.Equal(["parent of deleted|", "parent of retried|", "retried|alpha"], library.Runs[3..].Order());
    }
}
