using System.Text;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis.Keys;

/// <summary>The action <c>create-key</c>. It never overwrites a key.</summary>
internal sealed class RedisKeyCreation(RedisServers redis, RedisTopology topology, RedisScripts scripts)
{
    public async Task<Plan> PlanAsync(byte[] key, SystemActionRequest request)
    {
        var name = EscapedNames.Escape(key);
        var type = request.KeyType!;
        ActionRequests.Require(
            request.Element is null || type is not (SystemKeyTypes.List or SystemKeyTypes.Set), "element", $"does not apply to a new {type}");
        var edit = RedisKeyEdits.Of(type, request);
        if (await topology.FindAsync(key) is not [])
        {
            throw Plan.Refuse($"'{name}' already exists.");
        }

        var server = topology.Stores.Where(primary => primary.Owns(Encoding.UTF8.GetString(key))).ToList() is [var only] ? only
            : throw Plan.Refuse($"No single reachable primary is responsible for '{name}'.");
        await scripts.RequireMemoryAsync(server);
        KeyCommand[] commands = request.TtlMs is { } ms ? [.. edit.Commands, new("PEXPIRE", ms)] : edit.Commands;
        await scripts.RequireScriptAsync(server, [], KeyCommand.Samples(name, commands));
        var subject = request.Element is null ? name : $"{name} [{request.Element}]";
        return new([new(subject, null, RedisKeyActions.Shown(edit.After))], ApplyAsync);

        async Task ApplyAsync()
        {
            object[] arguments = ["none", "", "", "", edit.Element ?? [], .. KeyCommand.Words(key, commands)];
            if ((int)await redis.EvaluateAsync(server.Address, RedisKeyScripts.Change, [key], arguments) == 0)
            {
                throw RedisScripts.Changed(server, name);
            }
        }
    }
}
