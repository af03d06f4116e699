using System.Text.RegularExpressions;
using StackExchange.Redis;

namespace Quorate.Gateway.Adapters;

/// <summary>Locks and queues are found by scans that go on from reading to reading, on a replica where there is one, and then read from the primary in turns.</summary>
internal sealed partial class RedisSystem
{
    private const int ScanStep = 1000;
    private const int StepsPerReading = 4;
    private const int KeysPerReading = 1000;
    private const int MaxKeys = 10_000;

    /// <summary>Entries of a stream that are counted where Redis does not know a group's lag.</summary>
    private const int MaxCounted = 1000;

    /// <summary>Redis keeps a consumer for ever: one that has not asked for so long is taken for gone.</summary>
    private const int ConsumerIdleMs = 60_000;

    private const string Channels = "redisson_lock__channel:";

    private readonly string[] _lockPrefixes = address.List("locks", "lock", "redlock:");

    private IEnumerable<string[]> Searches =>
    [
        .. _lockPrefixes.Concat(address.List("queues")).Select(prefix => (string[])["MATCH", Wildcard().Replace(prefix, @"\$0") + "*"]),
        .. address["queues"] is null ? [["TYPE", "stream"], ["TYPE", "list"]] : (string[][])[],
    ];

    /// <summary>What Redisson puts behind its prefixes, so that all keys of a lock share a slot.</summary>
    private static string Tagged(string name) => name.Contains('{') ? name : $"{{{name}}}";

    private static DateTimeOffset? TimeOf(string? id) =>
        long.TryParse(id?.Split('-')[0], out var ms) && ms > int.MaxValue && ms < DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() ? DateTimeOffset.FromUnixTimeMilliseconds(ms) : null;

    private static DateTimeOffset? EndOf(RedisResult ttlMs) => (long?)ttlMs is >= 0 and var ms ? DateTimeOffset.UtcNow.AddMilliseconds(Math.Min(ms, 1L << 46)) : null;

    private static string? FirstId(RedisResult entries) => RedisServers.Items(entries).FirstOrDefault()?[0].ToString();

    private async Task ReadKeysAsync(Reading reading)
    {
        foreach (var primary in Primaries)
        {
            await reading.OrGapAsync(ScanAsync(primary, reading));
            await reading.OrGapAsync(FindContendedAsync(primary));
            await reading.OrGapAsync(RefreshAsync(primary, reading));
        }

        var rows = Primaries.SelectMany(primary => primary.Keys.Rows.Values.SelectMany(each => each), (primary, row) => (primary.Address, Row: row)).ToList();
        reading.Rows.AddRange(rows.Select(each => each.Row).Where(row => row is not SystemLock));
        foreach (var copies in rows.Where(each => each.Row is SystemLock).GroupBy(each => each.Row.Name, each => (each.Address, Lock: (SystemLock)each.Row)))
        {
            var isDisputed = copies.Any(copy => !copy.Lock.Holders.SequenceEqual(copies.First().Lock.Holders));
            reading.Rows.AddRange(!isDisputed ? [copies.First().Lock] :
            [
                copies.First().Lock with { State = SystemStates.Conflict, Holders = [.. copies.SelectMany(copy => copy.Lock.Holders).Distinct()] },
                new SystemConflict(copies.Key, "two_owners", SystemStates.Conflict, [.. copies.Select(copy => $"{copy.Address}: {string.Join(", ", copy.Lock.Holders)}")]),
            ]);
        }
    }

    private async Task ScanAsync(Server primary, Reading reading)
    {
        var (keys, scanned) = (primary.Keys, Array.Find(_up, server => server.IsLinked && server.Primary == primary.Address) ?? primary);
        var open = Searches.Index().ToList();
        for (var step = 0; step < StepsPerReading && open.Count > 0; step++)
        {
            var pages = await _redis.AskEachAsync(scanned.Address, "SCAN", open.Select(search => (object[])[keys.Cursors.GetValueOrDefault(search.Index, "0"), .. search.Item, "COUNT", ScanStep]));
            foreach (var (search, page) in open.Zip(pages))
            {
                keys.Cursors[search.Index] = $"{page[0]}";
                keys.Add(RedisServers.Items(page[1]).Select(key => $"{key}").Where(key => !key.StartsWith("redisson_lock_", StringComparison.Ordinal)));
            }

            open.RemoveAll(search => keys.Cursors[search.Index] == "0");
        }

        reading.Gaps.UnionWith(keys.Rows.Count < MaxKeys ? [] : [new($"SCAN at {scanned.Address}", $"Only {MaxKeys} keys are followed. Narrow the options 'locks' and 'queues'.")]);
    }

    /// <summary>Whoever waits for a lock of Redisson listens to its channel, whatever it is called.</summary>
    private async Task FindContendedAsync(Server primary)
    {
        var channels = RedisServers.Items(await _redis.AskAsync(primary.Address, "PUBSUB CHANNELS", Channels + "*"));
        primary.Keys.Add(channels.Select(channel => $"{channel}"[Channels.Length..]).Select(name => name is ['{', .. var plain, '}'] ? plain : name));
    }

    private async Task RefreshAsync(Server primary, Reading reading)
    {
        var turn = Budget.InTurn(primary.Keys.Rows.Keys, KeysPerReading, ref primary.Keys.Last);
        var byType = turn.Zip(await EachAsync(primary, "TYPE", turn)).ToLookup(each => $"{each.Second}", each => each.First);
        var strings = byType["string"].Where(key => Array.Exists(_lockPrefixes, prefix => key.StartsWith(prefix, StringComparison.Ordinal))).ToList();
        SystemRow[] found =
        [
            .. await reading.OrGapAsync(LocksAsync(primary, strings, [.. byType["hash"]], reading)) ?? [],
            .. await reading.OrGapAsync(StreamsAsync(primary, [.. byType["stream"]])) ?? [],
            .. byType["list"].Zip(await reading.OrGapAsync(EachAsync(primary, "LLEN", byType["list"])) ?? [], (key, length) => new SystemQueue(key, "list", SystemStates.Ok, (long?)length, null)),
        ];
        turn.ForEach(key => primary.Keys.Rows.Remove(key));
        foreach (var rows in found.GroupBy(row => row is SystemLag lag ? lag.Source : row.Name))
        {
            primary.Keys.Rows[rows.Key] = [.. rows];
        }
    }

    /// <summary>A string holds its owner, as with SET NX and RedLock. Redisson's is a hash with a field <c>client:thread</c> for each owner.</summary>
    private async Task<List<SystemLock>> LocksAsync(Server server, List<string> strings, List<string> hashes, Reading reading)
    {
        var values = await EachAsync(server, "GETRANGE", strings, 0, Names.MaxBytes - 1);
        var fields = await EachAsync(server, "HSCAN", hashes, 0, "COUNT", 100);
        var queued = await reading.OrGapAsync(EachAsync(server, "LLEN", hashes.Select(key => $"redisson_lock_queue:{Tagged(key)}")));
        var listening = await reading.OrGapAsync(EachAsync(server, "PUBSUB NUMSUB", hashes.Select(key => Channels + Tagged(key))));
        IEnumerable<SystemLock> locks =
        [
            .. strings.Select((key, i) => SystemLock.Of(key, key.StartsWith("redlock:", StringComparison.Ordinal) ? "redlock" : "key", [$"{values[i]}"], null, null)),
            .. hashes.Select((key, i) => SystemLock.Of(
                key,
                "redisson",
                fields[i].IsNull ? [] : [.. RedisServers.Fields(fields[i][1]).Keys.Where(field => field.Contains(':')).Order(StringComparer.Ordinal)],
                new[] { (long?)queued?[i], (long?)listening?[i][1] }.Max(),
                null)),
        ];
        return [.. from each in locks.Zip(await EachAsync(server, "PTTL", [.. strings, .. hashes]))
                   where each.First.Holders.Count > 0 && (long?)each.Second >= -1
                   select each.First with { ExpiresAt = EndOf(each.Second) }];
    }

    /// <summary>A group is behind by what it was not given yet, and by what it has not acknowledged.</summary>
    private async Task<List<SystemRow>> StreamsAsync(Server server, List<string> keys)
    {
        var streams = keys.Zip(await EachAsync(server, "XINFO STREAM", keys)).Where(each => !each.Second.IsNull).ToDictionary(each => each.First, each => each.Second.ToDictionary());
        var groups = streams.Keys.Zip(await EachAsync(server, "XINFO GROUPS", streams.Keys))
            .SelectMany(each => RedisServers.Items(each.Second), (each, group) => (Key: each.First, Info: RedisServers.Fields(group))).Take(KeysPerReading).ToList();
        var unread = await _redis.AskEachAsync(server.Address, "XRANGE", groups.Select(each => (object[])[each.Key, $"({each.Info["last-delivered-id"]}", "+", "COUNT", LagOf(each.Info) is null ? MaxCounted : 1]));
        var pending = await _redis.AskEachAsync(server.Address, "XPENDING", groups.Select(each => (object[])[each.Key, each.Info["name"]]));
        var consumers = await _redis.AskEachAsync(server.Address, "XINFO CONSUMERS", groups.Select(each => (object[])[each.Key, each.Info["name"]]));
        return
        [
            .. streams.Select(each => new SystemQueue(each.Key, "stream", SystemStates.Ok, (long)each.Value["length"], TimeOf(RedisServers.Items(each.Value["first-entry"]).FirstOrDefault()?.ToString()))),
            .. groups.Select((group, i) =>
            {
                var end = (long)(streams[group.Key].GetValueOrDefault("entries-added") ?? streams[group.Key]["length"]);
                var behind = Math.Min(LagOf(group.Info) ?? unread[i].Length, (long)streams[group.Key]["length"]) + (long)pending[i][0];
                var present = RedisServers.Items(consumers[i]).Count(consumer => (long)consumer.ToDictionary()["idle"] < ConsumerIdleMs);
                return new SystemLag(group.Info["name"], "group", SystemStates.Ok, group.Key, "records", present, [new(0, end - behind, end, TimeOf((string?)pending[i][1] ?? FirstId(unread[i])))]);
            }),
        ];

        static long? LagOf(Dictionary<string, string> group) => long.TryParse(group.GetValueOrDefault("lag"), out var lag) ? lag : null;
    }

    private Task<List<RedisResult>> EachAsync(Server server, string command, IEnumerable<string> keys, params object[] more) =>
        _redis.AskEachAsync(server.Address, command, keys.Select(key => (object[])[key, .. more]));

    [GeneratedRegex(@"[*?\[\]\\]")]
    private static partial Regex Wildcard();

    /// <summary>The keys of one primary that are followed, and how far the scans and turns have come.</summary>
    private sealed class Keyspace
    {
        public string Last = "";

        public Dictionary<int, string> Cursors { get; } = [];

        public SortedDictionary<string, SystemRow[]> Rows { get; } = new(StringComparer.Ordinal);

        public void Add(IEnumerable<string> keys)
        {
            foreach (var key in keys.Where(key => key.Length <= Names.MaxBytes).TakeWhile(_ => Rows.Count < MaxKeys))
            {
                Rows.TryAdd(key, []);
            }
        }
    }
}
