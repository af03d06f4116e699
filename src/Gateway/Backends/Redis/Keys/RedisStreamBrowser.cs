using Quorate.Gateway.Backends.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Keys;

/// <summary>Reads the groups, consumers and pending entries of one stream on demand.</summary>
internal sealed class RedisStreamBrowser(RedisServers redis, RedisTopology topology) : IStreamBrowser
{
    private const int MaxGroups = 1000;

    /// <summary>Whether a text is a complete entry id, as Redis writes it.</summary>
    public static bool IsEntryId(string? id) => id?.Split('-') is [var time, var sequence]
        && ulong.TryParse(time, CultureInfo.InvariantCulture, out var first) && ulong.TryParse(sequence, CultureInfo.InvariantCulture, out var second)
        && id == $"{first}-{second}";

    /// <param name="entry">An item of XPENDING: the id, the consumer, the idle time and the number of deliveries.</param>
    public static SystemPendingEntry PendingOf(RedisResult entry, RedisServers redis) =>
        new($"{entry[0]}", NameOf(entry[1]), redis.Ago(entry[2]), (long)entry[3]);

    public async Task<SystemStreamView?> DescribeAsync(byte[] stream)
    {
        if (await ServerOfAsync(stream) is not { } server || await redis.AskAsync(server, "XINFO STREAM", stream) is not { IsNull: false } reply)
        {
            return null;
        }

        var (info, groups) = (reply.ToDictionary(), RedisServers.Items(await redis.AskAsync(server, "XINFO GROUPS", stream)));
        var length = (long)info["length"];
        return new(EscapedNames.Escape(stream), length, IdOf(info["first-entry"]), IdOf(info["last-entry"]), groups.Length,
        [
            .. groups.Take(MaxGroups).Select(each => each.ToDictionary()).Select(each => new SystemStreamGroup(
                NameOf(each["name"]), (long)each["consumers"], (long)each["pending"], $"{each["last-delivered-id"]}",
                each.GetValueOrDefault("lag") is { IsNull: false } lag ? Math.Min((long)lag, length) : null)),
        ]);

        static string? IdOf(RedisResult entry) => RedisServers.Items(entry).FirstOrDefault()?.ToString();
    }

    public async Task<Page<SystemConsumer>?> ListConsumersAsync(byte[] stream, byte[] group, PageQuery page)
    {
        var after = page.AfterName;
        if (await ServerOfAsync(stream) is not { } server || await redis.AskAsync(server, "XINFO CONSUMERS", stream, group) is not { IsNull: false } reply)
        {
            return null;
        }

        // Since Redis 7.2, 'inactive' counts from the last successful read, or is -1.
        var consumers = RedisServers.Items(reply).Select(each => each.ToDictionary())
            .Select(each => new SystemConsumer(
                NameOf(each["name"]), (long)each["pending"], redis.Ago(each["idle"]),
                each.GetValueOrDefault("inactive", each["idle"]) is var ms && (long)ms >= 0 ? redis.Ago(ms) : null))
            .Where(consumer => string.CompareOrdinal(consumer.Name, after) > 0).OrderBy(consumer => consumer.Name, StringComparer.Ordinal);
        return page.Cut([.. consumers.Take(page.Limit + 1)], (SystemConsumer each) => each, each => Cursor.Of(each.Name)) with { Total = reply.Length };
    }

    public async Task<Page<SystemPendingEntry>?> ListPendingAsync(byte[] stream, byte[] group, byte[]? consumer, PageQuery page)
    {
        // Redis 6.0 has no exclusive ranges, so the cursor is the first id of the next page.
        var from = page.AfterName is not { } id ? "-" : IsEntryId(id) ? id : throw Cursor.Invalid();
        object[] range = [stream, group, from, "+", page.Limit + 1];
        if (await ServerOfAsync(stream) is not { } server
            || await redis.AskAsync(server, "XPENDING", consumer is null ? range : [.. range, consumer]) is not { IsNull: false } reply)
        {
            return null;
        }

        var entries = Array.ConvertAll(RedisServers.Items(reply), entry => PendingOf(entry, redis));
        return new([.. entries.Take(page.Limit)], entries.Length > page.Limit ? Cursor.Of(entries[^1].Id) : null);
    }

    private static string NameOf(RedisResult name) => EscapedNames.Escape((byte[]?)name);

    private async Task<string?> ServerOfAsync(byte[] stream) =>
        (await topology.FindAsync(stream)).Where(each => each.Type == SystemKeyTypes.Stream).Select(each => each.Server.Address).FirstOrDefault();
}
