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

    /// <summary>Entries that are fetched in one reading to count the lag of groups for which Redis does not know it.</summary>
    private const int MaxCounted = 1000;

    /// <summary>Redis keeps a consumer for ever: one that has not asked for so long is taken for gone.</summary>
    private const int ConsumerIdleMs = 60_000;

    private const string Channels = "redisson_lock__channel:";

    private readonly string[] _lockPrefixes = address.List("locks", "lock:", "locks:", "redlock:");

    // By group of servers, so that they outlast a failover.
    private Dictionary<string, Keyspace> _keys = [];
    private HashSet<string> _disputed = [];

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
        var live = Stores.OrderByDescending(primary => primary.Number("connected_slaves")).DistinctBy(GroupOf).ToDictionary(primary => GroupOf(primary)!);
        _keys = _servers.Values.Select(GroupOf).OfType<string>().Distinct().ToDictionary(group => group, group => _keys.GetValueOrDefault(group) ?? new());
        foreach (var (group, primary) in live)
        {
            await reading.OrGapAsync(ScanAsync(primary, _keys[group], reading));
            await reading.OrGapAsync(FindContendedAsync(primary, _keys[group]));
            await reading.OrGapAsync(RefreshAsync(primary, _keys[group], reading));
        }

        var rows = _keys.OrderByDescending(keys => live.ContainsKey(keys.Key)).SelectMany(keys => keys.Value.Rows.Values.SelectMany(each => each), (keys, row) => (Group: keys.Key, Row: row)).ToList();
        reading.Rows.AddRange(rows.Select(each => each.Row).Where(row => row is not SystemLock));
        (var before, _disputed) = (_disputed, []);
        foreach (var all in rows.Where(each => each.Row is SystemLock).GroupBy(each => each.Row.Name, each => (each.Group, Lock: (SystemLock)each.Row)))
        {
            // The servers are read one after the other, while the lock may change hands: it takes the same claims twice.
            var (first, copies) = (all.First().Lock, all.Where(copy => live.ContainsKey(copy.Group)).ToList());
            var claims = copies.ConvertAll(copy => $"{copy.Group}: {string.Join(", ", copy.Lock.Holders)}");
            var dispute = string.Join('\n', claims.Prepend(all.Key));
            reading.Rows.AddRange(copies.Exists(copy => !copy.Lock.Holders.SequenceEqual(first.Holders)) && _disputed.Add(dispute) && before.Contains(dispute)
                ? [first with { State = SystemStates.Conflict, Holders = [.. copies.SelectMany(copy => copy.Lock.Holders).Distinct()] }, new SystemConflict(all.Key, "two_owners", SystemStates.Conflict, claims)]
                : [first]);
        }
    }

    private async Task ScanAsync(Server primary, Keyspace keys, Reading reading)
    {
        var scanned = Array.Find(_up, server => server.IsLinked && server.Primary == primary.Address) ?? primary;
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
    private async Task FindContendedAsync(Server primary, Keyspace keys)
    {
        var channels = RedisServers.Items(await _redis.AskAsync(primary.Address, "PUBSUB CHANNELS", Channels + "*"));
        keys.Add(channels.Select(channel => $"{channel}"[Channels.Length..]).Select(name => name is ['{', .. var plain, '}'] ? plain : name));
    }

    /// <summary>Keys that cannot be read keep their rows.</summary>
    private async Task RefreshAsync(Server primary, Keyspace keys, Reading reading)
    {
        var turn = Budget.InTurn(keys.Rows.Keys, KeysPerReading, ref keys.Last);
        foreach (var alike in turn.Zip(await EachAsync(primary, "TYPE", turn)).GroupBy(each => $"{each.Second}", each => each.First))
        {
            if (await reading.OrGapAsync(RowsAsync(primary, alike.Key, [.. alike], reading)) is { } found)
            {
                alike.ToList().ForEach(key => keys.Rows.Remove(key));
                found.GroupBy(row => row is SystemLag lag ? lag.Reads : row.Name).ToList().ForEach(rows => keys.Rows[rows.Key] = [.. rows]);
            }
        }
    }

    private async Task<IEnumerable<SystemRow>> RowsAsync(Server server, string type, List<string> keys, Reading reading) => type switch
    {
        "string" => await LocksAsync(server, keys.FindAll(IsNamedAsLock), [], reading),
        "hash" => await LocksAsync(server, [], keys, reading),
        "stream" => await StreamsAsync(server, keys, reading),
        "list" => keys.Zip(await EachAsync(server, "LLEN", keys), (key, length) => new SystemQueue(key, type, SystemStates.Ok, (long?)length, null)),
        _ => Enumerable.Empty<SystemRow>(),
    };

    private bool IsNamedAsLock(string key) => Array.Exists(_lockPrefixes, prefix => key.StartsWith(prefix, StringComparison.Ordinal));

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
    private async Task<List<SystemRow>> StreamsAsync(Server server, List<string> keys, Reading reading)
    {
        var streams = keys.Zip(await EachAsync(server, "XINFO STREAM", keys)).Where(each => !each.Second.IsNull).ToDictionary(each => each.First, each => each.Second.ToDictionary());
        var groups = streams.Keys.Zip(await EachAsync(server, "XINFO GROUPS", streams.Keys))
            .SelectMany(each => RedisServers.Items(each.Second), (each, group) => (Key: each.First, Info: RedisServers.Fields(group))).Take(KeysPerReading).ToList();
        var counted = MaxCounted / Math.Max(groups.Count(each => LagOf(each.Info) is null), 1);
        var unread = await _redis.AskEachAsync(server.Address, "XRANGE", groups.Select(each => (object[])[each.Key, $"({each.Info["last-delivered-id"]}", "+", "COUNT", LagOf(each.Info) is null ? counted : 1]));
        var pending = await _redis.AskEachAsync(server.Address, "XPENDING", groups.Select(each => (object[])[each.Key, each.Info["name"]]));
        var consumers = await reading.OrGapAsync(_redis.AskEachAsync(server.Address, "XINFO CONSUMERS", groups.Select(each => (object[])[each.Key, each.Info["name"]])));
        reading.Gaps.UnionWith(groups.Where((each, i) => LagOf(each.Info) is null && unread[i].Length >= counted)
            .Select(each => new SystemGap($"The lag of {each.Info["name"]}", $"Redis does not know it; it is {counted} or more.")));
        return
        [
            .. streams.Select(each => new SystemQueue(each.Key, "stream", SystemStates.Ok, (long)each.Value["length"], TimeOf(RedisServers.Items(each.Value["first-entry"]).FirstOrDefault()?.ToString()))),
            .. groups.Select((group, i) =>
            {
                var end = (long)(streams[group.Key].GetValueOrDefault("entries-added") ?? streams[group.Key]["length"]);
                var behind = Math.Min(LagOf(group.Info) ?? unread[i].Length, (long)streams[group.Key]["length"]) + (long)pending[i][0];
                int? present = consumers is null ? null : RedisServers.Items(consumers[i]).Count(consumer => (long)consumer.ToDictionary()["idle"] < ConsumerIdleMs);
                var position = new SystemPosition(0, end - behind, end, TimeOf((string?)pending[i][1] ?? FirstId(unread[i])), $"{group.Info["last-delivered-id"]}, {pending[i][0]} pending");
                return new SystemLag(group.Info["name"], "group", SystemStates.Ok, group.Key, "records", present, [position]);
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
