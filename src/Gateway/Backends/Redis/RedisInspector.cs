using System.Text;
using System.Text.Encodings.Web;
using System.Text.RegularExpressions;
using Quorate.Gateway.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Redis;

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
        if (!Position().IsMatch(next) || (type != "stream" && next.Contains('-')))
        {
            throw inspection.WrongPosition("a number or a stream entry id");
        }

        var most = type == "string" ? 1 : Math.Min(PageSize, await redis.ElementsPerRequestAsync(server, inspection.Target, length ?? 0));
        while (next is not null && !inspection.IsDone)
        {
            next = await ReadPageAsync(server, type, length, next, most, inspection);
        }

        return inspection.Result(type, next, type == "string" ? null : length)
            with { ExpiresAt = redis.EndOf(await redis.AskAsync(server, "PTTL", inspection.Target)) };
    }

    /// <returns>Where it goes on; null at the end.</returns>
    private async Task<string?> ReadPageAsync(string server, string type, long? length, string from, int most, Inspection into)
    {
        var (key, count) = (into.Target, into.Text is null ? Math.Min(into.Limit, most) : most);
        switch (type)
        {
            case "string":
                into.Add("0", (byte[]?)await redis.AskAsync(server, "GETRANGE", key, 0, Inspection.ShownBytes - 1), bytes: length);
                return null;
            case "list" or "zset":
                var (start, index) = (long.Parse(from, CultureInfo.InvariantCulture), long.Parse(from, CultureInfo.InvariantCulture));
                var range = await (type == "list" ? redis.AskAsync(server, "LRANGE", key, start, start + count - 1)
                    : redis.AskAsync(server, "ZRANGE", key, start, start + count - 1, "WITHSCORES"));
                foreach (var element in RedisServers.Items(range).Chunk(type == "list" ? 1 : 2).TakeWhile(_ => !into.IsDone))
                {
                    into.Add($"{index++}", (byte[]?)element[0], key: element.ElementAtOrDefault(1)?.ToString());
                }

                return index > start && index < length ? $"{index}" : null;
            case "hash" or "set":
                var page = await redis.AskAsync(server, type == "hash" ? "HSCAN" : "SSCAN", key, from, "COUNT", count);
                foreach (var element in RedisServers.Items(page[1]).Chunk(type == "hash" ? 2 : 1))
                {
                    into.Add("", (byte[]?)element[^1], key: type == "hash" ? $"{element[0]}" : null);
                }

                return $"{page[0]}" is not "0" and var cursor ? cursor : null;
            case "stream":
                var entries = into.WantsNewest && from == "0"
                    ? Enumerable.Reverse(RedisServers.Items(await redis.AskAsync(server, "XREVRANGE", key, "+", "-", "COUNT", count)))
                    : RedisServers.Items(await redis.AskAsync(server, "XRANGE", key, from, "+", "COUNT", count + 1));
                foreach (var (i, entry) in entries.Index())
                {
                    if (into.IsDone || i == count)
                    {
                        return $"{entry[0]}";
                    }

                    var fields = RedisServers.Items(entry[1]).Chunk(2).DistinctBy(pair => $"{pair[0]}").ToDictionary(pair => $"{pair[0]}", pair => Inspection.Decode((byte[]?)pair[1]).Value);
                    into.Add($"{entry[0]}", JsonSerializer.SerializeToUtf8Bytes(fields, Unescaped), RedisStreams.TimeOf($"{entry[0]}"));
                }

                return null;
            default:
                return null;
        }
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
