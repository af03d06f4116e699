namespace Quorate.Gateway.Redis;

/// <summary>One Redis server or sentinel, as of the last poll.</summary>
internal sealed class RedisNode(string address)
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

    public string? Primary => this["master_host"] is { } host ? RedisServers.AddressOf(host, this["master_port"]!) : Info.Count == 0 && SaidPrimary != address
        ? SaidPrimary : null;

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
    public bool Rivals(RedisNode other) => IsCluster
        ? Slots.Any(own => other.Slots.Any(its => own.First <= its.Last && its.First <= own.Last))
        : (Watched is not null && Watched == other.Watched) || Streams().Intersect(other.Streams()).Any();

    private IEnumerable<string?> Streams() => new[] { this["master_replid"], this["master_replid2"] }.Where(id => id?.Trim('0').Length > 0);
}
