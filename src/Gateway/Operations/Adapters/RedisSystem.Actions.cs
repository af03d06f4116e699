using System.Security.Cryptography;

namespace Quorate.Gateway.Adapters;

/// <summary>Scripts compare and change in one step.</summary>
internal sealed partial class RedisSystem
{
    /// <summary>ARGV: the value.</summary>
    private const string ReleaseKey = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";

    /// <summary>ARGV: the channel, then the owners. KEYS[2] is the queue of a fair lock, whose first waiter has a channel of its own.</summary>
    private const string ReleaseRedisson = """
        if redis.call('HLEN', KEYS[1]) - redis.call('HEXISTS', KEYS[1], 'mode') ~= #ARGV - 1 then return 0 end
        for i = 2, #ARGV do if redis.call('HEXISTS', KEYS[1], ARGV[i]) == 0 then return 0 end end
        redis.call('PUBLISH', ARGV[1], 0)
        local first = redis.call('LINDEX', KEYS[2], 0)
        if first then redis.call('PUBLISH', ARGV[1] .. ':' .. first, 0) end
        return redis.call('DEL', KEYS[1])
        """;

    /// <summary>ARGV: the ids.</summary>
    private const string MoveEntries = """
        for _, id in ipairs(ARGV) do if #redis.call('XRANGE', KEYS[1], id, id) == 0 then return 0 end end
        for _, id in ipairs(ARGV) do
            redis.call('XADD', KEYS[2], '*', unpack(redis.call('XRANGE', KEYS[1], id, id)[1][2]))
            redis.call('XDEL', KEYS[1], id)
        end
        return 1
        """;

    /// <summary>ARGV: the SHA-1 of each element.</summary>
    private const string MoveElements = """
        local head = redis.call('LRANGE', KEYS[1], 0, #ARGV - 1)
        for i, hash in ipairs(ARGV) do if not head[i] or redis.sha1hex(head[i]) ~= hash then return 0 end end
        redis.call('RPUSH', KEYS[2], unpack(head))
        redis.call('LTRIM', KEYS[1], #ARGV, -1)
        return 1
        """;

    public static readonly string[] Actions = [SystemActions.ReleaseLock, SystemActions.Replay, SystemActions.Publish, SystemActions.Failover];

    public Task<Plan> PlanAsync(string action, string target, SystemActionRequest request) => action switch
    {
        SystemActions.ReleaseLock => PlanReleaseAsync(target),
        SystemActions.Replay => PlanReplayAsync(target, request.To!, request.Count ?? Plan.DefaultCount),
        SystemActions.Publish => PlanPublishAsync(target, request),
        _ => PlanFailoverAsync(target),
    };

    /// <summary>Only what is a lock by its prefix, or by somebody waiting for it: this is no way to delete other keys.</summary>
    private async Task<Plan> PlanReleaseAsync(string key)
    {
        var (changes, scripts) = (new List<SystemChange>(), new List<Func<Task>>());
        var isNamedSo = IsNamedAsLock(key);
        foreach (var (server, type) in await FindAsync(key))
        {
            if (type == "string" && isNamedSo && await _redis.AskAsync(server.Address, "GETRANGE", key, 0, Inspection.ShownBytes) is var owner)
            {
                changes.Add(new(server.Address, Inspection.Decode((byte[]?)owner).Value.ToString(), null));
                scripts.Add(() => RunAsync(server, ReleaseKey, [key], [(byte[])owner!]));
            }
            else if (type == "hash" && await LocksAsync(server, [], [key], new Reading(default)) is [var held] && (isNamedSo || held.Waiters > 0))
            {
                changes.Add(new(server.Address, string.Join(", ", held.Holders), null));
                scripts.Add(() => RunAsync(server, ReleaseRedisson, [key, $"redisson_lock_queue:{Tagged(key)}"], [Channels + Tagged(key), .. held.Holders]));
            }
        }

        return changes is [] ? throw Plan.Refuse($"Nobody holds '{key}', or the option 'locks' does not make it a lock.") : new Plan(changes, () => Task.WhenAll(scripts.Select(run => run())));
    }

    private async Task<Plan> PlanReplayAsync(string key, string to, int count)
    {
        // An empty list is no key, so that one cannot be asked to exist.
        var (server, type) = await RequireQueueAsync(key);
        if ((string?)await _redis.AskAsync(server.Address, "TYPE", to) is var other && other != type && (type, other) is not ("list", "none"))
        {
            throw Plan.Refuse($"'{to}' is no {type} at {server.Address}.");
        }

        string[] seen = type == "stream"
            ? [.. RedisServers.Items(await _redis.AskAsync(server.Address, "XRANGE", key, "-", "+", "COUNT", count)).Select(entry => $"{entry[0]}")]
            : [.. RedisServers.Items(await _redis.AskAsync(server.Address, "LRANGE", key, 0, count - 1)).Select(element => Convert.ToHexStringLower(SHA1.HashData((byte[])element!)))];
        var which = seen is [] ? throw Plan.Refuse($"'{key}' is empty.") : type == "stream" ? $"{seen[0]}–{seen[^1]} ({seen.Length})" : $"0–{seen.Length - 1}";
        return new Plan([new(which, key, to)], () => RunAsync(server, type == "stream" ? MoveEntries : MoveElements, [key, to], seen)) { Seen = seen };
    }

    private async Task<Plan> PlanPublishAsync(string key, SystemActionRequest request)
    {
        var (server, type) = await RequireQueueAsync(key);
        return new Plan([new(key, null, request.Value)], () => type == "stream"
            ? _redis.AskAsync(server.Address, "XADD", key, "*", request.Key ?? "value", request.Value!)
            : _redis.AskAsync(server.Address, "RPUSH", key, request.Value!));
    }

    private async Task<Plan> PlanFailoverAsync(string name)
    {
        var sentinel = Array.Find(_up, server => server.Role == "sentinel" && Array.Exists(_up, each => each.Watched == name))?.Address ?? throw Plan.Refuse($"No sentinel watches '{name}'.");
        var primary = RedisServers.Fields(await _redis.AskAsync(sentinel, "SENTINEL MASTER", name));
        var candidates = RedisServers.Items(await _redis.AskAsync(sentinel, "SENTINEL REPLICAS", name)).Select(RedisServers.Fields)
            .Where(replica => replica["flags"] == "slave" && replica["slave-priority"] != "0").Select(replica => AddressOf(replica["ip"], replica["port"])).Order(StringComparer.Ordinal).ToList();
        return candidates is []
            ? throw Plan.Refuse($"'{name}' has no replica that could take over.")
            : new Plan([new(name, AddressOf(primary["ip"], primary["port"]), string.Join(" | ", candidates))], () => _redis.AskAsync(sentinel, "SENTINEL FAILOVER", name));
    }

    private async Task<(Server Server, string Type)> RequireQueueAsync(string key) =>
        await FindAsync(key) is [{ Type: "stream" or "list" } queue] ? queue : throw Plan.Refuse($"There is no stream or list '{key}', or several primaries have one.");

    private async Task RunAsync(Server server, string script, string[] keys, IEnumerable<object> arguments)
    {
        if ((int)await _redis.AskAsync(server.Address, "EVAL", [script, keys.Length, .. keys, .. arguments]) == 0)
        {
            throw Plan.Refuse($"'{keys[0]}' has just changed at {server.Address}, and was left alone there.");
        }
    }
}
