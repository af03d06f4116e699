using System.Text;
using System.Text.Encodings.Web;
using System.Text.RegularExpressions;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Data;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>Reads the value of a key, the slow log or the client list.</summary>
internal sealed partial class RedisInspector(RedisServers redis, RedisTopology topology) : ISystemInspector
{
    /// <summary>Elements that are asked for at once.</summary>
    private const int PageSize = 100;

    /// <summary>A text is looked for in what this writes.</summary>
    private static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public async Task<SystemEntries> InspectAsync(Inspection inspection)
    {
        if (inspection.What is Inspection.SlowLog or Inspection.Clients)
        {
            return await InspectServerAsync(Array.Find(topology.Up, each => each.Address == inspection.Target)?.Address ?? throw inspection.NotHere(),
                inspection);
        }

        var (server, type) = await topology.FindAsync(inspection.Target) is [var first, ..] ? (first.Server.Address, first.Type) : throw inspection.NotHere();
        var counts = type switch { "string" => "STRLEN", "list" => "LLEN", "stream" => "XLEN", "hash" => "HLEN", "set" => "SCARD", "zset" => "ZCARD", _ => null };
        var length = counts is null ? null : (long?)await redis.AskAsync(server, counts, inspection.Target);
        var next = inspection.Position ?? (type == "stream" && inspection.From is { } time ? $"{Math.Max(time.ToUnixTimeMilliseconds(), 0)}" : "0");
        next = next == Positions.Earliest ? "0" : next;
        if (!Position().IsMatch(next) || (type != "stream" && next.Contains('-')))
        {
            throw inspection.WrongPosition("a number or a stream entry id");
        }

        if (type == "string")
        {
            var head = await redis.AskAsync(server, "GETRANGE", inspection.Target, 0, Inspection.ShownBytes - 1);
            inspection.Add("0", (byte[]?)head, bytes: length);
        }

        next = type == "string" || counts is null ? null : next;
        while (next is not null && !inspection.IsDone)
        {
            next = await (type == "stream" ? ReadEntriesAsync(server, next, inspection) : ReadPageAsync(server, type, length, next, inspection));
        }

        return inspection.Result(type, next, type == "string" ? null : length) with
        {
            ExpiresAt = redis.EndOf(await redis.AskAsync(server, "PTTL", inspection.Target)),
            Skipped = type == "stream" ? await TrimmedAsync(server, inspection) : Unsearched(type, length, inspection),
        };
    }

    private static int CountOf(Inspection inspection) =>
        inspection.IsSearch ? PageSize : Math.Min(inspection.Limit, PageSize);

    private static List<SystemGap>? Unsearched(string type, long? length, Inspection inspection)
    {
        if (type != "string" || !inspection.IsSearch || !(length > Inspection.ShownBytes))
        {
            return null;
        }

        return [new("GETRANGE", $"Only the first {Inspection.ShownBytes} of {length} bytes were searched.")];
    }

    /// <returns>The next position; null at the end.</returns>
    private async Task<string?> ReadPageAsync(string server, string type, long? length, string from, Inspection into)
    {
        var page = await redis.Pager.ReadAsync(server, RedisRange.Of(type, into.Target, from, CountOf(into)));
        if (type is "hash" or "set")
        {
            foreach (var row in page.Rows)
            {
                into.Add("", (byte[]?)row[^1], key: type == "hash" ? $"{row[0]}" : null);
            }

            return page.Next;
        }

        var index = long.Parse(from, CultureInfo.InvariantCulture);
        foreach (var row in page.Rows.TakeWhile(_ => !into.IsDone))
        {
            into.Add($"{index++}", (byte[]?)row[0], key: row.ElementAtOrDefault(1)?.ToString());
        }

        return page.Rows is not [] && index < length ? $"{index}" : null;
    }

    /// <summary>A page continues at the id of an entry, so a stream that now begins after that id has lost entries.</summary>
    private async Task<List<SystemGap>?> TrimmedAsync(string server, Inspection inspection)
    {
        if (EntryIds.Parse(inspection.Position) is null or (0, 0))
        {
            return null;
        }

        var id = inspection.Position!;
        if (await redis.AskAsync(server, "XREVRANGE", inspection.Target, id, "-", "COUNT", 1) is not { Length: 0 })
        {
            return null;
        }

        return [new("XRANGE", $"The stream begins after {id}. Any entries from that id up to its first one have been deleted.")];
    }

    private async Task<string?> ReadEntriesAsync(string server, string from, Inspection into)
    {
        var isNewest = into.WantsNewest && from == "0";
        var page = await redis.Pager.ReadAsync(
            server, new RedisRange(isNewest ? "XREVRANGE" : "XRANGE", into.Target, isNewest ? "+" : from, CountOf(into)));
        foreach (var entry in isNewest ? Enumerable.Reverse(page.Rows) : page.Rows)
        {
            if (into.IsDone)
            {
                return $"{entry[0]}";
            }

            var fields = RedisServers.Items(entry[1]).Chunk(2).DistinctBy(pair => $"{pair[0]}")
                .ToDictionary(pair => $"{pair[0]}", pair => Inspection.Decode((byte[]?)pair[1]).Value);
            var record = StreamEntries.RecordOf(RedisResult.Create(entry));
            into.Add(record.Id!, JsonSerializer.SerializeToUtf8Bytes(fields, Unescaped), record.At, record: record);
        }

        return isNewest ? null : page.Next;
    }

    private async Task<SystemEntries> InspectServerAsync(string server, Inspection into)
    {
        if (into.What == Inspection.SlowLog)
        {
            // id, time, microseconds, command, client
            foreach (var slow in RedisServers.Items(await redis.AskAsync(server, "SLOWLOG GET", into.Limit)))
            {
                var command = Encoding.UTF8.GetBytes(string.Join<RedisResult>(' ', RedisServers.Items(slow[3])));
                into.Add($"{slow[0]}", command, DateTimeOffset.FromUnixTimeSeconds((long)slow[1]), FormattableString.Invariant($"{(long)slow[2] / 1000.0} ms, {slow[4]}"));
            }

            return into.Result(into.What);
        }

        var clients = $"{await redis.AskAsync(server, "CLIENT LIST")}".Split('\n', StringSplitOptions.RemoveEmptyEntries);
        foreach (var client in clients.TakeWhile(_ => !into.IsDone).Select(line => RedisServers.Pairs(line, " ", '=')))
        {
            var shown = client.Where(field => field.Key is "name" or "user" or "age" or "idle" or "db" or "cmd" or "flags" or "tot-mem").ToDictionary();
            into.Add(client["id"], JsonSerializer.SerializeToUtf8Bytes(shown, Unescaped), key: client["addr"]);
        }

        return into.Result(into.What, length: clients.Length);
    }

    [GeneratedRegex(@"^[0-9]{1,18}(-[0-9]{1,18})?\z")]
    private static partial Regex Position();
}
