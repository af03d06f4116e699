using System.Net;
using Quorate.Core.StateMachine.Cache;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Server.Primitives.Cache;

namespace Quorate.Gateway.Tests.Cache;

/// <summary>The cache before a real Redis that is killed, restarted, paused and fed with old values: slower at most, visible, never wrong.</summary>
[Trait("Category", "Slow")]
public sealed class CacheRedisTests
{
    private const int Filler = 900_000;

    /// <summary>For the tests in which requests wait for a Redis that does not respond.</summary>
    private const int TimeoutMs = 3000;

    [RedisFact]
    public async Task Get_ValueThatGaveWayInTheCluster_ComesFromRedis()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var cluster = await StartAsync(redis);
        (await cluster.Api.PutAsync("/api/v1/cache/old", """{"value":"kept by redis"}""")).Ok();
        await SpillAsync(cluster);
        var got = (await Fresh(cluster, "old")).Ok();
        Assert.Equal("redis", got["layer"].GetString());
        Assert.Equal("kept by redis", got["value"].GetString());
    }

    [RedisFact]
    public async Task Store_WhoseDatabaseCannotBeSelected_IsDownInsteadOfUsingDatabaseZero()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.GrantAsync("guides/cache.md", "Cache");
        var options =
            new RedisStoreOptions { ConnectionString = $"{redis.Address},user=quorate,password=secret,defaultDatabase=2", Timeout = Eventually.Deadline };
        await using var store = new RedisStore(options, TimeProvider.System);
        store.Start();
        await Eventually.HoldsAsync(() => store.Status.State == RedisState.Up);
        Assert.True(await store.SetAsync("k", 1, "a"u8.ToArray(), null) && await store.GetAsync("k") is not null && await store.DeleteAsync("k", 2));

        await redis.SayAsync("ACL SETUSER quorate -select", "CLIENT KILL USER quorate");

        Assert.False(await store.SetAsync("k", 3, "b"u8.ToArray(), null));
        await Eventually.HoldsAsync(() => store.Status is { State: RedisState.Down, Failure: { } why } && why.Contains("select"));
        Assert.Equal("0", await redis.SayAsync("DBSIZE"));
    }

    [RedisFact]
    public async Task Get_RedisHasAnOlderValue_IsAMissAndCounted()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var cluster = await StartAsync(redis);
        (await cluster.Api.PutAsync("/api/v1/cache/k", """{"value":"first"}""")).Ok();
        var stored = (byte[])(await redis.ExecuteAsync("GET", "quorate:cache:k"))!;
        (await cluster.Api.PutAsync("/api/v1/cache/k", """{"value":"second"}""")).Ok();
        await SpillAsync(cluster);
        Assert.Equal("second", (await Fresh(cluster, "k")).Ok()["value"].GetString());

        // Redis restored from yesterday's backup.
        await redis.ExecuteAsync("SET", "quorate:cache:k", stored);
        (await Fresh(cluster, "k")).Problem(HttpStatusCode.NotFound, ErrorCodes.CacheMiss);
        var stats = (await cluster.Api.GetAsync("/api/v1/cache:stats")).Ok();
        Assert.Equal(1, stats["redis"].GetProperty("outdated").GetInt64());
    }

    [RedisFact]
    public async Task Get_AfterDelete_RedisIsNotAsked()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var cluster = await StartAsync(redis);
        (await cluster.Api.PutAsync("/api/v1/cache/k", """{"value":1}""")).Ok();
        var stored = (byte[])(await redis.ExecuteAsync("GET", "quorate:cache:k"))!;
        (await cluster.Api.DeleteAsync("/api/v1/cache/k")).Ok();

        // On a busy machine Redis may take longer than it is waited for; then it is told later.
        await Eventually.HoldsAsync(async () => (await redis.ExecuteAsync("GET", "quorate:cache:k")).IsNull);
        await redis.ExecuteAsync("SET", "quorate:cache:k", stored);
        (await Fresh(cluster, "k")).Problem(HttpStatusCode.NotFound, ErrorCodes.CacheMiss);
    }

    [RedisFact]
    public async Task Put_WithTtl_LivesAsLongInRedis()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var cluster = await StartAsync(redis);
        (await cluster.Api.PutAsync("/api/v1/cache/k", """{"value":1,"ttlMs":3600000}""")).Ok();
        Assert.InRange((long)await redis.ExecuteAsync("PTTL", "quorate:cache:k"), 3_000_000, 3_600_000);
    }

    [RedisFact]
    public async Task Redis_KilledAndRestarted_RequestsGoOnAndItGetsWhatItMissed()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var cluster = await StartAsync(redis, TimeoutMs);
        (await cluster.Api.PutAsync("/api/v1/cache/k", """{"value":"before"}""")).Ok();
        redis.Kill();
        await RequestsStopAskingRedisAsync(cluster);
        (await cluster.Api.PutAsync("/api/v1/cache/k", """{"value":"meanwhile"}""")).Ok();
        await StateAsync(cluster, "down");
        Assert.Equal("degraded", (await cluster.Api.GetAsync("/api/v1/cache:stats")).Ok()["state"].GetString());
        Assert.Contains("quorate_redis_up{} 0", (await cluster.Api.GetAsync("/metrics")).Text);
        Assert.Equal("meanwhile", (await Fresh(cluster, "k")).Ok()["value"].GetString());

        await redis.StartAgainAsync();
        await StateAsync(cluster, "up");
        await Eventually.HoldsAsync(async () => ((string?)await redis.ExecuteAsync("GET", "quorate:cache:k"))?.EndsWith("\"meanwhile\"", StringComparison.Ordinal) == true);
        await SpillAsync(cluster);
        Assert.Equal("meanwhile", (await Fresh(cluster, "k")).Ok()["value"].GetString());
    }

    [RedisFact]
    public async Task Redis_HangsAndComesBackWithTheOldValue_IsNeverServed()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var cluster = await StartAsync(redis, TimeoutMs);
        (await cluster.Api.PutAsync("/api/v1/cache/k", """{"value":"before"}""")).Ok();
        var store = cluster.Service<RedisStore>();
        var firstFailure = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        store.Changed += status => firstFailure.TrySetResult(status.Failure);
        redis.Pause();
        try
        {
            await RequestsStopAskingRedisAsync(cluster);
            await StateAsync(cluster, "down");
            Assert.Equal($"no response within {TimeoutMs} ms", await firstFailure.Task);
            (await cluster.Api.PutAsync("/api/v1/cache/k", """{"value":"meanwhile"}""")).Ok();
            await SpillAsync(cluster);

            // Only Redis could have it, and Redis hangs: a miss that does not wait for Redis.
            var (failures, skipped) = (store.Failures, store.Skipped);
            (await Fresh(cluster, "k")).Problem(HttpStatusCode.NotFound, ErrorCodes.CacheMiss);
            Assert.Equal(failures, store.Failures);
            Assert.True(store.Skipped > skipped);
        }
        finally
        {
            redis.Continue();
        }

        await StateAsync(cluster, "up");
        Assert.EndsWith("\"before\"", (string?)await redis.ExecuteAsync("GET", "quorate:cache:k"));
        for (var i = 0; i < 20; i++)
        {
            (await Fresh(cluster, "k")).Problem(HttpStatusCode.NotFound, ErrorCodes.CacheMiss);
        }
    }

    [RedisFact]
    public async Task Start_RedisNotThereYet_GatewayServesAndFindsItLater()
    {
        await using var redis = await RedisServer.StartAsync();
        redis.Kill();
        await using var cluster = await ClusterFixture.StartAsync($"--ConnectionStrings:Redis={redis.Address}");
        (await cluster.Api.PutAsync("/api/v1/cache/k", """{"value":1}""")).Ok();
        Assert.Equal(1, (await cluster.Api.GetAsync("/api/v1/cache/k")).Ok()["value"].GetInt32());
        await redis.StartAgainAsync();
        await StateAsync(cluster, "up");
    }

    /// <summary>Writes and reads succeed while Redis is away, and only the first few wait for it: the circuit breaker opens.</summary>
    private static async Task RequestsStopAskingRedisAsync(ClusterFixture cluster)
    {
        var store = cluster.Service<RedisStore>();
        var (failures, skipped) = (store.Failures, store.Skipped);
        for (var i = 0; i < 40; i++)
        {
            (await cluster.Api.PutAsync($"/api/v1/cache/during-{i % 5}", $$"""{"value":{{i}}}""")).Ok();
            Assert.Equal(i, (await Fresh(cluster, $"during-{i % 5}")).Ok()["value"].GetInt32());
        }

        Assert.InRange(store.Failures - failures, 0, 5);
        Assert.True(store.Skipped - skipped >= 35);
    }

    /// <summary>Writes until what was there before has given way in the cluster.</summary>
    private static async Task SpillAsync(ClusterFixture cluster)
    {
        var value = $$"""{"value":"{{new string('x', Filler)}}"}""";
        for (var i = 0; i <= (CacheTable.MaxBytes / Filler) + 1; i++)
        {
            (await cluster.Api.PutAsync($"/api/v1/cache/filler-{i}", value)).Ok();
        }
    }

    /// <summary>The default timeout is the setting's maximum. The Redis client's own timeout is longer.</summary>
    private static async Task<ClusterFixture> StartAsync(RedisServer redis, int timeoutMs = 10_000)
    {
        var cluster = await ClusterFixture.StartAsync(
            $"--ConnectionStrings:Redis={redis.Address},asyncTimeout=30000", $"--Cache:RedisTimeoutMs={timeoutMs}");
        await StateAsync(cluster, "up");
        return cluster;
    }

    private static Task StateAsync(ClusterFixture cluster, string state) => Eventually.HoldsAsync(async () =>
        (await cluster.Api.GetAsync("/api/v1/cache:stats")).Ok()["redis"].GetProperty("state").GetString() == state);

    private static Task<Answer> Fresh(ClusterFixture cluster, string key) =>
        cluster.Api.SendAsync(HttpMethod.Get, $"/api/v1/cache/{key}", null, ("Cache-Control", "no-cache"));
}
