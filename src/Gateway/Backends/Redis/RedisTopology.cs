using Quorate.Engines.Connections;
using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Redis;

/// <summary>
/// A Redis: one server, a primary with replicas, sentinels, a cluster, or the independent servers of a RedLock.
/// Discovery starts at the hosts of the connection string. Each server reports its own role, so that two primaries can be detected.
/// </summary>
internal sealed class RedisTopology(ConnectionString address, RedisServers redis)
{
    private const int MaxServers = 128;

    /// <summary>How long an unreachable server stays listed after the other servers stop reporting it.</summary>
    private static readonly TimeSpan Remembered = TimeSpan.FromMinutes(10);

    private readonly OrderedDictionary<string, RedisNode> _servers = [];

    // Each poll replaces the array. Inspections and actions read it concurrently.
    private volatile RedisNode[] _up = [];

    /// <summary>The servers that responded to the last poll.</summary>
    public RedisNode[] Up => _up;

    /// <summary>The names of all replication groups, including unreachable ones.</summary>
    public IEnumerable<string> Groups => _servers.Values.Select(GroupOf).OfType<string>().Distinct();

    public IEnumerable<RedisNode> Primaries => _up.Where(server => server.Role == "primary");

    /// <summary>The primaries whose keys belong together. What Sentinel watches under several names does not.</summary>
    public IEnumerable<RedisNode> Stores => _up.Select(server => server.Watched).OfType<string>().Distinct().ToList() is { Count: > 1 } names
        ? throw new SystemFailure(new("Reading keys", $"Sentinel monitors {string.Join(", ", names)}. Add one system for each, with the option 'master'."))
        : Primaries;

    public async Task ReadAsync(Reading reading)
    {
        address.Hosts.ToList().ForEach(host => Meet(host, reading));
        for (var i = 0; i < _servers.Count; i++)
        {
            await reading.OrGapAsync(AskAboutAsync(_servers.GetAt(i).Value, reading));
        }

        foreach (var gone in _servers.Values.Where(server => reading.At - server.NamedAt > Remembered).ToList())
        {
            _servers.Remove(gone.Address);
            redis.Forget(gone.Address);
        }

        // A server can be known by a host name and an IP address. Other servers use the one that was discovered later.
        var servers = _servers.Values.Reverse().DistinctBy(server => server["run_id"] ?? server.Address).Reverse().ToList();
        _up = servers.Exists(server => server.IsUp) ? [.. servers.Where(server => server.IsUp)] : throw new SystemFailure(reading.Gaps.First());
        await (Primaries.FirstOrDefault() is { } first ? redis.RequireDatabaseAsync(first.Address) : Task.CompletedTask);
        reading.Rows.AddRange(servers.Select(server =>
            new SystemMember(server.Address, server.Role, server.State, server.Address, GroupOf(server), server.Version, server.Number("used_memory"))));
        reading.Rows.AddRange(servers.Where(server => server.Role is "primary" or "replica").GroupBy(GroupOf).SelectMany(RowsOf));
        reading.Rows.AddRange(
            from one in Primaries
            from other in Primaries.SkipWhile(each => each != one).Skip(1)
            where one.Rivals(other)
            select new SystemConflict(GroupOf(one)!, "two_primaries", SystemStates.Conflict, [one.Address, other.Address]));
    }

    /// <summary>The primaries that have a key: one, or those of a RedLock.</summary>
    public async Task<List<(RedisNode Server, string Type)>> FindAsync(string key)
    {
        var found = new List<(RedisNode, string)>();
        foreach (var primary in Stores.Any() ? Stores : throw new SystemFailure(new("TYPE", "No primary is reachable.")))
        {
            if ((string?)await redis.AskAsync(primary.Address, "TYPE", key) is not (null or "none") and var type)
            {
                found.Add((primary, type));
            }
        }

        return found;
    }

    private static IEnumerable<SystemRow> RowsOf(IGrouping<string?, RedisNode> group)
    {
        var primary = group.Where(server => server is { IsUp: true, Role: "primary" }).MaxBy(server => server.Number("connected_slaves"));
        var kind = group.Any(server => server.Watched is not null) ? "sentinel" : group.Any(server => server.IsCluster) ? "shard" : "replication";
        string[] inSync = [.. group.Where(server => server == primary || server.IsLinked).Select(server => server.Address)];
        yield return SystemLeader.Of(group.Key!, kind, primary?.Address, inSync, group.Count(), primary?.Epoch);
        foreach (var replica in group.Where(server => server.Role == "replica"))
        {
            var position = replica.Number("slave_repl_offset") ?? 0;
            yield return new SystemLag(replica.Address, "replica", SystemStates.Ok, group.Key!, "bytes", replica.IsLinked ? 1 : 0,
                [new(0, position, primary?.Number("master_repl_offset") ?? position)]);
        }
    }

    /// <summary>The name that Sentinel has for it, or else the slots or the address of its primary.</summary>
    public string? GroupOf(RedisNode server)
    {
        var head = server;
        for (var depth = 0; depth < MaxServers && head.Primary is { } above && _servers.TryGetValue(above, out var next); depth++)
        {
            head = next;
        }

        return server.Role == "sentinel" ? null
            : head.Watched ?? (head.Slots is [] ? head.Address : string.Join(' ', head.Slots.Take(3).Select(range => $"{range.First}-{range.Last}")));
    }

    private RedisNode Meet(string host, Reading reading)
    {
        var server = _servers.GetValueOrDefault(host) ?? new RedisNode(host);
        server.NamedAt = reading.At;
        if (_servers.Count < MaxServers)
        {
            _servers.TryAdd(host, server);
        }

        reading.GapIf(!_servers.ContainsKey(host), "Server discovery", $"Only the first {MaxServers} servers are monitored.");
        return server;
    }

    private async Task AskAboutAsync(RedisNode server, Reading reading)
    {
        server.IsUp = false;
        server.Info = RedisServers.Pairs($"{await redis.AskAsync(server.Address, "INFO")}", "\r\n", ':');
        (server.IsUp, server.NamedAt) = (true, reading.At);
        if (server.Role == "sentinel")
        {
            await AskSentinelAsync(server, reading);
        }
        else if (server.IsCluster)
        {
            // id ip:port@bus flags primary ping pong epoch link slot…
            foreach (var node in $"{await redis.AskAsync(server.Address, "CLUSTER NODES")}".Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => line.Split(' ')))
            {
                var known = node[2].Contains("myself") ? server : node[1].Split('@')[0] is [not ':', ..] host
                    ? Meet(RedisServers.AddressOf(host[..host.LastIndexOf(':')], host.Split(':')[^1]), reading) : null;
                if (known == server || known is { IsUp: false })
                {
                    known.SaidPrimary = node[2].Contains("master") ? known.Address : null;
                    known.Epoch = long.Parse(node[6], CultureInfo.InvariantCulture);
                    known.Slots = [.. node[8..].Where(range => range[0] != '[')
                        .Select(range => Array.ConvertAll(range.Split('-'), int.Parse)).Select(ends => (ends[0], ends[^1]))];
                }
            }
        }
        else
        {
            var replicas = server.Info.Values.Where(value => value.StartsWith("ip=", StringComparison.Ordinal))
                .Select(value => RedisServers.Pairs(value, ",", '='));
            replicas.Select(replica => RedisServers.AddressOf(replica["ip"], replica["port"])).Append(server.Primary).OfType<string>().ToList()
                .ForEach(host => Meet(host, reading));
        }
    }

    private async Task AskSentinelAsync(RedisNode sentinel, Reading reading)
    {
        foreach (var primary in RedisServers.Items(await redis.AskAsync(sentinel.Address, "SENTINEL MASTERS")).Select(RedisServers.Fields)
            .Where(each => each["name"] == (address["master"] ?? each["name"])))
        {
            foreach (var copy in RedisServers.Items(await redis.AskAsync(sentinel.Address, "SENTINEL REPLICAS", primary["name"])).Select(RedisServers.Fields)
                .Prepend(primary))
            {
                var server = Meet(RedisServers.AddressOf(copy["ip"], copy["port"]), reading);
                server.SaidPrimary = RedisServers.AddressOf(primary["ip"], primary["port"]);
                (server.Watched, server.Epoch) = (primary["name"], long.Parse(primary["config-epoch"], CultureInfo.InvariantCulture));
            }
        }
    }
}
