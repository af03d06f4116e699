using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Adapters;

/// <summary>
/// Each change is a script, which selects the database, compares and writes atomically. Its preview checks the script's hash slot and permissions.
/// </summary>
internal sealed partial class RedisSystem
{
    /// <summary>ARGV: for each command, its number of words and then the words. Returns the first denied command. Redis 6 cannot check.</summary>
    private const string FindDenied = """
        local at = 1
        while redis.acl_check_cmd and at <= #ARGV do
            local last = at + tonumber(ARGV[at])
            if not redis.acl_check_cmd(unpack(ARGV, at + 1, last)) then return ARGV[at + 1] end
            at = last + 1
        end
        return false
        """;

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

    /// <summary>ARGV: the ids. Redis does not roll a script back, so an XDEL without effect proves the permission before anything is copied.</summary>
    private const string MoveEntries = """
        for _, id in ipairs(ARGV) do if #redis.call('XRANGE', KEYS[1], id, id) == 0 then return 0 end end
        if not redis.acl_check_cmd then redis.call('XDEL', KEYS[1], '0-0') end
        for _, id in ipairs(ARGV) do
            redis.call('XADD', KEYS[2], '*', unpack(redis.call('XRANGE', KEYS[1], id, id)[1][2]))
            redis.call('XDEL', KEYS[1], id)
        end
        return 1
        """;

    /// <summary>ARGV: the SHA-1 of each element. The first LTRIM has no effect, and proves the permission.</summary>
    private const string MoveElements = """
        local head = redis.call('LRANGE', KEYS[1], 0, #ARGV - 1)
        for i, hash in ipairs(ARGV) do if not head[i] or redis.sha1hex(head[i]) ~= hash then return 0 end end
        if not redis.acl_check_cmd then redis.call('LTRIM', KEYS[1], 0, -1) end
        redis.call('RPUSH', KEYS[2], unpack(head))
        redis.call('LTRIM', KEYS[1], #ARGV, -1)
        return 1
        """;

    /// <summary>ARGV: the command.</summary>
    private const string Append = "redis.call(unpack(ARGV)) return 1";

    public static readonly string[] Actions = [SystemActions.ReleaseLock, SystemActions.Replay, SystemActions.Publish, SystemActions.Failover];

    public Task<Plan> PlanAsync(string action, string target, SystemActionRequest request, ReplayCheckpoints checkpoints) => action switch
    {
        SystemActions.ReleaseLock => PlanReleaseAsync(target),
        SystemActions.Replay => PlanReplayAsync(target, request.To!, request.Count ?? Plan.DefaultCount),
        SystemActions.Publish => PlanPublishAsync(target, request),
        _ => PlanFailoverAsync(target),
    };

    private static RefusedRequestException Changed(Server server, string key) =>
        Plan.Refuse($"'{key}' changed at {server.Address} after the preview. The action was not applied on that server.");

    private static void RequireMemory(Server server)
    {
        if (server.IsFull)
        {
            throw Plan.Refuse($"{server.Address} has reached maxmemory and rejects writes.");
        }
    }

    /// <summary>Releases only a key that has a lock's prefix or waiters, so that the action cannot delete other keys.</summary>
    private async Task<Plan> PlanReleaseAsync(string key)
    {
        var releases = new List<(SystemChange Change, Func<Task> Run)>();
        foreach (var (server, type) in await FindAsync(key))
        {
            if (type == "string" && IsNamedAsLock(key))
            {
                var owner = (byte[]?)await _redis.AskAsync(server.Address, "GETRANGE", key, 0, Inspection.ShownBytes) ?? [];
                await RequireScriptAsync(server, [key], ["DEL", key]);
                releases.Add((
                    new(server.Address, Inspection.Decode(owner).Value.ToString(), null),
                    () => RunAsync(server, ReleaseKey, [key], [owner, Inspection.ShownBytes])));
            }
            else if (type == "hash" && await PlanRedissonReleaseAsync(server, key) is { } release)
            {
                releases.Add(release);
            }
        }

        return releases is []
            ? throw Plan.Refuse($"'{key}' is not a held lock. Check the name and the option 'locks'.")
            : new Plan(releases.ConvertAll(each => each.Change), () => Task.WhenAll(releases.Select(each => each.Run())));
    }

    private async Task<(SystemChange Change, Func<Task> Run)?> PlanRedissonReleaseAsync(Server server, string key)
    {
        var reading = new Reading(default);
        var subscriptions = await reading.OrGapAsync(SubscriptionsAsync(server, []));
        if (await LocksAsync(server, [], [key], subscriptions, reading) is not [var held] || !(IsNamedAsLock(key) || held.Waiters > 0))
        {
            return null;
        }

        var mode = (string?)await _redis.AskAsync(server.Address, "HGET", key, "mode");
        if ((long?)await _redis.AskAsync(server.Address, "HLEN", key) != held.Holders.Count + (mode is null ? 0 : 1))
        {
            throw Plan.Refuse($"'{key}' has fields other than the {held.Holders.Count} holders that were read, and cannot be released.");
        }

        // Message 0 wakes one waiting thread of each client. Message 1, after a write lock, wakes all readers.
        var (channel, message) = ((mode is null ? LockChannel : ReadWriteChannel) + Tagged(key), mode == "write" ? "1" : "0");
        var isSharded = (server.IsCluster && server.HasShardedPubSub) || subscriptions?.Exists(each => each.IsSharded) == true;
        string[] keys = [key, FairQueueOf(key)], publish = isSharded ? ["PUBLISH", "SPUBLISH"] : ["PUBLISH"];

        // The permission for SPUBLISH is required only while a client waits on a sharded channel.
        var hasShardedWaiters = subscriptions?.Exists(each => each.IsSharded && each.Channel.StartsWith(channel, StringComparison.Ordinal)) == true;
        var required = publish.Take(hasShardedWaiters ? 2 : 1).Select(command => new[] { command, channel, message });
        await RequireScriptAsync(server, keys, [["DEL", key], .. required]);
        return (
            new SystemChange(server.Address, string.Join(", ", held.Holders), null),
            () => RunAsync(server, ReleaseRedisson, keys, [channel, message, string.Join(' ', publish), .. held.Holders]));
    }

    private async Task<Plan> PlanReplayAsync(string key, string to, int count)
    {
        var (server, type) = await RequireQueueAsync(key);
        RequireMemory(server);
        string[][] writes = type == "stream" ? [["XADD", to, "*", "f", "v"], ["XDEL", key, "0-0"]] : [["RPUSH", to, "v"], ["LTRIM", key, "0", "-1"]];
        await RequireScriptAsync(server, [key, to], writes);

        // Redis deletes an empty list, so a target list need not exist.
        if ((string?)await _redis.AskAsync(server.Address, "TYPE", to) is var other && other != type && (type, other) is not ("list", "none"))
        {
            throw Plan.Refuse($"'{to}' is not a {type} at {server.Address}.");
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
        RequireMemory(server);
        string[] command = type == "stream" ? ["XADD", key, "*", request.Key ?? "value", request.Value!] : ["RPUSH", key, request.Value!];
        SystemChange[] changes = [new(key, null, request.Value)];
        try
        {
            await RequireScriptAsync(server, [key], command);
            return new Plan(changes, () => RunAsync(server, Append, [key], command));
        }
        catch (SystemFailure failure) when (EvalUnavailable().IsMatch(failure.Gap.Why))
        {
            // A single command needs no script. RPUSH has no form without an effect, so its permission cannot be checked.
            await (type == "stream" ? RequireXaddAsync(server, key) : Task.CompletedTask);
            return new Plan(changes, async () =>
            {
                if ((await _redis.AskAsync(server.Address, command[0], [.. command.Skip(1)])).IsNull)
                {
                    throw Changed(server, key);
                }
            });
        }
    }

    /// <summary>Redis always rejects the id 0-0, but checks the permission first.</summary>
    private async Task RequireXaddAsync(Server server, string key)
    {
        try
        {
            await _redis.AskAsync(server.Address, "XADD", key, "0-0", "f", "v");
        }
        catch (SystemFailure failure) when (!failure.Gap.IsDenied)
        {
            // The expected error.
        }
    }

    private async Task<Plan> PlanFailoverAsync(string name)
    {
        var sentinel = Array.Find(_up, server => server.Role == "sentinel" && Array.Exists(_up, each => each.Watched == name))?.Address
            ?? throw Plan.Refuse($"No sentinel monitors '{name}'.");
        var primary = RedisServers.Fields(await _redis.AskAsync(sentinel, "SENTINEL MASTER", name));
        if (primary["flags"].Contains("failover_in_progress"))
        {
            throw Plan.Refuse($"A failover of '{name}' is already in progress.");
        }

        var candidates = RedisServers.Items(await _redis.AskAsync(sentinel, "SENTINEL REPLICAS", name)).Select(RedisServers.Fields)
            .Where(replica => replica["flags"] == "slave" && replica["slave-priority"] != "0").Select(replica => AddressOf(replica["ip"], replica["port"])).Order(StringComparer.Ordinal).ToList();
        return candidates is []
            ? throw Plan.Refuse($"'{name}' has no replica that can be promoted.")
            : new Plan([new(name, AddressOf(primary["ip"], primary["port"]), string.Join(" | ", candidates))], () => _redis.AskAsync(sentinel, "SENTINEL FAILOVER", name));
    }

    private async Task<(Server Server, string Type)> RequireQueueAsync(string key) => await FindAsync(key) is [{ Type: "stream" or "list" } queue]
        ? queue
        : throw Plan.Refuse($"The stream or list '{key}' does not exist, or exists on several primaries.");

    /// <summary>Verifies that the server would run a script with these keys and commands. Changes nothing.</summary>
    private async Task RequireScriptAsync(Server server, string[] keys, params string[][] commands)
    {
        try
        {
            var words = commands.SelectMany(command => command.Prepend($"{command.Length}"));
            if ((string?)await _redis.EvaluateAsync(server.Address, FindDenied, keys, words) is { } denied)
            {
                throw new SystemFailure(
                    new($"{denied} at {server.Address}", "The Redis user lacks the permission for this command, key or channel.", IsDenied: true));
            }
        }
        catch (SystemFailure failure) when (failure.Gap.Why.StartsWith("CROSSSLOT", StringComparison.Ordinal))
        {
            throw Plan.Refuse($"'{keys[0]}' and '{keys[^1]}' are in different hash slots. Give both keys the same hash tag, such as {{orders}}.");
        }
    }

    private async Task RunAsync(Server server, string script, string[] keys, IEnumerable<object> arguments)
    {
        if ((int)await _redis.EvaluateAsync(server.Address, script, keys, arguments) == 0)
        {
            throw Changed(server, keys[0]);
        }
    }

    /// <summary>The errors for a user without the permission, and for a server that has disabled the command.</summary>
    [GeneratedRegex("(run the|unknown command) ['`]eval['`]", RegexOptions.IgnoreCase)]
    private static partial Regex EvalUnavailable();
}
