using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Redis;

/// <summary>Polls the servers, and then their keys.</summary>
internal sealed class RedisMonitor(RedisTopology topology, RedisKeyTracker keys) : ISystemMonitor
{
    public async Task ReadAsync(Reading reading)
    {
        await topology.ReadAsync(reading);
        await reading.OrGapAsync(keys.ReadAsync(reading));
    }
}
