using System.Diagnostics.Metrics;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Primitives.Cache;

/// <summary>The instruments of the cache.</summary>
internal sealed class CacheMeter(CacheService cache) : IInstruments
{
    public void Register(GatedMeter meter)
    {
        meter.CreateObservableCounter(
            "quorate_cache_reads_total", () => Reads(cache.Reads),
            description: "Cache reads by the layer that served them: local, cluster, redis, or none for a miss.");
        Layers("quorate_cache_bytes", stats => (stats.Local.Bytes, stats.Cluster.Bytes), "Size of the values in a cache layer.");
        Layers("quorate_cache_entries", stats => (stats.Local.Entries, stats.Cluster.Entries), "Values in a cache layer.");
        meter.CreateObservableCounter(
            "quorate_cache_evicted_total", () => Each(cache, stats => (stats.Local.Evicted, stats.Cluster.Evicted)),
            description: "Values evicted from a cache layer.");
        meter.CreateObservableGauge(
            "quorate_redis_up", () => cache.Stats().Redis.State switch { RedisStates.Up => [new(1)], RedisStates.Off => [], _ => (Measurement<int>[])[new(0)] },
            description: "1 while the cache's Redis responds. Absent without Redis.");
        meter.CreateObservableCounter("quorate_redis_failures_total", () => cache.Redis.Failures, description: "Redis requests that failed or timed out.");
        meter.CreateObservableCounter("quorate_redis_skipped_total", () => cache.Redis.Skipped, description: "Requests that bypassed Redis while it was down.");

        void Layers(string name, Func<CacheStats, (long Local, long Cluster)> value, string description) =>
            meter.CreateObservableGauge(name, () => Each(cache, value), description: description);
    }

    private static Measurement<long>[] Each(CacheService cache, Func<CacheStats, (long Local, long Cluster)> value)
    {
        var (local, cluster) = value(cache.Stats());
        return [Of(local, CacheLayers.Local), Of(cluster, CacheLayers.Cluster)];
    }

    private static Measurement<long>[] Reads(CacheReads reads) =>
    [
        Of(reads.Local, CacheLayers.Local), Of(reads.Cluster, CacheLayers.Cluster), Of(reads.Redis, CacheLayers.Redis), Of(reads.Misses, "none"),
    ];

    private static Measurement<long> Of(long value, string layer) => new(value, new KeyValuePair<string, object?>("layer", layer));
}
