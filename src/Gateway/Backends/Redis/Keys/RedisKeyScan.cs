using Quorate.Gateway.Backends.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Keys;

/// <summary>Lists keys with SCAN, one primary after the other. A page has a limited number of steps, so it can end before it has found a key.</summary>
internal sealed class RedisKeyScan(RedisServers redis, RedisTopology topology, string database)
{
    private const int MaxSteps = 20;
    private const int MaxStepKeys = 2500;

    private static readonly Dictionary<string, string> LengthCommands =
        SystemKeyTypes.All.Zip(["STRLEN", "HLEN", "LLEN", "SCARD", "ZCARD", "XLEN"]).ToDictionary();

    public async Task<SystemKeyPage> ListAsync(KeyListing listing)
    {
        var servers = topology.Stores.OrderBy(server => server.Address, StringComparer.Ordinal).ToList();
        var (index, position) = servers is [] ? throw new SystemFailure(new("SCAN", "No primary is reachable.")) : StartOf(listing.Position, servers);
        var sizes = new Dictionary<RedisNode, long>();
        foreach (var each in servers)
        {
            sizes[each] = each.HasInfo ? KeysOf(each) : (long)await redis.AskAsync(each.Address, "DBSIZE");
        }

        var found = new List<(RedisNode Server, string Name)>();
        if (listing.Pattern is { IsLiteral: true, Head: var only })
        {
            var holders = (await topology.FindAsync(KeyListing.BytesOf(only))).FindAll(each => each.Type == (listing.Type ?? each.Type));
            found.AddRange(holders is not [] && listing.Add(only) ? holders.Select(each => (each.Server, only)) : []);
            index = servers.Count;
        }

        object[] filter =
        [
            "MATCH", KeyListing.BytesOf(listing.Pattern?.Glob ?? KeyPattern.Starting(listing.Start)),
            .. listing.Type is null ? Array.Empty<object>() : ["TYPE", listing.Type],
        ];
        var folders = new FolderMemory(redis, listing);
        var (scanned, scannedHere, foundBefore) = (0L, 0L, 0);
        for (var step = 0; step < MaxSteps && index < servers.Count && listing.Count < listing.Limit; step++)
        {
            // A step cannot be resumed in its middle. So its size is estimated from the share of matches on this server so far.
            var (server, missing) = (servers[index], listing.Limit - listing.Count);
            var count = Math.Clamp(missing * scannedHere / Math.Max(listing.Count - foundBefore, 1), missing, MaxStepKeys);
            var page = await redis.AskAsync(server.Address, "SCAN", [position, .. filter, "COUNT", count]);
            var names = RedisServers.Items(page[1]).Select(key => KeyListing.ByteString((byte[]?)key)).ToList();
            found.AddRange(names.Where(listing.Add).Select(name => (server, name)));
            folders.Sample(server, names);
            (position, scanned, scannedHere) = ($"{page[0]}", scanned + Math.Min(count, sizes[server]), scannedHere + count);
            if (position == "0")
            {
                (index, scannedHere, foundBefore) = (index + 1, 0, listing.Count);
            }
        }

        var keys = new List<(string, SystemKey)>();
        List<SystemGap> skipped = topology.HasUnreachableSlots
            ? [new("SCAN", "The keys of unreachable shards are not listed.")]
            : [];
        foreach (var local in found.GroupBy(each => each.Server, each => each.Name))
        {
            keys.AddRange((await DescribeAsync(local.Key, [.. local], skipped))
                .Select(each => (each.Name, each.Key with { Server = servers.Count > 1 ? local.Key.Address : null })));
        }

        var next = index < servers.Count ? $"{IdOf(servers[index])} {position}" : null;
        var listed = listing.ToPage(keys, next, scanned, sizes.Values.Sum());
        return listed with { Folders = await folders.EstimateAsync(listed.Folders), Skipped = skipped is [] ? null : skipped };
    }

    /// <summary>A cursor of SCAN is valid only in the process that returned it.</summary>
    private static string IdOf(RedisNode server) => server["run_id"] ?? server.Address;

    private static (int Index, string Position) StartOf(string? cursor, List<RedisNode> servers) => cursor is null ? (0, "0")
        : cursor.Split(' ') is not [var id, var position] || !ulong.TryParse(position, NumberStyles.None, CultureInfo.InvariantCulture, out _)
            ? throw Cursor.Invalid()
        : servers.FindIndex(server => IdOf(server) == id) is >= 0 and var index ? (index, position)
        : throw new InvalidArgumentException(Cursor.Field, "'cursor' belongs to a server that has restarted or is no longer a primary. Restart the scan.");

    private long KeysOf(RedisNode server) => RedisServerStatistics.KeysIn(server[$"db{database}"]);

    /// <summary>Leaves out the keys that the user may not read, and those that have been deleted since the scan found them.</summary>
    private async Task<List<(string Name, SystemKey Key)>> DescribeAsync(RedisNode server, List<string> names, List<SystemGap> skipped)
    {
        var (types, ttls) = (await EachAsync("TYPE", names), await EachAsync("PTTL", names));
        if (types.Contains(RedisServers.Denied))
        {
            skipped.Add(new($"TYPE at {server.Address}", "Keys that the Redis user may not read are not listed.", IsDenied: true));
        }

        // A server redirects a request for a key that it has found only while it imports the key's hash slot.
        if (types.Exists(type => type.IsNull && type != RedisServers.Denied))
        {
            skipped.Add(new($"TYPE at {server.Address}", RedisTopology.Migrating));
        }

        // Some hosted services disable MEMORY.
        var memory = await new Reading(default).OrGapAsync(EachAsync("MEMORY USAGE", names));
        var lengths = new Dictionary<string, long?>();
        foreach (var alike in names.Zip(types).GroupBy(each => $"{each.Second}", each => each.First).Where(alike => LengthCommands.ContainsKey(alike.Key)))
        {
            alike.Zip(await EachAsync(LengthCommands[alike.Key], alike)).ToList().ForEach(each => lengths[each.First] = (long?)each.Second);
        }

        return
        [
            .. from each in names.Index()
               let type = (string?)types[each.Index]
               where type is not (null or "none")
               select (each.Item, KeyFormat.KeyOf(
                   KeyListing.BytesOf(each.Item), type, lengths.GetValueOrDefault(each.Item), memory is null ? null : (long?)memory[each.Index],
                   redis.EndOf(ttls[each.Index]))),
        ];

        Task<List<RedisResult>> EachAsync(string command, IEnumerable<string> keys) =>
            redis.AskEachAsync(server.Address, command, keys.Select(name => new object[] { KeyListing.BytesOf(name) }), omitsDenied: true);
    }
}
