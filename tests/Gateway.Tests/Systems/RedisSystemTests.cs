using StackExchange.Redis;
using static Quorate.Gateway.Tests.Hosting.GuardedFixture;

namespace Quorate.Gateway.Tests.Systems;

[Collection(GuardedFixture.Servers)]
public sealed class RedisSystemTests(GuardedFixture gateways)
{
    [RedisFact]
    public async Task Locks_OfEachForm_AreShown_AndReleasedOnlyFromThePreviewedOwner()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SET lock:a worker-1 PX 600000", "SET redlock:b 7f3a", "HSET nightly 9c1e:41 2", "SET lockout:1 keep");
        await using var waiter = await ConnectionMultiplexer.ConnectAsync(redis.Address);
        var told = await waiter.GetSubscriber().SubscribeAsync(RedisChannel.Literal("redisson_lock__channel:{nightly}"));
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?allow=release-lock");

        Assert.Equal(
            [("lock:a", "key", "worker-1", null, true), ("nightly", "redisson", "9c1e:41", 1, false), ("redlock:b", "redlock", "7f3a", null, false)],
            (await system.RowsAsync<SystemLock>()).Select(row => (row.Name, row.Type, row.Holders.Single(), row.Waiters, row.ExpiresAt > DateTimeOffset.UtcNow)));
        var viewer = gateways.At(gateways.Plain, await gateways.TokenAsync(system.Name, "viewer"));
        var hidden = await viewer.ListSystemRowsAsync<SystemLock>(system.Name);
        Assert.Equal([PayloadPolicies.Placeholder], hidden.Items.SelectMany(row => row.Holders).Distinct());
        await RefusedAsync(ErrorCodes.ActionRefused, system.ActAsync(SystemActions.ReleaseLock, "lock:a", between: () => redis.SayAsync("SET lock:a worker-2")));
        await RefusedAsync(ErrorCodes.ActionRefused, system.ActAsync(SystemActions.ReleaseLock, "lockout:1"));
        await RefusedAsync(ErrorCodes.ActionNotAllowed, system.ActAsync(SystemActions.Failover, "x"));
        Assert.Equal([new(redis.Address, "worker-2", null)], await system.ActAsync(SystemActions.ReleaseLock, "lock:a"));
        await system.ActAsync(SystemActions.ReleaseLock, "nightly");

        Assert.Equal("0", (await told.ReadAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(30))).Message);
        await system.RowsAsync<SystemLock>(rows => rows is [{ Name: "redlock:b" }]);
        await Eventually.HoldsAsync(async () => (await gateways.Admin.ListAuditAsync()).Items.Any(entry =>
            entry is { OperationId: "actOnSystem", Result: "done", Reason: "a test" } && entry.Resource == $"systems/{system.Name}/actions/release-lock/nightly"));
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task StreamsAndLists_ShowDepthAndLag_AreReadWithoutConsuming_AndReplayed()
    {
        await using var redis = await RedisServer.StartAsync();
        var hourAgo = DateTimeOffset.UtcNow.AddHours(-1).ToUnixTimeMilliseconds();
        await redis.SayAsync($"XADD orders {hourAgo}-0 order {{\"id\":1}}", "-r 250 XADD orders * order plain", "XADD orders * order Nadelöhr", "XGROUP CREATE orders billing 0", "-r 3 XADD dead * a b", "RPUSH failed a b c");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?allow=replay,publish");

        Assert.Equal([("dead", 3), ("failed", 3), ("orders", 252)], (await system.RowsAsync<SystemQueue>()).Select(row => (row.Name, row.Depth)));
        Assert.True(await system.RowsAsync<SystemLag>() is [{ Name: "billing", Members: 0, Behind: 252, BehindSeconds: >= 3600 and < 3700, IsAtLeast: false }]);
        var first = await system.LookAsync("messages", "orders", position: "0", limit: 1);
        Assert.Equal("""{"order":{"id":1}}""", first.Items.Single().Value.GetRawText());
        Assert.Equal(251, (await system.LookAsync("messages", "orders", position: first.Next, limit: 1000)).Items.Count);
        Assert.Equal(251, (await system.LookAsync("messages", "orders", from: DateTimeOffset.UtcNow.AddMinutes(-30), limit: 1000)).Items.Count);
        Assert.Equal((await system.LookAsync("messages", "orders", limit: 1)).Items.Single().Position, (await system.LookAsync("messages", "orders", text: "ÖHR")).Items.Single().Position);
        Assert.Equal("0", await redis.SayAsync("XPENDING orders billing"));

        await system.ActAsync(SystemActions.Replay, "dead", new(To: "orders", Count: 2));
        await system.ActAsync(SystemActions.Replay, "failed", new(To: "jobs", Count: 2));
        await system.ActAsync(SystemActions.Publish, "jobs", new(Value: "test"));
        Assert.Equal(("1", "254", "c", "a\nb\ntest"), (await redis.SayAsync("XLEN dead"), await redis.SayAsync("XLEN orders"), await redis.SayAsync("LRANGE failed 0 -1"), await redis.SayAsync("LRANGE jobs 0 -1")));
        await Eventually.HoldsAsync(async () => (await gateways.Admin.GetSeriesAsync($"quorate_system_lag{{system=\"{system.Name}\"}}", DateTimeOffset.UtcNow.AddMinutes(-5), DateTimeOffset.UtcNow)).Total == 1);
        foreach (var series in (string[])["depth", "lag_seconds", "offset", "end_offset"])
        {
            await Eventually.HoldsAsync(async () => (await gateways.Admin.GetSeriesAsync($"quorate_system_{series}{{system=\"{system.Name}\"}}", DateTimeOffset.UtcNow.AddMinutes(-5), DateTimeOffset.UtcNow)).Total > 0);
        }

        await system.AlertAsync(ProblemKinds.ReaderStuck);
    }

    [RedisFact]
    public async Task Keys_ByTheirType_SlowLogAndClients_AreRead()
    {
        await using var redis = await RedisServer.StartAsync("slowlog-log-slower-than 0");
        await redis.SayAsync("SET string [1]", "HSET hash f [1]", "SADD set [1]", "ZADD zset 5 [1]", "RPUSH list [1]", "SETRANGE large 999999 x");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}");

        foreach (var type in (string[])["string", "hash", "set", "zset", "list"])
        {
            var key = await system.LookAsync("keys", type);
            Assert.Equal((type, "[1]"), (key.Type, key.Items.Single().Value.GetRawText()));
        }

        Assert.True((await system.LookAsync("keys", "large")).Items is [{ Encoding: "base64", Bytes: 1_000_000 } large] && large.Value.GetString()!.Length < 30_000);
        Assert.NotEmpty((await system.LookAsync("slowlog", redis.Address, text: "GETRANGE large")).Items);
        Assert.NotEmpty((await system.LookAsync("clients", redis.Address, text: "quorate")).Items);
        await RefusedAsync(ErrorCodes.NotFound, system.LookAsync("clients", "127.0.0.1:9"));
        await RefusedAsync(ErrorCodes.InvalidArgument, system.LookAsync("keys", "list", position: "1-1"));
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Reader_OverTls_SeesPermittedData_AndDeniedRequestsAreReported()
    {
        var (folder, port) = (Directory.CreateTempSubdirectory("quorate-tls-"), FreePort.Next());
        var (certificate, key) = (Path.Combine(folder.FullName, "tls.crt"), Path.Combine(folder.FullName, "tls.key"));
        await LocalServer.RunAsync("openssl", "req", "-x509", "-nodes", "-subj", "/CN=redis", "-addext", "subjectAltName=IP:127.0.0.1", "-out", certificate, "-keyout", key);
        await using var redis = await RedisServer.StartAsync($"tls-port {port}", $"tls-cert-file {certificate}", $"tls-key-file {key}", $"tls-ca-cert-file {certificate}");
        await redis.GrantAsync(DocumentedPermissions.Systems, "Monitor");
        await redis.SayAsync("SET lock:a me", "RPUSH jobs 1", "ACL SETUSER quorate -llen", "ACL SETUSER default off");
        var address = $"127.0.0.1:{port}?cert={certificate}&key={key}";
        await using var system = await Fronted.AddAsync(gateways, $"rediss://quorate:secret@{address}&ca={certificate}");

        Assert.Single(await system.RowsAsync<SystemLock>());
        Assert.Equal([($"LLEN at 127.0.0.1:{port}", true)], system.Watch.View.Gaps.Select(gap => (gap.Request, gap.IsDenied)));
        Assert.Equal(SystemFreshness.Denied, (await gateways.Admin.TestSystemAsync($"rediss://quorate:wrong@{address}&ca={certificate}")).Freshness);
        await RefusedAsync(ErrorCodes.SystemUnavailable, gateways.Admin.PutSystemAsync("untrusted", $"rediss://quorate:secret@{address}"));
        Assert.DoesNotContain("secret", (await gateways.Plain.Api.GetAsync(Routes.Systems)).Ok().Text + Backends.Systems.SystemSet.Kept.Read(gateways.Plain.Cluster)[system.Name].Value);
        folder.Delete(recursive: true);
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Server_SlowedPausedAndKilled_KeepsItsLastReading_AndComesBack()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}");
        await redis.SayAsync("SET lock:a me");
        await redis.SlowDownAsync(system.RowsAsync<SystemLock>());
        await redis.SayAsync("ACL SETUSER default -pttl");
        await system.UntilAsync(view => view.Freshness == SystemFreshness.Partial);

        using var timeouts = gateways.UseProductionTimeouts();
        redis.Pause();
        await system.UntilAsync(view => view.Freshness == SystemFreshness.Down);
        Assert.Single((await gateways.Admin.ListSystemRowsAsync<SystemLock>(system.Name)).Items);
        await gateways.Time.UntilAsync(() => gateways.Plain.Service<Operations.Health.HealthMonitor>().Verdicts.Any(found => (found.Rule, found.Problem.Subject) == (ProblemKinds.SystemAway, system.Name)));
        redis.Kill();
        await redis.StartAgainAsync();
        await system.RowsAsync<SystemLock>(rows => rows is [] && system.Watch.View.Freshness == SystemFreshness.Live);
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Sentinel_ShowsPrimaryAndLag_AndFailsOver()
    {
        await using var primary = await RedisServer.StartAsync();
        await using var replica = await RedisServer.StartAsync($"replicaof 127.0.0.1 {primary.Port}");
        await Eventually.HoldsAsync(async () => (await replica.SayAsync("INFO replication")).Contains("master_link_status:up"));
        await using var sentinel = await RedisServer.StartAsync($"sentinel monitor shop 127.0.0.1 {primary.Port} 1");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{sentinel.Address}?allow=failover");
        await system.RowsAsync<SystemLeader>(rows => rows is [{ Name: "shop", Type: "sentinel", InSync.Count: 2 } row] && row.Leader == primary.Address);

        using (gateways.UseProductionTimeouts())
        {
            replica.Pause();
            await primary.SayAsync($"SET a {new string('x', 10_000)}");
            await system.RowsAsync<SystemLag>(rows => rows is [{ Unit: "bytes", Behind: > 10_000 }]);
            replica.Continue();
        }

        await system.RowsAsync<SystemLeader>(rows => rows is [{ State: SystemStates.Ok }]);
        await sentinel.AwaitReplicaAsync("shop");
        await system.RowAsync<SystemMember>(primary.Address, row => row.IfStopped?.Effect == StopEffects.Failover);
        await system.RowAsync<SystemMember>(sentinel.Address, row => row.IfStopped?.Effect == StopEffects.NoFailover);

        Assert.Equal([new("shop", primary.Address, replica.Address)], await system.ActAsync(SystemActions.Failover, "shop"));
        await system.RowsAsync<SystemConflict>(rows => rows is [{ Name: "shop", Type: "two_primaries" }]);
        using var timeouts = gateways.UseProductionTimeouts();
        primary.Kill();
        await system.RowsAsync<SystemLeader>(rows => rows is [{ State: SystemStates.UnderReplicated } row] && row.Leader == replica.Address);
    }

    [RedisFact]
    public async Task Primary_ThatReturnsEmpty_ConflictsWithItsPromotedReplica()
    {
        await using var primary = await RedisServer.StartAsync("enable-debug-command local");
        await using var replica = await RedisServer.StartAsync($"replicaof 127.0.0.1 {primary.Port}");
        await Eventually.HoldsAsync(async () => (await replica.SayAsync("INFO replication")).Contains("master_link_status:up"));
        await using var system = await Fronted.AddAsync(gateways, $"redis://{primary.Address}");
        await system.RowsAsync<SystemMember>(rows => rows.Count == 2);

        // Redis then has no trace of its former replication stream, as after a restart without persistence.
        await replica.SayAsync("REPLICAOF NO ONE");
        await primary.SayAsync("DEBUG CHANGE-REPL-ID");
        await primary.SayAsync("SET lock:seen me");

        await system.RowsAsync<SystemLock>(rows => rows.Count == 1);
        await system.RowsAsync<SystemConflict>(rows => rows is [{ Type: "two_primaries" }]);
    }

    [RedisFact]
    public async Task Sentinel_WithSeveralNames_KeepsTheirKeysApart_AndShowsOneThatWasNeverReached()
    {
        await using var shop = await RedisServer.StartAsync();
        await using var billing = await RedisServer.StartAsync();
        await using var sentinel = await RedisServer.StartAsync([.. new[] { $"shop 127.0.0.1 {shop.Port}", $"billing 127.0.0.1 {billing.Port}", "gone 127.0.0.1 9" }.Select(each => $"sentinel monitor {each} 1")]);
        await Task.WhenAll(shop.SayAsync("SET lock:cron a"), billing.SayAsync("SET lock:cron b"));
        await using var all = await Fronted.AddAsync(gateways, $"redis://{sentinel.Address}?allow=release-lock");
        await using var one = await Fronted.AddAsync(gateways, $"redis://{sentinel.Address}?master=shop");

        Assert.Equal([SystemStates.Ok, SystemStates.Leaderless, SystemStates.Ok], (await all.RowsAsync<SystemLeader>()).Select(row => row.State));
        Assert.Contains("The primary of 'gone' is down", (await all.FindingAsync(ProblemKinds.SystemDegraded, "writes", 1)).Message);
        await RefusedAsync(ErrorCodes.SystemUnavailable, all.ActAsync(SystemActions.ReleaseLock, "lock:cron"));
        Assert.Equal(["a"], (await one.RowsAsync<SystemLock>()).Single().Holders);
    }

    [RedisFact]
    public async Task RedLock_WithTwoOwners_IsAConflict_AndItsServersAreNone()
    {
        await using var one = await RedisServer.StartAsync();
        await using var other = await RedisServer.StartAsync();
        await Task.WhenAll(one.SayAsync("MSET redlock:agreed a redlock:split a"), other.SayAsync("MSET redlock:agreed a redlock:split b"));
        await using var system = await Fronted.AddAsync(gateways, $"redis://{one.Address},{other.Address}?payloads=open");

        Assert.Equal([$"{one.Address}: a", $"{other.Address}: b"], Assert.Single(await system.RowsAsync<SystemConflict>()).Claims);
        Assert.Equal([SystemStates.Ok, SystemStates.Conflict], (await system.RowsAsync<SystemLock>()).Select(row => row.State));
        await system.AlertAsync(ProblemKinds.SystemConflict);
    }

    [RedisFact]
    public async Task Viewers_SeeTheSystemsOfTheirPrefix_CostThemNothing_AndMayNotAct()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("RPUSH payroll 1");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?allow=publish");
        using var stranger = new ApiClient(gateways.Plain.Address, token: await gateways.TokenAsync("not-of-systems", "developer:other"));
        using var own = new ApiClient(gateways.Plain.Address, token: await gateways.TokenAsync("of-systems", $"developer:{system.Name}"));

        foreach (var path in (string[])[Routes.Systems, Routes.SystemRows(SystemFacets.Queues), Routes.Metrics])
        {
            await Eventually.HoldsAsync(async () => (await own.GetAsync(path)).Ok().Text.Contains(system.Name));
            Assert.DoesNotContain(system.Name, (await stranger.GetAsync(path)).Ok().Text);
        }

        foreach (var prefix in (string[])[system.Name, "other"])
        {
            var rights = new Quorate.Server.Platform.Permissions.Rights("viewer", [], [new(AccessAreas.Systems, AccessLevels.Read, prefix)]);
            var live = await gateways.Plain.Service<Quorate.Server.Platform.Live.LiveFeed>().FollowAsync([Topics.SystemRows + SystemFacets.Queues], new Dictionary<string, long>(), rights).FirstAsync();
            Assert.Equal(prefix == system.Name, live.Payload.GetRawText().Contains("payroll"));
        }

        var publish = Routes.OfSystem(system.Name, "actions", SystemActions.Publish, "payroll");
        (await own.PostAsync(publish, "{}")).Problem(System.Net.HttpStatusCode.Forbidden, ErrorCodes.Forbidden);
        (await gateways.Plain.Api.PostAsync(publish, "{}")).Problem(System.Net.HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, Headers.Reason);
        (await gateways.Plain.Api.PostAsync(publish, "{}", (Headers.Reason, "why"))).Problem(System.Net.HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "preview");

        // The polls of the steps above depend on how long those took.
        var commands = system.Watch.View.Commands;
        await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => gateways.Admin.ListSystemRowsAsync<SystemQueue>()));
        Assert.InRange(system.Watch.View.Commands - commands, 0, 99);
        await gateways.Time.UntilAsync(
            () => gateways.Strict.Service<Backends.Systems.SystemSet>().Find(system.Name)?.View.Freshness == SystemFreshness.Live);
    }
}
