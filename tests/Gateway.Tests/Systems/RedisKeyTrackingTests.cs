using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis;
using Quorate.Gateway.Backends.Redis.Jobs;
using Quorate.Gateway.Backends.Systems;
using Quorate.Logs.Connections;
using StackExchange.Redis;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>How the gateway discovers and remembers the queues and locks of a real Redis or Valkey.</summary>
[Collection(GuardedFixture.Servers)]
public sealed class RedisKeyTrackingTests(GuardedFixture gateways)
{
    private const string Page = DocumentedPermissions.Systems;
    private const string Admin = ",allowAdmin=true,asyncTimeout=60000";

    [RedisFact]
    public Task SeenKeys_OnRedis_StayKnownWhileEmpty_AndReturnWithoutAScan() => SeenKeysAsync(RedisServer.Program);

    [ValkeyFact]
    public Task SeenKeys_OnValkey_StayKnownWhileEmpty_AndReturnWithoutAScan() => SeenKeysAsync(RedisServer.Valkey);

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task NamedKeys_AreReadWithoutAScan_OnTheirShard()
    {
        var servers = await RedisServer.StartClusterAsync(RedisServer.Program);
        await using RedisServer low = servers.Low, high = servers.High;
        await Task.WhenAll(low.SayAsync("ACL SETUSER default -scan"), high.SayAsync("ACL SETUSER default -scan"));
        await using var system = await Fronted.AddAsync(gateways, $"redis://{low.Address}?queues=a,b,due,prefix:&locks=nightly&allow=publish");

        await system.RowsAsync<SystemQueue>(rows => rows is [{ Name: "a", Depth: 0 }, { Name: "b", Depth: 0 }, { Name: "due", Depth: 0 }]);
        await system.ActAsync(SystemActions.Publish, "a", new(Value: "1"));
        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Publish, "prefix:", new(Value: "1"));
        await low.SayAsync("RPUSH b 1 2", "ZADD due 1 x 2 y 3 z", "SET nightly me");

        await system.RowsAsync<SystemQueue>(rows => rows is [{ Depth: 1 }, { Depth: 2 }, { Depth: 3, Type: "zset" }]);
        await system.RowsAsync<SystemLock>(rows => rows is [{ Name: "nightly", Holders: ["me"] }]);
    }

    [RedisFact]
    public async Task EmptyQueues_AreKnownAfterARestartOfTheGateway()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("RPUSH mail 1");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}");
        await system.RowsAsync<SystemQueue>();
        await redis.SayAsync("DEL mail");
        await using var restarted = Watch(system.Name, $"redis://{redis.Address}");

        await Eventually.HoldsAsync(async () =>
        {
            await new KeyMemoryStore(gateways.Plain.Cluster, gateways.Time.Systems).SyncAsync([system.Watch, restarted]);
            return await restarted.ReadAsync() && restarted.Picture.Rows[SystemFacets.Queues].ToList() is [SystemQueue { Name: "mail", Depth: 0 }];
        });
    }

    [RedisFact]
    public async Task Scan_OfALargeDatabase_IsFilteredOnTheServer_AndEndsWithoutFurtherPolls()
    {
        await using var redis = await RedisServer.StartAsync("slowlog-log-slower-than 0", "slowlog-max-len 10000");
        await redis.ExecuteAsync("EVAL", "for i = 1, 20000 do redis.call('SET', 'filler:' .. i, 1) end", 0);
        await redis.ExecuteAsync("EVAL", "for i = 1, 30 do redis.call('RPUSH', 'q' .. i, 1) redis.call('SET', 'lock:' .. i, 'me') end", 0);
        await redis.SayAsync("SLOWLOG RESET");
        await using var watch = Watch("large", $"redis://{redis.Address}");
        var ended = new TaskCompletionSource();
        watch.Attached.Get<RedisKeyTracker>().ConnectionChanged += () => ended.TrySetResult();

        Assert.True(await watch.ReadAsync());
        await ended.Task.WaitAsync(Eventually.Deadline);
        Assert.True(await watch.ReadAsync());
        await using var admin = await ConnectionMultiplexer.ConnectAsync(redis.Address + Admin);
        var log = RedisServers.Items(await admin.GetServer(redis.Address).ExecuteAsync("SLOWLOG", "GET", 10_000)).Select(each => (string[])each[3]!).ToList();

        Assert.Equal((SystemFreshness.Live, 30, 30), (watch.View.Freshness, watch.View.Rows[SystemFacets.Queues], watch.View.Rows[SystemFacets.Locks]));
        Assert.Equal(["MATCH", "TYPE"], log.Where(words => words[0] == "SCAN").Select(words => words[2]).Distinct().Order());
        Assert.DoesNotContain(log, words => words[0] == "KEYS" || Array.Exists(words, word => word.StartsWith("filler:", StringComparison.Ordinal)));
    }

    [RedisFact]
    public async Task APoll_ListsNoCrowdOfConsumers_AndStillReportsTheLag()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("XGROUP CREATE events crowd 0 MKSTREAM", "XGROUP CREATE events few 0", "XADD events * a b");
        await redis.ExecuteAsync("EVAL", "for i = 1, 5001 do redis.call('XGROUP', 'CREATECONSUMER', 'events', 'crowd', i) end", 0);
        await using var watch = Watch("crowd", $"redis://{redis.Address}");

        Assert.True(await watch.ReadAsync());

        var groups = watch.Picture.Rows[SystemFacets.Lag].Cast<SystemLag>();
        Assert.Equal([("crowd", 1, null), ("few", 1, 0)], groups.Select(group => (group.Name, group.Behind, group.ConsumerCount)));
        Assert.Contains("more than 5000", Assert.Single(watch.View.Gaps).Why);
    }

    [RedisFact]
    public async Task ARepeatedScan_OfManyKeys_DoesNotRunInEveryPoll()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", "for i = 1, 7000 do redis.call('SET', 'filler:' .. i, 1) end", 0);
        await using var watch = Watch("resting", $"redis://{redis.Address}");
        var began = watch.Time.GetTimestamp();
        for (var poll = 0; poll < 6; poll++)
        {
            Assert.True(await watch.ReadAsync());
        }

        // A pass has four steps, each with four commands of four searches, and may begin every 2.4 s.
        var scans = int.Parse((await redis.SayAsync("INFO commandstats")).Split("cmdstat_scan:calls=")[1].Split(',')[0], null);
        Assert.InRange(scans, 1, 64 * (1 + (int)(watch.Time.GetElapsedTime(began).TotalSeconds / 2.4)));
    }

    [RedisFact]
    public async Task Conversation_CountsTheCommandsThatItSends()
    {
        await using var redis = await RedisServer.StartAsync();
        var budget = GatewayTime.CreateBudget();
        using var servers = new RedisServers(ConnectionString.Parse($"redis://{redis.Address}"), budget);

        await servers.ConverseAsync(redis.Address, "SCAN", send => Task.WhenAll(send(["SCAN", 0]), send(["SCAN", 0])));

        Assert.Equal(2, budget.Commands);
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task KeysOfAJobLibrary_AreNeitherQueuesNorLocks_AndDoNotUseUpTheLimit()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", "for i = 1, 10500 do redis.call('RPUSH', 'fake:history:' .. i, 1) end", 0);
        await redis.SayAsync("HSET fake:meta a b", "SET fake:id 7", "SET fake:7:lock worker", "RPUSH plain 1");
        var address = ConnectionString.Parse($"redis://{redis.Address}?locks=fake:");
        using var stop = new CancellationTokenSource();
        var budget = GatewayTime.CreateBudget(stop.Token);
        using var servers = new RedisServers(address, budget);
        var topology = new RedisTopology(address, servers);
        var tracker = new RedisKeyTracker(
            servers, topology, new(address, servers, topology), new(address, servers, new(servers)), new FakeJobLibrary(),
            new(budget.Time, stop.Token));

        await Eventually.HoldsAsync(async () =>
        {
            var reading = new Reading(DateTimeOffset.UtcNow);
            await topology.ReadAsync(reading);
            await tracker.ReadAsync(reading);
            return reading.Gaps.Count == 0
                && reading.Queues is [{ Name: "plain" }] && reading.Rows.OfType<SystemLock>().ToList() is [{ Name: "fake:7:lock" }];
        });
        await stop.CancelAsync();

        Assert.Equal(["plain"], tracker.Export().Select(key => key.Name));
    }

    [RedisFact]
    public async Task JobQueues_AmongManyKeysThatLookLikeTheirs_AreFoundInTheFirstPass()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", "for i = 1, 7000 do redis.call('HSET', 'user:' .. i .. ':meta', 'a', 'b') end", 0);
        await redis.SayAsync("HSET bull:mail:meta version bullmq:5.0.0 opts.maxLenEvents 10000", "SET bull:mail:id 1", "XADD bull:mail:events * a b");
        await using var watch = Watch("crowded", $"redis://{redis.Address}");

        Assert.True(await watch.ReadAsync());

        Assert.Equal([("bull:mail", JobLibraries.BullMq)], watch.Picture.Rows[SystemFacets.Queues].Select(row => (row.Name, row.Type)));
    }

    [RedisFact]
    public async Task PausedJobQueue_WhoseVersionDoesNotNameItsLibrary_IsInEveryPoll()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("HSET bull:mail:meta version 2.1.0 paused 1", "XADD bull:mail:events * a b");
        await using var watch = Watch("paused", $"redis://{redis.Address}");

        for (var poll = 0; poll < 3; poll++)
        {
            Assert.True(await watch.ReadAsync());
            Assert.Equal("bull:mail", Assert.Single(watch.Picture.Rows[SystemFacets.Queues]).Name);
        }
    }

    [RedisFact]
    public async Task AbandonedJobQueue_HasItsOldestJobReadAgain_WhenACounterChanges()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "HSET bull:mail:meta version bullmq:5.0.0", "XADD bull:mail:events * a b", "SET bull:mail:id 1",
            "LPUSH bull:mail:wait 1");
        await using var watch = Watch("abandoned", $"redis://{redis.Address}");
        var at = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000);
        string[] changes = ["PING", "XADD bull:mail:events * a b", "INCR bull:mail:id", "ZADD bull:mail:delayed 1 2"];

        foreach (var change in changes)
        {
            at = at.AddMinutes(1);
            await redis.SayAsync($"HSET bull:mail:1 timestamp {at.ToUnixTimeMilliseconds()}", change);

            // The second poll finds the same counters.
            for (var poll = 0; poll < 2; poll++)
            {
                Assert.True(await watch.ReadAsync());
                Assert.Equal(at, watch.Picture.Rows[SystemFacets.Queues].Cast<SystemQueue>().Single().OldestAt);
            }
        }
    }

    [RedisFact]
    public async Task Patterns_MatchAsRedisDoes_AndTheirMergedFormMissesNothing()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var connection = await ConnectionMultiplexer.ConnectAsync(redis.Address + Admin);
        var (database, random) = (connection.GetDatabase(), new Random(7));
        string[] letters = ["a", "b", ":", "é", "*", "[", "^", "-", "\\"];
        string[] tokens = ["a", "b", ":", "é", "*", "*", "?", "[ab]", "[^a]", "[:-a]", @"\*", @"\[", "-", "^"];
        var keys = Enumerable.Range(0, 2000).Select(_ => string.Concat(random.GetItems(letters, random.Next(1, 6)))).Distinct().ToList();
        await Task.WhenAll(keys.Select(key => database.StringSetAsync(key, "1")));

        for (var round = 0; round < 200; round++)
        {
            var globs = Enumerable.Range(0, 3).Select(_ => string.Concat(random.GetItems(tokens, random.Next(1, 5)))).Where(KeyPatterns.IsGlob).ToList();
            var patterns = new KeyPatterns([.. globs, "b[:"]);
            var expected = await KeysAsync([.. globs, @"b\[:*"]);

            Assert.Equal(expected.Order(StringComparer.Ordinal), keys.Where(patterns.Matches).Order(StringComparer.Ordinal));
            Assert.Empty(expected.Except(await KeysAsync([.. patterns.Merge()])));
        }

        async Task<List<string>> KeysAsync(List<object> globs) =>
            [.. (await Task.WhenAll(globs.Select(glob => database.ExecuteAsync("KEYS", glob)))).SelectMany(found => (string[])found!).Distinct()];
    }

    [Fact]
    public void KnownNames_AreBoundedAndExpire_AndThoseThatReturnedStayLongest()
    {
        var (known, now) = (new KnownKeys(["named"], maxAbsent: 3), DateTimeOffset.UtcNow);
        Array.ForEach(["named", "returns", "returns", "once-1", "once-2"], name => SeeAndLose(name, now = now.AddSeconds(1)));
        Assert.Equal(["named", "once-2", "returns"], known.Absent.Select(key => key.Name).Order());
        Assert.False(known.IsFull);

        Array.ForEach(["named", "once-2"], name => SeeAndLose(name, now));
        Assert.True(known.IsFull);
        known.Settle(_ => false, _ => true, now.AddDays(RememberedKey.Days + 1));
        Assert.Equal(["named"], known.All.Select(key => key.Name));

        void SeeAndLose(string name, DateTimeOffset at)
        {
            known.Remember(name, "list", at);
            known.Settle(_ => false, _ => true, at);
        }
    }

    private SystemWatch Watch(string name, string url) =>
        gateways.Plain.Service<SystemSet>().Create(name, url, isKept: true);

    private async Task SeenKeysAsync(string program)
    {
        await using var redis = await RedisServer.LaunchAsync(program);
        await redis.SayAsync("RPUSH mail 1", "SET lock:a one", "XADD events * a b", "RPUSH reused 1");
        await using var system = await Fronted.AddAsync(
            gateways, $"redis://{await redis.GrantAsync(Page, "Monitor", "publish")}?allow=publish&payloads=open");
        await system.RowsAsync<SystemLock>();

        await redis.SayAsync("ACL SETUSER quorate -scan", "DEL mail lock:a events", "SET reused text");
        await system.RowsAsync<SystemQueue>(rows => rows is [{ Name: "mail", Depth: 0, Severity: RowSeverities.Healthy }]);
        await system.RowsAsync<SystemLock>(rows => rows is []);
        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Publish, "mial", new(Value: "x"));
        await system.ActAsync(SystemActions.Publish, "mail", new(Value: "x"));
        await redis.SayAsync("RPUSH mail y z", "SET lock:a two", "XADD events * a b");
        var refilledAt = DateTimeOffset.UtcNow;
        await system.UntilAsync(view => view.ReadAt > refilledAt);

        var rows = system.Watch.Picture.Rows;
        Assert.Equal([("events", 1), ("mail", 3)], rows[SystemFacets.Queues].Cast<SystemQueue>().Select(row => (row.Name, row.Depth)));
        Assert.Equal(["two"], rows[SystemFacets.Locks].Cast<SystemLock>().Single().Holders);
    }

    /// <summary>Owns the keys under <c>fake:</c>, except for locks, once the scan has found its marker.</summary>
    private sealed class FakeJobLibrary : IJobKeys
    {
        private volatile bool _isRecognized;

        public IReadOnlyList<string> Patterns => ["*:meta"];

        public Task RecognizeAsync(RedisNode primary, IReadOnlyCollection<string> scanned, bool hasScanned, Reading reading)
        {
            _isRecognized = _isRecognized || scanned.Contains("fake:meta");
            return Task.CompletedTask;
        }

        public bool Owns(string key) => _isRecognized && key.StartsWith("fake:", StringComparison.Ordinal) && !key.EndsWith(":lock", StringComparison.Ordinal);
    }
}
