using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>The <c>failover</c> action, which Sentinel executes.</summary>
internal sealed class RedisFailover(RedisServers redis, RedisTopology topology)
{
    public async Task<Plan> PlanAsync(string name)
    {
        var sentinel = Array.Find(topology.Up, server => server.Role == "sentinel" && Array.Exists(topology.Up, each => each.Watched == name))?.Address
            ?? throw Plan.Refuse($"No sentinel monitors '{name}', as of the last poll.");
        var primary = RedisServers.Fields(await redis.AskAsync(sentinel, "SENTINEL MASTER", name));
        if (primary["flags"].Contains("failover_in_progress"))
        {
            throw Plan.Refuse($"A failover of '{name}' is already in progress.");
        }

        var candidates = RedisServers.Items(await redis.AskAsync(sentinel, "SENTINEL REPLICAS", name)).Select(RedisServers.Fields)
            .Where(replica => replica["flags"] == "slave" && replica["slave-priority"] != "0")
                .Select(replica => RedisServers.AddressOf(replica["ip"], replica["port"])).Order(StringComparer.Ordinal).ToList();
        return candidates is []
            ? throw Plan.Refuse($"'{name}' has no replica that can be promoted.")
            : new Plan([new(name, RedisServers.AddressOf(primary["ip"], primary["port"]), string.Join(" | ", candidates))], ApplyAsync);

        // A poll follows each action. It must see the new primary.
        async Task ApplyAsync()
        {
            await redis.AskAsync(sentinel, "SENTINEL FAILOVER", name);
            Task settled = SentinelOpinion.SettleAsync(redis, topology, name);
            await settled.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
