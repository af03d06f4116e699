using System.Text;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Keys;

/// <summary>The action <c>reset-offsets</c> for a stream's group. The group's offset is the id of the last entry that was delivered to it.</summary>
internal sealed class RedisGroupReset(RedisServers redis, RedisTopology topology, RedisScripts scripts, JobKeyGuard guard)
{
    private const int MaxCountRequests = 25;
    private const int ActiveMs = 60_000;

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
        local idle = false
        if (group.consumers or 0) > 0 and group.consumers <= 1000 then
            for _, each in ipairs(redis.call('XINFO', 'CONSUMERS', KEYS[1], ARGV[1])) do
                idle = math.min(idle or math.huge, map(each).idle)
            end
        end
        return {first and first[1] or false, stream['last-generated-id'], stream.length, stream['entries-added'] or false,
            group['last-delivered-id'] or false, group.pending or 0, group['entries-read'] or false, idle}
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

        OffsetChange? undone = null;
        List<string> notes = [];
        if (request.To == ResetTargets.Previous)
        {
            (undone, notes) = history.RequireUndoable(await history.FindAsync(group, stream), group, stream, partition: null);
        }
        else
        {
            notes.Add(state.Delivered is null ? "An undo does not remove the new group." : history.Notice);
        }

        if (request.To is not (ResetTargets.Previous or ResetTargets.Latest) && TargetOf(request.To!) > state.Last)
        {
            notes.Add($"{request.To} is beyond the end of the stream, so the group moves to the end.");
        }

        var wanted = undone is null ? UInt128.Min(TargetOf(request.To!), state.Last) : Restore(undone, state);

        // The stream grows between the preview and the action. The action skips no entry that the preview did not count.
        var previewed = request.Preview?.Split('.') ?? [""];
        var after = UInt128.Min(IdOf(previewed[^1]) ?? UInt128.MaxValue, UInt128.Max(wanted, state.Start));

        // Another mark makes the id of the preview outdated.
        var mark = previewed is [_, var earlier, _] && state.Continues(earlier) ? earlier : state.Mark;
        var change = new OffsetChange(redis.Time.GetUtcNow(), state.Mark, OffsetOf(state.Delivered), OffsetOf(after))
        {
            EntriesRead = state.Read,
        };
        var before = change.Before.GetValueOrDefault(0);
        object[] counter = after == wanted && undone?.EntriesRead is { } read ? ["ENTRIESREAD", read] : ReadCounterOf(state, after);
        object[] arguments = [group, before ?? "", TextOf(after), .. counter];
        return new([new(stream, before, TextOf(after))], RecordAndApplyAsync)
        {
            Seen = new[] { before, undone?.Before[0] },
            IdSuffix = $".{mark}.{TextOf(after)}",
            Consequences = [.. await DescribeAsync(server, stream, state, after), .. NotesOf(state, undone, wanted), .. notes],
        };

        Task RecordAndApplyAsync() => undone is null
            ? history.ApplyAsync(group, new() { [stream] = change }, ApplyAsync)
            : history.UndoAsync(group, stream, undone, change, ApplyAsync);

        Task ApplyAsync() => scripts.RunAsync(server, Apply, [stream], arguments);
    }

    private static State StateOf(RedisResult reply) => new(
        IdOf($"{reply[0]}"), IdOf($"{reply[1]}")!.Value, (long)reply[2], (long?)reply[3], IdOf($"{reply[4]}"), (long)reply[5],
        (long?)reply[6], (long?)reply[7]);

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
        return previous <= state.Last && state.Continues(undone.Log) ? previous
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
        if (undone is not null && state.Delivered is null)
        {
            yield return "The group was deleted. The undo creates it again, without its consumers and pending entries.";
        }
        else if (undone is not null && IdOf(undone.After[0]) != state.Delivered)
        {
            yield return OffsetRequests.Moved(undone);
        }

        if (undone is not null && wanted < state.Start)
        {
            yield return "The previous offset is before the first entry of the stream, so records that followed it may have expired.";
        }

        if (state.IdleMs < ActiveMs)
        {
            yield return "A consumer has used the group within the last minute. It continues at the new offset immediately.";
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
    /// <param name="IdleMs">Of the consumer that was last active; null if it is not known.</param>
    private sealed record State(
        UInt128? First, UInt128 Last, long Length, long? Added, UInt128? Delivered, long Pending, long? Read, long? IdleMs)
    {
        /// <summary>
        /// A stream has no identity. Its last id and its number of added entries show whether it was created again.
        /// </summary>
        public string Mark => $"{TextOf(Last)}_{Added}";

        /// <summary>The offset of a group that will read all remaining entries. It is 0-0 only if no entry was removed.</summary>
        public UInt128 Start => Added == Length ? UInt128.Zero : (First - 1) ?? Last;

        /// <summary>Whether the stream can have grown from the state of an earlier <see cref="Mark"/>.</summary>
        public bool Continues(string? mark)
        {
            if (mark?.Split('_') is not [var id, var count] || IdOf(id) is not { } last)
            {
                return mark is null;
            }

            if (Added is null || !long.TryParse(count, out var added))
            {
                return Last >= last;
            }

            // If all entries are newer than the mark, the stream must have removed those that the mark counted.
            var hasRemovedThem = !(First > last) || Added - Length >= added;
            return Last >= last && Added >= added && hasRemovedThem;
        }
    }
}
