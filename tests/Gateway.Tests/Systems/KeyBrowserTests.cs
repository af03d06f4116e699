using Quorate.Client;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Server.Platform.Api.Binding;
using Quorate.Server.Platform.Api.Problems;
using static Quorate.Gateway.Tests.Hosting.GuardedFixture;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Lists and reads the keys of real servers, with exactly the permissions of the manual.</summary>
[Collection(GuardedFixture.Servers)]
public sealed class KeyBrowserTests(GuardedFixture gateways)
{
    private const string Page = DocumentedPermissions.Systems;

    private QuorateClient Admin => gateways.Admin;

    [RedisFact]
    public async Task Listing_ShowsFoldersTypesSizesAndExpiry_OnlyWithAllowAndWithinTheGrant()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", """
            redis.call('SELECT', 2)
            for i = 1, 3000 do redis.call('SET', 'user:' .. i, 'x') end
            redis.call('SET', 'a*[:1', 'x') redis.call('SET', 'ab[:2', 'x') redis.call('SET', 'bin\255\0', 'four', 'EX', 600)
            redis.call('HSET', 'cart', 'a', 1, 'b', 2) redis.call('SET', '', 'empty')
            """, 0);
        var url = $"redis://{await redis.GrantAsync(Page, "Monitor", "keys")}/2";
        await using (var closed = await Fronted.AddAsync(gateways, url))
        {
            await RefusedAsync(ErrorCodes.ActionNotAllowed, Admin.ListSystemKeysAsync(closed.Name));
            await RefusedAsync(ErrorCodes.ActionNotAllowed, Admin.GetSystemKeyContentAsync(closed.Name, "cart"));
        }

        await using var system = await Fronted.AddAsync(gateways, url + "?allow=keys");

        var (keys, folders) = await ScanAsync(Admin, system, delimiter: ":");
        Assert.Equal([("a*[:", 1L), ("ab[:", 1), ("user:", 3000)], folders);
        Assert.Equal([(@"\x", "string", 5L), (@"bin\xff\x00", "string", 4), ("cart", "hash", 2)], keys.Select(key => (key.Name, key.Type, key.Length ?? 0)));
        Assert.Equal([false, true, false], keys.Select(key => key.ExpiresAt > DateTimeOffset.UtcNow));
        Assert.All(keys, key => Assert.True(key.MemoryBytes > 0));
        Assert.Equal("four", (await Admin.GetSystemKeyContentAsync(system.Name, keys[1].Name)).Elements[0].Value!.Data);
        Assert.Equal("empty", (await Admin.GetSystemKeyContentAsync(system.Name, keys[0].Name)).Elements[0].Value!.Data);
        Assert.Equal(["a*[:1"], (await ScanAsync(Admin, system, prefix: "a*[")).Keys.Select(key => key.Name));
        Assert.Equal(["user:2998", "user:2999"], (await ScanAsync(Admin, system, pattern: "user:299[89]")).Keys.Select(key => key.Name));
        Assert.Equal(["cart"], (await ScanAsync(Admin, system, type: "hash")).Keys.Select(key => key.Name));
        await RefusedAsync(ErrorCodes.InvalidArgument, Admin.ListSystemKeysAsync(system.Name, pattern: "a["));
        await RefusedAsync(ErrorCodes.InvalidArgument, Admin.ListSystemKeysAsync(system.Name, cursor: "AAAA"));
        await RefusedAsync(ErrorCodes.NotFound, Admin.GetSystemKeyContentAsync(system.Name, "missing"));

        var reader = await ReaderAsync(system, "a*", "cart");
        Assert.Equal(["a*[:1", "cart"], (await ScanAsync(reader, system)).Keys.Select(key => key.Name));
        Assert.Empty((await ScanAsync(reader, system, pattern: "user:1")).Keys);
        await RefusedAsync(ErrorCodes.Forbidden, reader.GetSystemKeyContentAsync(system.Name, "user:1"));
        await RefusedAsync(ErrorCodes.Forbidden, reader.ListSystemKeysAsync(system.Name, "user:"));
        Assert.DoesNotContain("cmdstat_keys", await redis.SayAsync("INFO commandstats"));
    }

    [RedisFact]
    public async Task Folders_HaveTheirMemory_FromABoundedSample()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", """
            for i = 1, 3000 do redis.call('SET', 'small:' .. i, string.rep('x', 1000)) end
            for i = 1, 3 do redis.call('SET', 'large:' .. i, string.rep('x', 4000000)) end
            """, 0);
        await using var system = await Fronted.AddAsync(
            gateways, $"redis://{await redis.GrantAsync(Page, "Monitor", "keys")}?allow=keys");

        var page = await Admin.ListSystemKeysAsync(system.Name, delimiter: ":");

        Assert.Equal([("large:", 3L), ("small:", 3000)], page.Folders.Select(folder => (folder.Prefix, folder.Keys)));
        Assert.InRange(page.Folders[0].MemoryBytes!.Value, 12_000_000, 16_000_000);
        Assert.InRange(page.Folders[1].MemoryBytes!.Value, 3_000_000, 4_500_000);
        Assert.Matches(@"cmdstat_memory(\|usage)?:calls=500,", await redis.SayAsync("INFO commandstats"));
    }

    [RedisFact]
    public async Task Content_OfEveryType_IsPagedCompletely_AndNeverReadWhole()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", """
            for i = 1, 2500 do
                redis.call('HSET', 'hash', 'e' .. i, i) redis.call('RPUSH', 'list', i) redis.call('SADD', 'set', 'e' .. i)
                redis.call('ZADD', 'zset', i, 'e' .. i) redis.call('XADD', 'stream', i .. '-0', 'f', '\255')
            end
            redis.call('SET', 'text', string.rep('\226\130\172', 200000)) redis.call('SET', 'binary', '\0\255\1')
            redis.call('HSET', 'wide', 'f', string.rep('v', 300000))
            """, 0);
        await using var system = await Fronted.AddAsync(gateways, $"redis://{await redis.GrantAsync(Page, "Monitor", "keys")}?allow=keys");

        foreach (var type in SystemKeyTypes.All.Skip(1))
        {
            var pages = await ReadAsync(system, type);
            Assert.Equal((type, 2500), (pages[0].Key.Type, pages[0].Key.Length));
            Assert.Equal(2500, pages.SelectMany(page => page.Elements).DistinctBy(each => each.Name).Count());
            Assert.All(pages, page => Assert.InRange(page.Elements.Count, 0, 1100));
        }

        Assert.Equal(new string('€', 200_000), string.Concat((await ReadAsync(system, "text")).Select(page => page.Elements[0].Value!.Data)));
        Assert.Equal(new("AP8B", "base64", 3, false), (await ReadAsync(system, "binary"))[0].Elements[0].Value);
        Assert.Equal(new("f", new("/w==", "base64", 1, false)), (await Admin.GetSystemKeyContentAsync(system.Name, "stream", limit: 1)).Elements[0].Fields![0]);
        Assert.True((await ReadAsync(system, "wide"))[0].Elements[0].Value is { IsCut: true, Bytes: 300_000, Data.Length: Inspection.ShownBytes });
        Assert.Equal(300_000, (await ReadAsync(system, "wide", "f")).Sum(page => page.Elements[0].Value!.Data.Length));
        Assert.DoesNotMatch("cmdstat_(keys|hgetall|smembers|hvals|hkeys):", await redis.SayAsync("INFO commandstats"));
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public Task Cluster_OnRedis_IsBrowsedAndChangedOnEveryShard() => ClusterAsync(RedisServer.Program);

    [ValkeyFact]
    [Trait("Category", "Slow")]
    public Task Cluster_OnValkey_IsBrowsedAndChangedOnEveryShard() => ClusterAsync(RedisServer.Valkey);

    [EtcdFact]
    [Trait("Category", "Slow")]
    public async Task Etcd_HasTheSameBrowser_ReadOnly()
    {
        await using var etcd = await LocalEtcd.StartAsync();
        foreach (var name in (string[])["a/1", "a/2", "b/1", "c", "d"])
        {
            await etcd.SayAsync($"put /app/{name} value");
        }

        var lease = await etcd.LockAsync("/app/e");
        await etcd.EnableAuthAsync(Page, "Also browse the keys that begin with /app/");
        var url = $"etcd://{LocalEtcd.Credentials}{etcd.Hosts}";
        await using var system = await Fronted.AddAsync(gateways, url + "?allow=keys");

        var (keys, folders) = await ScanAsync(Admin, system, "/app/", delimiter: "/", limit: 1);
        Assert.Equal([("/app/a/", 2L), ("/app/b/", 1), ("/app/e/", 1)], folders);
        Assert.Equal([("/app/c", 5L), ("/app/d", 5)], keys.Select(key => (key.Name, key.Length ?? 0)));
        Assert.Equal(["/app/a/1", "/app/b/1"], (await ScanAsync(Admin, system, pattern: "/app/*/1")).Keys.Select(key => key.Name));
        Assert.Equal("value", (await ReadAsync(system, "/app/c"))[0].Elements[0].Value!.Data);
        Assert.NotNull((await ReadAsync(system, $"/app/e/{lease}"))[0].Key.ExpiresAt);
        Assert.NotNull(Assert.Single((await ScanAsync(Admin, system, "/app/e/")).Keys).ExpiresAt);
        await RefusedAsync(ErrorCodes.SystemUnavailable, Admin.ListSystemKeysAsync(system.Name));
        await RefusedAsync(ErrorCodes.InvalidArgument, Admin.TestSystemAsync(url + "?allow=delete-key"));

        var reader = await ReaderAsync(system, "/app/a/1", "/app/d");
        var first = await reader.ListSystemKeysAsync(system.Name, limit: 1);
        Assert.Equal(("/app/a/1", Cursor.Of("/app/d")), (Assert.Single(first.Keys).Name, first.NextCursor));

        // Cursors on both sides of a hidden key give the same page.
        foreach (var position in (string[])["/app/b/1", "/app/b/2"])
        {
            var page = await reader.ListSystemKeysAsync(system.Name, limit: 1, cursor: Cursor.Of(position));
            Assert.Equal(("/app/d", 1L, null), (Assert.Single(page.Keys).Name, page.Scanned, page.NextCursor));
        }
    }

    [Theory]
    [InlineData("a?c", "abc", true)]
    [InlineData("a[^b]c", "abc", false)]
    [InlineData("[z-a]*", "m\n", true)]
    [InlineData(@"a\*", "ab", false)]
    [InlineData("a.c", "abc", false)]
    public void Pattern_MatchesLikeRedis(string glob, string name, bool matches) => Assert.Equal(matches, new KeyPattern(glob).Matches(name));

    [Theory]
    [InlineData(@"a\*b", "a*b", true)]
    [InlineData("ab?d", "ab", false)]
    [InlineData("a[bc]", "a", false)]
    [InlineData("a**", "a", false)]
    public void Pattern_KnowsItsLiteralHead(string glob, string head, bool isLiteral)
    {
        var pattern = KeyPattern.Require(glob);

        Assert.Equal((head, isLiteral), (pattern.Head, pattern.IsLiteral));
    }

    [Theory]
    [InlineData("a[b")]
    [InlineData("a[]")]
    [InlineData(@"a\")]
    [InlineData("*a*b*c*d*e*")]
    public void Pattern_OfARequest_IsValidated(string glob) =>
        Assert.Contains("'pattern'", Assert.Throws<InvalidArgumentException>(() => KeyPattern.Require(glob)).Message);

    private static async Task<(List<SystemKey> Keys, List<(string, long)> Folders)> ScanAsync(
        QuorateClient client, Fronted system, string? prefix = null, string? pattern = null, string? type = null, string? delimiter = null, int limit = 1000)
    {
        var pages = new List<SystemKeyPage>();
        while (pages is [] or [.., { NextCursor: not null }])
        {
            pages.Add(await client.ListSystemKeysAsync(system.Name, prefix, pattern, type, delimiter, limit, pages.LastOrDefault()?.NextCursor));
        }

        return (
            [.. pages.SelectMany(page => page.Keys).OrderBy(key => key.Name, StringComparer.Ordinal)],
            [.. pages.SelectMany(page => page.Folders).GroupBy(folder => folder.Prefix).OrderBy(same => same.Key, StringComparer.Ordinal)
                .Select(same => (same.Key, same.Sum(folder => folder.Keys)))]);
    }

    private async Task<List<SystemKeyContent>> ReadAsync(Fronted system, string key, string? element = null)
    {
        var pages = new List<SystemKeyContent>();
        while (pages is [] or [.., { NextCursor: not null }])
        {
            pages.Add(await Admin.GetSystemKeyContentAsync(system.Name, key, element, 1000, pages.LastOrDefault()?.NextCursor));
        }

        return pages;
    }

    private async Task<QuorateClient> ReaderAsync(Fronted system, params string[] prefixes)
    {
        var grants =
            from prefix in prefixes
            from area in (string[])[AccessAreas.Systems, AccessAreas.Payloads]
            select new AccessGrant(area, AccessLevels.Read, $"{system.Name}/{prefix}");
        await Admin.PutRoleAsync(system.Name, [.. grants]);
        return gateways.At(gateways.Plain, await gateways.TokenAsync(system.Name, system.Name));
    }

    private async Task ClusterAsync(string program)
    {
        var (low, high) = await RedisServer.StartClusterAsync(program);
        await using var first = low;
        await using var second = high;
        await low.SayAsync("SET k:{a} 1", "HSET k:{b} f 2");
        await high.GrantAsync(Page, "Monitor", "Monitor a cluster", "keys", "edit-key", "delete-key");
        var address = await low.GrantAsync(Page, "Monitor", "Monitor a cluster", "keys", "edit-key", "delete-key");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{address}?allow=keys,edit-key,delete-key");
        await system.RowsAsync<SystemMember>(rows => rows is [{ Statistics: not null }, { Statistics: not null }]);

        Assert.Equal([("k:{a}", high.Address), ("k:{b}", low.Address)], (await ScanAsync(Admin, system, limit: 1)).Keys.Select(key => (key.Name, key.Server!)));
        await system.ActAsync(SystemActions.EditKey, "k:{b}", new(Value: "3") { Element = "f" });
        await system.ActAsync(SystemActions.DeleteKey, "k:{a}", new() { Version = (await ReadAsync(system, "k:{a}"))[0].Version });
        Assert.Equal("3", (await ReadAsync(system, "k:{b}"))[0].Elements[0].Value!.Data);
        await RefusedAsync(ErrorCodes.NotFound, Admin.GetSystemKeyContentAsync(system.Name, "k:{a}"));
    }
}
