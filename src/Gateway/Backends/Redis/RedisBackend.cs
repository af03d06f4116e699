using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Data;
using Quorate.Gateway.Backends.Redis.Jobs;
using Quorate.Gateway.Backends.Redis.Jobs.Actions;
using Quorate.Gateway.Backends.Redis.Jobs.Celery;
using Quorate.Gateway.Backends.Redis.Keys;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>Composes the capabilities of an attached Redis.</summary>
internal sealed class RedisBackend(SharedStamps stamps) : IBackend
{
    public string Kind => ConnectionString.Redis;

    public AttachedSystem Open(ConnectionString address, Budget budget)
    {
        var redis = new RedisServers(address, budget);
        var topology = new RedisTopology(address, redis);
        var locks = new RedisLocks(address, redis, topology);
        var scripts = new RedisScripts(redis);
        var pace = new ScanPace(budget.Time, budget.Stopping);
        var celery = CeleryNames.Of(address) is { } names ? new CeleryHost(names, address, budget, pace) : null;
        var jobs = new JobQueues(address, redis, topology) { Celery = celery };
        var guard = new JobKeyGuard(jobs, budget.Time);
        var catalog = new JobCatalog(jobs, budget.Time, budget.Stopping);
        var writer = new JobWriter(address, budget, redis, topology);
        var previews = new JobPreviews(writer, stamps, budget.Time);
        var jobActions = new JobActions(catalog, jobs, writer, previews, scripts, budget.Stopping);
        var queues = new RedisQueues(address, redis, new RedisStreams(redis));
        var tracker = new RedisKeyTracker(redis, topology, locks, queues, jobs, pace);
        topology.IsKnownList = key => queues.IsKnownList(key) || jobs.OwnerOf(key) is { HasIds: false };
        redis.IsExpectedRedirect = topology.IsExpectedRedirect;
        var data = new RedisDataPath(address, redis, topology, guard, budget.Stopping);
        return new(
            new RedisMonitor(redis, topology, tracker, queues, jobs, data.Leases),
            tracker,
            new RedisInspector(redis, topology),
            new RedisKeyBrowser(redis, topology, new(redis, topology, address.Path ?? "0")),
            new RedisStreamBrowser(redis, topology),
            new RedisActions(
                new(redis, topology, locks, scripts), new(redis, topology, scripts), new(redis, topology), jobActions, guard, jobs,
                new(redis, topology, scripts, guard), new(redis, topology, scripts, guard)),
            new RedisPrimaryCheck(redis, topology),
            new JobExport(catalog, writer, previews),
            writer,
            catalog,
            new RedisDataStore(data),
            new RedisStreamLog(data),
            data,
            guard,
            celery,
            redis);
    }
}
