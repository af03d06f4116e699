namespace Quorate.Contracts;

/// <summary>
/// Cache statistics of this gateway. Counts are since the gateway started, except those in <see cref="Cluster"/>, which are since the cluster was created.
/// </summary>
/// <param name="State">One of <see cref="CacheStates"/>; degraded while a configured Redis is unreachable.</param>
/// <param name="Total">All reads.</param>
/// <param name="Prefixes">Reads by the first segment of the key, up to <c>:</c> or <c>/</c>; the busiest first, at most 100.</param>
/// <param name="SharedLookups">Reads that were coalesced with a concurrent lookup of the same key.</param>
public sealed record CacheStats(
    string State,
    CacheReads Total,
    IReadOnlyList<CachePrefix> Prefixes,
    long SharedLookups,
    LocalCacheStats Local,
    ClusterCacheStats Cluster,
    RedisCacheStats Redis);

public static class CacheStates
{
    public const string Ok = "ok";
    public const string Degraded = "degraded";
}

/// <summary>Read counts by the layer that served them.</summary>
/// <param name="HitRate">Share of reads that found a value, 0 to 1; null when there were none.</param>
public sealed record CacheReads(long Reads, long Local, long Cluster, long Redis, long Misses, double? HitRate);

/// <param name="Prefix">
/// The key prefix. Empty for keys without <c>:</c> or <c>/</c>. <c>*</c> aggregates the prefixes that are not counted individually.
/// </param>
public sealed record CachePrefix(string Prefix, CacheReads Reads);

/// <param name="Evicted">Values evicted to make space for others.</param>
/// <param name="Rejected">Values not admitted because the entries that they would evict are read more often.</param>
/// <param name="Invalidated">Values removed because the key was written, deleted or expired.</param>
public sealed record LocalCacheStats(long Entries, long Bytes, long MaxBytes, long Evicted, long Rejected, long Invalidated);

/// <param name="Entries">Keys whose values are in the replicated state.</param>
/// <param name="Spilled">Keys whose values were evicted from the cluster and may remain only in Redis.</param>
/// <param name="Evicted">Values evicted to make space for newer ones.</param>
/// <param name="Dropped">Keys removed because the key limit was reached.</param>
public sealed record ClusterCacheStats(
    long Entries, long Spilled, long Bytes, long MaxBytes, long MaxKeys, long Evicted, long Dropped, long Expired);

/// <param name="State">One of <see cref="RedisStates"/>.</param>
/// <param name="Address">The host and port; null if Redis is not configured.</param>
/// <param name="Since">When Redis entered this state.</param>
/// <param name="Failure">The last error; null if there was none.</param>
/// <param name="RetryAt">When the gateway next tries Redis; null unless Redis is down.</param>
/// <param name="Failures">Requests that failed or timed out.</param>
/// <param name="Skipped">Requests that bypassed Redis while it was down.</param>
/// <param name="Outdated">Values read from Redis but discarded because the key had a newer revision.</param>
/// <param name="Pending">Keys written during a Redis outage, to be sent when Redis recovers.</param>
public sealed record RedisCacheStats(
    string State,
    string? Address,
    DateTimeOffset Since,
    string? Failure,
    DateTimeOffset? RetryAt,
    long Failures,
    long Skipped,
    long Outdated,
    long Pending);

public static class RedisStates
{
    public const string Off = "off";
    public const string Connecting = "connecting";
    public const string Up = "up";
    public const string Down = "down";
}

/// <summary>One second of the cache at this gateway: reads per second by where they ended, and what the layers held.</summary>
public sealed record CacheSample(
    DateTimeOffset At, double Local, double Cluster, double Redis, double Misses, long LocalBytes, long ClusterBytes);
