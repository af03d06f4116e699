using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;
using StackExchange.Redis;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Polls a real Redis on a simulated clock, and applies the built-in rules.</summary>
[Collection(GuardedFixture.Name)]
public sealed class SlowStreamGroupTests(GuardedFixture gateways)
{
    private readonly JumpingClock _clock = new();

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task GroupsThatPause_RaiseNoAlert_UntilTheyStop()
    {
        const int Poll = 30, StopAt = 720;
        await using var redis = await RedisServer.StartAsync();
        await using var client = await ConnectionMultiplexer.ConnectAsync(redis.Address);
        var database = client.GetDatabase();
        await database.StreamCreateConsumerGroupAsync("s", "periodic", "0");
        await database.StreamCreateConsumerGroupAsync("s", "batch", "0");
        await using var watch = Watch(redis.Address);
        var judge = new HealthJudge();
        Dictionary<string, int> firedAt = [];
        RedisValue[] batch = [];
        for (var second = 0; second <= StopAt + 360; second += Poll)
        {
            if (second <= StopAt && second % 120 == 0)
            {
                await AckAsync("periodic", await ReadAsync("periodic"));
            }

            if (second <= StopAt && second % 90 == 0)
            {
                await AckAsync("batch", batch);
                batch = await ReadAsync("batch");
            }

            await database.StreamAddAsync("s", "n", second, $"{_clock.GetUtcNow().ToUnixTimeMilliseconds()}-0");
            await Eventually.HoldsAsync(async () => await watch.ReadAsync() && watch.View.Gaps.Count == 0);
            foreach (var problem in judge.Judge(new(_clock.GetUtcNow(), new SystemFacts(watch.Picture))).View.Items)
            {
                firedAt.TryAdd($"{problem.Kind} {problem.Subject}", second);
            }

            _clock.Now += TimeSpan.FromSeconds(Poll);
        }

        Assert.Equal(
            [("reader_stuck r/batch/s", StopAt + 300), ("reader_stuck r/periodic/s", StopAt + 300)],
            firedAt.Select(each => (each.Key, each.Value)).Order());

        async Task<RedisValue[]> ReadAsync(string group) =>
            Array.ConvertAll(await database.StreamReadGroupAsync("s", group, "worker", ">"), entry => entry.Id);

        async Task AckAsync(string group, RedisValue[] ids)
        {
            foreach (var id in ids)
            {
                await database.StreamAcknowledgeAsync("s", group, id);
            }
        }
    }

    [RedisFact]
    public async Task OldestOfAStream_IsItsOldestUnconsumedEntry()
    {
        await using var redis = await RedisServer.StartAsync();
        var first = _clock.Now.AddMinutes(-10).ToUnixTimeMilliseconds();
        var unread = _clock.Now.AddMinutes(-2).ToUnixTimeMilliseconds();
        await redis.SayAsync(
            $"XADD behind {first}-0 a b", $"XADD behind {unread}-0 a b", $"XGROUP CREATE behind g {first}-0",
            $"XADD current {first}-0 a b", "XGROUP CREATE current g $", $"XADD ungrouped {first}-0 a b");
        await using var watch = Watch(redis.Address);

        await Eventually.HoldsAsync(async () => await watch.ReadAsync() && watch.View.Gaps.Count == 0);

        var rows = watch.Picture.Rows[SystemFacets.Queues].Cast<SystemQueue>();
        Assert.Equal([unread, null, first], rows.Select(row => row.OldestUnreadAt?.ToUnixTimeMilliseconds()));
        Assert.All(rows, row => Assert.Equal(first, row.OldestAt?.ToUnixTimeMilliseconds()));
    }

    [RedisFact]
    public async Task Redis_IsRecognizedUnderAnotherName_ButNotInAnotherDatabaseOrServer()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var other = await RedisServer.StartAsync();
        var identity = await IdentifyAsync(redis.Address);

        Assert.False(ServerIdentity.AreDifferent(identity, await IdentifyAsync($"localhost:{redis.Port}")));
        Assert.True(ServerIdentity.AreDifferent(identity, await IdentifyAsync($"{redis.Address}/1")));
        Assert.True(ServerIdentity.AreDifferent(identity, await IdentifyAsync(other.Address)));

        async Task<string> IdentifyAsync(string address)
        {
            await using var watch = Watch(address);
            var reading = new Reading(_clock.Now);
            await watch.Attached.Get<ISystemMonitor>().ReadAsync(reading);
            return Assert.IsType<string>(ServerIdentity.Of(reading.ServerIds));
        }
    }

    [RedisFact]
    public async Task ReplicaWithoutAPrimary_HasAnUnknownLag()
    {
        await using var primary = await RedisServer.StartAsync();
        await using var replica = await RedisServer.StartAsync($"replicaof 127.0.0.1 {primary.Port}");
        await using var watch = Watch(replica.Address);
        await Eventually.HoldsAsync(
            async () => await watch.ReadAsync() && Row() is { Members: 1, TimeLag.IsAtLeast: false });

        await primary.SayAsync("SHUTDOWN NOSAVE");

        await Eventually.HoldsAsync(
            async () => await watch.ReadAsync() && Row() is { TimeLag.IsUnknown: true, Parts: [] });

        SystemLag? Row() => watch.Picture.Rows[SystemFacets.Lag].OfType<SystemLag>().FirstOrDefault();
    }

    private SystemWatch Watch(string address) => SystemWatch.Of(
        "r", $"redis://{address}", isKept: false, gateways.Plain.Service<IEnumerable<IBackend>>(), _clock, default,
        deadlines: new() { MinimumMs = TestTiming.MinDeadlineMs });

    /// <summary>Its time of day moves only when it is set. Request budgets never wait.</summary>
    private sealed class JumpingClock : TimeProvider
    {
        private readonly FastClock _timers = GatewayTime.WithoutBudgetWaits();

        public DateTimeOffset Now { get; set; } = DateTimeOffset.UtcNow;

        public override long TimestampFrequency => _timers.TimestampFrequency;

        public override DateTimeOffset GetUtcNow() => Now;

        public override long GetTimestamp() => _timers.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            _timers.CreateTimer(callback, state, dueTime, period);
    }
}
