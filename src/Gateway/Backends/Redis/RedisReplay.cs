using System.Security.Cryptography;
using Quorate.Gateway.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Redis;

/// <summary>Moves or copies the oldest messages of a stream or list. Each script handles one batch, which is bounded by bytes.</summary>
internal sealed class RedisReplay(RedisServers redis, RedisScripts scripts, RedisNode server, string key, string to, bool isStream)
{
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

    /// <summary>ARGV: the offset as above, then the SHA-1 of each element. The first LTRIM has no effect, and proves the permission.</summary>
    private const string MoveElements = """
        local moves, from, count = ARGV[1] == '', tonumber(ARGV[1]) or 0, #ARGV - 1
        local head = redis.call('LRANGE', KEYS[1], from, from + count - 1)
        for i = 1, count do if not head[i] or redis.sha1hex(head[i]) ~= ARGV[i + 1] then return 0 end end
        if moves and not redis.acl_check_cmd then redis.call('LTRIM', KEYS[1], 0, -1) end
        redis.call('RPUSH', KEYS[2], unpack(head))
        if moves then redis.call('LTRIM', KEYS[1], count, -1) end
        return 1
        """;

    /// <param name="check">Throws if the target must not receive an element of a list.</param>
    public async Task<Plan> PlanAsync(int count, bool keepsSource, Action<byte[]> check, RecordFilter? filter)
    {
        var (messages, scanned) = await SelectAsync(count, check, filter);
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
        var plan = new Plan([new(which, key, to)], () => ApplyAsync(messages, keepsSource))
        {
            Seen = ids.Concat(losses?.Groups ?? []).ToList(),
            Consequences = losses is null ? [summary] : [summary, .. await losses.OfEntriesAsync(ids)],
        };
        return plan.Leaving(remaining, $"messages in '{key}'", isAtMost: filter is not null);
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
        int count, Action<byte[]> check, RecordFilter? filter)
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

                check((byte[])row[0]!);
                messages.Add(new(Convert.ToHexStringLower(SHA1.HashData((byte[])row[0]!)), bytes));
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
                string[] arguments = [keepsSource ? $"{done}" : "", .. batch.Select(message => message.Id)];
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

    /// <param name="Id">An entry's id, or the SHA-1 of a list element.</param>
    private sealed record Message(string Id, long Bytes);
}
