using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>
/// Derives each server's load from the INFO replies of consecutive polls. The gateway samples metrics every second, but polls less often.
/// So it publishes rates: a counter that advances once per poll would be archived as zeros and spikes.
/// </summary>
internal sealed class RedisServerStatistics(RedisTopology topology)
{
    private Dictionary<string, (DateTimeOffset At, RedisNode Server)> _previous = [];

    /// <param name="database">The value of a line such as <c>db0:keys=7,expires=0</c>. Redis omits an empty database.</param>
    public static long KeysIn(string? database) =>
        long.TryParse(RedisServers.Pairs(database ?? "", ",", '=').GetValueOrDefault("keys"), out var keys) ? keys : 0;

    /// <param name="before">The server as of an earlier poll; null if there is none.</param>
    /// <param name="seconds">The time between the polls.</param>
    public static ServerStatistics Of(RedisNode server, RedisNode? before, double seconds)
    {
        var (hits, misses) = (Rate("keyspace_hits"), Rate("keyspace_misses"));
        if (misses is { } all)
        {
            var own = Math.Max(server.OwnMisses - before!.OwnMisses, 0);
            misses = Math.Max(all - (own / seconds), 0);
        }

        return new()
        {
            MaxMemoryBytes = server.Number("maxmemory") is > 0 and var limit ? limit : null,
            EvictionPolicy = server["maxmemory_policy"],
            Keys = server.Info.Where(line => line.Key is ['d', 'b', >= '0' and <= '9', ..]).Sum(line => KeysIn(line.Value)),
            Clients = server.Number("connected_clients"),
            UptimeSeconds = server.Number("uptime_in_seconds"),
            OperationsPerSecond = Rate("total_commands_processed"),
            HitRatio = hits + misses > 0 ? hits / (hits + misses) : null,
            EvictionsPerSecond = Rate("evicted_keys"),
            Replicas = server.Number("connected_slaves"),
            ReplicationLagBytes = LagsAt(server).Max(replica => replica.Bytes),
        };

        double? Rate(string counter)
        {
            if (seconds <= 0 || server.Number(counter) is not { } now || before?.Number(counter) is not { } then)
            {
                return null;
            }

            // A restart and CONFIG RESETSTAT set the counters to 0. After a failover, an address can lead to a server that has long been counting.
            return server["run_id"] == before["run_id"] ? (now >= then ? now - then : now) / seconds
                : server.Number("uptime_in_seconds") <= seconds + 1 ? now / seconds
                : null;
        }
    }

    /// <summary>Adds the statistics to the rows of the servers that responded to this poll.</summary>
    public void AddTo(Reading reading)
    {
        var servers = topology.Up.Where(server => server is { Role: not "sentinel", Blocked: null, HasInfo: true }).ToDictionary(server => server.Address);
        var lags = servers.Values.SelectMany(LagsAt).ToLookup(replica => replica.Address, replica => replica.Bytes);
        for (var i = 0; i < reading.Rows.Count; i++)
        {
            if (reading.Rows[i] is SystemMember row && servers.TryGetValue(row.Address, out var server))
            {
                var (at, before) = _previous.GetValueOrDefault(server.Address);
                var micros = server.Number("server_time_usec") - before?.Number("server_time_usec");
                var load = Of(server, before, micros / 1e6 ?? (reading.At - at).TotalSeconds);
                reading.Rows[i] = row with { Statistics = server.Role == "replica" ? load with { ReplicationLagBytes = lags[server.Address].Max() } : load };
            }
        }

        // A server that is briefly unreachable keeps its last counters, so that its restart is recognised.
        var listed = reading.Rows.OfType<SystemMember>().Select(row => row.Address).ToHashSet();
        _previous = _previous.Where(each => listed.Contains(each.Key)).ToDictionary();
        foreach (var server in servers.Values)
        {
            _previous[server.Address] = (reading.At, new RedisNode(server.Address) { Info = server.Info, OwnMisses = server.OwnMisses });
        }
    }

    /// <summary>The lag of each online replica. Both offsets come from one reply of the primary, so they are from the same instant.</summary>
    private static IEnumerable<(string Address, long? Bytes)> LagsAt(RedisNode primary) =>
        from line in primary.Info.Values
        where line.StartsWith("ip=", StringComparison.Ordinal)
        let replica = RedisServers.Pairs(line, ",", '=')
        where replica.GetValueOrDefault("state") == "online"
        select (
            RedisServers.AddressOf(replica["ip"], replica["port"]),
            long.TryParse(replica.GetValueOrDefault("offset"), out var offset) && primary.Number("master_repl_offset") is { } end
                ? Math.Max(end - offset, 0)
                : (long?)null);
}
