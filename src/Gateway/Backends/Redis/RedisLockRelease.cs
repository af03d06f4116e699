using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>The <c>release-lock</c> action.</summary>
internal sealed class RedisLockRelease(RedisServers redis, RedisTopology topology, RedisLocks locks, RedisScripts scripts)
{
    /// <summary>ARGV: the start of the value, and the index of the last byte to compare.</summary>
    private const string ReleaseKey = "return redis.call('GETRANGE', KEYS[1], 0, ARGV[2]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";

    /// <summary>ARGV: the channel, the message, the publish commands, then the owners. KEYS[2] is the queue of a fair lock.</summary>
    private const string ReleaseRedisson = """
        if redis.call('HLEN', KEYS[1]) - redis.call('HEXISTS', KEYS[1], 'mode') ~= #ARGV - 3 then return 0 end
        for i = 4, #ARGV do if redis.call('HEXISTS', KEYS[1], ARGV[i]) == 0 then return 0 end end
        local first = redis.call('LINDEX', KEYS[2], 0)
        for publish in string.gmatch(ARGV[3], '%u+') do
            local send = publish == 'PUBLISH' and redis.call or redis.pcall
            send(publish, ARGV[1], ARGV[2])
            if first then send(publish, ARGV[1] .. ':' .. first, ARGV[2]) end
        end
        return redis.call('DEL', KEYS[1])
        """;

    /// <summary>Releases only a key that has a lock's prefix or waiters, so that the action cannot delete other keys.</summary>
    public async Task<Plan> PlanAsync(string key)
    {
        var releases = new List<(SystemChange Change, Func<Task> Run)>();
        foreach (var (server, type) in await topology.FindAsync(key))
        {
            if (type == "string" && locks.IsNamedAsLock(key))
            {
                await RedisCounters.RequireNoCounterAsync(redis, server, key);
                var owner = (byte[]?)await redis.AskAsync(server.Address, "GETRANGE", key, 0, Inspection.ShownBytes) ?? [];
                DistributedLocks.RequireHolder(key, owner);
                await scripts.RequireScriptAsync(server, [key], ["DEL", key]);
                releases.Add((
                    new(server.Address, Inspection.Decode(owner).Value.ToString(), null),
                    () => scripts.RunAsync(server, ReleaseKey, [key], [owner, Inspection.ShownBytes])));
            }
            else if (type == "hash" && await PlanRedissonReleaseAsync(server, key) is { } release)
            {
                releases.Add(release);
            }
            else if (type is "set" or "zset" && locks.IsNamedAsLock(key))
            {
                releases.Add(await locks.Shared.PlanReleaseAsync(server, key, type, scripts));
            }
        }

        return releases is []
            ? throw Plan.Refuse($"'{key}' is not a held lock. Check the name and the option 'locks'.")
            : new Plan(releases.ConvertAll(each => each.Change), () => Task.WhenAll(releases.Select(each => each.Run())));
    }

    private async Task<(SystemChange Change, Func<Task> Run)?> PlanRedissonReleaseAsync(RedisNode server, string key)
    {
        var reading = new Reading(default);
        var subscriptions = await reading.OrGapAsync(locks.SubscriptionsAsync(server, []));
        if (await locks.ReadAsync(server, [], [key], subscriptions, reading) is not [var held] || !(locks.IsNamedAsLock(key) || held.Waiters > 0))
        {
            return null;
        }

        var mode = (string?)await redis.AskAsync(server.Address, "HGET", key, "mode");
        if ((long?)await redis.AskAsync(server.Address, "HLEN", key) != held.Holders.Count + (mode is null ? 0 : 1))
        {
            throw Plan.Refuse($"'{key}' has fields other than the {held.Holders.Count} holders that were read, and cannot be released.");
        }

        // Message 0 wakes one waiting thread of each client. Message 1, after a write lock, wakes all readers.
        var (channel, message) = ((mode is null ? RedisLocks.LockChannel : RedisLocks.ReadWriteChannel) + RedisLocks.Tagged(key), mode == "write" ? "1" : "0");
        var isSharded = (server.IsCluster && server.HasShardedPubSub) || subscriptions?.Exists(each => each.IsSharded) == true;
        string[] keys = [key, RedisLocks.FairQueueOf(key)], publish = isSharded ? ["PUBLISH", "SPUBLISH"] : ["PUBLISH"];

        // The permission for SPUBLISH is required only while a client waits on a sharded channel.
        var hasShardedWaiters = subscriptions?.Exists(each => each.IsSharded && each.Channel.StartsWith(channel, StringComparison.Ordinal)) == true;
        var required = publish.Take(hasShardedWaiters ? 2 : 1).Select(command => new[] { command, channel, message });
        await scripts.RequireScriptAsync(server, keys, [["DEL", key], .. required]);
        return (
            new SystemChange(server.Address, string.Join(", ", held.Holders), null),
            () => scripts.RunAsync(server, ReleaseRedisson, keys, [channel, message, string.Join(' ', publish), .. held.Holders]));
    }
}
