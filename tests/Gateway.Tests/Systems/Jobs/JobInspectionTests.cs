using System.Text;
using System.Text.Json;
using Hangfire;
using Quorate.Client;
using static Quorate.Testing.ScriptedJobDriver;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>The real libraries write the records of jobs, schedules and workers that the gateway reads.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class JobInspectionTests(GuardedFixture gateways)
{
    /// <summary>The month of a yearly schedule, which must not fire during a test.</summary>
    private static readonly DateTime Distant = DateTime.UtcNow.AddMonths(6);
    private static readonly string Yearly = $"0 0 1 {Distant.Month} *";

    private QuorateClient Client => gateways.Admin;

    [JobLibraryFact(BullMq5)]
    [Trait("Category", "Slow")]
    public Task BullMq5_HasLogsAttemptsResultsFlowsSchedulesAndWorkers() => InspectBullAsync(BullMq5);

    [JobLibraryFact(BullMq6)]
    [Trait("Category", "Slow")]
    public Task BullMq6_HasLogsAttemptsResultsFlowsSchedulesAndWorkers() => InspectBullAsync(BullMq6);

    [JobLibraryFact(Bull)]
    [Trait("Category", "Slow")]
    public Task Bull_HasLogsAttemptsResultsSchedulesAndWorkers() => InspectBullAsync(Bull);

    [JobLibraryFact(Rq)]
    [Trait("Category", "Slow")]
    public async Task Rq_HasAttemptsResultsDependenciesAndWorkers()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(Rq, redis.Port) { IsBroken = true, IsHolding = true };
        var failed = $"{await library.CallAsync(new { command = "traced", label = "a", error = "boom" })}";
        var blocked = $"{await library.CallAsync(new { command = "follow", label = "b", parent = failed })}";
        var completed = await library.AddAsync("c");
        await library.StartWorkerAsync();
        await using var queue = await AttachedQueue.AddAsync(gateways, "rq:mail", [redis]);
        await queue.RowAsync(jobs => jobs is { Failed: 1, Completed: 1 });

        var job = await queue.GetAsync(failed);
        Assert.NotEmpty(job.FailedAttempts!);
        Assert.Equal((long)await redis.ExecuteAsync("XLEN", $"rq:results:{failed}"), job.FailedAttempts!.Count);
        Assert.All(job.FailedAttempts, attempt => Assert.Equal("RuntimeError: boom", attempt.Error));
        Assert.Equal([("rq:mail", blocked, JobStates.Blocked)], Links(job.Children));
        Assert.Equal([("rq:mail", failed, JobStates.Failed)], Links((await queue.GetAsync(blocked)).Parents));
        Assert.Contains("sent c", Encoding.UTF8.GetString((await queue.GetAsync(completed)).Result!.Value.GetBytesFromBase64()));
        var worker = await BusyWorkerAsync(queue, await library.AddAsync("hold"));
        Assert.Equal((System.Net.Dns.GetHostName(), "rq:mail"), (worker.Host, worker.Queues.Single()));
    }

    [JobLibraryFact(Sidekiq)]
    [Trait("Category", "Slow")]
    public async Task Sidekiq_HasItsProcess_WhichStaysQuietWhileItFinishesAJob()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(Sidekiq, redis.Port) { IsHolding = true };
        var held = await library.AddAsync("hold");
        await library.StartWorkerAsync();
        await using var queue = await AttachedQueue.AddAsync(gateways, "sidekiq:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Workers == 1);
        await library.CallAsync(new { command = "quiet" });

        var worker = await BusyWorkerAsync(queue, held, JobWorkerStates.Quiet);

        Assert.Equal((System.Net.Dns.GetHostName(), 2, "SendMail"), (worker.Host, worker.Concurrency, worker.Jobs[0].Name));
    }

    [RedisFact]
    public async Task Hangfire_HasAttemptsResultsContinuationsSchedulesAndServers()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new HangfireDriver(redis) { IsHolding = true };
        var producer = new BackgroundJobClient(library.Storage);
        var failed = producer.Enqueue(() => InspectedHangfireJobs.FailTwice());
        var blocked = producer.ContinueJobWith(failed, () => InspectedHangfireJobs.Double(1));
        var recurring = new RecurringJobManager(library.Storage);
        recurring.AddOrUpdate("yearly", () => InspectedHangfireJobs.Double(21), Yearly);
        var completed = recurring.TriggerJob("yearly");
        await library.StartWorkerAsync();
        await using var queue = await AttachedQueue.AddAsync(gateways, "hangfire:default", [redis]);
        await queue.RowAsync(jobs => jobs is { Failed: 1, Completed: 1 });

        var job = await queue.GetAsync(failed);
        Assert.Equal(
            ["System.TimeoutException: slow", "System.TimeoutException: slow"], job.FailedAttempts!.Select(each => each.Error));
        Assert.Equal([("hangfire:default", blocked, JobStates.Blocked)], Links(job.Children));
        Assert.Equal([("hangfire:default", failed, JobStates.Failed)], Links((await queue.GetAsync(blocked)).Parents));
        Assert.Equal(42, (await queue.GetAsync(completed)).Result!.Value.GetInt32());
        var schedule = Assert.Single((await Client.ListJobSchedulesAsync(queue.System.Name)).Items);
        Assert.Equal(("hangfire:default", "yearly", Yearly, completed),
            (schedule.Queue, schedule.Id, schedule.Cron, schedule.LastJob!.Id));
        Assert.Equal(new DateTimeOffset(Distant.Year, Distant.Month, 1, 0, 0, 0, default), schedule.NextRunAt);
        Assert.InRange(schedule.LastRunAt!.Value, DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow);
        Assert.EndsWith("InspectedHangfireJobs.Double", schedule.Name);
        Assert.Equal(2, (await BusyWorkerAsync(queue, await library.AddAsync("hold"))).Concurrency);
    }

    [RedisFact]
    public async Task AnActiveJob_KeepsItsEnvelope_AndHasItsArgumentsUnwrapped()
    {
        const string Envelope = """
            [{"job_class":"Send","job_id":"a","arguments":[{"_aj_globalid":"gid://shop/User/7"},1.50,{"to":"ż","_aj_symbol_keys":["to"]}]}]
            """;
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SADD queues mail");
        await redis.ExecuteAsync(
            "LPUSH", "queue:mail",
            $$"""{"jid":"1","class":"Sidekiq::ActiveJob::Wrapper","wrapped":"Send","queue":"mail","args":{{Envelope}}}""");
        await using var queue = await AttachedQueue.AddAsync(gateways, "sidekiq:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Ready == 1);

        var job = await queue.GetAsync("1");

        Assert.True(JsonElement.DeepEquals(JsonElement.Parse(Envelope), job.Arguments));
        Assert.True(JsonElement.DeepEquals(
            JsonElement.Parse("""["gid://shop/User/7",1.50,{"to":"ż"}]"""), job.UnwrappedArguments!.Value));
    }

    [RedisFact]
    public async Task LongLogsAndManyChildren_AreCut_AndTheJobSaysSo()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("HSET bull:mail:meta version bullmq:6.0.0", "ZADD bull:mail:failed 1 many 2 wide");
        await redis.SayAsync("HSET bull:mail:many name a", "HSET bull:mail:wide name b");
        await redis.ExecuteAsync(
            "RPUSH", ["bull:mail:many:logs", .. Enumerable.Range(1, 3000).Select(number => $"line {number}")]);
        await redis.ExecuteAsync(
            "SADD", ["bull:mail:many:dependencies", .. Enumerable.Range(1, 500).Select(number => $"bull:other:{number}")]);
        await redis.ExecuteAsync("RPUSH", ["bull:mail:wide:logs", .. Enumerable.Repeat(new string('x', 600_000), 10)]);
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Failed == 2);

        var many = await queue.GetAsync("many");
        var wide = await queue.GetAsync("wide");

        Assert.Equal(Enumerable.Range(2001, 1000).Select(number => $"line {number}"), many.Logs!);
        Assert.Equal(200, many.Children!.Count);
        Assert.Equal(["Only 1,000 of 3,000 are shown.", "Only 200 of 500 are shown."], many.Gaps!.Select(gap => gap.Why));
        Assert.Equal(["Only 2 of 10 are shown.", "Text is cut after 16,384 characters."], wide.Gaps!.Select(gap => gap.Why));
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Failures_AreGroupedByPatternAndListed_AcrossQueuesAndLibraries()
    {
        await using var redis = await RedisServer.StartAsync();
        await AddFailuresAsync(redis, queues: 120);
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:q7", [redis]);
        await queue.System.UntilAsync(view => view.Rows.GetValueOrDefault(SystemFacets.Queues) == 121);
        var system = queue.System.Name;

        var groups = (await Client.GetJobFailuresByPatternAsync(system)).Groups;

        Assert.Equal([(241, "Smtp: <*> for <*>"), (120, null)], groups.Select(group => ((int)group.Count, group.Pattern)));
        Assert.Equal((100, 2), (groups[0].Queues!.Count, groups[0].Queues!["bull:q0"]));
        Assert.Equal(3, (await queue.FailuresAsync()).Groups.Count);
        var listed = new List<JobView>();
        string? cursor = null;
        do
        {
            var page = await Client.ListFailedJobsAsync(system, errorGroup: groups[0].Id, limit: 67, cursor: cursor);
            listed.AddRange(page.Items);
            cursor = page.NextCursor;
        }
        while (cursor is not null);
        Assert.Equal((241, 241), (listed.Count, listed.DistinctBy(job => (job.Queue, job.Id)).Count()));
        Assert.Equal("dead", listed.Single(job => job.Queue == "sidekiq:mail").Id);
        Assert.Equal(2, (await queue.ActAsync(SystemActions.DeleteJobs, new() { ErrorGroup = groups[0].Id }))!.Changed);
        Assert.Equal("No template", Assert.Single((await queue.ListAsync(JobStates.Failed)).Items).Error);
        await GuardedFixture.RefusedAsync(ErrorCodes.InvalidArgument, Client.ListFailedJobsAsync(system, cursor: "0-0-0"));
    }

    [RedisFact]
    public async Task ATeam_SeesOnlyTheFailuresSchedulesAndRelatives_OfItsQueues()
    {
        await using var redis = await RedisServer.StartAsync();
        await AddFailuresAsync(redis, queues: 2);
        await redis.SayAsync(
            "ZADD bull:q0:repeat 1 ours", "ZADD bull:q1:repeat 1 theirs", "SADD bull:q0:1:dependencies bull:q0:2 bull:q1:2");
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:q0", [redis], "&payloads=open");
        await queue.System.RowsAsync<SystemQueue>(rows => rows.Count(row => row.Jobs?.Failed > 0) == 3);
        var system = queue.System.Name;
        await Client.PutRoleAsync(system, [new(AccessAreas.Systems, AccessLevels.Read, $"{system}/bull:q0")]);
        var team = gateways.At(gateways.Plain, await gateways.TokenAsync(system, system));

        var failures = await team.GetJobFailuresByPatternAsync(system);
        var page = await team.ListFailedJobsAsync(system);

        Assert.Equal((3, 3, 3), (failures.Groups.Sum(group => group.Count), failures.Total, page.Scanned));
        Assert.Equal(
            ["bull:q0"], failures.Groups.SelectMany(group => group.Queues!.Keys).Union(page.Items.Select(job => job.Queue)));
        Assert.Equal("ours", Assert.Single((await team.ListJobSchedulesAsync(system)).Items).Id);
        Assert.Equal([("bull:q0", "2", JobStates.Failed)], Links((await team.GetJobAsync(system, "bull:q0", "1")).Children));
        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, team.ListJobWorkersAsync(system, "bull:q1"));
    }

    private static IEnumerable<(string?, string, string?)> Links(IReadOnlyList<JobLink>? links) =>
        links!.Select(link => (link.Queue, link.Id, link.State));

    /// <summary>
    /// Each BullMQ queue gets two errors of one pattern and another error. Sidekiq gets one job with that pattern.
    /// </summary>
    private static async Task AddFailuresAsync(RedisServer redis, int queues)
    {
        const string Script = """
            for n = 0, ARGV[1] - 1 do
                local q = 'bull:q' .. n .. ':'
                redis.call('HSET', q .. 'meta', 'version', 'bullmq:6.0.0')
                for id, error in ipairs({'Smtp: 421 for a' .. n .. '@shop.example', 'Smtp: 450 for b@shop.example', 'No template'}) do
                    redis.call('HSET', q .. id, 'name', 'send', 'failedReason', error)
                    redis.call('ZADD', q .. 'failed', id, id)
                end
            end
            """;
        await redis.ExecuteAsync("EVAL", Script, 0, queues);
        await redis.ExecuteAsync(
            "ZADD", "dead", 1,
            """{"jid":"dead","class":"Send","args":[],"queue":"mail","error_class":"Smtp","error_message":"5 for c@d.org"}""");
    }

    private async Task<JobWorker> BusyWorkerAsync(AttachedQueue queue, string job, string state = JobWorkerStates.Busy)
    {
        JobWorker? worker = null;
        await gateways.Time.UntilAsync(async () =>
        {
            worker = (await Client.ListJobWorkersAsync(queue.System.Name)).Items.SingleOrDefault();
            return worker?.State == state && worker.Jobs.Any(each => each.Id == job);
        });
        return worker!;
    }

    private async Task InspectBullAsync(string name)
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(name, redis.Port) { IsBroken = true, IsHolding = true };
        var failed = $"{await library.CallAsync(new { command = "traced", label = "a", error = "boom" })}";
        var completed = $"{await library.CallAsync(new { command = "traced", label = "b", error = "" })}";
        var child = name == Bull ? null : $"{await library.CallAsync(new { command = "flow", label = "c", error = "boom" })}";
        await library.CallAsync(new { command = "repeat", id = "yearly", cron = Yearly });
        await library.CallAsync(new { command = "repeat", id = "often", every = 500 });
        await library.StartWorkerAsync();
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Failed == (child is null ? 1 : 2) && library.Runs.Contains("often|"));

        // The held job occupies the only worker, so the schedules stand still.
        var worker = await BusyWorkerAsync(queue, await library.AddAsync("hold"));
        Assert.Equal(("127.0.0.1", "bull:mail"), (worker.Host, worker.Queues.Single()));
        var job = await queue.GetAsync(failed);
        Assert.Equal(["attempt 1 of a", "attempt 2 of a"], job.Logs!);
        Assert.Equal(["Error: boom", "Error: boom"], job.FailedAttempts!.Select(attempt => attempt.Error));
        Assert.Equal("b", (await queue.GetAsync(completed)).Result!.Value.GetProperty("sent").GetString());
        if (child is not null)
        {
            var parent = Assert.Single((await queue.GetAsync(child)).Parents!);
            Assert.Equal(("bull:mail", JobStates.Blocked), (parent.Queue, parent.State));
            Assert.Equal([("bull:mail", child, JobStates.Failed)], Links((await queue.GetAsync(parent.Id)).Children));
        }

        var first = await Client.ListJobSchedulesAsync(queue.System.Name, "bull:mail", limit: 1);
        var often = Assert.Single(first.Items);
        var yearly = Assert.Single((await Client.ListJobSchedulesAsync(queue.System.Name, cursor: first.NextCursor)).Items);
        var nextRuns = (await library.CallAsync(new { command = "nextRuns" })).EnumerateArray().Select(each => each.GetInt64())
            .Order();
        Assert.Equal(nextRuns, new[] { often, yearly }.Select(each => each.NextRunAt!.Value.ToUnixTimeMilliseconds()));
        Assert.Equal((Yearly, "Europe/Berlin", null), (yearly.Cron, yearly.TimeZone, yearly.LastRunAt));
        var last = await queue.GetAsync(often.LastJob!.Id);
        Assert.Equal((500, JobStates.Completed), (often.EveryMs, last.State));
        Assert.InRange(often.LastRunAt!.Value, last.CreatedAt!.Value, last.FinishedAt!.Value);
    }
}

/// <summary>Hangfire runs only public methods.</summary>
public static class InspectedHangfireJobs
{
    [AutomaticRetry(Attempts = 1, DelaysInSeconds = [0])]
    public static void FailTwice() => throw new TimeoutException("slow");

    public static int Double(int number) => number * 2;
}
