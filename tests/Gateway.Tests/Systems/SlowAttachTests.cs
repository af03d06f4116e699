using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Node.Access;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>A stalled server imitates a busy gateway: the first response is later than the usual deadline.</summary>
[Collection(GuardedFixture.Servers)]
[Trait("Category", "Slow")]
public sealed class SlowAttachTests(GuardedFixture gateways)
{
    private static readonly TimeSpan Stall = Budget.Patience + TimeSpan.FromMilliseconds(300);

    private readonly Deadlines _deadlines = new();

    [RedisFact]
    public async Task Redis_ThatFirstRespondsLate_IsAttached_AndAcceptsTheFirstAction()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SET greeting hello");
        await using var watch = Open($"redis://{redis.Address}?allow=delete-key");

        await StallAsync(redis, watch.ReadAsync);
        Assert.True(watch.View.ReadAt is not null, string.Join('\n', watch.View.Gaps));

        var actions = watch.Attached.Get<ISystemActions>();
        var delete = ActionInfo.Of(SystemActions.DeleteKey);
        var plan = await StallAsync(redis, () => actions.PlanAsync(delete, "greeting", new(), null!, null!));
        Assert.NotEmpty(plan.Changes);
    }

    [EtcdFact]
    public async Task Etcd_ThatFirstRespondsLate_IsAttached()
    {
        await using var etcd = await LocalEtcd.StartAsync();
        await using var watch = Open($"etcd://{etcd.Hosts}");

        await StallAsync(etcd.Members[0], watch.ReadAsync);

        Assert.Equal(SystemFreshness.Live, watch.View.Freshness);
        Assert.Equal(SystemStates.Ok, Assert.Single(watch.Picture.Rows[SystemFacets.Members]).State);
    }

    [Fact]
    public async Task Kafka_ThatFirstRespondsLate_IsAttached()
    {
        using var kafka = new MockKafka("orders");
        await using var watch = Open($"kafka://{kafka.Hosts}");

        // A connection and its first metadata take at least two round trips.
        kafka.Delay((int)Stall.TotalMilliseconds / 2);
        var reading = watch.ReadAsync();
        await Task.Delay(Stall);
        _deadlines.MinimumMs = TestTiming.MinDeadlineMs;
        kafka.Delay(0);

        Assert.True(await reading, string.Join('\n', watch.View.Gaps));
    }

    [Theory]
    [InlineData("redis")]
    [InlineData("etcd")]
    [InlineData("kafka")]
    public async Task RefusedConnection_DoesNotWaitForTheDeadline(string scheme)
    {
        await using var watch = OpenWithoutDeadline($"{scheme}://127.0.0.1:{FreePort.Next()}");

        Assert.False(await watch.ReadAsync().WaitAsync(Eventually.Deadline));

        Assert.Contains("refused", Assert.Single(watch.View.Gaps).Why);
    }

    [ServerFact("redis-server", "etcd", "etcdctl")]
    public async Task WrongPassword_DoesNotWaitForTheDeadline()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("CONFIG SET requirepass right");
        await using var etcd = await LocalEtcd.StartAsync();
        await etcd.SayAsync("user add root:right");
        await etcd.SayAsync("auth enable");

        foreach (var address in new[] { $"redis://:wrong@{redis.Address}", $"etcd://root:wrong@{etcd.Hosts}" })
        {
            await using var watch = OpenWithoutDeadline(address);
            await watch.ReadAsync().WaitAsync(Eventually.Deadline);
            Assert.Equal(SystemFreshness.Denied, watch.View.Freshness);
        }
    }

    private async Task<T> StallAsync<T>(LocalServer server, Func<Task<T>> request)
    {
        _deadlines.MinimumMs = 0;
        server.Pause();
        var response = request();
        await Task.Delay(Stall);

        // The stalled request already has its deadline. The following ones are not the subject of the test.
        _deadlines.MinimumMs = TestTiming.MinDeadlineMs;
        server.Continue();
        return await response;
    }

    private SystemWatch OpenWithoutDeadline(string address) => Open(address, new() { MinimumMs = 3_600_000 });

    private SystemWatch Open(string address, Deadlines? deadlines = null)
    {
        deadlines ??= _deadlines;
        var backends = gateways.Plain.Service<IEnumerable<IBackend>>();
        return SystemWatch.Of("s", address, true, backends, gateways.Time.Systems, default, deadlines: deadlines);
    }
}
