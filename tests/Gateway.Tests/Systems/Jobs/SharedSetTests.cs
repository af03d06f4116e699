using System.Globalization;
using Quorate.Gateway.Backends.Redis;
using Quorate.Gateway.Backends.Redis.Jobs;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Backends.Redis.Jobs.BullMq;
using Quorate.Gateway.Backends.Redis.Jobs.Sidekiq;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Logs.Connections;
using StackExchange.Redis;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>How polls count the jobs of each queue in Sidekiq's sorted sets. The keys are written directly.</summary>
public sealed class SharedSetTests
{
    private static readonly JobSet Schedule = new(JobStates.Delayed, "schedule", JobSetKind.SortedSet) { IsShared = true };

    [RedisFact]
    public async Task APoll_ReadsLittleOfALargeSet_ThatChangesLittle()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var connection = await ConnectionMultiplexer.ConnectAsync(redis.Address);
        using var polled = new PolledSet(redis, connection.GetDatabase());
        await Task.WhenAll(Enumerable.Range(0, 10_000).Select(number => polled.AddAsync(number, "mail", padding: 1000)));
        await polled.SettleAsync();

        var before = await SentBytesAsync(redis);
        await Task.WhenAll(polled.AddAsync(17.5, "video"), polled.AddAsync(5000, "video"), polled.AddAsync(1e9, "mail"));
        await polled.SettleAsync();

        Assert.Equal([("mail", 10_001), ("video", 2)], polled.Counts);
        Assert.InRange(await SentBytesAsync(redis) - before, 1, 1 << 20);
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task TheCounts_FollowRandomChanges_WithEqualAndInfiniteScores()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var connection = await ConnectionMultiplexer.ConnectAsync(redis.Address);
        var database = connection.GetDatabase();
        using var polled = new PolledSet(redis, database);
        var random = new Random(5);
        double[] shared = [double.NegativeInfinity, 0, 0.1, 0.1, 0.1, double.PositiveInfinity];
        for (var round = 0; round < 8; round++)
        {
            var scores = Enumerable.Range(0, round == 0 ? 9000 : random.Next(600))
                .Select(_ => random.Next(2) == 0 ? shared[random.Next(shared.Length)] : random.NextDouble()).ToList();
            await Task.WhenAll(scores.Select(score => polled.AddAsync(score, $"q{random.Next(3)}")).ToList());
            await AgreeAsync();
            var from = random.Next(3000);
            await database.SortedSetRemoveRangeByRankAsync(Schedule.Key, from, from + random.Next(1500));
            await AgreeAsync();
        }

        async Task AgreeAsync()
        {
            await polled.SettleAsync();
            var jobs = await database.SortedSetRangeByRankAsync(Schedule.Key);
            var expected = jobs.CountBy(job => JobData.Json((byte[]?)job).TextOf("queue")!);
            Assert.Equal(expected.Select(each => (each.Key, (long)each.Value)).Order(), polled.Counts);
        }
    }

    [RedisFact]
    public async Task AJob_ThatReplacesAnother_IsCounted()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var connection = await ConnectionMultiplexer.ConnectAsync(redis.Address);
        using var polled = new PolledSet(redis, connection.GetDatabase());
        await polled.AddAsync(1, "mail");
        await polled.SettleAsync();
        await redis.SayAsync("DEL schedule");
        await polled.AddAsync(1, "video");
        await polled.SettleAsync();

        Assert.Equal([("video", 1)], polled.Counts);
    }

    [RedisFact]
    public async Task AQueue_ThatARequestCountsDuringTheFirstPoll_IsNotReadOnly()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var connection = await ConnectionMultiplexer.ConnectAsync(redis.Address);
        using var polled = new PolledSet(redis, connection.GetDatabase());
        await Task.WhenAll(Enumerable.Range(0, 10_000).Select(number => polled.AddAsync(number, "mail")));
        await SidekiqData.PushAsync(redis, 1, 1, "false");
        var library = new SidekiqLibrary(polled.Store, "");
        Assert.Equal(["mail"], await library.RecognizeAsync(library.Registries.ToHashSet()));
        var counter = new JobCounter(polled.Store, library);

        var poll = counter.CountSharedAsync(new(DateTimeOffset.UtcNow));
        do
        {
            var queues = await counter.CountAsync([library.LayoutOf("mail")], DateTimeOffset.UtcNow);
            Assert.Null(Assert.Single(queues).ReadOnlyReason);
        }
        while (!poll.IsCompleted);

        await poll;
    }

    [RedisFact]
    public async Task EmptySets_CostOneCommand_AndAreCountedAsSoonAsTheyExist()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var connection = await ConnectionMultiplexer.ConnectAsync(redis.Address);
        using var polled = new PolledSet(redis, connection.GetDatabase());
        await redis.SayAsync("HSET bull:mail:meta version bullmq:5.40.0");
        var queues = new JobInstallation(polled.Store, new BullMqLibrary(polled.Store, ["bull"]));
        await queues.RecognizeAsync(new HashSet<string> { "bull:mail:meta" }, null);
        await CountAfterAsync("PING");

        Assert.Equal(0, (await CountAfterAsync("CONFIG RESETSTAT")).Delayed);
        Assert.DoesNotMatch("zcard|llen|type", await redis.SayAsync("INFO commandstats"));
        Assert.Equal(2, (await CountAfterAsync("ZADD bull:mail:delayed 1 a 2 b")).Delayed);
        Assert.True((await CountAfterAsync("HSET bull:mail:meta paused 1")).IsPaused);
        Assert.Null((await CountAfterAsync("SET bull:mail:active text")).Active);
        await CountAfterAsync("INCRBY bull:mail:id 7");
        Assert.Equal(7, queues.Queues.Single().Appended);

        async Task<JobQueueView> CountAfterAsync(string command)
        {
            await redis.SayAsync(command);
            await queues.ReadNowAsync("bull:mail");
            return queues.Queues.Single().Row.Jobs!;
        }
    }

    private static async Task<long> SentBytesAsync(RedisServer redis) => long.Parse(
        (await redis.SayAsync("INFO stats")).Split("total_net_output_bytes:")[1].Split('\n')[0], CultureInfo.InvariantCulture);

    private sealed class PolledSet : IDisposable
    {
        private readonly IDatabase _database;
        private readonly RedisServers _servers;
        private readonly SharedTally _tally;
        private int _added;

        public PolledSet(RedisServer redis, IDatabase database)
        {
            var address = ConnectionString.Parse($"redis://{redis.Address}");
            _database = database;
            _servers = new(address, GatewayTime.CreateBudget());
            Store = new JobStore(_servers, new(address, _servers), "0", new(redis.Address));
            _tally = SharedTally.Of(Store, new SidekiqLibrary(Store, ""), Schedule);
        }

        public JobStore Store { get; }

        public IEnumerable<(string, long)> Counts => _tally.Counts!.Select(each => (each.Key, each.Value)).Order();

        public Task<bool> AddAsync(double score, string queue, int padding = 0) => _database.SortedSetAddAsync(
            Schedule.Key, $$"""{"jid":"{{++_added}}","class":"Send","args":["{{new string('x', padding)}}"],"queue":"{{queue}}"}""", score);

        public Task SettleAsync() => Eventually.HoldsAsync(async () =>
        {
            await _tally.AdvanceAsync(await _database.SortedSetLengthAsync(Schedule.Key));
            return !_tally.IsCounting;
        });

        public void Dispose() => _servers.Dispose();
    }
}
