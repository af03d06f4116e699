using Quorate.Engines.Connections;

namespace Quorate.Gateway.Adapters;

/// <summary>
/// A Redis: one server, a primary with replicas, sentinels, a cluster, or the independent servers of a RedLock. The hosts of the connection string are asked whom they
/// know, and each server is asked itself what it is: only so are two primaries found.
/// </summary>
internal sealed partial class RedisSystem(ConnectionString address, Budget budget) : IFrontedSystem
{
    private const int MaxServers = 128;

    /// <summary>How long a server is shown that does not answer and that nobody names any more.</summary>
    private static readonly TimeSpan Remembered = TimeSpan.FromMinutes(10);

    private readonly RedisServers _redis = new(address, budget);
    private readonly OrderedDictionary<string, Server> _servers = [];

    // As of the last reading, for whoever looks or acts meanwhile.
    private volatile Server[] _up = [];

    private IEnumerable<Server> Primaries => _up.Where(server => server.Role == "primary");

    /// <summary>The primaries whose keys belong together. What Sentinel watches under several names does not.</summary>
    private IEnumerable<Server> Stores => _up.Select(server => server.Watched).OfType<string>().Distinct().ToList() is { Count: > 1 } names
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
            _redis.Forget(gone.Address);
        }

        // One server may be known by a name and by its number; others call it by the later.
        var servers = _servers.Values.Reverse().DistinctBy(server => server["run_id"] ?? server.Address).Reverse().ToList();
        _up = servers.Exists(server => server.IsUp) ? [.. servers.Where(server => server.IsUp)] : throw new SystemFailure(reading.Gaps.First());
        await (Primaries.FirstOrDefault() is { } first ? _redis.RequireDatabaseAsync(first.Address) : Task.CompletedTask);
        reading.Rows.AddRange(servers.Select(server =>
            new SystemMember(server.Address, server.Role, server.State, server.Address, GroupOf(server), server.Version, server.Number("used_memory"))));
        reading.Rows.AddRange(servers.Where(server => server.Role is "primary" or "replica").GroupBy(GroupOf).SelectMany(RowsOf));
        reading.Rows.AddRange(
            from one in Primaries
            from other in Primaries.SkipWhile(each => each != one).Skip(1)
            where one.Rivals(other)
            select new SystemConflict(GroupOf(one)!, "two_primaries", SystemStates.Conflict, [one.Address, other.Address]));
        await reading.OrGapAsync(ReadKeysAsync(reading));
    }

    public void Dispose() => _redis.Dispose();

    private static string AddressOf(string host, string port) => host.Contains(':') ? $"[{host}]:{port}" : $"{host}:{port}";

    private static IEnumerable<SystemRow> RowsOf(IGrouping<string?, Server> group)
    {
        var primary = group.Where(server => server is { IsUp: true, Role: "primary" }).MaxBy(server => server.Number("connected_slaves"));
        var kind = group.Any(server => server.Watched is not null) ? "sentinel" : group.Any(server => server.IsCluster) ? "shard" : "replication";
        string[] inSync = [.. group.Where(server => server == primary || server.IsLinked).Select(server => server.Address)];
        yield return SystemLeader.Of(group.Key!, kind, primary?.Address, inSync, group.Count(), primary?.Epoch);
        foreach (var replica in group.Where(server => server.Role == "replica"))
        {
            var position = replica.Number("slave_repl_offset") ?? 0;
            yield return new SystemLag(replica.Address, "replica", SystemStates.Ok, group.Key!, "bytes", replica.IsLinked ? 1 : 0, [new(0, position, primary?.Number("master_repl_offset") ?? position)]);
        }
    }

    /// <summary>The name that Sentinel has for it, or else the slots or the address of its primary.</summary>
    private string? GroupOf(Server server)
    {
        var head = server;
        for (var depth = 0; depth < MaxServers && head.Primary is { } above && _servers.TryGetValue(above, out var next); depth++)
        {
            head = next;
        }

        return server.Role == "sentinel" ? null : head.Watched ?? (head.Slots is [] ? head.Address : string.Join(' ', head.Slots.Take(3).Select(range => $"{range.First}-{range.Last}")));
    }

    private Server Meet(string host, Reading reading)
    {
        var server = _servers.GetValueOrDefault(host) ?? new Server(host);
        server.NamedAt = reading.At;
        if (_servers.Count < MaxServers)
        {
            _servers.TryAdd(host, server);
        }

        reading.GapIf(!_servers.ContainsKey(host), "Server discovery", $"Only the first {MaxServers} servers are monitored.");
        return server;
    }

    private async Task AskAboutAsync(Server server, Reading reading)
    {
        server.IsUp = false;
        server.Info = Pairs($"{await _redis.AskAsync(server.Address, "INFO")}", "\r\n", ':');
        (server.IsUp, server.NamedAt) = (true, reading.At);
        if (server.Role == "sentinel")
        {
            await AskSentinelAsync(server, reading);
        }
        else if (server.IsCluster)
        {
            // id ip:port@bus flags primary ping pong epoch link slot…
            foreach (var node in $"{await _redis.AskAsync(server.Address, "CLUSTER NODES")}".Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ')))
            {
                var known = node[2].Contains("myself") ? server : node[1].Split('@')[0] is [not ':', ..] host ? Meet(AddressOf(host[..host.LastIndexOf(':')], host.Split(':')[^1]), reading) : null;
                if (known == server || known is { IsUp: false })
                {
                    known.SaidPrimary = node[2].Contains("master") ? known.Address : null;
                    known.Epoch = long.Parse(node[6], CultureInfo.InvariantCulture);
                    known.Slots = [.. node[8..].Where(range => range[0] != '[').Select(range => Array.ConvertAll(range.Split('-'), int.Parse)).Select(ends => (ends[0], ends[^1]))];
                }
            }
        }
        else
        {
            var replicas = server.Info.Values.Where(value => value.StartsWith("ip=", StringComparison.Ordinal)).Select(value => Pairs(value, ",", '='));
            replicas.Select(replica => AddressOf(replica["ip"], replica["port"])).Append(server.Primary).OfType<string>().ToList().ForEach(host => Meet(host, reading));
        }
    }

    private async Task AskSentinelAsync(Server sentinel, Reading reading)
    {
        foreach (var primary in RedisServers.Items(await _redis.AskAsync(sentinel.Address, "SENTINEL MASTERS")).Select(RedisServers.Fields).Where(each => each["name"] == (address["master"] ?? each["name"])))
        {
            foreach (var copy in RedisServers.Items(await _redis.AskAsync(sentinel.Address, "SENTINEL REPLICAS", primary["name"])).Select(RedisServers.Fields).Prepend(primary))
            {
                var server = Meet(AddressOf(copy["ip"], copy["port"]), reading);
                server.SaidPrimary = AddressOf(primary["ip"], primary["port"]);
                (server.Watched, server.Epoch) = (primary["name"], long.Parse(primary["config-epoch"], CultureInfo.InvariantCulture));
            }
        }
    }

    private static Dictionary<string, string> Pairs(string text, string between, char within) =>
        text.Split(between).Select(pair => pair.Split(within, 2)).Where(pair => pair.Length == 2).DistinctBy(pair => pair[0]).ToDictionary(pair => pair[0], pair => pair[1]);

    private sealed class Server(string address)
    {
        public string Address => address;

        /// <summary>What it last answered to INFO.</summary>
        public Dictionary<string, string> Info { get; set; } = [];

        public bool IsUp { get; set; }

        public DateTimeOffset NamedAt { get; set; }

        /// <summary>The name under which Sentinel watches it.</summary>
        public string? Watched { get; set; }

        public long? Epoch { get; set; }

        public (int First, int Last)[] Slots { get; set; } = [];

        /// <summary>The primary that others say it has; its own address when they say that it is one.</summary>
        public string? SaidPrimary { get; set; }

        public string Role =>
            Mode == "sentinel" ? "sentinel" : Primary is not null ? "replica" : Info.Count > 0 || SaidPrimary == address ? "primary" : "unknown";

        public string? Primary => this["master_host"] is { } host ? AddressOf(host, this["master_port"]!) : Info.Count == 0 && SaidPrimary != address ? SaidPrimary : null;

        public bool IsLinked => IsUp && this["master_link_status"] == "up";

        public bool IsCluster => Mode == "cluster";

        /// <summary>Valkey also reports a <c>redis_version</c>, which is always 7.2.4.</summary>
        public string? Version => this["valkey_version"] ?? this["redis_version"];

        public bool HasShardedPubSub => int.TryParse(Version?.Split('.')[0], out var major) && major >= 7;

        /// <summary>Whether the primary rejects writes because it has reached <c>maxmemory</c> and may not evict keys.</summary>
        public bool IsFull => Role == "primary" && this["maxmemory_policy"] == "noeviction" && Number("maxmemory") is > 0 and var limit
            && Number("used_memory") - (Number("mem_not_counted_for_evict") ?? 0) > limit;

        public string State => !IsUp ? SystemStates.Unreachable : IsFull ? SystemStates.Full : SystemStates.Ok;

        /// <summary>Valkey 8 renamed the field.</summary>
        private string? Mode => this["server_mode"] ?? this["redis_mode"];

        public string? this[string field] => Info.GetValueOrDefault(field);

        public long? Number(string field) => long.TryParse(this[field], out var number) ? number : null;

        /// <summary>Both lead the same slots, the same name at Sentinel, or what was once the same stream of replication.</summary>
        public bool Rivals(Server other) => IsCluster
            ? Slots.Any(own => other.Slots.Any(its => own.First <= its.Last && its.First <= own.Last))
            : (Watched is not null && Watched == other.Watched) || Streams().Intersect(other.Streams()).Any();

        private IEnumerable<string?> Streams() => new[] { this["master_replid"], this["master_replid2"] }.Where(id => id?.Trim('0').Length > 0);
    }
}
