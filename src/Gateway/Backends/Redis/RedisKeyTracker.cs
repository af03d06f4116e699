using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Quorate.Engines.Connections;
using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Redis;

/// <summary>Locks and queues are found by scans that go on from reading to reading, on a replica where there is one, and then read from the primary in turns.</summary>
internal sealed partial class RedisKeyTracker(ConnectionString address, RedisServers redis, RedisTopology topology, RedisLocks locks, RedisStreams streams)
{
    private const int ScanStep = 1000;
    private const int StepsPerReading = 4;
    private const int KeysPerReading = 1000;
    private const int MaxKeys = 10_000;

    // By group of servers, so that they outlast a failover.
    private Dictionary<string, Keyspace> _keys = [];
    private HashSet<string> _disputed = [];

    private IEnumerable<string[]> Searches =>
    [
        .. locks.Prefixes.Concat(address.List("queues")).Select(prefix => (string[])["MATCH", Wildcard().Replace(prefix, @"\$0") + "*"]),
        .. address["queues"] is null ? [["TYPE", "stream"], ["TYPE", "list"]] : (string[][])[],
    ];

    public async Task ReadAsync(Reading reading)
    {
        var live = topology.Stores.OrderByDescending(primary => primary.Number("connected_slaves")).DistinctBy(topology.GroupOf)
            .ToDictionary(primary => topology.GroupOf(primary)!);
        _keys = topology.Groups.ToDictionary(group => group, group => _keys.GetValueOrDefault(group) ?? new());
        var queried = new Dictionary<RedisNode, Task<List<Subscription>>>();
        foreach (var (group, keys) in _keys)
        {
            if (!live.TryGetValue(group, out var primary))
            {
                keys.MarkUnknown(keys.Rows.Keys);
                continue;
            }

            // Waiters reveal a Redisson lock whatever its name, and without a scan.
            var subscriptions = await reading.OrGapAsync(locks.SubscriptionsAsync(primary, queried));
            keys.Add(subscriptions?.SelectMany(RedisLocks.LockNamesOf) ?? []);
            await reading.OrGapAsync(ScanAsync(primary, keys, reading));
            await RefreshAsync(primary, keys, subscriptions, reading);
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

    private async Task ScanAsync(RedisNode primary, Keyspace keys, Reading reading)
    {
        var scanned = Array.Find(topology.Up, server => server.IsLinked && server.Primary == primary.Address) ?? primary;
        var open = Searches.Index().ToList();
        for (var step = 0; step < StepsPerReading && open.Count > 0; step++)
        {
            var pages = await redis.AskEachAsync(scanned.Address, "SCAN",
                open.Select(search => (object[])[keys.Cursors.GetValueOrDefault(search.Index, "0"), .. search.Item, "COUNT", ScanStep]));
            foreach (var (search, page) in open.Zip(pages))
            {
                keys.Cursors[search.Index] = $"{page[0]}";
                var found = RedisServers.Items(page[1]).Select(key => (byte[])key!).ToLookup(key => key.Length <= Names.MaxBytes && Utf8.IsValid(key));
                keys.Add(found[true].Select(key => Encoding.UTF8.GetString(key)).Where(key => !RedisLocks.IsRedissonBookkeeping(key)));
                keys.Unlisted ??= found[false].FirstOrDefault();
            }

            keys.Completed.UnionWith(open.Select(search => search.Index).Where(index => keys.Cursors[index] == "0"));
            open.RemoveAll(search => keys.Cursors[search.Index] == "0");
        }

        if (keys.Unlisted is { } unlisted && (string?)await redis.AskAsync(primary.Address, "TYPE", unlisted) is null or "none")
        {
            keys.Unlisted = null;
        }

        var request = $"SCAN at {scanned.Address}";
        reading.GapIf(
            keys.Completed.Count < Searches.Count(), request, "The first scan of the keyspace is still in progress. Locks and queues may be missing.");
        reading.GapIf(keys.Rows.Count >= MaxKeys, request, $"Only {MaxKeys} keys are tracked. Narrow the options 'locks' and 'queues'.");
        reading.GapIf(keys.Unlisted is not null, request, $"Keys with binary names or names longer than {Names.MaxBytes} bytes are not listed.");
    }

    /// <summary>Keys that cannot be read keep their rows, with the state <c>unknown</c>.</summary>
    private async Task RefreshAsync(RedisNode primary, Keyspace keys, List<Subscription>? subscriptions, Reading reading)
    {
        var turn = Budget.InTurn(keys.Rows.Keys, KeysPerReading, ref keys.Last);
        keys.MarkUnknown(turn);
        foreach (var alike in turn.Zip(await reading.OrGapAsync(redis.EachAsync(primary, "TYPE", turn)) ?? [])
            .GroupBy(each => $"{each.Second}", each => each.First))
        {
            if (await reading.OrGapAsync(RowsAsync(primary, alike.Key, [.. alike], subscriptions, reading)) is { } found)
            {
                alike.ToList().ForEach(key => keys.Rows.Remove(key));
                found.GroupBy(row => row is SystemLag lag ? lag.Reads : row.Name).ToList().ForEach(rows => keys.Rows[rows.Key] = [.. rows]);
            }
        }

        var unread = keys.Rows.Where(each => each.Value is []).Select(each => each.Key).Except(turn).Count();
        reading.GapIf(unread > 0, $"TYPE at {primary.Address}", $"{unread} keys were found but have not been read yet.");
    }

    private async Task<IEnumerable<SystemRow>> RowsAsync(RedisNode server, string type, List<string> keys, List<Subscription>? subscriptions,
        Reading reading) =>
        type switch
        {
            "string" => await locks.ReadAsync(server, keys.FindAll(locks.IsNamedAsLock), [], null, reading),
            "hash" => await locks.ReadAsync(server, [], keys, subscriptions, reading),
            "stream" => await streams.ReadAsync(server, keys, reading),
            "list" => keys.Zip(await redis.EachAsync(server, "LLEN", keys), (key, length) => new SystemQueue(key, type, SystemStates.Ok, (long?)length, null)),
            _ => Enumerable.Empty<SystemRow>(),
        };

    [GeneratedRegex(@"[*?\[\]\\]")]
    private static partial Regex Wildcard();

    /// <summary>The keys of one primary that are followed, and how far the scans and turns have come.</summary>
    private sealed class Keyspace
    {
        public string Last = "";

        public Dictionary<int, string> Cursors { get; } = [];

        /// <summary>The searches that have covered the whole keyspace at least once.</summary>
        public HashSet<int> Completed { get; } = [];

        /// <summary>A key that cannot be listed because its name is binary or too long.</summary>
        public byte[]? Unlisted { get; set; }

        /// <summary>A key that was found but not read yet has no rows.</summary>
        public SortedDictionary<string, SystemRow[]> Rows { get; } = new(StringComparer.Ordinal);

        public void MarkUnknown(IEnumerable<string> keys) => keys.ToList().ForEach(key => Rows[key] = Array.ConvertAll(Rows[key], Reading.AsUnknown));

        public void Add(IEnumerable<string> keys)
        {
            foreach (var key in keys.Where(key => key.Length <= Names.MaxBytes).TakeWhile(_ => Rows.Count < MaxKeys))
            {
                Rows.TryAdd(key, []);
            }
        }
    }
}
