using System.Text.Json;
using Quorate.Client.Redis;
using StackExchange.Redis;

namespace Quorate.Client.Tests;

/// <summary>Real Redis and Valkey servers, reached with exactly the ACL rules of the manual.</summary>
public sealed class RedisCompatibilityTests
{
    private const string Page = "guides/dotnet.md";

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(10);
    private static readonly JsonElement One = JsonElement.Parse("1");

    [RedisFact]
    [Trait("Category", "Slow")]
    public Task Backend_OnARedisCluster_ServesValuesMessagesAndLocksOfAnyName() => ClusterAsync(RedisServer.Program);

    [ValkeyFact]
    [Trait("Category", "Slow")]
    public Task Backend_OnAValkeyCluster_ServesValuesMessagesAndLocksOfAnyName() => ClusterAsync(RedisServer.Valkey);

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Backend_ThatConnectsToAClusterLate_WaitsForItsTopology()
    {
        var servers = await RedisServer.StartClusterAsync(RedisServer.Program);
        await using RedisServer low = servers.Low, high = servers.High;
        var clock = new EagerPolls();
        await using var backend = new RedisSyncBackend(new() { ConnectionString = low.Address, Timeout = Eventually.Deadline }, clock);
        low.Pause();

        var acquired = backend.TryAcquireLockAsync("door", "me", Long);
        await clock.Polled.Task.WaitAsync(Eventually.Deadline);
        low.Continue();

        Assert.NotNull(await acquired);
    }

    [RedisFact]
    public async Task Backend_WhoseDatabaseCannotBeSelected_FailsInsteadOfUsingDatabaseZero()
    {
        await using var redis = await RedisServer.StartAsync();
        var user = await redis.GrantAsync(Page, "Shared state");
        await using (var permitted = Open($"{user}/2"))
        {
            await UseAsync(permitted, "door");
            Assert.Equal("1", await redis.SayAsync("-n 2 EXISTS quorate:sync:token:door"));
        }

        await redis.SayAsync("ACL SETUSER quorate -select");
        await using RedisSyncBackend denied = Open($"{user}/2"), missing = Open($"{redis.Address}/99");
        foreach (var backend in (RedisSyncBackend[])[denied, missing])
        {
            await Assert.ThrowsAsync<SyncBackendException>(() => backend.GetAsync("rate"));
            await Assert.ThrowsAsync<SyncBackendException>(() => backend.SetAsync("rate", One));
            await Assert.ThrowsAsync<SyncBackendException>(() => backend.TryAcquireLockAsync("door", "me", Long));
        }

        await using var connection = await ConnectionMultiplexer.ConnectAsync($"{redis.Address},user=quorate,password=secret");
        await redis.SayAsync("ACL SETUSER quorate ~* +@scripting");
        await Assert.ThrowsAsync<RedisServerException>(() => new RedisFence(connection.GetDatabase(2)).SetAsync(new("door", 1), "key", "value"));
        Assert.Equal("0", await redis.SayAsync("DBSIZE"));
    }

    [Fact]
    public void Options_WithAPathThatIsNoDatabase_AreRejected() => Assert.Throws<FormatException>(() => RedisSyncOptions.Of(new("redis://localhost/two")));

    private static RedisSyncBackend Open(string url) => new(RedisSyncOptions.Of(new($"redis://{url}")) with { Timeout = Eventually.Deadline });

    private static async Task ClusterAsync(string program)
    {
        var servers = await RedisServer.StartClusterAsync(program);
        await using RedisServer low = servers.Low, high = servers.High;
        await high.GrantAsync(Page, "Shared state", "Shared state in a cluster");
        var user = await low.GrantAsync(Page, "Shared state", "Shared state in a cluster");
        await using RedisSyncBackend backend = Open(user), other = Open($"{user}/2");

        foreach (var name in (string[])["door", "gate", "{a}", "{b}", "{}", "a}b", "a{b"])
        {
            await UseAsync(backend, name);
        }

        await Assert.ThrowsAsync<SyncBackendException>(() => other.SetAsync("rate", One));
        await Assert.ThrowsAsync<SyncBackendException>(() => other.GetAsync("rate"));
    }

    private static async Task UseAsync(RedisSyncBackend backend, string name)
    {
        var held = Assert.IsType<SyncLock>(await backend.TryAcquireLockAsync(name, "me", Long));
        Assert.Null(await backend.TryAcquireLockAsync(name, "other", Long));
        Assert.True(await backend.RenewLockAsync(held, Long) && await backend.ReleaseLockAsync(held));
        Assert.True((await backend.TryAcquireLockAsync(name, "other", Long))?.Token > held.Token);
        Assert.Equal(await backend.SetAsync(name, One), (await backend.GetAsync(name))?.Version);

        using var deadline = new CancellationTokenSource(Eventually.Deadline);
        await using var subscription = await backend.SubscribeAsync(name);
        await backend.PublishAsync(name, One);
        Assert.Equal(1, (await subscription.ReadAllAsync(deadline.Token).FirstAsync()).GetInt32());
    }

    /// <summary>Ends each poll interval at once, so that a request is sent as soon as the connection opens. Polls begin after a failed attempt.</summary>
    private sealed class EagerPolls : TimeProvider
    {
        public TaskCompletionSource Polled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime < Eventually.Deadline)
            {
                Polled.TrySetResult();
                dueTime = TimeSpan.Zero;
            }

            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
