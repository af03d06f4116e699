using System.Security.Cryptography;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Data;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>Moves or copies the oldest messages of a stream or list. Each script handles one batch, which is bounded by bytes.</summary>
internal sealed class RedisReplay(RedisServers redis, RedisScripts scripts, RedisNode server, string key, string to, bool isStream)
{
    public const string Readdressed =
        "A job that names another queue is changed to name its new queue, so that its retries go there too.";

    private const int MaxBatchBytes = 1 << 20;
    private const int SearchedPerPage = 100;

    /// <summary>
    /// ARGV: the batch's offset if the source is kept or else '', then the ids. Redis does not roll a script back, so an XDEL without
    /// effect proves the permission before anything is copied.
    /// </summary>
    private const string MoveEntries = """
        local moves, entries = ARGV[1] == '', {}
        for i = 2, #ARGV do
            entries[i - 1] = redis.call('XRANGE', KEYS[1], ARGV[i], ARGV[i])[1]
            if not entries[i - 1] then return 0 end
        end
        if moves and not redis.acl_check_cmd then redis.call('XDEL', KEYS[1], '0-0') end
        for _, entry in ipairs(entries) do
            redis.call('XADD', KEYS[2], '*', unpack(entry[2]))
            if moves then redis.call('XDEL', KEYS[1], entry[1]) end
        end
        return 1
        """;

    /// <summary>
    /// ARGV: the offset as above, then the SHA-1 and the <see cref="Splice"/> of each element. The first LTRIM has no
    /// effect, and proves the permission.
    /// </summary>
    private const string MoveElements = """
        local moves, from, count = ARGV[1] == '', tonumber(ARGV[1]) or 0, (#ARGV - 1) / 4
        local head = redis.call('LRANGE', KEYS[1], from, from + count - 1)
        for i = 1, count do
            local digest, start, removed, inserted = unpack(ARGV, 4 * i - 2, 4 * i + 1)
            if not head[i] or redis.sha1hex(head[i]) ~= digest then return 0 end
            if removed ~= '0' or inserted ~= '' then
                head[i] = string.sub(head[i], 1, start) .. inserted .. string.sub(head[i], start + removed + 1)
            end
        end
        if moves and not redis.acl_check_cmd then redis.call('LTRIM', KEYS[1], 0, -1) end
        redis.call('RPUSH', KEYS[2], unpack(head))
        if moves then redis.call('LTRIM', KEYS[1], count, -1) end
        return 1
        """;

    /// <param name="admit">Returns what the target receives for an element of a list, or throws.</param>
    public async Task<Plan> PlanAsync(
        int count, bool keepsSource, Func<byte[], byte[]> admit, RecordFilter? filter, LossGuard guard)
    {
        var (messages, scanned) = await SelectAsync(count, admit, filter);
        var remaining = (long)await redis.AskAsync(server.Address, isStream ? "XLEN" : "LLEN", key) - scanned;
        if (messages is [])
        {
            throw scanned == 0 ? Plan.Refuse($"'{key}' is empty.") : Plan.NoMatch(scanned, remaining);
        }

        var which = isStream ? $"{messages[0].Id}–{messages[^1].Id} ({messages.Count})" : $"0–{messages.Count - 1}";
        var many = messages.Count == 1 ? "1 message" : $"{messages.Count} messages";
        var ids = messages.ConvertAll(message => message.Id);
        var losses = isStream && !keepsSource ? await StreamLosses.ReadAsync(redis, server.Address, key) : null;
        var summary = keepsSource
            ? $"The replay copies {many} to '{to}'. '{key}' keeps them, so another replay copies them again."
            : $"The replay moves {many} to '{to}', and deletes them from '{key}'.";
        List<string> consequences = [summary];
        if (messages.Exists(message => message.Edit is not null))
        {
            consequences.Add(Readdressed);
        }

        var plan = new Plan([new(which, key, to)], () => ApplyAsync(messages, keepsSource))
        {
            Seen = ids.Concat(losses?.Groups ?? []).ToList(),
            Consequences = [.. consequences, .. losses is null ? [] : await losses.OfEntriesAsync(ids, guard)],
        };
        return guard.AddTo(plan).Leaving(remaining, $"messages in '{key}'", isAtMost: filter is not null);
    }

    private static IEnumerable<List<Message>> Batches(List<Message> messages)
    {
        List<Message> batch = [];
        var bytes = 0L;
        foreach (var message in messages)
        {
            if (batch.Count > 0 && bytes + message.Bytes > MaxBatchBytes)
            {
                yield return batch;
                batch = [];
                bytes = 0;
            }

            batch.Add(message);
            bytes += message.Bytes;
        }

        yield return batch;
    }

    private async Task<(List<Message> Messages, int Scanned)> SelectAsync(
        int count, Func<byte[], byte[]> admit, RecordFilter? filter)
    {
        List<Message> messages = [];
        var scanned = 0;
        var searchedBytes = 0L;
        for (var next = "0"; next is not null && messages.Count < count && !IsAtLimit();)
        {
            var wanted = filter is null ? count - messages.Count : SearchedPerPage;
            var page = await redis.Pager.ReadAsync(
                server.Address, new RedisRange(isStream ? "XRANGE" : "LRANGE", key, next, wanted));
            foreach (var row in page.Rows.TakeWhile(_ => messages.Count < count))
            {
                var bytes = RedisPager.SizeOf(row[^1]);
                scanned++;
                searchedBytes += filter is null ? 0 : bytes;
                if (filter?.Matches(StreamEntries.RecordOf(RedisResult.Create(row))) == false)
                {
                    continue;
                }

                if (isStream)
                {
                    messages.Add(new($"{row[0]}", bytes));
                    continue;
                }

                var element = (byte[])row[0]!;
                var digest = Convert.ToHexStringLower(SHA1.HashData(element));
                messages.Add(new(digest, bytes, Splice.Between(element, admit(element))));
            }

            next = page.Next;
        }

        return (messages, scanned);

        bool IsAtLimit() => scanned >= Inspection.MaxScanned || searchedBytes >= Plan.MaxSearchedBytes;
    }

    private async Task ApplyAsync(List<Message> messages, bool keepsSource)
    {
        var done = 0;
        try
        {
            foreach (var batch in Batches(messages))
            {
                object[] arguments = [keepsSource ? $"{done}" : "", .. batch.SelectMany(ArgumentsOf)];
                await scripts.RunAsync(server, isStream ? MoveEntries : MoveElements, [key, to], arguments);
                done += batch.Count;
            }
        }
        catch (RefusedRequestException) when (done > 0)
        {
            throw Plan.Refuse($"'{key}' changed during the replay. The first {done} of {messages.Count} messages were replayed.");
        }
        catch (SystemFailure failure) when (done > 0)
        {
            throw new SystemFailure(failure.Gap with { Why = $"{failure.Gap.Why} At least {done} of {messages.Count} messages were replayed." });
        }
    }

    private object[] ArgumentsOf(Message message)
    {
        if (isStream)
        {
            return [message.Id];
        }

        var edit = message.Edit ?? new(0, 0, []);
        return [message.Id, edit.Start, edit.Removed, edit.Inserted];
    }

    /// <param name="Id">An entry's id, or the SHA-1 of a list element.</param>
    private sealed record Message(string Id, long Bytes, Splice? Edit = null);

    /// <summary>The changed part of an element. A plan does not keep whole elements, which can be large.</summary>
    private sealed record Splice(int Start, int Removed, byte[] Inserted)
    {
        /// <returns>Null if nothing is changed.</returns>
        public static Splice? Between(byte[] before, byte[] after)
        {
            if (before.AsSpan().SequenceEqual(after))
            {
                return null;
            }

            var start = before.AsSpan().CommonPrefixLength(after);
            var kept = 0;
            while (start + kept < Math.Min(before.Length, after.Length) && before[^(kept + 1)] == after[^(kept + 1)])
            {
                kept++;
            }

            return new(start, before.Length - start - kept, after[start..^kept]);
        }
    }
}
