using System.Text;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Data;
using Quorate.Gateway.Backends.Redis.Jobs;

namespace Quorate.Gateway.Backends.Redis.Keys;

/// <summary>
/// The actions <c>edit-key</c>, <c>expire-key</c>, <c>rename-key</c> and <c>delete-key</c>.
/// The plan compares the key with the version that the caller read.
/// The script compares it again and writes atomically. An edit compares only what it overwrites, so other elements and the expiry may change.
/// </summary>
internal sealed class RedisKeyActions(RedisServers redis, RedisTopology topology, RedisScripts scripts, JobKeyGuard guard)
{
    private const int ShownBytes = 256;
    private const string Absent = "none";

    public Task<Plan> PlanAsync(string action, string target, SystemActionRequest request) =>
        action is SystemActions.ClaimEntries or SystemActions.AckEntries
            ? new RedisPendingActions(redis, topology, scripts, guard).PlanAsync(action, target, request)
            : PlanChangeAsync(action, target, request);

    private async Task<Plan> PlanChangeAsync(string action, string target, SystemActionRequest request)
    {
        ActionRequests.Require(request.Key?.StartsWith(target, StringComparison.Ordinal) != false, "key", "must begin with the target");
        ActionRequests.Require(
            request.Key is null || request.Key == target || Encoding.UTF8.GetByteCount(request.Key) > Names.MaxBytes,
            "key", $"is only for names of more than {Names.MaxBytes} bytes. Use the whole name as the target");
        var key = KeyFormat.RequireName("key", request.Key ?? target);
        var name = EscapedNames.Escape(key);
        var text = Encoding.UTF8.GetString(key);

        // Deleting the last fencing token stays possible, because that repairs a corrupt one. The next token is then the server's time.
        await guard.RequireUnownedAsync(action == SystemActions.DeleteKey ? text : RedisDataStore.RequireUnreserved(text));
        if (action == SystemActions.CreateKey)
        {
            return await new RedisKeyCreation(redis, topology, scripts).PlanAsync(key, request);
        }

        var (server, type) = await topology.FindAsync(key) is [var only] ? only
            : throw Plan.Refuse($"'{name}' does not exist on a reachable primary, or exists on several primaries.");
        var renamed = action == SystemActions.RenameKey ? await RequireNewNameAsync(server, text, request.To) : null;
        var length = type == SystemKeyTypes.List && request.Remove == true ? (long?)await redis.AskAsync(server.Address, "LLEN", key) : null;
        var appends = action == SystemActions.EditKey && RedisKeyEdits.Appends(type, request);
        (byte[]? element, KeyCommand[] commands, byte[]? after) = action switch
        {
            SystemActions.EditKey => RedisKeyEdits.Of(type, request, length ?? 0),
            SystemActions.RenameKey => (null, [new KeyCommand("RENAME", renamed!)], null),
            SystemActions.ExpireKey => (null, [request.TtlMs is { } ms ? new KeyCommand("PEXPIRE", ms) : new KeyCommand("PERSIST")], null),

            // UNLINK frees the memory in the background. DEL would block the server for a large key.
            SystemActions.DeleteKey => (null, [new KeyCommand("UNLINK")], null),
            _ => throw Plan.Unplanned(action),
        };
        if (after is not null)
        {
            await scripts.RequireMemoryAsync(server);
        }

        await scripts.RequireScriptAsync(server, [], renamed is null ? KeyCommand.Samples(name, commands) : [["RENAME", name, request.To!]]);
        if (commands[^1].Name == "LREM")
        {
            // Redis 6 cannot check a script's permissions, and would keep the script's first write.
            await scripts.RequireCommandAsync(server, "LREM", key, "invalid", "");
        }

        // type, length, expiry, content digest, complete, element version, beginning of the value, size of the value
        var state = await redis.EvaluateAsync(server.Address, RedisKeyScripts.Inspect, [key], element is null ? [] : new object[] { element });
        var (expiry, content, elementVersion) = (action == SystemActions.EditKey ? "" : $"{state[2]}", $"{state[3]}", $"{state[5]}");
        if ($"{state[0]}" != type || !Matches(appends ? null : request.Version, content, expiry, elementVersion))
        {
            throw Plan.Refuse($"'{name}' has changed since it was read. Nothing was changed. Read the key again.");
        }

        var canAdd = type is SystemKeyTypes.Hash or SystemKeyTypes.SortedSet || request.Element is null;
        if (elementVersion == Absent && (after is null || !canAdd))
        {
            throw Plan.Refuse($"'{name}' has no element '{request.Element}'.");
        }

        var isChecked = request.Version != SystemKeyContent.AnyVersion && !appends;

        // A rename and the removal of an expiry lose no content, so they need a comparison only on request.
        var keepsContent = action == SystemActions.RenameKey || (action == SystemActions.ExpireKey && request.TtlMs is null);
        var needsComparison = isChecked && (request.Version is not null || !keepsContent);
        if (needsComparison && state[4].IsNull)
        {
            throw Plan.Refuse(
                $"'{name}' is too large to compare, or has a module's type, so the action could destroy a change that "
                + $"was not read. To apply it regardless, send the version '{SystemKeyContent.AnyVersion}'.");
        }

        // An index names another element after a push or a pop, so even a forced removal compares the previewed one.
        var forcedVersion = type == SystemKeyTypes.List && request.Remove == true ? elementVersion : "";
        string[] expected = isChecked ? [type, content, expiry, elementVersion] : [type, "", "", forcedVersion];
        var before = elementVersion == Absent ? null : type is SystemKeyTypes.Set or SystemKeyTypes.Stream ? Shown(element)
            : state[6].IsNull ? null : Shown((byte[]?)state[6], (long)state[7]);
        SystemChange change = action switch
        {
            SystemActions.EditKey when appends => new(name, null, Shown(after)),
            SystemActions.RenameKey => new(type, name, EscapedNames.Escape(renamed!)),
            SystemActions.EditKey => new(element is null ? name : $"{name} [{Shown(element)}]", before, Shown(after)),
            SystemActions.ExpireKey => new(name, ExpiryOf(expiry), request.TtlMs is { } ms ? $"expires in {ms} ms" : ExpiryOf("never")),
            _ => new(name, state[1].IsNull ? type : $"{type} of length {state[1]}", null),
        };
        var stream = type == SystemKeyTypes.Stream ? await GroupsAtRiskAsync(server, key, action, request) : null;
        var lossGuard = new LossGuard(request.Preview);
        var losses = stream is null ? [] : await LossesAsync(stream, action, request, lossGuard);
        if (action == SystemActions.DeleteKey && losses is not [])
        {
            // A group's loss is only a part of the effect.
            losses.Insert(0, $"The stream is deleted with all its entries: {state[1]}.");
        }

        var plan = new Plan([change], ApplyAsync)
        {
            // With the content in an append's preview, a repeated request cannot append twice.
            Seen = (string[])[.. appends ? [type, content] : expected, .. stream?.Groups ?? []],
            Consequences = losses,
        };
        return lossGuard.AddTo(plan);

        async Task ApplyAsync()
        {
            object[] keys = renamed is null ? [key] : [key, renamed];
            object[] arguments = [.. expected, element ?? [], .. KeyCommand.Words(key, commands)];
            if ((int)await redis.EvaluateAsync(server.Address, RedisKeyScripts.Change, keys, arguments) == 0)
            {
                throw RedisScripts.Changed(server, name);
            }
        }
    }

    /// <returns>Null if the action takes no entry from a group.</returns>
    private async Task<StreamLosses?> GroupsAtRiskAsync(RedisNode server, byte[] stream, string action, SystemActionRequest request)
    {
        var removesEntry = action == SystemActions.EditKey && request.Remove == true;
        if (!removesEntry && action is not (SystemActions.DeleteKey or SystemActions.RenameKey) && request.TtlMs is null)
        {
            return null;
        }

        return await StreamLosses.ReadAsync(redis, server.Address, stream);
    }

    private static Task<List<string>> LossesAsync(
        StreamLosses losses, string action, SystemActionRequest request, LossGuard guard) => action switch
    {
        SystemActions.EditKey when request.Remove == true => losses.OfEntriesAsync([request.Element!], guard),
        SystemActions.DeleteKey => losses.OfStreamAsync("is deleted", guard),
        SystemActions.RenameKey =>
            losses.OfStreamAsync("moves to the new name, where its consumers do not read", guard),
        _ => losses.OfStreamAsync("is deleted when the stream expires", guard),
    };

    /// <summary>A rename never overwrites a key, and never moves one into the keys of a job library.</summary>
    private async Task<byte[]> RequireNewNameAsync(RedisNode server, string key, string? to)
    {
        var renamed = KeyFormat.RequireName("to", to);
        var text = Encoding.UTF8.GetString(renamed);
        await guard.RequireUnownedAsync(RedisDataStore.RequireUnreserved(text));
        await scripts.RequireScriptAsync(server, [key, text]);
        return await topology.FindAsync(renamed) is [] ? renamed : throw Plan.Refuse($"'{to}' already exists.");
    }

    /// <summary>A key's version is its content digest, a dot and its expiry. An element's version has no dot. Empty parts are not compared.</summary>
    private static bool Matches(string? version, string content, string expiry, string element)
    {
        if (version is null or SystemKeyContent.AnyVersion)
        {
            return true;
        }

        ActionRequests.Require(element is "" || !version.Contains('.'), "version", "must be the version of the element, not of the key");
        return element is not "" ? version == element : expiry is "" ? version.Split('.')[0] == content : version == $"{content}.{expiry}";
    }

    /// <summary>Redis 6 reports only whether a key expires, which the script returns as 0.</summary>
    private static string ExpiryOf(string expiry) => !long.TryParse(expiry, out var ms) ? "never expires"
        : ms is 0 or > 1L << 46 ? "expires"
        : $"expires at {DateTimeOffset.FromUnixTimeMilliseconds(ms).UtcDateTime:s}Z";

    public static string? Shown(byte[]? value, long? bytes = null) => value is null ? null
        : value is [] ? ""
        : EscapedNames.Escape(value.AsSpan(0, Math.Min(value.Length, ShownBytes)))
            + ((bytes ?? value.Length) is > ShownBytes and var size ? $"… ({size} bytes)" : "");
}
