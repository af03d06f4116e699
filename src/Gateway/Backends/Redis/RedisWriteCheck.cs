using static System.FormattableString;

namespace Quorate.Gateway.Backends.Redis;

/// <param name="Cause">One of <see cref="SystemCauses"/>.</param>
/// <param name="Why">A sentence that names the server.</param>
internal sealed record WriteRejection(string Cause, string Why);

/// <summary>
/// Finds out why one server rejects writes, without writing. Some causes show in the server's state. Others come and go between two polls, and show only
/// in its error counters.
/// </summary>
internal sealed class RedisWriteCheck(RedisNode server)
{
    private const int ErrorMinutes = 2;
    private const int MaxProbeKeys = 200_000;
    private const int MaxExtendedKeys = 1000;

    /// <summary>A probe needs its own connection. This is less than the longest usual time between two polls.</summary>
    private static readonly TimeSpan IdleProbePause = TimeSpan.FromSeconds(20);

    /// <summary>The server logs each denial.</summary>
    private static readonly TimeSpan DeniedProbePause = TimeSpan.FromMinutes(10);

    private readonly RecentCount _outOfMemory = new(TimeSpan.FromMinutes(ErrorMinutes));
    private readonly RecentCount _noReplicas = new(TimeSpan.FromMinutes(ErrorMinutes));
    private readonly RecentCount _readOnly = new(TimeSpan.FromMinutes(ErrorMinutes));
    private readonly RecentCount _connections = new(TimeSpan.FromMinutes(ErrorMinutes));
    private readonly RecentCount _evictions = new(TimeSpan.FromMinutes(SystemMember.EvictionMinutes));
    private string? _saveError;
    private long? _changes;
    private bool _isPaused;
    private bool _isProbeDenied;
    private string? _readableKey;
    private DateTimeOffset _probedAt;

    public long Evictions => _evictions.Value;

    /// <summary>By the names under which gateways store them.</summary>
    public Dictionary<string, RecentCount> Counts => field ??= new()
    {
        ["oom"] = _outOfMemory,
        ["noreplicas"] = _noReplicas,
        ["readonly"] = _readOnly,
        ["connections"] = _connections,
        ["evictions"] = _evictions,
    };

    /// <summary>Whether an error reply comes from a running server that cannot execute commands now.</summary>
    public static bool IsBlocking(string error) => error.Split(' ')[0] is "BUSY" or "LOADING" or "MASTERDOWN" or "MISCONF";

    /// <summary>Evaluates the INFO that was just read.</summary>
    /// <param name="readableKey">As <see cref="RedisTopology.ReadableKey"/>.</param>
    public async Task ReadAsync(RedisServers redis, string? readableKey, DateTimeOffset now)
    {
        // Without INFO, each counter would read as zero, and its whole value would later count as new.
        if (!server.HasInfo)
        {
            _saveError = null;
            _isPaused = false;
            return;
        }

        var uptime = TimeSpan.FromSeconds(server.Number("uptime_in_seconds") ?? int.MaxValue);
        var memory = server.Number("maxmemory") is > 0 and var limit && !server.EvictsAnyKey ? limit : long.MaxValue;
        _outOfMemory.Note(Errors("OOM"), now, uptime, memory);
        _noReplicas.Note(Errors("NOREPLICAS"), now, uptime, server.Number("min_slaves_good_slaves") ?? long.MaxValue);
        _readOnly.Note(Errors("READONLY"), now, uptime);
        _connections.Note(server.Number("rejected_connections") ?? 0, now, uptime, server.Number("maxclients") ?? 0);
        _evictions.Note(server.Number("evicted_keys") ?? 0, now, uptime);

        if (readableKey != _readableKey)
        {
            _readableKey = readableKey;
            _isProbeDenied = false;
        }

        var mayBePaused = MayBePaused(now);
        var hasSaveError = server["rdb_last_bgsave_status"] == "err" || server["aof_last_write_status"] == "err";
        _changes = server.Number("rdb_changes_since_last_save");
        _saveError = null;
        _isPaused = server["paused_actions"] is "write" or "all";
        if (server.Role == "primary" && (mayBePaused || hasSaveError))
        {
            // PING fails exactly if a save error blocks writes. PFCOUNT changes nothing here, but Redis postpones it like a write.
            var key = ProbeKeys(readableKey).FirstOrDefault(server.Owns);
            string[] second = mayBePaused && key is not null ? ["PFCOUNT", key] : [];
            var (error, reply) = await redis.ProbeAsync(server.Address, second);
            _saveError = error?.StartsWith("MISCONF", StringComparison.Ordinal) == true ? error : null;
            _isPaused |= error is null && second is not [] && reply is null;
            _probedAt = now;
            _isProbeDenied = reply?.StartsWith("-NOPERM", StringComparison.Ordinal) == true;
        }
    }

    /// <param name="hasPrimary">Whether the server's replication group has a reachable primary.</param>
    public WriteRejection? Evaluate(bool hasPrimary)
    {
        var (cause, why) = !server.IsUp || server.Role == "sentinel" ? default
            : server.Role == "replica" || server.Blocked?.StartsWith("MASTERDOWN", StringComparison.Ordinal) == true ? OfReplica(hasPrimary)
            : OfPrimary();
        return cause is null ? null : new(cause, $"{server.Address} {why}.");
    }

    private static string Recently(RecentCount count, string what) =>
        Invariant($"rejected {count.Value:N0} {what}{(count.Value == 1 ? "" : "s")} in the last {ErrorMinutes} minutes");

    /// <summary>Keys that do not exist. A user who is limited to a prefix can read those that extend a readable key.</summary>
    private static IEnumerable<string> ProbeKeys(string? readableKey)
    {
        var keys = Enumerable.Range(0, MaxProbeKeys).Select(number => $"quorate:probe:{number}");
        if (readableKey is null)
        {
            return keys;
        }

        // With a hash tag, all extended keys are in one shard.
        return keys.Take(MaxExtendedKeys).Select(key => $"{readableKey}:{key}").Concat(keys);
    }

    /// <summary>
    /// Only Valkey 8.1 and later report a pause. Elsewhere, a pause is possible if nothing has been written since the
    /// last poll. It needs no blocked client, because an application that times out closes its connections.
    /// </summary>
    private bool MayBePaused(DateTimeOffset now)
    {
        var hasChanged = _changes is not null && _changes != server.Number("rdb_changes_since_last_save");
        if (server["paused_actions"] is not null || hasChanged)
        {
            return false;
        }

        if (_isProbeDenied)
        {
            return now - _probedAt >= DeniedProbePause;
        }

        return _isPaused || server.Number("blocked_clients") > 0 || now - _probedAt >= IdleProbePause;
    }

    private (string? Cause, string? Why) OfReplica(bool hasPrimary) =>
        server["slave_read_only"] == "0" ? default
        : !hasPrimary && !server.IsLinked ? (SystemCauses.ReadOnly, "is a read-only replica, and no primary is reachable")
        : _readOnly.Value > 0 ? (SystemCauses.ReadOnly, $"is a read-only replica, and {Recently(_readOnly, "write")}")
        : default;

    private (string? Cause, string? Why) OfPrimary()
    {
        var (error, policy) = (server.Blocked ?? _saveError, server["maxmemory_policy"]);
        var code = server.Blocked is null && server["loading"] == "1" ? "LOADING" : error?.Split(' ')[0];
        return code switch
        {
            "BUSY" => (SystemCauses.Busy, "is blocked by a long-running script (BUSY)"),
            "LOADING" => (SystemCauses.Loading, "is loading its data set (LOADING)"),
            "MISCONF" => (SystemCauses.SaveFailed, $"cannot {(error!.Contains("AOF") ? "write its append-only file" : "save its snapshot")} (MISCONF)"),
            _ when server.ClusterFault is { } fault => (SystemCauses.ClusterDown, $"reports that {fault} (CLUSTERDOWN)"),
            _ when server.IsFull => (SystemCauses.OutOfMemory, $"has reached maxmemory, and can evict no key under the policy {policy} (OOM)"),
            _ when _outOfMemory.Value > 0 => (SystemCauses.OutOfMemory, $"{Recently(_outOfMemory, "write")} at maxmemory, under the policy {policy} (OOM)"),
            _ when server.Number("min_slaves_good_slaves") == 0 || _noReplicas.Value > 0 =>
                (SystemCauses.TooFewReplicas, "has fewer healthy replicas than min-replicas-to-write requires (NOREPLICAS)"),
            _ when _isPaused || server["master_failover_state"] is not (null or "no-failover") => (SystemCauses.Paused, "has paused all writes"),
            _ when _connections.Value > 0 && server.Number("connected_clients") >= server.Number("maxclients") * 0.9 =>
                (SystemCauses.TooManyClients, $"{Recently(_connections, "connection")} at maxclients"),
            _ => default,
        };
    }

    /// <summary>Redis counts errors since version 6.2.</summary>
    private long Errors(string code) => long.TryParse(server[$"errorstat_{code}"]?.Split(',')[0].Split('=')[^1], out var count) ? count : 0;
}
