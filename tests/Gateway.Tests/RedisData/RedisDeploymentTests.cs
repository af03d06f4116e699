using System.Runtime.CompilerServices;
using Quorate.Client;
using Quorate.Gateway.Backends.Redis.Data;

namespace Quorate.Gateway.Tests.RedisData;

/// <summary>The data API with the documented permissions, in each topology, and while servers fail.</summary>
[Collection(GuardedFixture.Servers)]
public sealed class RedisDeploymentTests(GuardedFixture gateways) : RedisDataTestBase(gateways)
{
    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task EachCapability_NeedsItsNameInAllow_AndOnlyItsOwnRules()
    {
        var redis = Own(await RedisServer.StartAsync());
        await redis.SayAsync("SET k:get 1", "SET k:delete 1", "XADD k:consume * value v", "XADD k:tail * value v");
        foreach (var capability in All)
        {
            await AttachAsync(await redis.GrantAsync(Page, "Monitor", capability), capability);
            await UseAsync(capability, $"k:{capability}");
            foreach (var other in All.Except([capability]))
            {
                await RefusedAsync(ErrorCodes.ActionNotAllowed, UseAsync(other, "k"));
            }
        }

        await AttachAsync(await redis.GrantAsync(Page, "Monitor", "get"));
        Assert.Contains("is denied", (await Assert.ThrowsAsync<QuorateException>(() => UseAsync("set", "k"))).Message);
        Assert.Contains("is denied", (await Assert.ThrowsAsync<QuorateException>(() => SubscribeAsync("k"))).Message);
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public Task Cluster_OnRedis_ServesEveryShard() => ClusterAsync(RedisServer.Program);

    [ValkeyFact]
    [Trait("Category", "Slow")]
    public Task Cluster_OnValkey_ServesEveryShard() => ClusterAsync(RedisServer.Valkey);

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Server_ThatFreezesOrIsKilled_FailsRequests_AndStreamsReportItAndResume()
    {
        var redis = Own(await RedisServer.StartAsync());
        await AttachAsync(redis.Address);
        var before = await Client.AcquireSystemLockAsync(Name, "l", new("a", 600_000));
        var (events, tail) = (await SubscribeAsync("c"), Own(Client.TailRecordsAsync(Name, "s", cancellation: Deadline).GetAsyncEnumerator()));
        await tail.MoveNextAsync();

        using var timeouts = Gateways.UseProductionTimeouts();
        redis.Pause();
        Assert.Contains("may have been applied", (await Assert.ThrowsAsync<QuorateException>(() => SetAsync("k", "v"))).Message);
        Assert.True((await NextAsync(events, each => each.Warning is not null)).IsInterrupted);
        await NextAsync(tail, message => message.Warning?.Contains("does not exist") == false);
        redis.Kill();
        await RefusedAsync(ErrorCodes.SystemUnavailable, GetAsync("k"));
        await redis.StartAgainAsync();

        await NextAsync(events, each => each.Warning is null);
        await Eventually.HoldsAsync(async () => await Record.ExceptionAsync(() => GetAsync("k")) is null);
        await redis.SayAsync("PUBLISH c back", "XADD s * value back");
        await NextAsync(events, each => each.Messages.Count > 0);
        await NextAsync(tail, message => message.Records.Count > 0);

        // The restart has lost the lock, as the manual warns. The new token is still greater.
        Assert.True((await Client.AcquireSystemLockAsync(Name, "l", new("b"))).FencingToken > before.FencingToken);
    }

    [RedisFact]
    public async Task Writes_FollowANewPrimary_AndAreRefusedForIndependentServers()
    {
        var first = Own(await RedisServer.StartAsync());
        var second = Own(await RedisServer.StartAsync($"replicaof 127.0.0.1 {first.Port}"));
        await AttachAsync(second.Address);
        await SetAsync("k", "first");
        Assert.Equal("first", await first.SayAsync("GET k"));

        await first.SayAsync($"REPLICAOF 127.0.0.1 {second.Port}");
        await second.SayAsync("REPLICAOF NO ONE");
        await Eventually.HoldsAsync(async () => await Record.ExceptionAsync(() => SetAsync("k", "second")) is null);
        Assert.Equal("second", await second.SayAsync("GET k"));

        await AttachAsync($"{second.Address},{Own(await RedisServer.StartAsync()).Address}");
        await Attached.RowsAsync<SystemMember>(rows => rows.Count(row => row is { Type: "primary", State: SystemStates.Ok }) == 2);
        await RefusedAsync(ErrorCodes.ActionRefused, Client.AcquireSystemLockAsync(Name, "l", new("a")));
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task ReplicaThatIsPromotedByHand_LeadsTheGroupOfItsFailedPrimary()
    {
        RedisServer second;
        await using (var first = await RedisServer.StartAsync())
        {
            second = Own(await RedisServer.StartAsync($"replicaof 127.0.0.1 {first.Port}"));
            await AttachAsync($"{first.Address},{second.Address}");
            await Attached.RowsAsync<SystemLeader>(rows => rows is [{ InSync.Count: 2 }]);
        }

        await Attached.RowsAsync<SystemLeader>(rows => rows is [{ Leader: null }]);
        await second.SayAsync("REPLICAOF NO ONE");

        await Attached.RowsAsync<SystemLeader>(rows => rows is [{ RejectsWrites: null } only] && only.Leader == second.Address);
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Writes_GoToThePrimaryThatSentinelNames()
    {
        var first = Own(await RedisServer.StartAsync());
        var second = Own(await RedisServer.StartAsync($"replicaof 127.0.0.1 {first.Port}"));
        await Eventually.HoldsAsync(async () => (await second.SayAsync("INFO replication")).Contains("master_link_status:up"));
        var sentinel = Own(await RedisServer.StartAsync($"sentinel monitor shop 127.0.0.1 {first.Port} 1"));
        await AttachAsync(sentinel.Address);
        await SetAsync("k", "first");
        Assert.Equal("first", await first.SayAsync("GET k"));

        await sentinel.AwaitReplicaAsync("shop");
        await sentinel.SayAsync("SENTINEL FAILOVER shop");
        await Eventually.HoldsAsync(async () => await sentinel.SayAsync("SENTINEL GET-MASTER-ADDR-BY-NAME shop") == $"127.0.0.1\n{second.Port}");

        await Attached.UntilAsync(async () => await Record.ExceptionAsync(() => SetAsync("k", "second")) is null && await second.SayAsync("GET k") == "second");
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Subscribers_ShareOneSubscription_ThatEndsWithTheLast()
    {
        var redis = await StartAsync();
        IAsyncEnumerator<SystemChannelEvent>[] subscribers = [await SubscribeAsync("news*"), await SubscribeAsync("news*")];

        Assert.Equal("0", await redis.SayAsync("PUBLISH newsroom no"));
        Assert.Equal(1, (await Client.PublishToChannelAsync(Name, "news*", new(Json("a")))).Receivers);
        await redis.SayAsync("PUBLISH news* b");
        await RefusedAsync(ErrorCodes.ActionRefused, Client.PublishToChannelAsync(Name, "__sentinel__:hello", new(Json("a"))));

        foreach (var events in subscribers)
        {
            var received = "";
            await NextAsync(events, each => (received += string.Concat(each.Messages.Select(message => message.Value))).Length >= 2);
            Assert.Equal("ab", received);
            await events.DisposeAsync();
        }

        await Eventually.HoldsAsync(async () => await redis.SayAsync("PUBSUB NUMSUB news*") == "news*\n0");
    }

    [Fact]
    public async Task SlowSubscriber_LosesTheOldestMessages_AndGetsTheirNumber()
    {
        var total = new StrongBox<long>();
        using (var backlog = new ChannelBacklog(RecordEncodings.Text, total))
        {
            "abcdef".ToList().ForEach(letter => backlog.Add(new([.. Enumerable.Repeat((byte)letter, 1_000_000)])));

            Assert.True(await backlog.TakeAsync(Deadline) is { Missed: 2, Messages: [var oldest] } && oldest.Value.GetString()![0] == 'c');
        }

        Assert.Equal(0, total.Value);
    }

    private async Task ClusterAsync(string program)
    {
        var servers = await RedisServer.StartClusterAsync(program);
        var (low, high) = (Own(servers.Low), Own(servers.High));
        string[] purposes = ["Monitor", "Monitor a cluster", "Data in a cluster", .. All];
        await high.GrantAsync(Page, purposes);
        await AttachAsync(await low.GrantAsync(Page, purposes));
        foreach (var tag in (string[])["{a}", "{b}", "}{}"])
        {
            foreach (var (capability, key) in ((string, string)[])
                [("set", "v"), ("get", "v"), ("delete", "v"), ("cas", "v"), ("pubsub", "c"), ("lock", "l"), ("produce", "s"), ("consume", "s"), ("tail", "s")])
            {
                await UseAsync(capability, tag + key);
            }
        }

        using var timeouts = Gateways.UseProductionTimeouts();
        high.Kill();
        await RefusedAsync(ErrorCodes.SystemUnavailable, GetAsync("{a}v"));
    }

    private async Task UseAsync(string capability, string key)
    {
        switch (capability)
        {
            case "get":
                Assert.NotNull(await GetAsync(key));
                break;
            case "set":
                await Client.SetSystemValueAsync(Name, key, new(Json("v"), TtlMs: 600_000));
                break;
            case "delete":
                Assert.True((await Client.DeleteSystemValueAsync(Name, key)).Existed);
                break;
            case "cas":
                await Client.SwapSystemValueAsync(Name, key, new(Json(null), Json("v")));
                break;
            case "pubsub":
                var events = await SubscribeAsync(key);
                await Client.PublishToChannelAsync(Name, key, new(Json("v")));
                await NextAsync(events, each => each.Messages.Count > 0);
                break;
            case "lock":
                var grant = await Client.AcquireSystemLockAsync(Name, key, new("a", 600_000));
                await Client.RenewSystemLockAsync(Name, key, new("a", grant.FencingToken, 600_000));
                await Client.ReleaseSystemLockAsync(Name, key, new("a", grant.FencingToken));
                break;
            case "produce":
                await ProduceAsync(key, "v");
                break;
            case "consume":
                await Client.ConsumeRecordsAsync(Name, key, new("g", VisibilityMs: 1));
                await Client.AckRecordsAsync(Name, key, (await Client.ConsumeRecordsAsync(Name, key, new("g", WaitMs: 60_000))).Receipt!);
                break;
            default:
                await Client.TailRecordsAsync(Name, key, new(Newest: 1), Deadline).FirstAsync(message => message.Records.Count > 0);
                break;
        }
    }
}
