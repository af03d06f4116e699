using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Actions;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>Compares the primaries of the last poll with those that Sentinel names now.</summary>
internal sealed class RedisPrimaryCheck(RedisServers redis, RedisTopology topology) : IPrimaryCheck
{
    public async Task RequireUnchangedAsync(string consequence)
    {
        foreach (var primary in topology.Stores.Where(server => server.Watched is not null).ToList())
        {
            var opinion = await SentinelOpinion.AskAsync(redis, topology, primary.Watched!);
            if (opinion.IsFailingOver || opinion.Primary != primary.Address)
            {
                throw new SystemFailure(new(JobWriter.Failover, $"'{primary.Watched}' is failing over, or has just done so. {consequence}"));
            }
        }
    }
}
