namespace Quorate.Gateway.Tests.Systems;

/// <summary>What a Redis user with few permissions sees.</summary>
[Collection(GuardedFixture.Servers)]
public sealed class RedisPermissionTests(GuardedFixture gateways)
{
    [RedisFact]
    public Task AUserOfOnePrefix_OnRedis_SeesItsKeys_AndWhyOthersAreMissing() => OnePrefixAsync(RedisServer.Program);

    [ValkeyFact]
    public Task AUserOfOnePrefix_OnValkey_SeesItsKeys_AndWhyOthersAreMissing() => OnePrefixAsync(RedisServer.Valkey);

    [RedisFact]
    public async Task ADeniedJobQueue_HasUnknownCounts_AndDoesNotHideTheOthers()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "SADD queues mail video", "MSET stat:processed 0 stat:failed 0",
            "ACL SETUSER limited on >secret +@all ~queues ~processes ~schedule ~retry ~dead ~:work ~stat:* ~queue:mail");
        await using var system = await Fronted.AddAsync(gateways, $"redis://limited:secret@{redis.Address}");

        await system.RowAsync<SystemQueue>("sidekiq:mail", row => row.Jobs is { Ready: 0, ReadOnlyReason: null });
        var denied = await system.RowAsync<SystemQueue>("sidekiq:video", row => row.Jobs is { Ready: null });
        Assert.Equal("The Redis user may not read the key 'queue:video'.", denied.Jobs!.ReadOnlyReason);
    }

    [RedisFact]
    public async Task AUser_WhoMayOnlyRead_AttachesAPrimary_WithoutItsStatistics()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("RPUSH mail 1", "HSET bull:a:meta version bullmq:6.0.0", "ACL SETUSER reader on >secret %R~* +@read");
        await using var system = await Fronted.AddAsync(gateways, $"redis://reader:secret@{redis.Address}?allow=keys");

        await system.RowsAsync<SystemQueue>(rows => rows is [{ Name: "bull:a", Depth: 0 }, { Name: "mail", Depth: 1 }]);
        Assert.True(await system.RowsAsync<SystemMember>() is [{ Type: "primary", Version: not null, Statistics: null, Bytes: null }]);
        Assert.Equal(SystemFreshness.Partial, system.Watch.View.Freshness);
        Assert.Contains(system.Watch.View.Gaps, gap => gap.IsDenied && gap.Request == $"INFO at {redis.Address}");
        Assert.Equal(2, (await gateways.Admin.ListSystemKeysAsync(system.Name)).Total);
    }

    private async Task OnePrefixAsync(string program)
    {
        await using var redis = await RedisServer.LaunchAsync(program);
        await redis.SayAsync(
            "RPUSH shop:mail 1", "RPUSH other:mail 1", "SET lock:other me", "HSET shop:jobs:meta version bullmq:6.0.0",
            "HSET bull:other:meta version bullmq:6.0.0", "ACL SETUSER shop on >secret ~shop:* +@read +info +ping +pubsub");
        await using var system = await Fronted.AddAsync(gateways, $"redis://shop:secret@{redis.Address}?allow=keys");

        await system.RowsAsync<SystemQueue>(rows => rows is [{ Name: "shop:jobs", Jobs: not null }, { Name: "shop:mail", Depth: 1 }]);
        Assert.Equal(["Finding job queues", $"TYPE at {redis.Address}"], system.Watch.View.Gaps.Select(gap => gap.Request).Order());
        Assert.All(system.Watch.View.Gaps, gap => Assert.True(gap.IsDenied && gap.Why.Contains("may not read", StringComparison.Ordinal)));
        var keys = await gateways.Admin.ListSystemKeysAsync(system.Name);
        Assert.Equal(["shop:jobs:meta", "shop:mail"], keys.Keys.Select(key => key.Name));
        Assert.True(Assert.Single(keys.Skipped!).IsDenied);
    }
}
