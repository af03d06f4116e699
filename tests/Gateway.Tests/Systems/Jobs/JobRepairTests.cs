using static Quorate.Contracts.SystemActions;
using static Quorate.Testing.ScriptedJobDriver;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>The actions on workers and schedules, each with only its own documented permissions.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class JobRepairTests(GuardedFixture gateways)
{
    [JobLibraryFact(Sidekiq)]
    [Trait("Category", "Slow")]
    public async Task SidekiqProcess_BecomesQuiet()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(Sidekiq, redis.Port);
        await library.CallAsync(new { command = "start", queues = (string[])["mail", "pdf"] });
        await Eventually.HoldsAsync(async () => (await library.CountAsync()).Workers == 1);
        var request = new SystemActionRequest { Worker = (await redis.SayAsync("SMEMBERS processes")).Trim() };
        await AddProcessAsync(redis, "", "other", "\"mail\"");
        await using var queue = await AttachAsync(redis, "sidekiq:mail", QuietWorker);

        var preview = await queue.PreviewAsync(QuietWorker, request);
        Assert.Contains(preview.Consequences!, each => each.Contains("cannot be undone"));
        Assert.Contains(preview.Consequences!, each => each.Contains("sidekiq:mail, sidekiq:pdf"));
        Assert.StartsWith("'sidekiq:pdf'", Assert.Single(preview.Consequences!, each => each.Contains("is left")));
        await queue.ActAsync(QuietWorker, request, preview);

        await Eventually.HoldsAsync(async () => (await library.CallAsync(new { command = "quieted" })).GetInt32() == 1);
        Assert.Contains("already quiet", await queue.RefusalAsync(QuietWorker, request));
    }

    [RedisFact]
    public async Task ProcessInANamespace_GetsOneSignal_AndAnUnfitOneNone()
    {
        await using var redis = await RedisServer.StartAsync();
        await AddProcessAsync(redis, "shop:", "web", "\"mail\",\"pdf\"");
        await AddProcessAsync(redis, "shop:", "elsewhere", "\"pdf\"");
        await redis.SayAsync(
            "SADD shop:processes dead embedded",
            """HSET shop:embedded info {"queues":["mail"],"embedded":true}""");
        await using var queue = await AttachAsync(redis, "shop:sidekiq:mail", QuietWorker, "&jobs=sidekiq:shop");

        var system = queue.System.Name;
        var grant = new AccessGrant(AccessAreas.Systems, AccessLevels.Manage, $"{system}/shop:sidekiq:mail");
        await gateways.Admin.PutRoleAsync(system, [grant]);
        var team = gateways.At(gateways.Plain, await gateways.TokenAsync(system, system));
        var denial = await Assert.ThrowsAsync<Client.QuorateException>(
            () => team.PreviewSystemActionAsync(system, QuietWorker, "shop:sidekiq:mail", new() { Worker = "web" }));
        Assert.Contains("also serves a queue outside your grants", denial.Message);
        await queue.ActAsync(QuietWorker, new() { Worker = "web" });

        Assert.Contains("already", await queue.RefusalAsync(QuietWorker, new() { Worker = "web" }));
        Assert.Contains("no running", await queue.RefusalAsync(QuietWorker, new() { Worker = "dead" }));
        Assert.Contains("no running", await queue.RefusalAsync(QuietWorker, new() { Worker = "elsewhere" }));
        Assert.Contains("embeds", await queue.RefusalAsync(QuietWorker, new() { Worker = "embedded" }));
        Assert.Equal("TSTP", (await redis.SayAsync("LRANGE shop:web-signals 0 -1")).Trim());
        Assert.InRange(int.Parse(await redis.SayAsync("TTL shop:web-signals"), null), 1, 60);
    }

    [JobLibraryFact(BullMq5)]
    [Trait("Category", "Slow")]
    public async Task Scheduler_IsRemovedWithItsNextJob_UnlessItHasChanged()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(BullMq5, redis.Port);
        var request = new SystemActionRequest { Schedule = "a:é" };
        await library.CallAsync(new { command = "repeat", id = request.Schedule, cron = "0 0 1 7 *" });
        await using var queue = await AttachAsync(redis, "bull:mail", RemoveSchedule);
        var outdated = await queue.PreviewAsync(RemoveSchedule, request);
        Assert.Equal(["0 0 1 7 * Europe/Berlin", JobStates.Delayed], outdated.Changes.Select(each => each.Before));

        await library.CallAsync(new { command = "repeat", id = request.Schedule, cron = "0 0 1 8 *" });
        await Assert.ThrowsAsync<Client.QuorateException>(() => queue.ActAsync(RemoveSchedule, request, outdated));
        await queue.ActAsync(RemoveSchedule, request);

        Assert.Equal(0, (await library.CallAsync(new { command = "nextRuns" })).GetArrayLength());
        Assert.Equal(0, (await library.CountAsync()).Delayed);
        Assert.Equal("", (await redis.SayAsync("KEYS bull:mail:repeat*")).Trim());
        Assert.Contains("no such", await queue.RefusalAsync(RemoveSchedule, request));

        // A run between the preview and the action is no change.
        request = new() { Schedule = "often" };
        await library.CallAsync(new { command = "repeat", id = request.Schedule, every = 100 });
        var preview = await queue.PreviewAsync(RemoveSchedule, request);
        await library.StartWorkerAsync();
        await Eventually.HoldsAsync(() => library.Runs.Length >= 2);
        await queue.ActAsync(RemoveSchedule, request, preview);
        await queue.AgreeAsync(library, counts => counts is { Ready: 0, Delayed: 0, Active: 0 });

        await library.CallAsync(
            new { command = "failing", label = "old", options = new { repeat = new { every = 1e9 } } });
        request = new() { Schedule = (await redis.SayAsync("ZRANGE bull:mail:repeat 0 -1")).Trim() };
        Assert.Matches("legacy.* 5.36", await queue.RefusalAsync(RemoveSchedule, request));
    }

    [JobLibraryFact(Sidekiq)]
    [Trait("Category", "Slow")]
    public async Task RetryingJobs_MoveToTheDeadSet_FromWhichSidekiqRetriesThem()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(Sidekiq, redis.Port) { IsBroken = true };
        await library.StartWorkerAsync();
        foreach (var seconds in (int[])[3600, 3600, 7200, 7200, 9000, 9000])
        {
            await library.CallAsync(new { command = "persistent", seconds });
        }

        await using var queue = await AttachAsync(redis, "sidekiq:mail", KillJobs);
        await queue.RowAsync(jobs => jobs.Retrying == 6);
        var jobs = (await queue.ListAsync(JobStates.Retrying)).Items;
        await queue.ChangeOneAsync(KillJobs, jobs[0].Id);
        Assert.Equal(2, (await queue.ActAsync(KillJobs, new() { ErrorGroup = jobs[2].ErrorGroup }))!.Changed);
        Assert.Contains("does not apply to failed", await queue.RefusalAsync(KillJobs, new() { Jobs = [jobs[0].Id] }));

        var all = new SystemActionRequest { All = true, State = JobStates.Retrying };
        var preview = await queue.PreviewAsync(KillJobs, all);
        Assert.Equal(new("3 jobs", JobStates.Retrying, JobStates.Failed), Assert.Single(preview.Changes));
        var later = (await library.CallAsync(new { command = "persistent", seconds = 3600 })).GetString();
        await queue.RowAsync(counts => counts.Retrying == 4);
        await queue.ActAsync(KillJobs, all, preview);

        Assert.Equal(later, Assert.Single((await library.CallAsync(new { command = "retries" })).EnumerateArray()).GetString());
        var dead = (await library.CallAsync(new { command = "dead" })).EnumerateArray().ToList();
        Assert.Equal(jobs.Select(job => job.Id).Order(), dead.Select(job => job.GetProperty("id").GetString()).Order());
        Assert.All(dead, job => Assert.InRange(job.GetProperty("age").GetDouble(), -60, 600));

        library.IsBroken = false;
        await library.CallAsync(new { command = "revive" });
        await Eventually.HoldsAsync(() => library.Runs.Length == 6);
    }

    private static Task<string> AddProcessAsync(RedisServer redis, string prefix, string id, string queues) =>
        redis.SayAsync(
        $"SADD {prefix}processes {id}", $$"""HSET {{prefix}}{{id}} info {"identity":"{{id}}","queues":[{{queues}}]}""");

    private async Task<AttachedQueue> AttachAsync(RedisServer redis, string name, string action, string options = "")
    {
        var address = await redis.GrantAsync(
            DocumentedPermissions.Systems, "Monitor", "Count the workers of BullMQ and Bull", action);
        var system = await Fronted.AddAsync(gateways, $"redis://{address}?allow={action}{options}");
        var queue = new AttachedQueue(gateways.Admin, system, name);
        await queue.RowAsync(_ => true);
        return queue;
    }
}
