using System.Text;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs;

namespace Quorate.Gateway.Backends.Redis.Keys;

/// <summary>The actions <c>claim-entries</c> and <c>ack-entries</c>. They apply to all previewed entries or to none.</summary>
internal sealed class RedisPendingActions(RedisServers redis, RedisTopology topology, RedisScripts scripts, JobKeyGuard guard)
{
    /// <summary>ARGV: entry ids. Returns those that are no longer in the stream.</summary>
    private const string FindDeleted = """
        local deleted = {}
        for _, id in ipairs(ARGV) do if #redis.call('XRANGE', KEYS[1], id, id) == 0 then deleted[#deleted + 1] = id end end
        return deleted
        """;

    /// <summary>
    /// ARGV: the group, whether to claim, the new consumer, then the id, consumer and deliveries of each entry. JUSTID keeps the number of deliveries.
    /// </summary>
    private const string Apply = """
        local ids = {}
        for i = 4, #ARGV, 3 do
            local entry = redis.pcall('XPENDING', KEYS[1], ARGV[1], ARGV[i], ARGV[i], 1)[1]
            if not entry or entry[2] ~= ARGV[i + 1] or entry[4] ~= tonumber(ARGV[i + 2]) then return 0 end
            if ARGV[2] == '1' and #redis.call('XRANGE', KEYS[1], ARGV[i], ARGV[i]) == 0 then return 0 end
            ids[#ids + 1] = ARGV[i]
        end
        if ARGV[2] == '0' then return redis.call('XACK', KEYS[1], ARGV[1], unpack(ids)) end
        ids[#ids + 1] = 'JUSTID'
        return #redis.call('XCLAIM', KEYS[1], ARGV[1], ARGV[3], 0, unpack(ids))
        """;

    public async Task<Plan> PlanAsync(string action, string target, SystemActionRequest request)
    {
        var (key, group) = (EscapedNames.Unescape(target), KeyFormat.RequireName("group", request.Group));
        var to = action == SystemActions.ClaimEntries ? KeyFormat.RequireName("to", request.To) : null;
        ActionRequests.Require(request.Ids?.All(RedisStreamBrowser.IsEntryId) != false, "ids", "must contain entry ids such as 1700000000000-0");
        await guard.RequireUnownedAsync(Encoding.UTF8.GetString(key));
        var server = await topology.FindAsync(key) is [{ Type: SystemKeyTypes.Stream } only] ? only.Server
            : throw Plan.Refuse($"The stream '{target}' does not exist on a reachable primary, or exists on several primaries.");
        await scripts.RequireScriptAsync(server, [], to is null ? new[] { "XACK", target, "g", "0-0" } : new[] { "XCLAIM", target, "g", "c", "0", "0-0" });
        var entries = await SelectAsync(server, key, group, request);
        var total = entries.Count == request.Count ? await CountAsync(server, key, group, request) : entries.Count;
        var remaining = total - entries.Count;

        // Since Redis 7, XCLAIM silently drops the pending entries that were deleted from the stream.
        var deleted = to is null ? [] : RedisServers.Items(await redis.EvaluateAsync(server.Address, FindDeleted, [key], entries.Select(entry => entry.Id)))
            .Select(id => $"{id}").ToHashSet();
        if (entries.RemoveAll(entry => deleted.Contains(entry.Id)) > 0 && entries is [])
        {
            throw Plan.Refuse("The selected entries were deleted from the stream and cannot be claimed. Acknowledge them instead.");
        }

        var verb = to is null ? "acknowledges" : "claims";
        var many = entries.Count == 1 ? "1 entry" : $"{entries.Count} entries";
        return new Plan(entries.ConvertAll(entry => new SystemChange(entry.Id, entry.Consumer, request.To)), ApplyAsync)
        {
            Consequences = [$"The action {verb} {many}."],
            Seen = entries.ConvertAll(entry => $"{entry.Id} {entry.Deliveries} {entry.Consumer}"),
            Skipped = [.. deleted.Select(id => new SystemGap(id, "The entry was deleted from the stream. Acknowledge it instead."))],
        }.Leaving(remaining, "pending entries");

        async Task ApplyAsync()
        {
            var expected = entries.SelectMany(entry => new object[] { entry.Id, EscapedNames.Unescape(entry.Consumer), entry.Deliveries });
            if ((int)await redis.EvaluateAsync(server.Address, Apply, [key], [group, to is null ? 0 : 1, to ?? [], .. expected]) == 0)
            {
                throw RedisScripts.Changed(server, target);
            }
        }
    }

    /// <summary>
    /// The summary of XPENDING has the total, the first id, the last id, and the count of each consumer.
    /// </summary>
    private async Task<long> CountAsync(RedisNode server, byte[] key, byte[] group, SystemActionRequest request)
    {
        var summary = await redis.AskAsync(server.Address, "XPENDING", key, group);
        if (request.Consumer is null)
        {
            return (long)summary[0];
        }

        var owner = KeyFormat.RequireName("consumer", request.Consumer);
        return RedisServers.Items(summary[3]).Where(each => owner.SequenceEqual((byte[])each[0]!))
            .Sum(each => (long)each[1]);
    }

    private async Task<List<SystemPendingEntry>> SelectAsync(RedisNode server, byte[] key, byte[] group, SystemActionRequest request)
    {
        object[] owner = request.Consumer is null ? [] : [KeyFormat.RequireName("consumer", request.Consumer)];
        var ids = request.Ids?.Distinct().ToList();
        var ranges = ids?.Select(id => (object[])[key, group, id, id, 1, .. owner]) ?? [[key, group, "-", "+", request.Count!.Value, .. owner]];
        var replies = await redis.AskEachAsync(server.Address, "XPENDING", ranges);
        var entries = replies.SelectMany(RedisServers.Items).Select(entry => RedisStreamBrowser.PendingOf(entry, redis)).ToList();
        var where = request.Consumer is null ? $"in the group '{request.Group}'" : $"for '{request.Consumer}' in the group '{request.Group}'";
        return replies[0].IsNull ? throw Plan.Refuse($"The stream has no group '{request.Group}'.")
            : ids?.Except(entries.Select(entry => entry.Id)).FirstOrDefault() is { } id ? throw Plan.Refuse($"The entry {id} is not pending {where}.")
            : entries is [] ? throw Plan.Refuse($"No entry is pending {where}.")
            : entries;
    }
}
