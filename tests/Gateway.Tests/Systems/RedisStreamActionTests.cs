using static Quorate.Contracts.SystemActions;
using static Quorate.Gateway.Tests.Hosting.GuardedFixture;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>The previews of a reset and a replay say who loses what. They run on a real Redis, with the ACL rules of the manual.</summary>
[Collection(GuardedFixture.Servers)]
public sealed class RedisStreamActionTests(GuardedFixture gateways)
{
    [RedisFact]
    public async Task Reset_SkipsOnlyWhatItsPreviewCounted_AndCanBeUndone()
    {
        await using var redis = await StartAsync(entries: 5000);
        await using var system = await AddAsync(redis);
        Assert.Contains("The group will skip 4,997 records.", await ConsequencesAsync(system, ResetOffsets, "g", new("s", "latest")));
        Assert.Contains("The group will read 2 records again.", await ConsequencesAsync(system, ResetOffsets, "g", new("s", "2-0")));

        var changes = await system.ActAsync(ResetOffsets, "g", new("s", "latest"), between: () => redis.SayAsync("XADD s 6000-0 f v"));

        Assert.Equal([new("s", "3-0", "5000-0")], changes);
        Assert.Equal("6000-0", await NextAsync(redis, "g"));
        await redis.SayAsync("XTRIM s MAXLEN 11");
        var undo = await ConsequencesAsync(system, ResetOffsets, "g", new("s", "previous"));
        Assert.Contains("The group will read 11 records again.", undo);
        Assert.Contains(undo, each => each.Contains("has moved since"));
        Assert.Contains(undo, each => each.Contains("expired"));
        await system.ActAsync(ResetOffsets, "g", new("s", "previous"));
        Assert.Equal("4991-0", await NextAsync(redis, "g"));
        await RefusedAsync(ErrorCodes.ActionRefused, system.ActAsync(ResetOffsets, "g", new("s", "latest"), () => NextAsync(redis, "g")));
    }

    [RedisFact]
    public async Task Undo_AfterSeveralResets_RestoresEachEarlierState_WithItsLag()
    {
        await using var redis = await StartAsync(entries: 10);
        await using var system = await AddAsync(redis);
        var consequences = await ConsequencesAsync(system, ResetOffsets, "g", new("s", "latest"));
        Assert.Contains(consequences, each => each.Contains("within the last minute"));
        var states = new Stack<string>();
        foreach (var to in (string[])["latest", "6-0"])
        {
            states.Push(await GroupAsync());
            await system.ActAsync(ResetOffsets, "g", new("s", to));
        }

        foreach (var state in states)
        {
            await system.ActAsync(ResetOffsets, "g", new("s", "previous"));
            Assert.Equal(state, await GroupAsync());
        }

        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, ResetOffsets, "g", new("s", "previous"));

        async Task<string> GroupAsync() =>
            $"{await redis.ExecuteAsync("EVAL", "return cjson.encode(redis.call('XINFO', 'GROUPS', 's'))", 0)}";
    }

    [RedisFact]
    public async Task PreviewAndUndo_DoNotApplyToAStreamThatWasCreatedAgain()
    {
        await using var redis = await StartAsync(entries: 10);
        await using var system = await AddAsync(redis);
        await system.ActAsync(ResetOffsets, "g", new("s", "5-0"));
        var delivered = $"4-{ulong.MaxValue}";

        await RefusedAsync(ErrorCodes.ActionRefused, system.ActAsync(
            ResetOffsets, "g", new("s", "latest"), () => redis.SayAsync("DEL s", "XADD s 20-0 f v", $"XGROUP CREATE s g {delivered}")));

        Assert.Contains(
            "created again", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, ResetOffsets, "g", new("s", "previous")));
    }

    [RedisFact]
    public async Task Consume_AfterItsGroupWasDestroyed_Warns()
    {
        await using var redis = await StartAsync(entries: 3);
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?allow=consume");
        Assert.Null((await gateways.Admin.ConsumeRecordsAsync(system.Name, "s", new("mine"))).Warning);

        await redis.SayAsync("XGROUP DESTROY s mine");
        await gateways.Admin.ConsumeRecordsAsync(system.Name, "later", new("mine"));
        await redis.SayAsync("XADD later 1-0 f v");

        Assert.Null((await gateways.Admin.ConsumeRecordsAsync(system.Name, "later", new("mine"))).Warning);
        Assert.Contains("no longer existed", (await gateways.Admin.ConsumeRecordsAsync(system.Name, "s", new("mine"))).Warning);
    }

    [RedisFact]
    public async Task NewGroup_StartsAtATime()
    {
        await using var redis = await StartAsync(entries: 10);
        await using var system = await AddAsync(redis);
        var request = new SystemActionRequest("s", "1970-01-01T00:00:00.007Z");

        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, ResetOffsets, "new", request);
        await system.ActAsync(ResetOffsets, "new", request with { NewGroup = true });

        Assert.Equal("7-0", await NextAsync(redis, "new"));
    }

    [RedisFact]
    public async Task Replay_NamesTheGroupsThatLoseEntries_AndCanCopy()
    {
        await using var redis = await StartAsync(entries: 10);
        await redis.SayAsync("XGROUP CREATE s done $", "XADD t 1-0 f v", "XACK s g 1-0");
        await using var system = await AddAsync(redis);
        var request = new SystemActionRequest(To: "t", Count: 8);

        Assert.Equal(
            [
                "The replay moves 8 messages to 't', and deletes them from 's'.",
                "The group 'g' loses 7 of the deleted entries: 5 unread and 2 pending.",
                "The action stops at a limit. Remaining messages in 's': 2.",
            ],
            await ConsequencesAsync(system, Replay, "s", request));
        await RefusedAsync(ErrorCodes.ActionRefused, system.ActAsync(Replay, "s", request, () => redis.SayAsync("XGROUP CREATE s late 0")));
        await system.ActAsync(Replay, "s", request with { KeepSource = true });

        Assert.Equal((10, 9), ((long)await redis.ExecuteAsync("XLEN", "s"), (long)await redis.ExecuteAsync("XLEN", "t")));
    }

    [RedisFact]
    public async Task SearchAndReplay_FindEscapedText_AndLimitsSayWhatRemains()
    {
        await using var redis = await StartAsync(entries: 5);
        await redis.ExecuteAsync("XADD", "s", "6-0", "value", """{"name": "M\u00fcller"}""", "source", "shop");
        await redis.ExecuteAsync("SET", "long", new string('x', 20_000) + "needle");
        await redis.SayAsync("XADD t 1-0 f v");
        await using var system = await Fronted.AddAsync(
            gateways, $"redis://{redis.Address}?allow=replay,ack-entries,reset-offsets");

        Assert.Single((await system.LookAsync("messages", "s", text: "Müller")).Items);
        Assert.Single((await gateways.Admin.SearchSystemMessagesAsync(
            system.Name, "s", header: "source=shop", field: "name=Müller")).Items);
        Assert.Single(
            (await gateways.Admin.SearchSystemMessagesAsync(system.Name, "s", field: "value.name=Müller")).Items);
        Assert.NotNull((await system.LookAsync("keys", "long", text: "needle")).Skipped);
        Assert.Contains(
            "beyond the end", string.Concat(await ConsequencesAsync(system, ResetOffsets, "g", new("s", "99-0"))));
        foreach (var consumer in new[] { null, "a" })
        {
            var pending = new SystemActionRequest(Count: 1) { Group = "g", Consumer = consumer };
            Assert.Equal(
                2, (await gateways.Admin.PreviewSystemActionAsync(system.Name, AckEntries, "s", pending)).Remaining);
        }

        await system.ActAsync(
            Replay, "s", new(To: "t") { Filter = new Dictionary<string, string> { ["text"] = "Müller" } });

        Assert.Empty((await system.LookAsync("messages", "s", text: "Müller")).Items);
        Assert.Equal(("5", "2"), (await redis.SayAsync("XLEN s"), await redis.SayAsync("XLEN t")));
    }

    [RedisFact]
    public async Task Replay_OfLargeMessages_RunsInBatches_AndKeepsTheOrder()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", "for i = 1, 6 do redis.call('RPUSH', 'dead', i .. string.rep('x', 600000)) end", 0);
        await using var system = await AddAsync(redis);

        await system.ActAsync(Replay, "dead", new(To: "copy", Count: 5) { KeepSource = true });
        await redis.SayAsync("CONFIG RESETSTAT");
        await system.ActAsync(Replay, "dead", new(To: "jobs", Count: 5));

        Assert.Contains("cmdstat_rpush:calls=5,", await redis.SayAsync("INFO commandstats"));
        const string Heads = "local heads = '' for _, each in ipairs(redis.call('LRANGE', KEYS[1], 0, -1)) do heads = heads .. each:sub(1, 1) end ";
        foreach (var (key, expected) in new[] { ("copy", "12345"), ("jobs", "12345"), ("dead", "6") })
        {
            Assert.Equal(expected, $"{await redis.ExecuteAsync("EVAL", Heads + "return heads", 1, key)}");
        }
    }

    [RedisFact]
    public async Task Deletion_OfAStreamOrAnEntry_NamesTheGroupsThatLoseEntries()
    {
        await using var redis = await StartAsync(entries: 10);
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?allow=delete-key,edit-key");

        Assert.Contains("The group 'g' is deleted, with 7 unread and 3 pending entries.", await ConsequencesAsync(system, DeleteKey, "s", new()));
        Assert.Contains(
            "The group 'g' loses 1 of the deleted entries: 0 unread and 1 pending.",
            await ConsequencesAsync(system, EditKey, "s", new() { Element = "2-0", Remove = true }));

        await redis.SayAsync("XGROUP CREATE s h 0");
        Assert.Equal(
            [
                "The stream is deleted with all its entries: 10.",
                "Each of the 2 groups is deleted, with 17 unread and 3 pending entries in total.",
            ],
            (await ConsequencesAsync(system, DeleteKey, "s", new())).Take(2));
        var removal = new SystemActionRequest { Element = "2-0", Remove = true };
        Assert.Equal(
            "Groups that lose deleted entries: 2 of 2.", (await ConsequencesAsync(system, EditKey, "s", removal))[0]);

        await redis.ExecuteAsync("EVAL", "for i = 1, 58 do redis.call('XGROUP', 'CREATE', 's', 'x' .. i, 0) end", 0);
        Assert.StartsWith(
            "Each of the 60 groups is deleted, with 597 unread",
            (await ConsequencesAsync(system, DeleteKey, "s", new()))[1]);
        Assert.EndsWith("at least 50 of 60.", (await ConsequencesAsync(system, EditKey, "s", removal))[0]);
    }

    [RedisFact]
    public async Task Deletion_IsRefusedAfterAGroupWasReset_ButNotAfterItAdvanced()
    {
        const string Read = "XREADGROUP GROUP g a STREAMS s >";
        await using var redis = await RedisServer.StartAsync();
        await using var system = await Fronted.AddAsync(
            gateways, $"redis://{redis.Address}?allow=delete-key,edit-key,expire-key,rename-key,replay");
        (string, SystemActionRequest)[] actions =
        [
            (DeleteKey, new()), (ExpireKey, new() { TtlMs = 60_000 }), (RenameKey, new(To: "renamed")),
            (EditKey, new() { Element = "1-0", Remove = true }), (Replay, new(To: "t")),
            (Replay, new(To: "t") { Filter = new Dictionary<string, string> { ["text"] = "odd" } }),
        ];
        foreach (var (action, request) in actions)
        {
            foreach (var (start, afterReset) in new[] { ("$", "PING"), ("1-0", "PING"), ("1-0", Read) })
            {
                await CreateAsync(start);
                var act = system.ActAsync(action, "s", request, () => redis.SayAsync("XGROUP SETID s g 0", afterReset));
                await RefusedAsync(ErrorCodes.ActionRefused, act);
                Assert.Equal("3", await redis.SayAsync("XLEN s"));
            }

            await CreateAsync("1-0");
            await system.ActAsync(action, "s", request, () => redis.SayAsync(Read));
        }

        Task CreateAsync(string start) => redis.SayAsync(
            "FLUSHDB", "XADD t 1-0 f v", "XADD s 1-0 value odd", "XADD s 2-0 value even", "XADD s 3-0 value odd",
            $"XGROUP CREATE s g {start}");
    }

    [RedisFact]
    public async Task Action_JustAfterAFailover_IsNotLostOnTheFormerPrimary()
    {
        await using var primary = await StartAsync(entries: 3);
        await using var replica = await RedisServer.StartAsync($"replicaof 127.0.0.1 {primary.Port}");
        await Eventually.HoldsAsync(async () => await replica.SayAsync("XLEN s") == "3");
        await using var sentinel = await RedisServer.StartAsync($"sentinel monitor shop 127.0.0.1 {primary.Port} 1");
        await sentinel.AwaitReplicaAsync("shop");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{sentinel.Address}?allow=publish");

        var failure = await Record.ExceptionAsync(() => system.ActAsync(Publish, "s", new(Value: "v"), between: FailOverAsync));

        // A poll may already have found the new primary. The action then succeeds there.
        Assert.True(failure is null or Quorate.Client.QuorateException { Code: ErrorCodes.SystemUnavailable }, $"{failure}");
        Assert.Equal(failure is null ? "4" : "3", await replica.SayAsync("XLEN s"));

        async Task FailOverAsync()
        {
            await sentinel.SayAsync("SENTINEL FAILOVER shop");
            await replica.AwaitPromotionAsync();
        }
    }

    /// <summary>The stream <c>s</c> has the ids 1-0, 2-0 and so on. Its group <c>g</c> has three pending entries.</summary>
    private static async Task<RedisServer> StartAsync(int entries)
    {
        var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", $"for i = 1, {entries} do redis.call('XADD', 's', i .. '-0', 'f', 'v') end", 0);
        await redis.SayAsync("XGROUP CREATE s g 0", "XREADGROUP GROUP g a COUNT 3 STREAMS s >");
        return redis;
    }

    private static async Task<string> NextAsync(RedisServer redis, string group) =>
        $"{await redis.ExecuteAsync("EVAL", $"return redis.call('XREADGROUP', 'GROUP', '{group}', 'a', 'COUNT', 1, 'STREAMS', 's', '>')[1][2][1][1]", 0)}";

    private async Task<IReadOnlyList<string>> ConsequencesAsync(Fronted system, string action, string target, SystemActionRequest request) =>
        (await gateways.Admin.PreviewSystemActionAsync(system.Name, action, target, request)).Consequences!;

    /// <summary>
    /// Actions run as a team that has grants on the streams and lists, but not on the names of the groups.
    /// </summary>
    private async Task<Fronted> AddAsync(RedisServer redis)
    {
        var address = await redis.GrantAsync(DocumentedPermissions.Systems, "Monitor", ResetOffsets, Replay);
        var system = await Fronted.AddAsync(gateways, $"redis://{address}?allow=reset-offsets,replay");
        await system.AsTeamAsync("s", "t", "dead", "copy", "jobs");
        return system;
    }
}
