using Quorate.Gateway.Backends.Adapters;
using Quorate.Server.Platform.Api.Problems;
using static Quorate.Contracts.SystemActions;
using static Quorate.Gateway.Tests.Hosting.GuardedFixture;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Creates, renames and reads keys of a real Redis, also large ones and with few permissions.</summary>
[Collection(GuardedFixture.Servers)]
public sealed class KeyContentTests(GuardedFixture gateways)
{
    [RedisFact]
    public async Task Create_WritesEveryType_AndNeverOverwrites()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var system = await AddAsync(redis, CreateKey);
        var text = new SystemActionRequest(Value: "v") { KeyType = "string" };

        foreach (var type in SystemKeyTypes.All)
        {
            var request = type == "zset" ? new SystemActionRequest { Score = "1" } : text;
            await system.ActAsync(CreateKey, type, request with
            {
                KeyType = type, Element = type is "hash" or "zset" ? "e" : null, TtlMs = 600_000,
            });

            Assert.Equal(type, $"{await redis.ExecuteAsync("TYPE", type)}");
            Assert.InRange((long)await redis.ExecuteAsync("PTTL", type), 1, 600_000);
        }

        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, CreateKey, "hash", text);
        await system.PreviewFailsAsync(ErrorCodes.InvalidArgument, CreateKey, "new", text with { KeyType = null });
        var plan = await system.PlanAsync(CreateKey, "new", text);
        await redis.SayAsync("SET new theirs");
        await Assert.ThrowsAsync<RefusedRequestException>(plan.Apply);
        Assert.Equal("theirs", $"{await redis.ExecuteAsync("GET", "new")}");
    }

    [RedisFact]
    public async Task Rename_KeepsTheExpiry_AndNeverOverwrites()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SET a 1 EX 600", "SET b 2", "HSET bull:mail:meta version bullmq:5.0.0", "SET bull:mail:id 1");
        await using var system = await AddAsync(redis, RenameKey);

        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, RenameKey, "a", new(To: "b"));
        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, RenameKey, "a", new(To: "bull:mail:wait"));
        var plan = await system.PlanAsync(RenameKey, "a", new(To: "c"));
        await redis.SayAsync("SET c 3");
        await Assert.ThrowsAsync<RefusedRequestException>(plan.Apply);
        await system.ActAsync(RenameKey, "a", new(To: "d"));

        Assert.Equal(["", "2", "3", "1"], ((string[])(await redis.ExecuteAsync("MGET", "a", "b", "c", "d"))!).Select(value => value ?? ""));
        Assert.InRange((long)await redis.ExecuteAsync("PTTL", "d"), 1, 600_000);
    }

    [RedisFact]
    public async Task Elements_AreAppended_AndRemovedByIndex()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("RPUSH l a b a c", "XADD x 1-0 f v");
        await redis.ExecuteAsync("EVAL", "for i = 1, 30000 do redis.call('RPUSH', 'long', i) end", 0);
        await using var system = await AddAsync(redis, EditKey);
        var removal = new SystemActionRequest { Element = "2", Remove = true };

        await system.ActAsync(EditKey, "l", removal);
        await system.ActAsync(EditKey, "l", new(Value: "d") { Version = "none" });
        await system.ActAsync(EditKey, "x", new(Value: "w") { Element = "g" });
        var forced = removal with { Version = SystemKeyContent.AnyVersion };
        await RefusedAsync(ErrorCodes.ActionRefused, system.ActAsync(EditKey, "l", forced, () => redis.SayAsync("LPUSH l z")));

        Assert.Equal(["z", "a", "b", "c", "d"], (string[])(await redis.ExecuteAsync("LRANGE", "l", 0, -1))!);
        Assert.Equal(2, (long)await redis.ExecuteAsync("XLEN", "x"));
        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, EditKey, "long", removal with { Element = "15000" });
    }

    [RedisFact]
    public async Task LargeField_IsNotLoadedForItsHash_AndIsReadOnceForAllItsPages()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", "redis.call('HSET', 'h', 'large', string.rep('ab', 1000000) .. 'end')", 0);
        await using var system = await AddAsync(redis, SystemCapabilities.Keys);

        var listed = await gateways.Admin.GetSystemKeyContentAsync(system.Name, "h");
        var text = "";
        string? cursor = null;
        do
        {
            var page = await gateways.Admin.GetSystemKeyContentAsync(system.Name, "h", "large", cursor: cursor);
            text += page.Elements[0].Value!.Data;
            cursor = page.NextCursor;
        }
        while (cursor is not null);

        Assert.Equal((2_000_003, true, true), (listed.Elements[0].Value!.Bytes, listed.Elements[0].Value!.IsCut, listed.IsVersionPartial));
        Assert.Equal(string.Concat(Enumerable.Repeat("ab", 1_000_000)) + "end", text);
        var commands = await redis.SayAsync("INFO commandstats");
        Assert.Contains("cmdstat_hget:calls=1,", commands);
        Assert.DoesNotContain("cmdstat_hscan", commands);
    }

    [RedisFact]
    public async Task UserWithoutScripts_ReadsTheSameContent()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SET string v", "HSET hash f v", "RPUSH list a b c", "SADD set m", "ZADD zset 1 a 2 b 3 c");
        await redis.SayAsync("XADD stream 1-0 f v", "XADD stream 2-0 f w", "XADD stream 3-0 f x");
        await using var scripted = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?allow=keys");
        await using var plain = await Fronted.AddAsync(
            gateways, $"redis://{await redis.GrantAsync(DocumentedPermissions.Systems, "Monitor")}?allow=keys");

        foreach (var key in SystemKeyTypes.All)
        {
            Assert.Equal(await ContentAsync(scripted, key), await ContentAsync(plain, key));
        }

        Assert.Equal(await ContentAsync(scripted, "hash", "f"), await ContentAsync(plain, "hash", "f"));
        Assert.Equal(await ContentAsync(scripted, "list", "1"), await ContentAsync(plain, "list", "1"));

        async Task<string> ContentAsync(Fronted system, string key, string? element = null)
        {
            var content = await gateways.Admin.GetSystemKeyContentAsync(system.Name, key, element, limit: 2);
            var elements = content.Elements.Select(each => each with { Version = "" });
            return System.Text.Json.JsonSerializer.Serialize(new { content.Key.Length, content.NextCursor, elements });
        }
    }

    [Fact]
    public void Pattern_CannotHideAsterisksInWhatLooksLikeAClass() => Assert.Contains(
        "asterisks", Assert.Throws<InvalidArgumentException>(() => KeyPattern.Require(@"[a-\]*a*a*a*a*a*a*a*]")).Message);

    private async Task<Fronted> AddAsync(RedisServer redis, string allowed) => await Fronted.AddAsync(
        gateways, $"redis://{await redis.GrantAsync(DocumentedPermissions.Systems, "Monitor", allowed)}?allow={allowed}");
}
