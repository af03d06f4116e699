using Quorate.Gateway.Operations.Health;
using StackExchange.Redis;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Real servers that reject writes or lose data, read with the manual's ACL rules for monitoring.</summary>
[Collection(GuardedFixture.Servers)]
public sealed class RedisFaultTests(GuardedFixture gateways)
{
    /// <summary>Loading takes 100 ms for each key. The server handles requests after each 1,024 bytes.</summary>
    private static readonly string[] SlowLoading = ["key-load-delay 100000", "loading-process-events-interval-bytes 1024"];

    [RedisFact]
    [Trait("Category", "Slow")]
    public Task RejectedWrites_OnRedis_AreCritical_WithTheirOwnAdvice() => RejectedWritesAsync(RedisServer.Program);

    [ValkeyFact]
    public Task RejectedWrites_OnValkey_AreCritical_WithTheirOwnAdvice() => RejectedWritesAsync(RedisServer.Valkey);

    [RedisFact]
    public Task LostData_OnRedis_IsReported() => LostDataAsync(RedisServer.Program);

    [ValkeyFact]
    public Task LostData_OnValkey_IsReported() => LostDataAsync(RedisServer.Valkey);

    [RedisFact]
    public async Task Server_ThatIsBusyOrLoading_IsCritical_AndNotMerelyDown()
    {
        await using var redis = await RedisServer.StartAsync([.. SlowLoading, "lua-time-limit 50", "enable-debug-command local", "rdbcompression no"]);
        await using var system = await AddAsync(redis);

        var script = LocalServer.RunAsync("redis-cli", "-e", "-p", $"{redis.Port}", "EVAL", "while true do end", "0");
        await RejectsAsync(system, SystemCauses.Busy, "SCRIPT KILL");
        await redis.SayAsync("SCRIPT KILL");
        await Assert.ThrowsAsync<InvalidOperationException>(() => script);
        await AcceptsAsync(system);

        await redis.SayAsync("DEBUG POPULATE 3000 key 1500");
        var reload = redis.SayAsync("DEBUG RELOAD");
        await RejectsAsync(system, SystemCauses.Loading, "loaded its data set");
        redis.Kill();
        await Assert.ThrowsAsync<InvalidOperationException>(() => reload);
    }

    [RedisFact]
    public async Task Server_AtMaxclients_IsCritical()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var system = await AddAsync(redis);
        await using var admin = await ConnectionMultiplexer.ConnectAsync(redis.Address + ",allowAdmin=true,asyncTimeout=60000");

        await admin.GetServer(redis.Address).ConfigSetAsync("maxclients", 1);
        await Assert.ThrowsAsync<InvalidOperationException>(() => redis.SayAsync("SET a b"));
        await RejectsAsync(system, SystemCauses.TooManyClients, "maxclients");
        await admin.GetServer(redis.Address).ConfigSetAsync("maxclients", 100);
        await AcceptsAsync(system);
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Cluster_WithUncoveredSlots_IsCritical()
    {
        await using var redis = await RedisServer.StartAsync("cluster-enabled yes", $"cluster-port {FreePort.Next()}");
        await redis.SayAsync("CLUSTER ADDSLOTSRANGE 0 16000");
        await using var system = await AddAsync(redis, "Monitor a cluster");

        Assert.Contains("383 of 16,384 hash slots", (await RejectsAsync(system, SystemCauses.ClusterDown, "--cluster fix")).Message);
        await redis.SayAsync("CLUSTER ADDSLOTSRANGE 16001 16383");
        await AcceptsAsync(system);
    }

    [RedisFact]
    public async Task Replica_ThatOnlyThePrimaryCanReach_IsJudgedByThePrimarysReport()
    {
        var closed = FreePort.Next();
        await using var primary = await RedisServer.StartAsync();
        await using var replica = await RedisServer.StartAsync($"replicaof 127.0.0.1 {primary.Port}", $"replica-announce-port {closed}");
        await using var system = await AddAsync(primary);

        await system.RowsAsync<SystemLeader>(rows => rows is [{ State: SystemStates.Ok, InSync.Count: 2 }] && system.Watch.View.Gaps is []);
        await system.RowAsync<SystemMember>(
            $"127.0.0.1:{closed}", row => row is { Type: "replica", State: SystemStates.Unknown, Caveats: [SystemCaveats.ReportedByPrimary] });
        await system.RowAsync<SystemMember>($"127.0.0.1:{closed}", row => row.Links?[primary.Address] == LinkStates.Up);
        await AcceptsAsync(system);

        using var timeouts = gateways.UseProductionTimeouts();
        replica.Pause();
        await primary.SayAsync($"SET a {new string('x', 10_000)}");
        await system.RowsAsync<SystemLag>(rows => rows is [{ Behind: > 10_000 }]);
        replica.Kill();
        await system.RowAsync<SystemMember>($"127.0.0.1:{closed}", row => row.State == SystemStates.Unreachable);
        await system.RowsAsync<SystemLeader>(rows => rows is [{ State: SystemStates.UnderReplicated }]);
    }

    [RedisFact]
    public async Task Replica_ThatIsDown_IsUnreachableUnderLagToo_AndHasOnlyItsMembersProblem()
    {
        await using var primary = await RedisServer.StartAsync();
        await using var replica = await RedisServer.StartAsync($"replicaof 127.0.0.1 {primary.Port}");
        await using var system = await AddAsync(primary);
        await system.RowsAsync<SystemLeader>(rows => rows is [{ InSync.Count: 2 }]);

        using var timeouts = gateways.UseProductionTimeouts();
        replica.Kill();

        await system.RowsAsync<SystemLag>(rows => rows is [var row] && row.State == SystemStates.Unreachable);
        await system.RowAsync<SystemMember>(replica.Address, row => row.Links?[primary.Address] == LinkStates.Down);
        Assert.Empty(Operations.Health.Rules.SystemRules.StuckReaders(new(system.Watch.Picture)));
        var found = await gateways.Admin.ListSystemRowsAsync<SystemMember>(system.Watch.View.Name, search: "unreachable");
        Assert.Equal(replica.Address, Assert.Single(found.Items).Name);
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Shard_AfterTheFailoverOfItsPrimary_IsUnderReplicated()
    {
        var servers = await RedisServer.StartClusterAsync(RedisServer.Program);
        await using RedisServer low = servers.Low, high = servers.High;
        await using var replica = await RedisServer.StartAsync("cluster-enabled yes", $"cluster-port {FreePort.Next()}");
        await replica.SayAsync($"CLUSTER MEET 127.0.0.1 {high.Port} {await BusPortOfAsync(high)}");
        var id = await high.SayAsync("CLUSTER MYID");
        await Eventually.HoldsAsync(async () => (await replica.SayAsync("CLUSTER NODES")).Contains(id));
        await replica.SayAsync($"CLUSTER REPLICATE {id}");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{low.Address}");
        await system.RowsAsync<SystemLeader>(rows => rows is [_, { InSync.Count: 2 }]);

        using var timeouts = gateways.UseProductionTimeouts();
        high.Kill();
        await replica.SayAsync("CLUSTER FAILOVER TAKEOVER");

        // The shard also rejects writes until the remaining primaries have agreed on its new one.
        await system.RowsAsync<SystemLeader>(rows =>
            rows is [_, { State: SystemStates.UnderReplicated or SystemStates.RejectsWrites, InSync.Count: 1, Copies: 2 } shard]
            && shard.Leader == replica.Address);

        static async Task<string> BusPortOfAsync(RedisServer server) =>
            (await server.SayAsync("CONFIG GET cluster-port")).Split('\n')[1];
    }

    [RedisFact]
    public async Task Replica_ThatIsLoading_IsOutOfSync_ButDoesNotRejectWrites()
    {
        await using var primary = await RedisServer.StartAsync("enable-debug-command local", "rdbcompression no");
        await primary.SayAsync("DEBUG POPULATE 3000 key 1500");
        await using var replica = await RedisServer.StartAsync([.. SlowLoading, $"replicaof 127.0.0.1 {primary.Port}"]);
        await Eventually.HoldsAsync(async () => (await replica.SayAsync("INFO persistence")).Contains("\nloading:1"));
        await using var system = await Fronted.AddAsync(gateways, $"redis://{primary.Address}");

        await system.RowsAsync<SystemLeader>(rows => rows is [{ State: SystemStates.UnderReplicated, RejectsWrites: null }]);
        await system.RowAsync<SystemMember>(replica.Address, row => row is { Type: "replica", RejectsWrites: null });
    }

    [RedisFact]
    public async Task PausedWrites_WithoutABlockedClient_AreCritical_ForAUserOfOnePrefix()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("RPUSH shop:mail 1", "ACL SETUSER shop on >secret ~shop:* +@read +info +ping +pubsub");
        await using var system = await Fronted.AddAsync(gateways, $"redis://shop:secret@{redis.Address}");
        await system.RowsAsync<SystemQueue>();

        await redis.SayAsync("CLIENT PAUSE 900000 WRITE");
        await RejectsAsync(system, SystemCauses.Paused, "CLIENT UNPAUSE");
        await redis.SayAsync("CLIENT UNPAUSE");
        await AcceptsAsync(system);
        Assert.Equal("1", (await redis.SayAsync("DBSIZE")).Trim());
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task PausedWrites_BlockOnlyTheScriptsOfAWatchedCelery()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?allow=watch-celery");

        using var timeouts = gateways.UseProductionTimeouts();
        await redis.SayAsync("CLIENT PAUSE 900000 WRITE");
        await gateways.Time.UntilAsync(async () => (await redis.SayAsync("CLIENT LIST")).Contains("flags=b"));
        var blockedAt = DateTimeOffset.UtcNow;
        await system.UntilAsync(view => view.ReadAt > blockedAt);
        await system.RowsAsync<SystemMember>(rows => rows is [{ Cause: SystemCauses.Paused }]);
        await redis.SayAsync("CLIENT UNPAUSE");
    }

    [Fact]
    public void Advice_ExistsForEachCause_UnlessAnOperatorWroteTheRules()
    {
        var rule = HealthRules.All.Single(each => each.Kind == ProblemKinds.SystemDegraded);

        Assert.All(typeof(SystemCauses).GetFields(),
            cause => Assert.NotEqual(rule.Advice, CauseAdvice.For(rule.Kind, rule.Advice, (string?)cause.GetRawConstantValue())));
        Assert.Equal("Call the DBA.", CauseAdvice.For(rule.Kind, "Call the DBA.", SystemCauses.OutOfMemory));
    }

    private static async Task WriteFailsAsync(RedisServer redis, string error) =>
        Assert.Contains(error, (await Assert.ThrowsAsync<InvalidOperationException>(() => redis.SayAsync("SET a b"))).Message);

    private async Task<Fronted> AddAsync(RedisServer redis, params string[] purposes) =>
        await Fronted.AddAsync(gateways, $"redis://{await redis.GrantAsync(DocumentedPermissions.Systems, ["Monitor", .. purposes])}");

    private List<HealthProblem> Findings(Fronted system) =>
    [
        .. gateways.Plain.Service<HealthMonitor>().Verdicts.Select(verdict => verdict.Problem)
            .Where(problem => problem.Subject?.StartsWith(system.Name, StringComparison.Ordinal) == true),
    ];

    /// <summary>Waits for the critical finding, and until no finding has other advice.</summary>
    private async Task<HealthProblem> RejectsAsync(Fronted system, string cause, string advice)
    {
        List<HealthProblem> found = [];
        await system.RowsAsync<SystemMember>(rows => rows.Any(row => row.Cause == cause));
        await gateways.Time.UntilAsync(
            () => (found = Findings(system)) is [_, ..] && found.TrueForAll(problem => problem.Cause == cause));
        var critical = Assert.Single(found, problem => problem.Severity == ProblemSeverities.Critical);
        Assert.Equal(($"{system.Name}/writes", 1), (critical.Subject, critical.Value));
        Assert.Contains(advice, critical.Advice);
        return critical;
    }

    private Task AcceptsAsync(Fronted system) => system.UntilAsync(view =>
        view.Freshness == SystemFreshness.Live && view.Troubled.Values.Sum() == 0 && Findings(system) is []);

    private async Task RejectedWritesAsync(string program)
    {
        await using var redis = await RedisServer.LaunchAsync(program, "maxmemory-policy volatile-lru");
        await redis.SayAsync("RPUSH jobs 1");
        await using var system = await AddAsync(redis);

        await redis.SayAsync("CONFIG SET maxmemory 1");
        Assert.Contains("volatile-lru", (await RejectsAsync(system, SystemCauses.OutOfMemory, "maxmemory")).Message);
        await redis.SayAsync("CONFIG SET maxmemory 0");
        await AcceptsAsync(system);

        // The server exceeds its limit only while it receives the large value. Afterwards, only its error counter shows the rejection.
        await redis.SayAsync("CONFIG SET maxmemory 8mb");
        await PolledAsync();
        await Assert.ThrowsAsync<RedisServerException>(() => redis.ExecuteAsync("SET", "large", new byte[10 << 20]));
        await system.RowsAsync<SystemMember>(rows =>
            rows is [{ State: SystemStates.RejectsWrites, RejectsWrites: { } why }] && why.Contains("rejected 1 write"));
        await RejectsAsync(system, SystemCauses.OutOfMemory, "maxmemory");

        // The second gateway can miss the polls with the lower limit. It would then count the rejection later, and share it.
        await redis.SayAsync("CONFIG RESETSTAT", "CONFIG SET maxmemory 100mb", "CONFIG SET min-replicas-to-write 1");
        await RejectsAsync(system, SystemCauses.TooFewReplicas, "min-replicas-to-write");
        await WriteFailsAsync(redis, "NOREPLICAS");
        await PolledAsync();
        await redis.SayAsync("CONFIG RESETSTAT", "CONFIG SET min-replicas-to-write 0", "CLIENT PAUSE 600000 WRITE");
        var postponed = redis.SayAsync("SET a b");
        await RejectsAsync(system, SystemCauses.Paused, "CLIENT UNPAUSE");
        await redis.SayAsync("CLIENT UNPAUSE");
        await postponed;

        // A snapshot cannot replace a directory. It blocks writes only if the server has save points.
        var obstacle = Directory.CreateDirectory(Path.Combine(redis.Folder, "dump.rdb"));
        await redis.SayAsync("BGSAVE");
        await Eventually.HoldsAsync(async () => (await redis.SayAsync("INFO persistence")).Contains("rdb_last_bgsave_status:err"));
        await PolledAsync();
        Assert.Null(system.Watch.Picture.Rows[SystemFacets.Members].Single().RejectsWrites);
        await LocalServer.RunAsync("redis-cli", "-e", "-p", $"{redis.Port}", "CONFIG", "SET", "save", "3600 1");
        await WriteFailsAsync(redis, "MISCONF");
        await RejectsAsync(system, SystemCauses.SaveFailed, "disk space");
        await using (var late = await Fronted.AddAsync(gateways, $"redis://quorate:secret@{redis.Address}"))
        {
            await RejectsAsync(late, SystemCauses.SaveFailed, "disk space");
            await late.RowsAsync<SystemQueue>(rows => rows is [{ Depth: 1 }]);
        }

        obstacle.Delete();
        await redis.SayAsync("CONFIG SET stop-writes-on-bgsave-error no", $"REPLICAOF 127.0.0.1 {FreePort.Next()}");
        await system.RowAsync<SystemMember>(redis.Address, row => row is { Cause: SystemCauses.ReadOnly, Severity: RowSeverities.Critical });
        await gateways.Time.UntilAsync(() => Findings(system).Exists(each => each is { Cause: SystemCauses.ReadOnly, Severity: ProblemSeverities.Critical }));

        Task PolledAsync()
        {
            var now = DateTimeOffset.UtcNow;
            return system.UntilAsync(view => view.ReadAt > now);
        }
    }

    private async Task LostDataAsync(string program)
    {
        await using var redis = await RedisServer.LaunchAsync(program, "maxmemory-policy volatile-lru");
        await redis.SayAsync(
            "XGROUP CREATE orders late 0 MKSTREAM", "XGROUP CREATE orders done 0", "-r 1005 XADD orders * a b",
            "XREADGROUP GROUP late w COUNT 5 NOACK STREAMS orders >", "XREADGROUP GROUP done w NOACK STREAMS orders >", "XTRIM orders MAXLEN 10",
            "-r 3 XADD consumed * a b", "XGROUP CREATE consumed all $");
        await using var system = await AddAsync(redis);

        var groups = await system.RowsAsync<SystemLag>();
        Assert.Equal([("all", 0, null), ("done", 0, null), ("late", 10, 990)], groups.Select(row => (row.Name, row.Behind, row.Lost)));
        Assert.Equal([("consumed", 3, 0), ("orders", 10, 10)], (await system.RowsAsync<SystemQueue>()).Select(row => (row.Name, row.Depth, row.Backlog)));
        var lost = await system.FindingAsync(ProblemKinds.ReaderStuck, "late/orders", value: 1000);
        Assert.Contains("lost up to 990", lost.Message);
        Assert.Contains("MAXLEN", lost.Advice);

        await redis.SayAsync("SET lock:a me EX 600", "CONFIG SET maxmemory 1", "CONFIG SET maxmemory 0");
        await system.RowsAsync<SystemMember>(rows => rows is [{ EvictedKeys: 1 }]);
        var evictions = await system.FindingAsync(ProblemKinds.SystemDegraded, "evictions", value: 1);
        Assert.Equal((ProblemSeverities.Warning, SystemFacets.Members), (evictions.Severity, evictions.Facet));
        Assert.Contains("noeviction", evictions.Advice);
    }
}
