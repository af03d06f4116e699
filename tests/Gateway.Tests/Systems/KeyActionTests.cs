using Quorate.Server.Platform.Api.Problems;
using static Quorate.Gateway.Tests.Hosting.GuardedFixture;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Changes keys and pending entries in a real Redis, with exactly the ACL rules of the manual.</summary>
[Collection(GuardedFixture.Servers)]
public sealed class KeyActionTests(GuardedFixture gateways)
{
    [RedisFact]
    public async Task Edit_OfEveryType_WritesTheExactBytes_AndKeepsTheExpiry()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SET s old EX 600", "HSET h f old", "RPUSH l a b", "SADD m old", "EXPIRE m 600", "ZADD z 1 a 2 b", "XADD x 1-0 f v");
        await using var system = await AddAsync(redis, SystemActions.EditKey);

        Assert.Equal([new("s", "old", @"\x00\xff")], await system.ActAsync(SystemActions.EditKey, "s", new(Value: "AP8=") { Encoding = "base64" }));
        await system.ActAsync(SystemActions.EditKey, "h", new(Value: "") { Element = "g", Version = "none" });
        await system.ActAsync(SystemActions.EditKey, "l", new(Value: "c") { Element = "1" });
        await system.ActAsync(SystemActions.EditKey, "m", new(Value: "new") { Element = "old" });
        await system.ActAsync(SystemActions.EditKey, "z", new() { Element = "a", Score = "inf" });
        await system.ActAsync(SystemActions.EditKey, "x", new() { Element = "1-0", Remove = true });

        Assert.Equal(new byte[] { 0, 255 }, (byte[]?)await redis.ExecuteAsync("GET", "s"));
        string[] reads = ["HLEN h", "LINDEX l 1", "SMEMBERS m", "ZSCORE z a", "XLEN x", "PERSIST s", "PERSIST m"];
        Assert.Equal(["2", "c", "new", "inf", "0", "1", "1"], await Task.WhenAll(reads.Select(async read => (await redis.SayAsync(read)).Trim())));
        (string Key, SystemActionRequest Request, string Field)[] cases =
        [
            ("s", new(), "value"), ("s", new(Value: "!") { Encoding = "base64" }, "value"), ("s", new(Value: "v") { TtlMs = 5 }, "ttlMs"),
            ("h", new(Value: "v"), "element"), ("l", new(Value: "v") { Element = "-1" }, "element"), ("z", new() { Element = "a", Score = "NaN" }, "score"),
            ("z", new() { Element = "a", Score = "1e-400" }, "score"),
        ];
        foreach (var (key, request, field) in cases)
        {
            Assert.StartsWith($"'{field}'", await system.PreviewFailsAsync(ErrorCodes.InvalidArgument, SystemActions.EditKey, key, request));
        }
    }

    [RedisFact]
    public async Task Change_AfterTheReadOrThePreview_IsNotOverwritten()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SET s one", "HSET h a 1 b 1");
        await using var system = await AddAsync(redis, SystemActions.EditKey, SystemActions.ExpireKey, SystemActions.DeleteKey, SystemCapabilities.Keys);
        var (text, hash) = (await gateways.Admin.GetSystemKeyContentAsync(system.Name, "s"), await gateways.Admin.GetSystemKeyContentAsync(system.Name, "h"));
        await redis.SayAsync("SET s two", "HSET h b 2");

        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.EditKey, "s", new(Value: "mine") { Version = text.Version });
        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.DeleteKey, "h", new() { Version = hash.Version });
        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.EditKey, "h", Field(1));
        await system.ActAsync(SystemActions.EditKey, "h", Field(0));
        await RefusedAsync(ErrorCodes.ActionRefused, system.ActAsync(SystemActions.DeleteKey, "s", between: () => redis.SayAsync("SET s six")));

        // A change between the plan and its script can only be placed by calling the plan directly.
        var plan = await system.PlanAsync(SystemActions.EditKey, "s", new(Value: "mine"));
        await redis.SayAsync("SET s ten");
        await Assert.ThrowsAsync<RefusedRequestException>(plan.Apply);
        Assert.Equal("ten", (await redis.SayAsync("GET s")).Trim());

        await system.ActAsync(SystemActions.ExpireKey, "s", new() { TtlMs = 600_000 });
        Assert.InRange((long)await redis.ExecuteAsync("PTTL", "s"), 1, 600_000);
        await system.ActAsync(SystemActions.ExpireKey, "s", new() { Remove = true });
        await system.ActAsync(SystemActions.DeleteKey, "h", new() { Version = SystemKeyContent.AnyVersion }, () => redis.SayAsync("HSET h c 3"));
        Assert.Equal((-1, -2), ((long)await redis.ExecuteAsync("PTTL", "s"), (long)await redis.ExecuteAsync("PTTL", "h")));

        SystemActionRequest Field(int i) => new(Value: "mine") { Element = hash.Elements[i].Name, Version = hash.Elements[i].Version };
    }

    [RedisFact]
    public async Task LargeKey_IsOverwrittenOnlyWithoutACondition_ButItsElementsCanBeEdited()
    {
        const string Fill = """
            for i = 1, 1001 do redis.call('HSET', 'many', i, 'old') end
            redis.call('SETRANGE', 'text', 2000000, 'x')
            redis.call('HSET', 'field', 'f', string.rep('x', 2000000))
            redis.call('SADD', 'member', string.rep('x', 2000000))
            """;
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", Fill, 0);
        await using var system = await AddAsync(
            redis, SystemActions.EditKey, SystemActions.ExpireKey, SystemActions.DeleteKey, SystemCapabilities.Keys);
        var read = await gateways.Admin.GetSystemKeyContentAsync(system.Name, "many");
        await redis.SayAsync("HSET many 500 new");

        (string Action, string Key, SystemActionRequest Request)[] cases =
        [
            (SystemActions.DeleteKey, "many", new() { Version = read.Version }),
            (SystemActions.ExpireKey, "many", new() { TtlMs = 1 }),
            (SystemActions.DeleteKey, "member", new()),
            (SystemActions.EditKey, "text", new(Value: "mine")),
            (SystemActions.EditKey, "field", new(Value: "mine") { Element = "f" }),
        ];
        foreach (var (action, key, request) in cases)
        {
            var refusal = await system.PreviewFailsAsync(ErrorCodes.ActionRefused, action, key, request);
            Assert.Contains("too large to compare", refusal);
        }

        await system.ActAsync(SystemActions.EditKey, "many", new(Value: "mine") { Element = "7" });
        await system.ActAsync(SystemActions.ExpireKey, "many", new() { Remove = true });
        await system.ActAsync(SystemActions.DeleteKey, "text", new() { Version = SystemKeyContent.AnyVersion });
        Assert.Equal("mine", await redis.SayAsync("HGET many 7"));
        Assert.Equal("0", await redis.SayAsync("EXISTS text"));
    }

    [RedisFact]
    public async Task LastFencingToken_CanOnlyBeDeleted()
    {
        const string Key = "quorate:fencing-token";
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync($"SET {Key} 7");
        await using var system = await AddAsync(redis, SystemActions.EditKey, SystemActions.ExpireKey, SystemActions.DeleteKey);

        Assert.Contains("reserved", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.EditKey, Key, new(Value: "abc")));
        Assert.Contains("reserved", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.ExpireKey, Key, new() { TtlMs = 5 }));
        await system.ActAsync(SystemActions.DeleteKey, Key);
        Assert.Equal(0, (long)await redis.ExecuteAsync("EXISTS", Key));
    }

    [RedisFact]
    public async Task Key_WithABinaryOrLongName_IsDeleted_AndAudited()
    {
        await using var redis = await RedisServer.StartAsync();
        var longName = new string('k', 1000);
        await redis.ExecuteAsync("MSET", new byte[] { 255, (byte)'/', (byte)'%' }, 1, longName, 1, "..", 1, "kept", 1);
        await using var system = await AddAsync(redis, SystemActions.DeleteKey);

        await system.ActAsync(SystemActions.DeleteKey, @"\xff/%");
        await system.ActAsync(SystemActions.DeleteKey, EscapedNames.Escape(".."));
        await system.ActAsync(SystemActions.DeleteKey, "kkk", new(Key: longName));
        await system.PreviewFailsAsync(ErrorCodes.InvalidArgument, SystemActions.DeleteKey, "other", new(Key: "kept"));
        await system.PreviewFailsAsync(ErrorCodes.ActionNotAllowed, SystemActions.EditKey, "kept", new(Value: "2"));

        Assert.Equal("kept", await redis.SayAsync("KEYS *"));
        await Eventually.HoldsAsync(async () =>
            (await gateways.Admin.ListAuditAsync()).Items.Any(entry => entry.ToString().Contains($"{system.Name}/actions/delete-key/kkk")));
    }

    [RedisFact]
    public async Task Keys_OfAJobLibrary_AreNotChanged_EvenBeforeAPollHasSeenThem()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var system = await AddAsync(redis, SystemActions.EditKey, SystemActions.ExpireKey, SystemActions.DeleteKey, SystemActions.AckEntries);
        await redis.SayAsync("HSET bull:mail:meta version bullmq:5.0.0", "SET bull:mail:id 1", "HSET bull:mail:1 data {}", "XADD bull:mail:events 1-0 a b");

        (string Action, string Key, SystemActionRequest Request)[] cases =
        [
            (SystemActions.EditKey, "bull:mail:id", new(Value: "0")), (SystemActions.ExpireKey, "bull:mail:1", new() { TtlMs = 1 }),
            (SystemActions.DeleteKey, @"\x62ull:mail:1", new()), (SystemActions.AckEntries, "bull:mail:events", new(Count: 1) { Group = "g" }),
        ];
        foreach (var (action, key, request) in cases)
        {
            Assert.Contains("belongs to Bull", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, action, key, request));
        }
    }

    [RedisFact]
    public async Task PendingEntries_AreListed_Claimed_AndAcknowledged()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "XGROUP CREATE x g 0 MKSTREAM", "XADD x 1-0 f v", "XADD x 2-0 f v", "XADD x 3-0 f v", "XADD x 4-0 f v", "XREADGROUP GROUP g a COUNT 3 STREAMS x >");
        await using var system = await AddAsync(redis, SystemActions.ClaimEntries, SystemActions.AckEntries);

        Assert.Equal(new("g", 1, 3, "3-0", 1), Assert.Single((await gateways.Admin.GetSystemStreamAsync(system.Name, "x")).Groups));
        var first = await gateways.Admin.ListPendingEntriesAsync(system.Name, "x", "g", limit: 2);
        Assert.Equal("3-0", Assert.Single((await gateways.Admin.ListPendingEntriesAsync(system.Name, "x", "g", cursor: first.NextCursor)).Items).Id);
        await RefusedAsync(ErrorCodes.NotFound, gateways.Admin.ListPendingEntriesAsync(system.Name, "x", "other"));

        await redis.SayAsync("XDEL x 1-0");
        Assert.Equal([new("2-0", "a", "b")], await system.ActAsync(SystemActions.ClaimEntries, "x", new(To: "b", Count: 2) { Group = "g" }));
        Assert.Equal(
            [("a", 2L), ("b", 1)], (await gateways.Admin.ListStreamConsumersAsync(system.Name, "x", "g")).Items.Select(each => (each.Name, each.Pending)));
        var third = new SystemActionRequest { Group = "g", Ids = ["3-0"] };
        await RefusedAsync(ErrorCodes.ActionRefused, system.ActAsync(SystemActions.AckEntries, "x", third, () => redis.SayAsync("XCLAIM x g c 0 3-0")));
        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.AckEntries, "x", third with { Ids = ["4-0"] });
        await system.ActAsync(SystemActions.AckEntries, "x", third with { Ids = ["1-0", "3-0"] });
        Assert.Equal([("2-0", "b")], (await gateways.Admin.ListPendingEntriesAsync(system.Name, "x", "g")).Items.Select(each => (each.Id, each.Consumer)));
    }

    private async Task<Fronted> AddAsync(RedisServer redis, params string[] allowed) => await Fronted.AddAsync(
        gateways, $"redis://{await redis.GrantAsync(DocumentedPermissions.Systems, ["Monitor", .. allowed])}?allow={string.Join(',', allowed)}");
}
