using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>
/// Each change is a script, which selects the database, compares and writes atomically. Its preview checks the script's hash slot and permissions.
/// </summary>
internal sealed class RedisScripts(RedisServers redis)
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

    public static RefusedRequestException Changed(RedisNode server, string key) =>
        Plan.Refuse($"'{key}' changed at {server.Address} after the preview. The action was not applied on that server.");

    /// <summary>Reads the memory again, because the last poll can be 30 seconds old.</summary>
    public async Task RequireMemoryAsync(RedisNode server)
    {
        if (!server.HasInfo)
        {
            return;
        }

        var info = RedisServers.Pairs($"{await redis.AskAsync(server.Address, "INFO")}", "\r\n", ':');
        if (new RedisNode(server.Address) { Info = info }.IsFull)
        {
            throw Plan.Refuse($"{server.Address} has reached maxmemory and rejects writes.");
        }
    }

    /// <summary>Verifies that the server would run a script with these keys and commands. Changes nothing.</summary>
    public async Task RequireScriptAsync(RedisNode server, string[] keys, params string[][] commands)
    {
        try
        {
            var words = commands.SelectMany(command => command.Prepend($"{command.Length}"));
            if ((string?)await redis.EvaluateAsync(server.Address, FindDenied, keys, words) is { } denied)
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

    /// <summary>Proves a permission with a command that Redis always rejects. Redis checks the permission first.</summary>
    public async Task RequireCommandAsync(RedisNode server, string command, params object[] invalidArguments)
    {
        try
        {
            await redis.AskAsync(server.Address, command, invalidArguments);
        }
        catch (SystemFailure failure) when (!failure.Gap.IsDenied)
        {
            // The expected error.
        }
    }

    public async Task RunAsync(RedisNode server, string script, string[] keys, IEnumerable<object> arguments)
    {
        if ((int)await redis.EvaluateAsync(server.Address, script, keys, arguments) == 0)
        {
            throw Changed(server, keys[0]);
        }
    }
}
