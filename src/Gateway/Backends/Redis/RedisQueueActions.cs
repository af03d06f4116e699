using System.Text.RegularExpressions;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>The <c>replay</c> and <c>publish</c> actions on streams and lists.</summary>
internal sealed partial class RedisQueueActions(RedisServers redis, RedisTopology topology, RedisScripts scripts)
{
    /// <summary>ARGV: the command.</summary>
    private const string Append = "redis.call(unpack(ARGV)) return 1";

    /// <param name="admit">Returns what the target receives for an element of a list, or throws.</param>
    public async Task<Plan> PlanReplayAsync(string key, SystemActionRequest request, Func<byte[], byte[]> admit)
    {
        var to = request.To!;
        var keepsSource = request.KeepSource == true;
        var (server, type) = await RequireQueueAsync(key);
        await scripts.RequireMemoryAsync(server);
        ActionRequests.Require(request.Filter is null || type == "stream", "filter", "does not apply to a list");
        var replay = new RedisReplay(redis, scripts, server, key, to, isStream: type == "stream");
        var plan = await replay.PlanAsync(
            request.Count ?? Plan.DefaultCount, keepsSource, admit, RecordFilter.Of(request.Filter),
            new LossGuard(request.Preview));
        string[][] writes = type == "stream" ? [["XADD", to, "*", "f", "v"], ["XDEL", key, "0-0"]] : [["RPUSH", to, "v"], ["LTRIM", key, "0", "-1"]];
        await scripts.RequireScriptAsync(server, [key, to], keepsSource ? writes[..1] : writes);

        // Redis deletes an empty list, so a target list need not exist.
        var other = (string?)await redis.AskAsync(server.Address, "TYPE", to);
        if (other != type && (type, other) is not ("list", "none"))
        {
            var advice = other == "none" ? " It does not exist. Create the stream first, or choose an existing one." : "";
            throw Plan.Refuse($"'{to}' is not a {type} at {server.Address}.{advice}");
        }

        return await WithExpiryAsync(plan, server, to);
    }

    public async Task<Plan> PlanPublishAsync(string key, SystemActionRequest request)
    {
        var (server, type) = await RequireQueueAsync(key);
        await scripts.RequireMemoryAsync(server);
        string[] command = type == "stream" ? ["XADD", key, "*", request.Key ?? "value", request.Value!] : ["RPUSH", key, request.Value!];
        SystemChange[] changes = [new(key, null, request.Value)];
        try
        {
            await scripts.RequireScriptAsync(server, [key], command);
            return await WithExpiryAsync(new Plan(changes, () => scripts.RunAsync(server, Append, [key], command)), server, key);
        }
        catch (SystemFailure failure) when (EvalUnavailable().IsMatch(failure.Gap.Why))
        {
            // A single command needs no script. RPUSH has no form without an effect, so its permission cannot be checked.
            await (type == "stream" ? scripts.RequireCommandAsync(server, "XADD", key, "0-0", "f", "v") : Task.CompletedTask);
            var plan = new Plan(changes, async () =>
            {
                if ((await redis.AskAsync(server.Address, command[0], [.. command.Skip(1)])).IsNull)
                {
                    throw RedisScripts.Changed(server, key);
                }
            });
            return await WithExpiryAsync(plan, server, key);
        }
    }

    /// <summary>Messages expire with the key that receives them.</summary>
    private async Task<Plan> WithExpiryAsync(Plan plan, RedisNode server, string target)
    {
        if (redis.EndOf(await redis.AskAsync(server.Address, "PTTL", target)) is not { } end)
        {
            return plan;
        }

        var time = end.ToString("u", CultureInfo.InvariantCulture);
        var loss = $"'{target}' expires at {time}. Redis then deletes the messages that are still in it.";
        return plan with { Seen = new[] { plan.Seen, "expires" }, Consequences = [.. plan.Consequences, loss] };
    }

    private async Task<(RedisNode Server, string Type)> RequireQueueAsync(string key) =>
        await topology.FindQueueAsync(key) is [{ Type: "stream" or "list" } queue]
        ? queue
        : throw Plan.Refuse($"The stream or list '{key}' does not exist, or exists on several primaries.");

    /// <summary>The errors for a user without the permission, and for a server that has disabled the command.</summary>
    [GeneratedRegex("(run the|unknown command) ['`]eval['`]", RegexOptions.IgnoreCase)]
    private static partial Regex EvalUnavailable();
}
