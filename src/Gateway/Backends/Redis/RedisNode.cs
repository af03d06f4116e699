namespace Quorate.Gateway.Backends.Redis;

/// <summary>One Redis server or sentinel, as of the last poll.</summary>
/// <param name="mayBeIndependent">Whether the system can be a RedLock, whose servers are all primaries.</param>
internal sealed class RedisNode(string address, bool mayBeIndependent = true)
{
    public string Address => address;

    /// <summary>What it last answered to INFO.</summary>
    public Dictionary<string, string> Info { get; set; } = [];

    /// <summary>False if the user may not run INFO. Only the mode and the version are known then.</summary>
    public bool HasInfo => Info.Keys.Any(name => name is not ("redis_mode" or "redis_version"));

    /// <summary><see cref="RedisServers.MissesAt"/> when <see cref="Info"/> was read.</summary>
    public long OwnMisses { get; set; }

    /// <summary>The replication id before the last restart that this gateway has seen.</summary>
    public string? FormerStream { get; set; }

    public bool IsUp { get; set; }

    /// <summary>Whether the server responded to the last poll, but the user may not read its state.</summary>
    public bool IsDenied { get; set; }

    public DateTimeOffset NamedAt { get; set; }

    /// <summary>The name under which Sentinel watches it.</summary>
    public string? Watched { get; set; }

    /// <summary>For each name that a sentinel monitors: its quorum, and the sentinels known, itself included.</summary>
    public Dictionary<string, (int Quorum, int Known)> Quorums { get; } = [];

    /// <summary>Whether a node of a cluster is known to take part in automatic failovers.</summary>
    public bool MayFailOver { get; set; }

    public long? Epoch { get; set; }

    public (int First, int Last)[] Slots { get; set; } = [];

    /// <summary>The slots that a failed primary served until a replica took over.</summary>
    public (int First, int Last)[] FormerSlots { get; set; } = [];

    /// <summary>Whether the server has keys of a hash slot that it does not serve yet.</summary>
    public bool IsImporting { get; set; }

    /// <summary>The primary that others say it has; its own address when they say that it is one.</summary>
    public string? SaidPrimary { get; set; }

    public string Role =>
        Mode == "sentinel" ? "sentinel" : Primary is not null ? "replica" : Info.Count > 0 || SaidPrimary == address ? "primary" : "unknown";

    public string? Primary => this["master_host"] is { } host ? RedisServers.AddressOf(host, this["master_port"]!) : Info.Count == 0 && SaidPrimary != address
        ? SaidPrimary : null;

    public bool IsLinked => IsUp && Blocked is null && this["master_link_status"] == "up";

    /// <summary>The error reply to the last INFO, from a server that runs but cannot execute commands.</summary>
    public string? Blocked { get; set; }

    /// <summary>The offset that the primary reports for a healthy replica that the gateway cannot reach; otherwise null.</summary>
    public long? ReportedOffset { get; set; }

    /// <summary>The offset that the gateways last knew of a replica that is down.</summary>
    public long? SharedOffset { get; set; }

    /// <summary>The last known replication offset of a replica.</summary>
    public long? Offset => ReportedOffset ?? (IsUp ? null : SharedOffset) ?? Number("slave_repl_offset");

    /// <summary>The last network failure of a server that has never responded.</summary>
    public (SystemGap Gap, DateTimeOffset At)? Unreached { get; set; }

    /// <summary>Why this server's view of its cluster makes it reject writes; null if it does not.</summary>
    public string? ClusterFault { get; set; }

    public RedisWriteCheck Writes => field ??= new(this);

    /// <summary>Why the server rejected writes at the last poll; null if it did not.</summary>
    public WriteRejection? Rejection { get; set; }

    /// <summary>The replicas that INFO lists. A healthy one is online and has acknowledged an offset within the last 10 s.</summary>
    public IEnumerable<(string Address, long? HealthyOffset)> Replicas =>
        from value in Info.Values
        where value.StartsWith("ip=", StringComparison.Ordinal)
        let replica = RedisServers.Pairs(value, ",", '=')
        let isHealthy = replica.GetValueOrDefault("state") == "online" && !(long.TryParse(replica.GetValueOrDefault("lag"), out var lag) && lag > 10)
        select (
            RedisServers.AddressOf(replica["ip"], replica["port"]),
            isHealthy && long.TryParse(replica.GetValueOrDefault("offset"), out var offset) ? offset : (long?)null);

    public bool IsCluster => Mode == "cluster";

    /// <summary>Valkey also reports a <c>redis_version</c>, which is always 7.2.4.</summary>
    public string? Version => this["valkey_version"] ?? this["redis_version"];

    public bool HasShardedPubSub => int.TryParse(Version?.Split('.')[0], out var major) && major >= 7;

    public bool EvictsAnyKey => this["maxmemory_policy"]?.StartsWith("allkeys", StringComparison.Ordinal) == true;

    /// <summary>Whether the primary rejects writes because it has reached <c>maxmemory</c> and its policy finds no key to evict.</summary>
    public bool IsFull => Role == "primary" && Number("maxmemory") is > 0 and var limit
        && Number("used_memory") - (Number("mem_not_counted_for_evict") ?? 0) > limit
        && (this["maxmemory_policy"] == "noeviction"
            || !Info.Values.Any(db => db.StartsWith("keys=", StringComparison.Ordinal) && (EvictsAnyKey || !db.Contains(",expires=0,"))));

    /// <summary>A primary's report excludes that a replica is down, but does not prove that it serves clients.</summary>
    public string State => this switch
    {
        { IsUp: false, ReportedOffset: null, IsDenied: false } => SystemStates.Unreachable,
        { IsUp: false } => SystemStates.Unknown,
        { IsFull: true } => SystemStates.Full,
        _ => SystemStates.Ok,
    };

    /// <summary>Valkey 8 renamed the field.</summary>
    private string? Mode => this["server_mode"] ?? this["redis_mode"];

    public string? this[string field] => Info.GetValueOrDefault(field);

    public long? Number(string field) => long.TryParse(this[field], out var number) ? number : null;

    /// <summary>Whether a key would be on this primary. That is so for every key, unless the server's hash slots are known.</summary>
    public bool Owns(string key) =>
        Slots is [] || (RedisClusterNode.SlotOf(key) is var slot && Array.Exists(Slots, range => range.First <= slot && slot <= range.Last));

    /// <summary>Both lead the same slots, the same name at Sentinel, or what was once the same stream of replication.</summary>
    public bool Rivals(RedisNode other) => IsCluster
        ? Slots.Any(own => other.Slots.Any(its => own.First <= its.Last && its.First <= own.Last))
        : (Watched is not null && Watched == other.Watched) || Streams().Intersect(other.Streams()).Any()
            || Succeeded(other) || other.Succeeded(this);

    /// <summary>The current and the previous replication id.</summary>
    public IEnumerable<string?> Streams() =>
        new[] { this["master_replid"], this["master_replid2"] }.Where(id => id?.Trim('0').Length > 0);

    /// <summary>Whether this server was promoted in place of the other, which has since restarted without its data.</summary>
    private bool Succeeded(RedisNode other)
    {
        if (Watched is not null || other.Watched is not null || Streams().Skip(1).FirstOrDefault() is not { } inherited)
        {
            return false;
        }

        return !mayBeIndependent || inherited == other.FormerStream;
    }
}
