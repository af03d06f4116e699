using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>
/// A Redis: one server, a primary with replicas, sentinels, a cluster, or the independent servers of a RedLock.
/// Discovery starts at the hosts of the connection string. Each server reports its own role, so that two primaries can be detected.
/// </summary>
internal sealed partial class RedisTopology(ConnectionString address, RedisServers redis)
{
    public const string Migrating = "A hash slot is being migrated. Its keys can be missing until the migration ends.";

    private const int MaxServers = 128;

    /// <summary>How long an unreachable server stays listed after the other servers stop reporting it.</summary>
    private static readonly TimeSpan Remembered = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan RetryPrivate = TimeSpan.FromMinutes(1);

    private readonly OrderedDictionary<string, RedisNode> _servers = [];
    private readonly RedisPast _past = new();

    // Each poll replaces the array. Inspections and actions read it concurrently.
    private volatile RedisNode[] _up = [];

    /// <summary>The servers that responded to the last poll.</summary>
    public RedisNode[] Up => _up;

    /// <summary>The names of all replication groups, including unreachable ones.</summary>
    public IEnumerable<string> Groups => _servers.Values.Select(GroupOf).OfType<string>().Distinct();

    /// <summary>A key that the user may read; null if none is known.</summary>
    public string? ReadableKey { get; set; }

    public Func<string, bool> IsKnownList { get; set; } = _ => false;

    public IEnumerable<RedisNode> Primaries => _up.Where(server => server.Role == "primary");

    /// <summary>Whether the reachable primaries of a cluster are known to serve only some hash slots.</summary>
    public bool HasUnreachableSlots =>
        Primaries.SelectMany(server => server.Slots).Sum(range => range.Last - range.First + 1) is > 0 and < 16384;

    /// <summary>Why the last poll could not read all keys; null if it could.</summary>
    public string? WhyIncomplete { get; private set; }

    /// <summary>The primaries whose keys belong together. What Sentinel watches under several names does not.</summary>
    public IEnumerable<RedisNode> Stores => _up.Select(server => server.Watched).OfType<string>().Distinct().ToList() is { Count: > 1 } names
        ? throw new SystemFailure(new("Reading keys", $"Sentinel monitors {string.Join(", ", names)}. Add one system for each, with the option 'master'."))
        : Primaries.Where(server => !IsDeposed(server));

    public async Task ReadAsync(Reading reading)
    {
        address.Hosts.ToList().ForEach(host => Meet(host, reading));
        _past.Restore(reading, (host, namedAt) => Recall(host, namedAt, reading));
        var failures = new List<(RedisNode Server, SystemGap Gap)>();
        for (var i = 0; i < _servers.Count; i++)
        {
            var server = _servers.GetAt(i).Value;
            if (await TryAskAboutAsync(server, reading) is { } gap)
            {
                failures.Add((server, gap));
            }
        }

        // A replica can announce an address that only its primary can reach.
        _servers.Values.Where(server => server.IsUp).ToList().ForEach(server => server.ReportedOffset = null);
        foreach (var (server, gap) in failures)
        {
            var report = ReportOn(server);
            (server.ReportedOffset, server.SaidPrimary) = (server.IsUp ? null : report.Offset, report.Primary ?? server.SaidPrimary);

            // The last INFO of a former primary is outdated once another server lists it as a replica.
            server.Info = report.Primary is not null && server.Role == "primary" && (!server.IsUp || server.Blocked is not null) ? [] : server.Info;
            reading.Gaps.UnionWith(server.ReportedOffset is not null && IsNetworkFailure(gap) ? [] : [gap]);
        }

        foreach (var gone in _servers.Values.Where(server => reading.At - server.NamedAt > Remembered).ToList())
        {
            _servers.Remove(gone.Address);
            redis.Forget(gone.Address);
        }

        // A server can be known by a host name and an IP address. Other servers use the one that was discovered later.
        var servers = _servers.Values.Reverse().DistinctBy(server => server["run_id"] ?? server.Address).Reverse().ToList();
        _up = servers.Exists(server => server.IsUp) ? [.. servers.Where(server => server.IsUp)] : throw new SystemFailure(failures[0].Gap);
        await (Primaries.FirstOrDefault(server => server.Blocked is null) is { } first ? redis.RequireDatabaseAsync(first.Address) : Task.CompletedTask);
        var isMigrating = Primaries.Any(server => server.IsImporting);
        reading.GapIf(isMigrating, "CLUSTER NODES", Migrating);
        WhyIncomplete = isMigrating ? Migrating : null;
        if (LacksAPrimary())
        {
            WhyIncomplete = "A primary is not reachable, so its keys are unknown.";
        }

        var led = Primaries.Select(GroupOf).ToHashSet();
        servers.ForEach(server => server.Rejection = server.Writes.Evaluate(hasPrimary: led.Contains(GroupOf(server))));
        Identify(reading);
        _past.Share(reading, _servers.Values);
        var isComplete = _servers.Count < MaxServers;
        reading.Rows.AddRange(isComplete ? new RedisStops(servers).AddTo(MemberOf) : servers.Select(MemberOf));
        var copies = servers.Where(server => server.Role is "primary" or "replica" && !IsReplaced(server));
        var groups = copies.GroupBy(GroupOf).ToList();
        foreach (var group in groups)
        {
            AddGroup(reading, group, isMajorityLed: 2 * led.Count > groups.Count);
        }

        reading.Rows.AddRange(
            from one in Primaries
            from other in Primaries.SkipWhile(each => each != one).Skip(1)
            where one.Rivals(other)
            select new SystemConflict(GroupOf(one)!, "two_primaries", SystemStates.Conflict, [one.Address, other.Address]));
    }

    /// <summary>The primaries that have a key: one, or those of a RedLock.</summary>
    /// <param name="key">A string or bytes.</param>
    public async Task<List<(RedisNode Server, string Type)>> FindAsync(object key)
    {
        var found = new List<(RedisNode, string)>();
        foreach (var primary in Stores.Any() ? Stores : throw new SystemFailure(new("TYPE", "No primary is reachable.")))
        {
            if ((string?)await redis.AskAsync(primary.Address, "TYPE", key) is not (null or "none") and var type)
            {
                found.Add((primary, type));
            }
        }

        var name = key as string ?? System.Text.Encoding.UTF8.GetString((byte[])key);
        return found is [] && HasUnreachableSlots && !Primaries.Any(primary => primary.Slots is not [] && primary.Owns(name))
            ? throw new SystemFailure(new("TYPE", "The primary of the key's hash slot is not reachable."))
            : found;
    }

    /// <inheritdoc cref="RedisServers.IsExpectedRedirect"/>
    public bool IsExpectedRedirect(string from, int slot, string to)
    {
        // A server that a running poll has just found to be a replica is no primary. Without the slots, its replicas are a hint.
        var primary = Primaries.FirstOrDefault(server => server.Address == from);
        return primary is not null && !Array.Exists(primary.Slots, range => range.First <= slot && slot <= range.Last)
            && !primary.Replicas.Any(replica => replica.Address == to);
    }

    /// <summary>Like <see cref="FindAsync"/>, but also finds a known list that is empty and therefore has no key.</summary>
    public async Task<List<(RedisNode Server, string Type)>> FindQueueAsync(string key) => await FindAsync(key) switch
    {
        [] when IsKnownList(key) => [.. Stores.Where(primary => primary.Owns(key)).Select(primary => (primary, "list"))],
        var found => found,
    };

    /// <summary>
    /// Redis has no permanent id. The address outlasts a restart, and a replication id a new address.
    /// </summary>
    private void Identify(Reading reading)
    {
        var ids = Primaries.SelectMany(server => server.Streams()).Order(StringComparer.Ordinal).ToList();
        if (ids.Count > 0)
        {
            reading.ServerIds.AddRange(ids.Prepend(address.Hosts[0]).Select(id => $"{id}/{address.Path ?? "0"}"));
        }
    }

    private static bool IsNetworkFailure(SystemGap gap) => gap.Kind is FailureKinds.TimedOut or FailureKinds.Unreachable;

    /// <summary>The name that Sentinel has for it, or else the slots or the address of its primary.</summary>
    public string? GroupOf(RedisNode server)
    {
        var head = server;
        for (var depth = 0; depth < MaxServers && head.Primary is { } above && _servers.TryGetValue(above, out var next); depth++)
        {
            head = next;
        }

        head = SuccessorOf(head) ?? head;
        return server.Role == "sentinel" ? null
            : head.Watched ?? (head.Slots is [] ? head.Address : string.Join(' ', head.Slots.Take(3).Select(range => $"{range.First}-{range.Last}")));
    }

    /// <summary>A failed primary still belongs to its shard or group, which now lacks a replica.</summary>
    private RedisNode? SuccessorOf(RedisNode server) => server switch
    {
        { IsUp: false, Slots: [], FormerSlots: [_, ..] } =>
            Primaries.FirstOrDefault(primary => primary.Slots.SequenceEqual(server.FormerSlots)),

        // A replica that was promoted by hand continues the replication stream of its primary.
        { IsUp: false, IsCluster: false, Watched: null } => Primaries.FirstOrDefault(server.Rivals),
        _ => null,
    };

    private bool LacksAPrimary() => Primaries.Any(server => server.IsCluster)
        ? HasUnreachableSlots
        : Groups.Except(_servers.Values.Where(server => server is { IsUp: true, Role: "primary" }).Select(GroupOf)).Any();

    /// <summary>After a failover, the former primary keeps its role until Sentinel reconfigures it.</summary>
    private bool IsDeposed(RedisNode server) =>
        server.Watched is not null && Primaries.Any(other => other != server && other.Address == server.SaidPrimary);

    /// <summary>A cluster lists a failed primary without slots after its failover. It is no shard of its own.</summary>
    private bool IsReplaced(RedisNode server) => server is { IsUp: false, Slots: [] }
        && GroupOf(server) == server.Address && Primaries.Any(primary => primary.Slots is not []);

    /// <returns>The server that lists a replica, and the replica's offset if it is healthy.</returns>
    private (string? Primary, long? Offset) ReportOn(RedisNode replica) => (
        from server in _servers.Values
        where server is { IsUp: true, Blocked: null }
        from listed in server.Replicas
        where listed.Address == replica.Address
        select ((string?)server.Address, listed.HealthyOffset)).FirstOrDefault();

    /// <returns>Why the server could not be read completely; null if it was.</returns>
    private async Task<SystemGap?> TryAskAboutAsync(RedisNode server, Reading reading)
    {
        // Each attempt to reach a private address takes a timeout, which would delay every poll.
        if (server.Unreached is { } last && reading.At - last.At < RetryPrivate && ReportOn(server).Offset is not null)
        {
            return last.Gap;
        }

        try
        {
            (server.IsUp, server.Blocked, server.Unreached) = (false, null, null);
            server.IsDenied = false;
            await AskAboutAsync(server, reading);
            return null;
        }
        catch (SystemFailure failure)
        {
            server.Blocked = RedisWriteCheck.IsBlocking(failure.Gap.Why) ? failure.Gap.Why : null;
            server.IsDenied = failure.Gap.Why.StartsWith("NOPERM", StringComparison.Ordinal);
            server.IsUp |= server.Blocked is not null;
            server.Unreached = server.Info.Count == 0 && IsNetworkFailure(failure.Gap) ? (failure.Gap, reading.At) : null;
            return failure.Gap;
        }
    }

    private RedisNode Meet(string host, Reading reading)
    {
        var server = _servers.GetValueOrDefault(host) ?? new RedisNode(host, mayBeIndependent: address.Hosts.Count > 1);
        server.NamedAt = reading.At;
        if (_servers.Count < MaxServers)
        {
            _servers.TryAdd(host, server);
        }

        reading.GapIf(!_servers.ContainsKey(host), "Server discovery", $"Only the first {MaxServers} servers are monitored.");
        return server;
    }

    private RedisNode Recall(string host, DateTimeOffset namedAt, Reading reading)
    {
        var known = _servers.GetValueOrDefault(host)?.NamedAt;
        var server = Meet(host, reading);
        server.NamedAt = known > namedAt ? known.Value : namedAt;
        return server;
    }

    private async Task AskAboutAsync(RedisNode server, Reading reading)
    {
        var info = await InfoOfAsync(server, reading);
        if (info.GetValueOrDefault("run_id") != server["run_id"])
        {
            server.FormerStream = server["master_replid"];
        }

        server.Info = info;
        server.OwnMisses = redis.MissesAt(server.Address);
        (server.IsUp, server.NamedAt) = (true, reading.At);
        if (server.Role == "sentinel")
        {
            await AskSentinelAsync(server, reading);
            return;
        }

        if (server.IsCluster)
        {
            await reading.OrGapAsync(AskClusterAsync(server, reading));
        }
        else
        {
            server.Replicas.Select(replica => replica.Address).Append(server.Primary).OfType<string>().ToList().ForEach(host => Meet(host, reading));
        }

        await server.Writes.ReadAsync(redis, ReadableKey, reading.At);
    }

    /// <summary>Every user may run HELLO, which reports the role and the version. It does not name the primary of a replica.</summary>
    private async Task<Dictionary<string, string>> InfoOfAsync(RedisNode server, Reading reading)
    {
        try
        {
            return RedisServers.Pairs($"{await redis.AskAsync(server.Address, "INFO")}", "\r\n", ':');
        }
        catch (SystemFailure failure) when (failure.Gap.Why.StartsWith("NOPERM", StringComparison.Ordinal))
        {
            var reply = await new Reading(reading.At).OrGapAsync(redis.AskAsync(server.Address, "HELLO", 2));
            var hello = RedisServers.Fields(reply ?? RedisServers.Denied);
            if (!hello.TryGetValue("mode", out var mode) || hello.GetValueOrDefault("role") == "replica")
            {
                throw;
            }

            reading.Gaps.Add(failure.Gap with { Why = $"Load, memory, replicas and rejected writes are unknown. {failure.Gap.Why}" });
            return new() { ["redis_mode"] = mode, ["redis_version"] = hello["version"] };
        }
    }

    private async Task AskClusterAsync(RedisNode server, Reading reading)
    {
        server.ClusterFault = null;
        server.MayFailOver = false;
        var view = RedisClusterNode.Parse($"{await redis.AskAsync(server.Address, "CLUSTER NODES")}");
        server.ClusterFault = RedisClusterNode.FaultOf(view);
        server.MayFailOver = view.Exists(node => node.Flags.Contains("myself") && !node.Flags.Contains("nofailover"));
        server.IsImporting = view.Exists(node => node.IsImporting);
        foreach (var node in view)
        {
            var known = node.Flags.Contains("myself") ? server : node.Address is { } host ? Meet(host, reading) : null;
            if (known == server || known is { IsUp: false })
            {
                if (known.Slots is not [])
                {
                    known.FormerSlots = known.Slots;
                }

                (known.SaidPrimary, known.Epoch, known.Slots) = (node.Flags.Contains("master") ? known.Address : null, node.Epoch, node.Slots);
            }
        }
    }

    private async Task AskSentinelAsync(RedisNode sentinel, Reading reading)
    {
        sentinel.Quorums.Clear();
        foreach (var primary in RedisServers.Items(await redis.AskAsync(sentinel.Address, "SENTINEL MASTERS")).Select(RedisServers.Fields)
            .Where(each => each["name"] == (address["master"] ?? each["name"])))
        {
            var quorum = int.Parse(primary["quorum"], CultureInfo.InvariantCulture);
            var others = int.Parse(primary["num-other-sentinels"], CultureInfo.InvariantCulture);
            sentinel.Quorums[primary["name"]] = (quorum, others + 1);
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
