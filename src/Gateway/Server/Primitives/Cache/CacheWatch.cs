using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Primitives.Cache;

/// <summary>Looks at the cache once a second: samples for the charts, events when Redis comes and goes, and what Redis missed brought up to date.</summary>
internal sealed class CacheWatch(
    ClusterClient cluster, CacheService cache, ChangeFeed feed, MonitoringFaults faults, TimeProvider time)
    : BackgroundService
{
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        cache.Redis.Changed += Report;
        cache.Redis.Start();
        return base.StartAsync(cancellationToken);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        cache.Redis.Changed -= Report;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var before = cache.Reads;
        await foreach (var seconds in time.EachSecondAsync(stoppingToken).WhileCurrent(cluster, stoppingToken))
        {
            var (reads, stats) = (cache.Reads, cache.Stats());
            feed.Publish(new CacheSample(
                time.GetUtcNow(),
                (reads.Local - before.Local) / seconds,
                (reads.Cluster - before.Cluster) / seconds,
                (reads.Redis - before.Redis) / seconds,
                (reads.Misses - before.Misses) / seconds,
                stats.Local.Bytes,
                stats.Cluster.Bytes));
            before = reads;
            await faults.GuardAsync("cache", async stop => await cache.RefreshRedisAsync(stop), stoppingToken);
        }
    }

    private void Report(RedisStatus status)
    {
        if (status.State == RedisState.Down)
        {
            var message = CodedMessage.Of("redis.down", ("address", status.Address), ("error", status.Failure ?? "no response"));
            feed.Report(status.Since, new Notice("system.redis.down", Notice.Warning, status.Address, message));
        }
        else if (status.Failure is not null)
        {
            feed.Report(status.Since, new Notice("system.redis.up", Notice.Info, status.Address, CodedMessage.Of("redis.up", ("address", status.Address))));
        }
    }
}
