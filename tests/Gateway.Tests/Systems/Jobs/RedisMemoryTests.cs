using Quorate.Gateway.Backends.Redis;
using Quorate.Gateway.Tests.Live;
using static Quorate.Contracts.SystemActions;
using static Quorate.Gateway.Tests.Systems.WatchedCelery;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Two gateways watch a Redis that has little memory.</summary>
[Collection(GuardedFixture.Jobs)]
[Trait("Category", "Slow")]
public sealed class RedisMemoryTests(GuardedFixture gateways)
{
    private const int MaxMemory = 30 << 20;
    private const string Binding = "SADD _kombu.binding.mail mail::mail";

    private static readonly string[] Policies =
    [
        "noeviction", "allkeys-lru", "allkeys-lfu", "allkeys-random",
        "volatile-lru", "volatile-lfu", "volatile-random", "volatile-ttl",
    ];

    [JobLibraryFact(ScriptedJobDriver.Celery)]
    public async Task TheApplication_SeesNoError_AndLosesNoKey_UnderAnyPolicy_WhileGatewaysRunOrFreeze()
    {
        await using var redis = await RedisServer.StartAsync($"maxmemory {MaxMemory}");
        await using var app = new CeleryApp(redis.Port, new { result_backend = $"redis://{redis.Address}" });
        using var relay = new Relay(new($"redis://{redis.Address}"));
        await using var system = await Fronted.AddAsync(gateways, $"redis://{relay.Address.Authority}?allow=watch-celery");
        await Fronted.ReadByAsync(gateways, gateways.Strict, system.Name);
        app.Driver.IsBroken = true;
        await app.StartAsync("w", CeleryApp.Solo, CeleryApp.Events);
        await system.RowAsync<SystemQueue>(Mail, row => row.Jobs!.Workers == 1);

        foreach (var (share, isFrozen) in new[] { (0.7, false), (0.7, true), (0.88, false), (0.88, true) })
        {
            await FillAsync(redis, share);
            await gateways.Time.UntilAsync(async () => await SubscribersAsync(redis) == (share < 0.8 ? 2 : 0));
            relay.IsFrozen = isFrozen;
            foreach (var policy in Policies)
            {
                await redis.SayAsync($"CONFIG SET maxmemory-policy {policy}");
                await app.Driver.CallAsync(new { command = "flood", count = share < 0.8 ? 25 : 3 });

                var info = await InfoAsync(redis);
                var isHarmed = info["evicted_keys"] != "0" || info.ContainsKey("errorstat_OOM");
                Assert.False(isHarmed, $"{policy} at {share}, frozen: {isFrozen}");
                Assert.InRange(await IndexBytesAsync(redis), 0, MaxMemory / 40);
            }

            await Eventually.HoldsAsync(async () => !isFrozen || await SubscribersAsync(redis) == 0);
            relay.IsFrozen = false;
        }

        await system.RowAsync<SystemQueue>(Mail, row => row.Jobs!.Failed > 0 && IsOmitting(row));
    }

    [RedisFact]
    public async Task AnIndexWithoutABudget_IsShrunk_Released_AndRebuilt_WithItsRetriesAndDismissals()
    {
        await using var redis = await RedisServer.StartAsync($"maxmemory {MaxMemory}");
        await redis.SayAsync(Binding, "ZADD quorate:celery:queues 1 mail");
        foreach (var action in new[] { RetryJobs, DeleteJobs })
        {
            await StoreFailureAsync(redis, action, Extended());
            await redis.SayAsync($"HSET quorate:celery:failure:{action} at 1767225600000 queue mail evidence 2 "
                + $"backend 0:celery-task-meta- handled {action}");
        }

        await redis.ExecuteAsync("EVAL", """
            for id = 1, 300 do
                redis.call('ZADD', 'quorate:celery:failed:mail', id, id)
                redis.call('HSET', 'quorate:celery:failure:' .. id, 'at', id, 'queue', 'mail', 'evidence', 1,
                    'error', 'KeyError', 'traceback', string.rep('x', 8000))
            end
            """, 0);
        await StoreFailureAsync(redis, "stored", Extended());
        await using var celery = await AddAsync(gateways, redis);
        await celery.RowAsync(Mail, jobs => jobs.Failed == 301);
        Assert.InRange(await IndexBytesAsync(redis), 0, MaxMemory / 40);

        await FillAsync(redis, 0.88);
        await celery.UntilAsync(Mail, row => row.Jobs!.Failed == 300 && IsOmitting(row));
        await celery.System.UntilAsync(view => view.Gaps.Any(gap => gap.Why.Contains("released")));
        Assert.Contains("no room", await celery[Mail].RefusalAsync(RetryJobs, new() { Jobs = ["stored"] }));
        var none = new SystemActionRequest { All = true, State = JobStates.Failed, Text = "stored" };
        Assert.Contains("can be missing", await celery[Mail].RefusalAsync(RetryJobs, none));
        IReadOnlyList<SystemGap>?[] lists =
        [
            (await celery[Mail].ListAsync(JobStates.Failed)).Gaps,
            (await gateways.Admin.GetJobFailuresAsync(celery.System.Name, Mail)).Gaps,
            (await gateways.Admin.ListFailedJobsAsync(celery.System.Name)).Gaps,
        ];
        Assert.All(lists, gaps => Assert.Contains(gaps!, gap => gap.Why.Contains("memory budget")));
        await redis.SayAsync("DEL filler");

        await celery.RowAsync(Mail, jobs => jobs.Failed == 301);
        Assert.Equal(JobStates.Retried, (await celery[Mail].GetAsync(RetryJobs)).State);
        Assert.Equal(JobStates.Dismissed, (await celery[Mail].GetAsync(DeleteJobs)).State);
    }

    [RedisFact]
    public async Task PolledFailures_AreListedWithAGap()
    {
        await using var redis = await RedisServer.StartAsync($"maxmemory {MaxMemory}");
        await redis.SayAsync(Binding);
        await StoreFailureAsync(redis, "a", Extended());
        await using var celery = await AddAsync(gateways, redis);
        await celery.UntilAsync(Mail, row => row.Caveats?.Contains(SystemCaveats.ResultsPolled) == true);

        var failures = await gateways.Admin.GetJobFailuresAsync(celery.System.Name, Mail);

        Assert.Contains("scanning the stored results", Assert.Single(failures.Gaps!).Why);
        Assert.Null((await celery[Mail].ListAsync(JobStates.Ready)).Gaps);
    }

    [RedisFact]
    public async Task AFullIndex_SaysSo_AndHasRoomAgainWhenItsResultsAreGone()
    {
        await using var redis = await RedisServer.StartAsync("maxmemory 10mb");
        await redis.SayAsync(Binding);
        await StoreFailureAsync(redis, "0", Extended());
        const string Each = "local key = 'celery-task-meta-' for id = 1, 1000 do ";
        await redis.ExecuteAsync("EVAL", Each + "redis.call('SET', key .. id, redis.call('GET', key .. 0)) end", 0);
        await using var celery = await AddAsync(gateways, redis);

        var full = await celery.UntilAsync(Mail, IsOmitting);
        Assert.InRange(full.Jobs!.Failed!.Value, 100, 999);
        Assert.InRange(await IndexBytesAsync(redis), 0, (10 << 20) / 40);

        await celery[Mail].ActAsync(DeleteJobs, new() { All = true, State = JobStates.Failed });
        await gateways.Time.UntilAsync(
            async () => (long)await redis.ExecuteAsync("ZCARD", "quorate:celery:failed:mail") > 100);
        Assert.InRange(await IndexBytesAsync(redis), 0, (10 << 20) / 40);

        await redis.ExecuteAsync("EVAL", Each + "redis.call('DEL', key .. id, key .. 0) end", 0);
        await StoreFailureAsync(redis, "new", Extended());
        await celery.UntilAsync(Mail, row => row.Jobs!.Failed == 1 && !IsOmitting(row));
    }

    [RedisFact]
    public async Task AChannelOfTheDataApi_IsLeftWhileItsGatewayIsFrozen_AndReportsTheInterruption()
    {
        await using var redis = await RedisServer.StartAsync($"maxmemory {MaxMemory}");
        await redis.GrantAsync(DocumentedPermissions.Systems, "Monitor", "pubsub");
        using var relay = new Relay(new($"redis://{redis.Address}"));
        var connection = $"redis://quorate:secret@{relay.Address.Authority}?allow=pubsub";
        await using var system = await Fronted.AddAsync(gateways, connection);
        using var deadline = new CancellationTokenSource(Eventually.Deadline);
        await using var events = gateways.Admin
            .SubscribeToChannelAsync(system.Name, "news", cancellation: deadline.Token).GetAsyncEnumerator();
        await events.MoveNextAsync();

        relay.IsFrozen = true;
        await Eventually.HoldsAsync(async () => await SubscribersAsync(redis) == 0);
        relay.IsFrozen = false;

        await events.MoveNextAsync();
        Assert.True(events.Current.IsInterrupted);
        await Eventually.HoldsAsync(async () => (await redis.SayAsync("PUBLISH news hello")).Trim() == "1");
        while (events.Current.Messages is [])
        {
            Assert.True(await events.MoveNextAsync());
        }

        Assert.Equal("hello", $"{events.Current.Messages[0].Value}");
    }

    [RedisFact]
    public async Task AChannelThatMayHaveNoLease_IsStillSubscribed_WithAGap()
    {
        await using var redis = await RedisServer.StartAsync($"maxmemory {MaxMemory}");
        await redis.SayAsync("ACL SETUSER shop on >shop &* ~shop:* +@all");
        await using var system = await Fronted.AddAsync(gateways, $"redis://shop:shop@{redis.Address}?allow=pubsub");
        await using var events = gateways.Admin.SubscribeToChannelAsync(system.Name, "news").GetAsyncEnumerator();
        await events.MoveNextAsync();

        await system.UntilAsync(view => view.Gaps.Any(gap => gap.Why.Contains("without a lease")));
        await Eventually.HoldsAsync(async () => (await redis.SayAsync("PUBLISH news hello")).Trim() == "1");
    }

    private static bool IsOmitting(SystemQueue row) => row.Caveats?.Contains(SystemCaveats.FailuresOmitted) == true;

    private static async Task<Dictionary<string, string>> InfoAsync(RedisServer redis) =>
        RedisServers.Pairs((await redis.SayAsync("INFO")).Replace("\r", ""), "\n", ':');

    private static async Task<int> SubscribersAsync(RedisServer redis) =>
        (await redis.SayAsync("CLIENT LIST TYPE pubsub")).Split(" name=quorate ").Length - 1;

    /// <summary>Adds data of the application, which every policy but one may evict.</summary>
    private static Task FillAsync(RedisServer redis, double share) => redis.ExecuteAsync("EVAL", """
        while tonumber(string.match(redis.call('INFO', 'memory'), 'used_memory:(%d+)')) < tonumber(ARGV[1]) do
            redis.call('RPUSH', 'filler', string.rep('x', 50000))
        end
        redis.call('EXPIRE', 'filler', 3600)
        """, 0, MaxMemory * share);

    private static async Task<long> IndexBytesAsync(RedisServer redis) => (long)await redis.ExecuteAsync("EVAL", """
        local bytes = 0
        for _, key in ipairs(redis.call('KEYS', '*quorate*')) do
            bytes = bytes + redis.call('MEMORY', 'USAGE', key, 'SAMPLES', 0)
        end
        return bytes
        """, 0);
}
