using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Data;
using Quorate.Gateway.Backends.Redis.Jobs;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>Polls the servers, then their keys, and then their job queues.</summary>
internal sealed class RedisMonitor(
    RedisServers redis, RedisTopology topology, RedisKeyTracker keys, RedisQueues queues, JobQueues jobs,
    ChannelLeases leases) : ISystemMonitor
{
    private readonly RedisServerStatistics _statistics = new(topology);

    public async Task ReadAsync(Reading reading)
    {
        await topology.ReadAsync(reading);
        _statistics.AddTo(reading);
        redis.ReplyBytes = topology.Primaries.Min(server => (int?)RedisMemory.Of(server).ReplyBytes) ?? redis.ReplyBytes;
        leases.Report(reading);
        await reading.OrGapAsync(keys.ReadAsync(reading));
        await jobs.ReadAsync(reading);
        reading.RawRows.AddRange(jobs.All.SelectMany(queue => queue.RawRows).Where(row => queues.Accepts(row.Name, row.Type)));
        var lists = jobs.All.SelectMany(queue => queue.RawRows).Concat(reading.Queues.Select(queue => queue.Counts));
        topology.ReadableKey = lists.FirstOrDefault(row => row is { State: SystemStates.Ok, Depth: not null, Jobs: null })?.Name;
    }
}
