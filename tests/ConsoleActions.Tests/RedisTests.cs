using static Quorate.Contracts.SystemActions;

namespace Quorate.ConsoleActions.Tests;

[Trait("Category", "Slow")]
public sealed class RedisTests(OneNode gateway) : SystemTest(gateway), IClassFixture<OneNode>
{
    [RedisFact]
    public async Task System_IsTested_Added_Edited_AndRemoved()
    {
        var redis = await StartRedisAsync();
        await OpenAsync("/systems");
        Click("system-add");
        Type("system-connection", $"redis://{redis.Address}");
        Click("system-test");
        See("system-tested");
        Confirm(("system-name", Name));
        See("system-row", Name);

        await OpenAsync($"/systems/{Name}");
        Click("system-edit");
        See("system-tested");
        Check("system-allow", ReleaseLock);
        Confirm();
        See("system-allowed", "lock");
        Assert.Contains(
            ReleaseLock, (await Api.GetSystemConnectionAsync(Name)).ConnectionString, StringComparison.Ordinal);

        Act("system-remove");
        SeeAddress("/systems");
        SeeResult(Name);
        await AssertGoneAsync(Api.GetSystemConnectionAsync(Name));
    }

    [RedisFact]
    public async Task Key_IsCreated_Edited_Expired_Renamed_AndDeleted()
    {
        var redis = await StartRedisAsync();
        await AttachAsync(
            $"redis://{redis.Address}", SystemCapabilities.Keys, CreateKey, EditKey, ExpireKey, RenameKey, DeleteKey);
        await OpenAsync($"/systems/keys?system={Name}");

        Act("act-create-key", ("act-name", "draft"), ("key-edit-value", "first"));
        See("key-element", "first");
        See("keys-row", "draft");

        Act("key-edit", ("key-edit-value", "second"));
        See("key-element", "second");

        Act("act-expire-key", ("key-seconds", "9000"));
        See("key-ttl", "2 h");

        Act("act-rename-key", ("act-name", "final"));
        See("key-panel", "final");
        See("keys-row", "final");
        Assert.Equal("second", (await redis.SayAsync("GET final")).Trim());

        Act("act-delete-key");
        SeeNo("key-element");
        SeeNo("keys-row");
        Assert.Equal("0", (await redis.SayAsync("DBSIZE")).Trim());
    }

    [RedisFact]
    public async Task Lock_IsReleased()
    {
        var redis = await StartRedisAsync();
        await redis.SayAsync("SET lock:a worker-1");
        await AttachAsync($"redis://{redis.Address}", ReleaseLock);
        await OpenAsync($"/locks?system={Name}&open={Name}/lock:a");

        Act("act-release-lock");

        SeeResult("lock:a");
        SeeNo("act-release-lock");
        Assert.Equal("0", (await redis.SayAsync("DBSIZE")).Trim());
    }

    [RedisFact]
    public async Task PendingEntries_AreClaimed_Acknowledged_AndSkipped()
    {
        var redis = await StartRedisAsync();
        await redis.SayAsync(
            "XADD orders 1-1 n 1", "XADD orders 2-1 n 2", "XGROUP CREATE orders billing 0",
            "XREADGROUP GROUP billing crashed COUNT 1 STREAMS orders >");
        await AttachAsync($"redis://{redis.Address}", ClaimEntries, AckEntries, ResetOffsets);
        await OpenAsync($"/systems/stream?system={Name}&stream=orders&group=billing");

        Act("act-claim-entries-oldest", ("stream-claim-to", "healthy"));
        See("stream-pending-entry", "healthy");

        Check("pick", "1-1");
        Click("act-ack-entries");
        See("act-consequence", "The action acknowledges 1 entry.");
        Confirm();
        See("stream-none-pending");

        Act("act-reset-offsets", ("act-field", "latest"));
        SeeResult("billing");
        Assert.Contains("pending\n0\nlast-delivered-id\n2-1", await redis.SayAsync("XINFO GROUPS orders"),
            StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task Stream_GetsAnEntry_AndIsReplayed()
    {
        var redis = await StartRedisAsync();
        await redis.SayAsync("XADD dead 1-1 n 1", "XADD orders 1-1 n 0");
        await AttachAsync($"redis://{redis.Address}", Publish, Replay);
        await OpenAsync($"/systems/stream?system={Name}&stream=dead");

        Act("act-publish", ("act-field", """{"n":"2"}"""));
        SeeExactly("stream-length", "2");

        Act("act-replay", ("act-field", "orders"));
        SeeExactly("stream-length", "0");
        Assert.Equal("3", (await redis.SayAsync("XLEN orders")).Trim());
    }

    [RedisFact]
    public async Task Primary_FailsOver()
    {
        var primary = await StartRedisAsync();
        var replica = await StartRedisAsync($"replicaof 127.0.0.1 {primary.Port}");
        await Eventually.HoldsAsync(
            async () => (await replica.SayAsync("INFO replication"))
                .Contains("link_status:up", StringComparison.Ordinal));
        var sentinel = await StartRedisAsync($"sentinel monitor shop 127.0.0.1 {primary.Port} 1");
        await sentinel.AwaitReplicaAsync("shop");
        await AttachAsync($"redis://{sentinel.Address}", Failover);
        await OpenAsync($"/leaders?system={Name}&open={Name}/shop");

        Act("act-failover");

        SeeResult("shop");
        await replica.AwaitPromotionAsync();
    }
}
