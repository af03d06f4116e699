using System.Text;
using Quorate.Gateway.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Redis;

/// <summary>The action <c>reset-offsets</c> for a stream's group. The group's offset is the id of the last entry that was delivered to it.</summary>
internal sealed class RedisGroupReset(RedisServers redis, RedisTopology topology, RedisScripts scripts, JobKeyGuard guard)
{
    private const int MaxCountRequests = 25;

    private const string Functions = """
        local function map(reply)
            local fields = {}
            for i = 1, #reply, 2 do fields[reply[i]] = reply[i + 1] end
            return fields
        end
        local function findGroup(name)
            for _, each in ipairs(redis.call('XINFO', 'GROUPS', KEYS[1])) do
                if map(each).name == name then return map(each) end
            end
            return {}
        end

        """;

    /// <summary>ARGV: the group. Returns the members of <see cref="State"/>, with false for what Redis does not report.</summary>
    private const string Describe = Functions + """
        local stream, group = map(redis.call('XINFO', 'STREAM', KEYS[1])), findGroup(ARGV[1])
        local first = stream['first-entry']
        return {first and first[1] or false, stream['last-generated-id'], stream.length, stream['entries-added'] or false,
            group['last-delivered-id'] or false, group.pending or 0}
        """;

    /// <summary>ARGV: the id to count after, the last id. Returns the count, and the id to continue after or false.</summary>
    /// <remarks>It reads up to 2,000 entries or 1 MiB, two at a time at first, because entries can be large.</remarks>
    private const string Count = """
        local after, count, bytes, step = ARGV[1], 0, 0, 2
        while count < 2000 and bytes < 1048576 do
            local entries = redis.call('XRANGE', KEYS[1], after, ARGV[2], 'COUNT', step)
            for _, entry in ipairs(entries) do
                if entry[1] ~= after then count = count + 1 end
                for _, word in ipairs(entry[2]) do bytes = bytes + #word end
            end
            if #entries < step then return {count, false} end
            after, step = entries[#entries][1], bytes < 4096 * count and math.min(2 * step, 8) or 2
        end
        return {count, after}
        """;

    /// <summary>ARGV: the group, its expected id or '' for a new group, then the arguments of the command after the group's name.</summary>
    private const string Apply = Functions + """
        if redis.call('EXISTS', KEYS[1]) == 0 or (findGroup(ARGV[1])['last-delivered-id'] or '') ~= ARGV[2] then return 0 end
        redis.call('XGROUP', ARGV[2] == '' and 'CREATE' or 'SETID', KEYS[1], ARGV[1], unpack(ARGV, 3))
        return 1
        """;

    public async Task<Plan> PlanAsync(string group, SystemActionRequest request, OffsetHistory history)
    {
        ActionRequests.Require(request.Partition is null or 0, "partition", "must be 0 or absent, because a stream has one partition");
        var stream = request.Topic!;
        await guard.RequireUnownedAsync(stream);
        var server = await topology.FindAsync(Encoding.UTF8.GetBytes(stream)) is [{ Type: SystemKeyTypes.Stream } only] ? only.Server
            : throw Plan.Refuse($"The stream '{stream}' does not exist on a reachable primary, or exists on several primaries.");
        var state = StateOf(await redis.EvaluateAsync(server.Address, Describe, [stream], [group]));
        OffsetRequests.RequireGroup(group, request, state.Delivered is not null);
        await scripts.RequireScriptAsync(server, [stream], ["XGROUP", state.Delivered is null ? "CREATE" : "SETID", stream, group, "0"]);

        var undone = request.To == ResetTargets.Previous ? await history.RequireAsync(group, stream) : null;
        var wanted = undone is null ? UInt128.Min(TargetOf(request.To!), state.Last) : Restore(undone, state);

        // The stream grows between the preview and the action. The action skips no entry that the preview did not count.
        var previewed = IdOf(request.Preview?.Split('.')[^1] ?? "");
        var after = UInt128.Min(previewed ?? UInt128.MaxValue, UInt128.Max(wanted, state.Start));

        var change = new OffsetChange(redis.Time.GetUtcNow(), Log: null, OffsetOf(state.Delivered), OffsetOf(after));
        var before = change.Before.GetValueOrDefault(0);
        object[] arguments = [group, before ?? "", TextOf(after), .. ReadCounterOf(state, after)];
        return new([new(stream, before, TextOf(after))], () => history.ApplyAsync(group, stream, change, ApplyAsync))
        {
            Seen = new[] { before, undone?.Before[0] },
            IdSuffix = $".{TextOf(after)}",
            Consequences =
                [.. await DescribeAsync(server, stream, state, after), .. NotesOf(state, undone, wanted), .. history.NoticeOf(change)],
        };

        Task ApplyAsync() => scripts.RunAsync(server, Apply, [stream], arguments);
    }

    private static State StateOf(RedisResult reply) => new(
        IdOf($"{reply[0]}"), IdOf($"{reply[1]}")!.Value, (long)reply[2], (long?)reply[3], IdOf($"{reply[4]}"), (long)reply[5]);

    /// <summary>An entry id as one number, so that ids can be compared and decremented.</summary>
    private static UInt128? IdOf(string text) => text.Split('-') is [var time, var sequence]
        && ulong.TryParse(time, NumberStyles.None, null, out var high) && ulong.TryParse(sequence, NumberStyles.None, null, out var low)
            ? new UInt128(high, low)
            : null;

    private static string TextOf(UInt128 id) => $"{(ulong)(id >> 64)}-{(ulong)id}";

    private static Dictionary<int, string> OffsetOf(UInt128? id) => id is null ? [] : new() { [0] = TextOf(id.Value) };

    /// <summary>As in Kafka, an id or a time names the next entry to deliver.</summary>
    private static UInt128 TargetOf(string to)
    {
        var next = to switch
        {
            ResetTargets.Earliest => UInt128.Zero,
            ResetTargets.Latest => UInt128.MaxValue,
            _ when OffsetRequests.TimeOf(to) is { } time => new UInt128((ulong)Math.Max(time.ToUnixTimeMilliseconds(), 0), 0),
            _ => IdOf(to) ?? throw new InvalidArgumentException(
                "to", $"'to' must be earliest, latest, previous, an entry id or a time such as 2026-05-01T12:30:00Z, but is '{to}'."),
        };
        return UInt128.Max(next, 1) - 1;
    }

    private static UInt128 Restore(OffsetChange undone, State state)
    {
        var previous = IdOf(undone.Before.GetValueOrDefault(0, "")) ?? throw Plan.Refuse("The group did not exist before the change.");
        return previous <= state.Last ? previous
            : throw Plan.Refuse("The recorded offset does not belong to this stream. The stream was deleted and created again.");
    }

    /// <summary>Redis 7 computes lag and loss from the number of entries that a group has read. It is known at both ends of the stream.</summary>
    private static object[] ReadCounterOf(State state, UInt128 after) => state.Added switch
    {
        { } added when after == state.Last => ["ENTRIESREAD", added],
        { } added when after == state.Start => ["ENTRIESREAD", added - state.Length],
        _ => [],
    };

    private static IEnumerable<string> NotesOf(State state, OffsetChange? undone, UInt128 wanted)
    {
        if (undone is not null && IdOf(undone.After[0]) != state.Delivered)
        {
            yield return OffsetRequests.Moved(undone);
        }

        if (undone is not null && wanted < state.Start)
        {
            yield return "The previous offset is before the first entry of the stream, so records that followed it may have expired.";
        }

        if (state.Pending > 0)
        {
            yield return $"The group's pending entries ({state.Pending}) stay pending.";
        }
    }

    private async Task<List<string>> DescribeAsync(RedisNode server, string stream, State state, UInt128 after)
    {
        var before = state.Delivered ?? UInt128.Zero;
        var first = UInt128.Min(before, after);
        var next = TextOf(first);
        var last = UInt128.Max(before, after);
        var isWhole = first <= state.Start && last >= state.Last;
        var count = isWhole ? state.Length : 0;
        var isExact = isWhole || before == after;
        for (var request = 0; request < MaxCountRequests && !isExact; request++)
        {
            var reply = await redis.EvaluateAsync(server.Address, Count, [stream], [next, TextOf(last)]);
            count += (long)reply[0];
            next = $"{reply[1]}";
            isExact = reply[1].IsNull;
        }

        return OffsetRequests.Describe(after > before ? count : 0, after < before ? count : 0, isExact ? "" : "at least ");
    }

    /// <param name="First">Null if the stream is empty.</param>
    /// <param name="Delivered">Null if the group does not exist.</param>
    private sealed record State(UInt128? First, UInt128 Last, long Length, long? Added, UInt128? Delivered, long Pending)
    {
        /// <summary>The offset of a group that will read all remaining entries. It is 0-0 only if no entry was removed.</summary>
        public UInt128 Start => Added == Length ? UInt128.Zero : (First - 1) ?? Last;
    }
}
