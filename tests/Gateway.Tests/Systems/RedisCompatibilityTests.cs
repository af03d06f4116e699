using Quorate.Client;
using StackExchange.Redis;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Real Redis and Valkey servers, reached with exactly the ACL rules of the manual.</summary>
[Collection(GuardedFixture.Servers)]
public sealed class RedisCompatibilityTests(GuardedFixture gateways)
{
    private const string Page = DocumentedPermissions.Systems;

    [RedisFact]
    [Trait("Category", "Slow")]
    public Task Standalone_OnRedis_UsesOnlyTheConfiguredDatabase() => StandaloneAsync(RedisServer.Program);

    [ValkeyFact]
    [Trait("Category", "Slow")]
    public Task Standalone_OnValkey_UsesOnlyTheConfiguredDatabase() => StandaloneAsync(RedisServer.Valkey);

    [RedisFact]
    [Trait("Category", "Slow")]
    public Task Cluster_OnRedis_ShowsEveryShard_AndNotifiesShardedWaiters() => ClusterAsync(RedisServer.Program);

    [ValkeyFact]
    [Trait("Category", "Slow")]
    public Task Cluster_OnValkey_ShowsEveryShard_AndNotifiesShardedWaiters() => ClusterAsync(RedisServer.Valkey);

    [RedisFact]
    [Trait("Category", "Slow")]
    public Task Sentinel_OnRedis_ShowsTheKeysOfItsPrimary_AndFailsOver() => SentinelAsync(RedisServer.Program);

    [ValkeyFact]
    [Trait("Category", "Slow")]
    public Task Sentinel_OnValkey_ShowsTheKeysOfItsPrimary_AndFailsOver() => SentinelAsync(RedisServer.Valkey);

    [RedisFact]
    [Trait("Category", "Slow")]
    public Task Group_OnRedis_ShowsItsLastReadConsumersAndPendingEntries() => GroupAsync(RedisServer.Program);

    [ValkeyFact]
    [Trait("Category", "Slow")]
    public Task Group_OnValkey_ShowsItsLastReadConsumersAndPendingEntries() => GroupAsync(RedisServer.Valkey);

    [RedisFact]
    public async Task RedissonLocks_FairAndReadWrite_AreFoundByTheirWaiters_WhichAreNotified()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "HSET fair 9c1e:1 1", "RPUSH redisson_lock_queue:{fair} 7b2d:5 7b2d:6", "HSET rw mode write 9c1e:2:write 1",
            "HSET lock:{r} mode read 9c1e:3 1 9c1e:4 1",
            "SET lock:{r}:9c1e:3:rwlock_timeout:1 1");
        await using var waiter = await ConnectionMultiplexer.ConnectAsync(redis.Address);
        var first = await waiter.GetSubscriber().SubscribeAsync(RedisChannel.Literal("redisson_lock__channel:{fair}:7b2d:5"));
        var reader = await waiter.GetSubscriber().SubscribeAsync(RedisChannel.Literal("redisson_rwlock:{rw}"));
        var writer = await waiter.GetSubscriber().SubscribeAsync(RedisChannel.Literal("redisson_rwlock:lock:{r}"));
        await using var system = await Fronted.AddAsync(gateways, $"redis://{await redis.GrantAsync(Page, "Monitor", "release-lock")}?allow=release-lock");

        Assert.Equal(
            [("fair", 1, 2), ("lock:{r}", 2, 1), ("rw", 1, 1)],
            (await system.RowsAsync<SystemLock>()).Select(row => (row.Name, row.Holders.Count, row.Waiters)));
        foreach (var (name, channel, message) in new[] { ("fair", first, "0"), ("rw", reader, "1"), ("lock:{r}", writer, "0") })
        {
            await system.ActAsync(SystemActions.ReleaseLock, name);
            Assert.Equal(message, await NextAsync(channel));
        }
    }

    [RedisFact]
    public async Task Previews_OfActionsThatWouldFail_FailThemselves()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SET lock:a me", "XADD dead * a b", "XADD orders * a b", "RPUSH jobs 1", "HSET lock:mixed 9c1e:1 1 other 2");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{await redis.GrantAsync(Page, "Monitor")}?allow=release-lock,replay,publish");

        Assert.Contains("EVAL", await system.PreviewFailsAsync(ErrorCodes.SystemUnavailable, SystemActions.ReleaseLock, "lock:a"));
        Assert.Contains("XADD", await system.PreviewFailsAsync(ErrorCodes.SystemUnavailable, SystemActions.Publish, "orders", new(Value: "x")));
        await redis.SayAsync("ACL SETUSER quorate +eval +xadd");
        Assert.Contains("DEL", await system.PreviewFailsAsync(ErrorCodes.SystemUnavailable, SystemActions.ReleaseLock, "lock:a"));
        Assert.Contains("XDEL", await system.PreviewFailsAsync(ErrorCodes.SystemUnavailable, SystemActions.Replay, "dead", new(To: "orders")));
        Assert.Contains("RPUSH", await system.PreviewFailsAsync(ErrorCodes.SystemUnavailable, SystemActions.Publish, "jobs", new(Value: "x")));
        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.ReleaseLock, "lock:mixed");

        await redis.SayAsync("CONFIG SET maxmemory 1");
        await system.RowsAsync<SystemMember>(rows => rows is [{ State: SystemStates.Full }]);
        Assert.Contains("maxmemory", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Publish, "orders", new(Value: "x")));
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task View_WithKeysThatAreNotListed_IsPartial_AndUnreadableRowsAreUnknown()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", "for i = 1, 30000 do redis.call('SET', 'filler:' .. i, 1) end", 0);
        await redis.SayAsync("SET lock:a me");
        var url = $"redis://{await redis.GrantAsync(Page, "Monitor")}";
        var tested = await gateways.Time.WithRealPausesAsync(() => gateways.Admin.TestSystemAsync(url));
        Assert.Contains("first scan", Assert.Single(tested.Gaps).Why);
        await using var system = await Fronted.AddAsync(gateways, url);
        await system.UntilAsync(view => view.Freshness == SystemFreshness.Live);

        await redis.SayAsync("FLUSHALL", "SET lock:a me");
        await redis.ExecuteAsync("EVAL", @"redis.call('SET', 'lock:\255', 1)", 0);
        await gateways.Time.UntilAsync(system.UntilAsync(view => view.Gaps.Any(gap => gap.Why.Contains("binary"))));
        await system.RowsAsync<SystemLock>(rows => rows is [{ State: SystemStates.Ok }]);
        await redis.SayAsync("ACL SETUSER quorate -type");
        await system.RowsAsync<SystemLock>(rows => rows is [{ State: SystemStates.Unknown, LastState: SystemStates.Ok }]);
    }

    [ServerFact("redis-server", "openssl")]
    [Trait("Category", "Slow")]
    public async Task Replica_AnnouncedByItsAddress_PassesTlsWithAHostName_ButNotWithAnotherAddress()
    {
        var folder = Directory.CreateTempSubdirectory("quorate-tls-");
        var (key, named, foreign, ca) = (In("key"), In("named"), In("foreign"), In("ca"));
        await LocalServer.RunAsync(
            "openssl", "req", "-x509", "-nodes", "-subj", "/CN=a", "-addext", "subjectAltName=DNS:localhost", "-out", named, "-keyout", key);
        await LocalServer.RunAsync("openssl", "req", "-x509", "-subj", "/CN=b", "-addext", "subjectAltName=IP:127.0.0.2", "-out", foreign, "-key", key);
        await File.WriteAllTextAsync(ca, await File.ReadAllTextAsync(named) + await File.ReadAllTextAsync(foreign));
        var ports = FreePort.Next(3);
        await using var primary = await StartAsync(ports[0], named);
        await using var replica = await StartAsync(ports[1], named, $"replicaof 127.0.0.1 {ports[0]}");
        await using var system = await Fronted.AddAsync(gateways, $"rediss://localhost:{ports[0]}?ca={ca}");

        await system.RowsAsync<SystemLeader>(rows =>
            rows is [{ State: SystemStates.Ok, InSync.Count: 2 }] && system.Watch.View.Freshness == SystemFreshness.Live);
        await using var impostor = await StartAsync(ports[2], foreign, $"replicaof 127.0.0.1 {ports[0]}");
        await system.UntilAsync(view => view.Gaps is [{ IsDenied: false } gap] && gap.Why.Contains("certificate is not valid for 127.0.0.1"));
        Assert.Equal(SystemFreshness.Down, (await gateways.Admin.TestSystemAsync($"rediss://127.0.0.1:{ports[0]}?ca={ca}")).Freshness);
        folder.Delete(recursive: true);

        string In(string name) => Path.Combine(folder.FullName, name);

        Task<RedisServer> StartAsync(int port, string certificate, params string[] more) => RedisServer.StartAsync(
            [$"tls-port {port}", $"tls-cert-file {certificate}", $"tls-key-file {key}", $"tls-ca-cert-file {ca}",
                "tls-auth-clients no", "tls-replication yes", .. more]);
    }

    private static async Task<string?> NextAsync(ChannelMessageQueue channel) => (await channel.ReadAsync().AsTask().WaitAsync(Eventually.Deadline)).Message;

    private async Task StandaloneAsync(string program)
    {
        await using var redis = await RedisServer.LaunchAsync(program);
        await redis.SayAsync(
            "SET lock:a same", "SET lock:zero x", "-n 2 SET lock:a same", "-n 2 RPUSH failed 1", "-n 2 XADD dead * a b", "-n 2 XADD orders * a b");
        var user = await redis.GrantAsync(Page, "Monitor", "release-lock", "replay", "View the slow log and clients");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{user}/2?allow=release-lock,replay,publish");

        Assert.Equal(["lock:a"], (await system.RowsAsync<SystemLock>()).Select(row => row.Name));
        Assert.Empty(system.Watch.View.Gaps);
        Assert.Contains($"v={(await system.RowsAsync<SystemMember>()).Single().Version} ", await LocalServer.RunAsync(program, "--version"));
        Assert.NotEmpty((await system.LookAsync("clients", redis.Address)).Items);
        Assert.Equal("slowlog", (await system.LookAsync("slowlog", redis.Address)).Type);
        await system.ActAsync(SystemActions.Replay, "failed", new(To: "jobs"));
        await system.ActAsync(SystemActions.Replay, "dead", new(To: "orders"));
        await system.ActAsync(SystemActions.ReleaseLock, "lock:a");
        await redis.GrantAsync(Page, "Monitor", "publish");
        await system.ActAsync(SystemActions.Publish, "jobs", new(Value: "2"));
        await system.ActAsync(SystemActions.Publish, "orders", new(Value: "2"));
        await redis.SayAsync("ACL SETUSER quorate +eval");
        await system.ActAsync(SystemActions.Publish, "orders", new(Value: "3"));
        Assert.Equal(
            ("2", "0", "2", "4"),
            (await redis.SayAsync("DBSIZE"), await redis.SayAsync("-n 2 EXISTS lock:a"),
                await redis.SayAsync("-n 2 LLEN jobs"), await redis.SayAsync("-n 2 XLEN orders")));

        // After a reconnect, the client library's own SELECT fails without an error.
        await redis.SayAsync("ACL SETUSER quorate +del -select", "CLIENT KILL USER quorate");
        await system.UntilAsync(view => view is { Freshness: SystemFreshness.Denied, Gaps: [var gap] } && gap.Why.Contains("Database 2"));
        await system.PreviewFailsAsync(ErrorCodes.SystemUnavailable, SystemActions.ReleaseLock, "lock:a");
        await GuardedFixture.RefusedAsync(ErrorCodes.SystemUnavailable, system.LookAsync("keys", "lock:zero"));
        var missing = await Assert.ThrowsAsync<QuorateException>(() => gateways.Admin.PutSystemAsync("missing", $"redis://{redis.Address}/99"));
        Assert.Contains("Database 99", missing.Message);
    }

    private async Task ClusterAsync(string program)
    {
        var servers = await RedisServer.StartClusterAsync(program);
        await using RedisServer low = servers.Low, high = servers.High;
        await low.SayAsync("SET lock:{a} 1", "SET lock:{b} 2", "HSET a 9c1e:1 1", "RPUSH {b}dead 1 2");
        string[] purposes = ["Monitor", "Monitor a cluster", "release-lock", "release-lock in a cluster", "replay"];
        await high.GrantAsync(Page, purposes);
        var user = await low.GrantAsync(Page, purposes);
        await using var waiter = await ConnectionMultiplexer.ConnectAsync(high.Address);
        var sharded = await waiter.GetSubscriber().SubscribeAsync(RedisChannel.Sharded("redisson_lock__channel:{a}"));
        await using var system = await Fronted.AddAsync(gateways, $"redis://{user}?allow=release-lock,replay");

        Assert.Equal([("0-8191", low.Address), ("8192-16383", high.Address)], (await system.RowsAsync<SystemLeader>()).Select(row => (row.Name, row.Leader)));
        Assert.Equal([("a", 1), ("lock:{a}", null), ("lock:{b}", null)], (await system.RowsAsync<SystemLock>()).Select(row => (row.Name, row.Waiters)));
        Assert.Empty(system.Watch.View.Gaps);
        Assert.Equal(1, (await system.LookAsync("keys", "lock:{a}")).Items.Single().Value.GetInt32());
        await system.ActAsync(SystemActions.ReleaseLock, "a");
        Assert.Equal("0", await NextAsync(sharded));

        // Only a lock with a sharded waiter needs SPUBLISH.
        await high.SayAsync("ACL SETUSER quorate -spublish", "HSET a 9c1e:1 1", "HSET lock:{a}:idle 9c1e:1 1");
        Assert.Contains("SPUBLISH", await system.PreviewFailsAsync(ErrorCodes.SystemUnavailable, SystemActions.ReleaseLock, "a"));
        await system.ActAsync(SystemActions.ReleaseLock, "lock:{a}:idle");
        Assert.Equal("0", await high.SayAsync("EXISTS lock:{a}:idle"));
        Assert.Contains("hash tag", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Replay, "{b}dead", new(To: "{c}jobs")));
        Assert.Contains("hash tag", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Replay, "{b}dead", new(To: "{a}jobs")));
        await system.ActAsync(SystemActions.Replay, "{b}dead", new(To: "{b}jobs"));
        Assert.Equal("2", await low.SayAsync("LLEN {b}jobs"));
        Assert.Contains("Database 2", Assert.Single((await gateways.Admin.TestSystemAsync($"redis://{user}/2")).Gaps).Why);

        using var timeouts = gateways.UseProductionTimeouts();
        high.Kill();
        await system.RowsAsync<SystemLeader>(rows =>
            rows is [{ State: SystemStates.Ok or SystemStates.RejectsWrites }, { State: SystemStates.Leaderless }]);
        await system.RowsAsync<SystemLock>(rows => rows is [.., { State: SystemStates.Unknown }, { State: SystemStates.Ok }]);
    }

    private async Task SentinelAsync(string program)
    {
        await using var primary = await RedisServer.LaunchAsync(program);
        await using var replica = await RedisServer.LaunchAsync(program, $"replicaof 127.0.0.1 {primary.Port}");
        await Task.WhenAll(primary.SayAsync("SET lock:zero x", "-n 1 SET lock:a me"), primary.GrantAsync(Page, "Monitor"), replica.GrantAsync(Page, "Monitor"));
        await Eventually.HoldsAsync(async () => (await replica.SayAsync("INFO replication")).Contains("master_link_status:up"));
        await using var sentinel = await RedisServer.LaunchAsync(program, $"sentinel monitor shop 127.0.0.1 {primary.Port} 1");
        var user = await sentinel.GrantAsync(Page, "Monitor, on each sentinel", "failover, on each sentinel");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{user}/1?allow=failover");

        await system.RowsAsync<SystemLeader>(rows => rows is [{ Name: "shop", Type: "sentinel", InSync.Count: 2 }]);
        Assert.Equal(["primary", "replica", "sentinel"], (await system.RowsAsync<SystemMember>(rows => rows.Count == 3)).Select(row => row.Type).Order());
        Assert.Equal(["lock:a"], (await system.RowsAsync<SystemLock>()).Select(row => row.Name));
        Assert.Empty(system.Watch.View.Gaps);
        await sentinel.AwaitReplicaAsync("shop");
        await system.ActAsync(SystemActions.Failover, "shop");

        // The promotion disconnects every client of the replica. Sentinel announces the new address only afterwards.
        await Eventually.HoldsAsync(async () => await sentinel.SayAsync("SENTINEL GET-MASTER-ADDR-BY-NAME shop") == $"127.0.0.1\n{replica.Port}");
        Assert.StartsWith("master", await replica.SayAsync("ROLE"), StringComparison.Ordinal);
    }

    private async Task GroupAsync(string program)
    {
        await using var redis = await RedisServer.LaunchAsync(program, "slowlog-log-slower-than 0");
        await redis.SayAsync(
            "XADD orders 1-1 a b", "XADD orders 1-2 a b", "XADD orders 1-3 a b", "XGROUP CREATE orders billing 0", "XGROUP CREATE orders new 0");
        var before = DateTimeOffset.UtcNow.AddMilliseconds(-5);
        await redis.SayAsync("XREADGROUP GROUP billing worker-1 COUNT 2 STREAMS orders >", "XCLAIM orders billing worker-1 0 1-1 IDLE 1620000");
        var read = DateTimeOffset.UtcNow;
        await using var system = await Fronted.AddAsync(gateways, $"redis://{await redis.GrantAsync(Page, "Monitor")}");

        await system.UntilAsync(view => view.ReadAt > read.AddSeconds(1));
        var polledAt = system.Watch.View.ReadAt!.Value;
        var rows = await system.RowsAsync<SystemLag>();

        // The gateway subtracts the idle time from the time at which it processes the reply.
        var longestDelay = system.Watch.Time.GetUtcNow() - polledAt;
        Assert.True(rows is [{ Behind: 3, Pending: 2, ConsumerCount: 1, Consumers: [{ Name: "worker-1", Pending: 2 }] }, { LastReadAt: null, Consumers: [] }]);
        Assert.InRange(rows[0].LastReadAt!.Value, before, read + longestDelay);
        Assert.Equal([("1-1", "worker-1", 2), ("1-2", "worker-1", 1)], rows[0].PendingEntries!.Select(entry => (entry.Id, entry.Consumer, entry.Deliveries)));
        Assert.InRange(read - rows[0].PendingEntries![0].DeliveredAt, TimeSpan.FromMinutes(26), TimeSpan.FromMinutes(28));

        // Redis 6.0 has no exclusive ranges.
        Assert.Contains("XRANGE\norders\n1-3\n", await redis.SayAsync("SLOWLOG GET 128"));
    }
}
