using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis;
using Quorate.Gateway.Backends.Redis.Jobs;
using Quorate.Gateway.Backends.Redis.Jobs.Celery;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;
using Quorate.Logs.Connections;
using static Quorate.Contracts.SystemActions;
using static Quorate.Gateway.Tests.Systems.WatchedCelery;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Real Celery workers are the judge. <c>JOB_PYTHON</c> selects the interpreter, and so the version.</summary>
[Collection(GuardedFixture.Jobs)]
[Trait("Category", "Slow")]
public sealed class CeleryWorkerTests(GuardedFixture gateways)
{
    private const string Exact = """[9007199254740993, 0.1, "Müller", {"a": []}]""";

    [JobLibraryFact(ScriptedJobDriver.Celery)]
    public async Task FailedTasks_WithExtendedResults_AreListed_RetriedOnce_AndDismissed()
    {
        await using var redis = await RedisServer.StartAsync();
        var settings = new { result_backend = $"redis://{redis.Address}/1", result_extended = true };
        await using var app = new CeleryApp(redis.Port, settings);
        app.Driver.IsBroken = true;
        await app.StartAsync("w", CeleryApp.Prefork);
        var exact = await app.SendAsync("bad1", data: Exact);
        var chained = await app.SendAsync("bad2", then: "second");
        await app.SendAsync("bad3", CeleryApp.Ignored);
        await using var celery = await AddAsync(gateways, redis, "&results=1");
        var retried = await app.SendAsync("bad4", CeleryApp.Retried);
        var mail = celery[Mail];

        var row = await celery.RowAsync(Mail, jobs => jobs is { Failed: 3, Workers: 1 });
        Assert.Equal([SystemCaveats.NoTaskEvents], row.Caveats!);
        await celery.System.FindingAsync(ProblemKinds.JobsFailed, Mail, 3);
        var listed = await celery.Other.ListJobsAsync(celery.System.Name, Mail, JobStates.Failed);
        Assert.Equal(new[] { exact, chained, retried }.Order(), listed.Items.Select(job => job.Id).Order());
        var group = Assert.Single((await gateways.Admin.GetJobFailuresByPatternAsync(celery.System.Name)).Groups);
        Assert.Equal("ValueError: no route to <*>", group.Pattern);
        var job = await mail.GetAsync(retried);
        Assert.Equal("shop.retried", job.Name);
        Assert.Equal(3, job.Attempts);
        Assert.Contains("raise ValueError(message)", job.StackTrace);

        app.Driver.IsBroken = false;
        var request = new SystemActionRequest { Jobs = [exact] };
        var preview = await mail.PreviewAsync(RetryJobs, request);
        Assert.Contains(
            preview.Consequences!, text => text.Contains("Not restored: its chain", StringComparison.Ordinal));
        var attempts = await Task.WhenAll(new[] { gateways.Admin, celery.Other, gateways.Admin }.Select(client =>
            Record.ExceptionAsync(() => client.ActOnSystemAsync(
                celery.System.Name, RetryJobs, Mail, request with { Preview = preview.Id }, "x"))));
        Assert.Single(attempts, error => error is null);
        await mail.ChangeOneAsync(DeleteJobs, chained);
        Assert.Equal(1, (await mail.ActAsync(RetryJobs, new() { ErrorGroup = group.Id }))!.Changed);

        await Eventually.HoldsAsync(() => app.Driver.Runs.Length == 2);
        await celery.ReattachAsync();
        await celery.RowAsync(Mail, jobs => jobs is { Failed: 0, Ready: 0, Active: 0 });
        string[] runs = ["bad1|[9007199254740993, 0.1, 'Müller', {'a': []}]|{'lang': 'de'}",
            "bad4|None|{'lang': 'de'}"];
        Assert.Equal(runs, app.Driver.Runs);
    }

    [JobLibraryFact(ScriptedJobDriver.Celery)]
    public async Task Events_NameFailures_ThatHaveAPlainResultOrNone_AndOutlastTheGateways()
    {
        await using var redis = await RedisServer.StartAsync();
        var settings = new
        {
            result_backend = $"redis://{redis.Address}",
            broker_transport_options = new { global_keyprefix = "shop:" },
        };
        await using var app = new CeleryApp(redis.Port, settings);
        await using var celery = await AddAsync(gateways, redis, "&jobs=celery:shop:&results=0:");
        app.Driver.IsBroken = true;
        await app.StartAsync("w", CeleryApp.Solo, CeleryApp.Events);
        await celery.RowAsync("shop:" + Mail, jobs => jobs.Workers == 1);
        var plain = await app.SendAsync("bad1");
        var ignored = await app.SendAsync("bad2", CeleryApp.Ignored);
        var shadowed = await app.SendAsync("bad3", CeleryApp.Ignored, options: new { shadow = "ada.lovelace" });
        await celery.RowAsync("shop:" + Mail, jobs => jobs.Failed == 3);

        await app.StopAsync("w");
        await celery.ReattachAsync();
        var row = await celery.RowAsync("shop:" + Mail, jobs => jobs is { Failed: 3, Workers: 0 });
        Assert.Contains(SystemCaveats.ResultsNotExtended, row.Caveats!);
        var mail = celery["shop:" + Mail];
        Assert.Equal("shop.send", (await mail.GetAsync(plain)).Name);
        Assert.Null((await mail.GetAsync(shadowed)).Name);
        var job = await mail.GetAsync(ignored);
        Assert.Equal("ValueError: no route to bad2", job.Error);
        Assert.Contains("raise ValueError(message)", job.StackTrace);
        Assert.Equal([DeleteJobs], job.Actions);
        Assert.Contains("result_extended", await mail.RefusalAsync(RetryJobs, new() { Jobs = [plain] }));
        Assert.Contains("ignore_result", await mail.RefusalAsync(RetryJobs, new() { Jobs = [ignored] }));
    }

    [JobLibraryFact(ScriptedJobDriver.Celery)]
    public async Task Workers_AreBusy_Idle_OrUnknown_AndConfirmARevocation()
    {
        await using var redis = await RedisServer.StartAsync();

        // A worker stops consuming if its separator or its ACL rules make a reply fail.
        await redis.SayAsync("ACL SETUSER app on >app &* +@all ~mail* ~video* ~unacked* ~_kombu* ~*.celery.pidbox*");
        var settings = new
        {
            broker_url = $"redis://app:app@{redis.Address}",
            broker_transport_options = new { sep = ":", priority_steps = Enumerable.Range(0, 10) },
            worker_prefetch_multiplier = 2,
        };
        await using var app = new CeleryApp(redis.Port, settings);
        await using var celery = await AddAsync(gateways, redis);
        app.Driver.IsHolding = true;
        await app.StartAsync("fork", CeleryApp.Prefork, CeleryApp.Events);
        await app.StartAsync("solo", CeleryApp.Solo, "--queues=video");
        var row = await celery.RowAsync("celery:video", jobs => jobs is { Workers: 1, Active: 0 });
        Assert.Null(row.Jobs!.Failed);
        Assert.Contains(SystemCaveats.NoResults, row.Caveats!);

        var delayed = await app.SendAsync("late", options: new { countdown = 3600 });
        var running = await app.SendAsync("hold1", options: new { shadow = "mail to ada" });
        var reserved = await app.SendAsync("reserved");
        await celery.RowAsync(Mail, jobs => jobs is { Active: 1, Delayed: 1, Reserved: 1, Workers: 1 });
        await celery.RowAsync(Mail, jobs => jobs.Failed == 0);
        Assert.Contains(SystemCaveats.NoTaskEvents, (await celery.RowAsync("celery:video", _ => true)).Caveats!);
        var active = Assert.Single((await celery[Mail].ListAsync(JobStates.Active)).Items);
        Assert.Equal((running, "shop.send"), (active.Id, active.Name));
        foreach (var id in new[] { delayed, reserved })
        {
            var result = await celery.RevokeAsync(id);
            Assert.Equal(["fork@test"], result.ConfirmedBy!);
            Assert.Contains("can forget", result.Outcome![^1]);
        }

        // No gateway has heard of the solo worker since it became busy.
        await app.SendAsync("hold2", options: new { queue = "video" });
        await celery.RowAsync("celery:video", jobs => jobs is { Ready: 0, Workers: null, Active: null });
        await celery.ReattachAsync();
        var workers = await celery.WorkersAsync(
            all => all.Items is [{ State: JobWorkerStates.Busy, Concurrency: 1 }, _]);
        Assert.Equal(running, Assert.Single(workers.Items[0].Jobs).Id);
        Assert.Equal(("solo@test", JobWorkerStates.Unknown), (workers.Items[1].Id, workers.Items[1].State));

        app.Driver.IsHolding = false;
        await celery.RowAsync(Mail, jobs => jobs is { Active: 0, Reserved: 0, Workers: 1 });
        await celery.WorkersAsync(
            all => all.Items is [{ State: JobWorkerStates.Idle }, { State: JobWorkerStates.Idle }]);
        Assert.Equal(["hold1", "hold2"], app.Driver.Runs.Select(run => run.Split('|')[0]).Order());

        await app.KillAsync("fork");
        await celery.WorkersAsync(
            all => all.Items is [{ State: JobWorkerStates.Unknown }, { State: JobWorkerStates.Idle }]);
        await celery.RowAsync(Mail, jobs => jobs is { Workers: null, Active: null });
    }

    [RedisFact]
    public async Task NoCommandIsSent_WhileRedisWouldRejectTheReply()
    {
        await using var redis = await RedisServer.StartAsync();
        var address = ConnectionString.Parse($"redis://{redis.Address}?allow=watch-celery");
        using var servers = new RedisServers(address, GatewayTime.CreateBudget());
        var store = new JobStore(servers, new(address, servers), "0", new(redis.Address));
        var mailbox = new CeleryMailbox(servers, store, CeleryNames.Of(address)!);
        await mailbox.CallAsync([("ping", new { })], null, TimeSpan.Zero);
        await redis.SayAsync(
            "SETRANGE backlog 25000000 x", "CONFIG SET maxmemory-policy volatile-lru", "CONFIG SET maxmemory 30mb",
            "CONFIG RESETSTAT");

        await Assert.ThrowsAsync<SystemFailure>(() => mailbox.CallAsync([("ping", new { })], null, TimeSpan.Zero));

        Assert.DoesNotContain("cmdstat_publish", await redis.SayAsync("INFO commandstats"));
    }

    [JobLibraryFact(ScriptedJobDriver.Celery)]
    public async Task DuringAWarmShutdown_TheRunningTaskIsUnknown_AndThenTheWorkerIsGone()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var app = new CeleryApp(redis.Port, new { task_acks_late = true });
        await using var celery = await AddAsync(gateways, redis);
        app.Driver.IsHolding = true;
        await app.StartAsync("w", CeleryApp.Prefork, CeleryApp.Events);
        var id = await app.SendAsync("hold");
        await celery.RowAsync(Mail, jobs => jobs is { Active: 1, Reserved: 0 });
        Assert.Empty((await celery[Mail].ListAsync(JobStates.Reserved)).Items);
        Assert.Equal(JobStates.Active, (await celery[Mail].GetAsync(id)).State);
        var preview = await celery[Mail].PreviewAsync(RevokeJobs, new() { Jobs = [id], State = JobStates.Reserved });
        Assert.Equal(JobStates.Active, Assert.Single(preview.Changes).Before);

        var stopping = app.StopAsync("w");
        await celery.RowAsync(Mail, jobs => jobs is { Active: null, Workers: 0 });
        app.Driver.IsHolding = false;
        await stopping;

        await celery.RowAsync(Mail, jobs => jobs is { Active: 0, Workers: 0 });
        await celery.WorkersAsync(all => all.Items is []);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(0, false)]
    public void AWorkerThatNeverReplies_HasAnotherSerializer_OnlyIfItIsConnected(int silent, bool expected) =>
        Assert.Equal(expected, new CeleryRoster([new("w") { Ignored = 2 }], silent).HasOtherSerializer);

    [RedisFact]
    public async Task AWorkerWithoutAConnection_IsUnknownForFiveMinutes_AndThenGone()
    {
        await using var redis = await RedisServer.StartAsync();
        var address = ConnectionString.Parse($"redis://{redis.Address}?allow=watch-celery");
        using var servers = new RedisServers(address, GatewayTime.CreateBudget());
        var store = new JobStore(servers, new(address, servers), "0", new(redis.Address));
        var clock = new JumpingClock();
        var workers = new CeleryWorkers(new(servers, store, CeleryNames.Of(address)!), clock);
        workers.Hear("killed@test", "worker-heartbeat");

        clock.Elapsed = TimeSpan.FromMinutes(4);
        await workers.ReadAsync();
        Assert.Null(workers.Current.CountOf("mail"));

        clock.Elapsed = TimeSpan.FromMinutes(6);
        await workers.ReadAsync();
        Assert.Equal(0, workers.Current.CountOf("mail"));
    }

    [JobLibraryFact(ScriptedJobDriver.Celery)]
    public async Task AfterARestartOfRedis_WorkersAndNewFailures_AreShownAgain()
    {
        await using var redis = await RedisServer.StartAsync("appendonly yes", "appendfsync always");
        var settings = new { result_backend = $"redis://{redis.Address}", result_extended = true };
        await using var app = new CeleryApp(redis.Port, settings);
        await using var celery = await AddAsync(gateways, redis);
        await redis.SayAsync("CONFIG REWRITE");
        app.Driver.IsBroken = true;
        await app.StartAsync("w", CeleryApp.Prefork, CeleryApp.Events);
        await app.SendAsync("bad1");
        await celery.RowAsync(Mail, jobs => jobs is { Failed: 1, Workers: 1 });

        redis.Kill();
        await celery.System.UntilAsync(view => view.Freshness == SystemFreshness.Down);
        await redis.StartAgainAsync();

        // Only the subscription can see the failure of a task without a result.
        await gateways.Time.UntilAsync(async () => (await redis.SayAsync("CLIENT LIST")).Split(" psub=2 ").Length > 2);
        await app.KillAsync("w");
        await app.StartAsync("w", CeleryApp.Prefork, CeleryApp.Events);
        await celery.RowAsync(Mail, jobs => jobs.Workers == 1);
        await app.SendAsync("bad2", CeleryApp.Ignored);
        await celery.RowAsync(Mail, jobs => jobs is { Failed: 2, Workers: 1 });
        await celery.System.UntilAsync(view => view.Freshness == SystemFreshness.Live);
    }

    [Fact]
    public void ANewWorker_AtTheLimit_DisplacesOnlySilentOnes()
    {
        var clock = new JumpingClock();
        var workers = new CeleryWorkers(mailbox: null!, clock);
        for (var i = 0; i <= WorkerList.MaxWorkers; i++)
        {
            workers.Hear($"killed{i}@test", "worker-heartbeat");
        }

        Assert.False(workers.Hear("new@test", "worker-heartbeat"));

        clock.Elapsed = TimeSpan.FromMinutes(6);
        Assert.True(workers.Hear("new@test", "worker-heartbeat"));
    }

    private sealed class JumpingClock : TimeProvider
    {
        public TimeSpan Elapsed { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Elapsed.Ticks;

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch + Elapsed;
    }
}
