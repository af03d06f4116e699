using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>The lists and streams that the option <c>queues</c> selects. A sorted set is a queue only if that option selects it explicitly.</summary>
internal sealed class RedisQueues(ConnectionString address, RedisServers redis, RedisStreams streams)
{
    private const int MaxEmptyQueues = 2000;

    private readonly KeyPatterns? _patterns = address["queues"] is null ? null : new(address.List("queues"));

    public KnownKeys Known { get; } = new(address.List("queues"), MaxEmptyQueues);

    public IEnumerable<KeySearch> Searches => _patterns?.Merge() switch
    {
        null => [new(null, "list"), new(null, "stream")],
        [] => [],
        var globs => ((string[])["list", "stream", "zset"]).Select(type => new KeySearch(globs is [var only] ? only : null, type)),
    };

    public bool Accepts(string key, string type) =>
        _patterns is null ? type is "list" or "stream" : type is "list" or "stream" or "zset" && _patterns.Matches(key);

    /// <summary>Whether a key that does not exist is an empty list, rather than a typing error.</summary>
    public bool IsKnownList(string key) =>
        Known.All is var all && (all.Find(each => each.Name == key) is { } seen ? seen.Type == "list" : IsWholeName(key, all));

    public async Task<List<KeyObservation>> RowsAsync(RedisNode server, string type, List<string> found, Reading reading)
    {
        var keys = found.FindAll(key => Accepts(key, type));
        return keys is [] ? []
            : type == "stream" ? await streams.ReadAsync(server, keys, reading)
            : [.. keys.Zip(await redis.EachAsync(server, type == "list" ? "LLEN" : "ZCARD", keys), (key, length) => Observe(key, (long?)length))];

        KeyObservation Observe(string key, long? length) => KeyObservation.Of(new QueueObservation(RowOf(key, type, length)));
    }

    /// <summary>The queues without a key. Redis keeps an empty stream, so a stream without a key was deleted and has no row.</summary>
    /// <param name="empty">The keys that this poll found not to exist.</param>
    public IEnumerable<SystemQueue> EmptyRows(HashSet<string> empty, DateTimeOffset now)
    {
        var all = Known.All;
        var seen = Known.Absent.Where(key => key.Type != "stream")
            .Select(key => empty.Contains(key.Name) ? EmptyRow(key.Name, key.Type) : Reading.AsUnknown(RowOf(key.Name, key.Type, null)));
        return seen.Concat(Known.Named.Where(key => empty.Contains(key) && IsWholeName(key, all)).Select(key => EmptyRow(key, "list")));

        SystemQueue EmptyRow(string key, string type) => RowOf(key, type, 0) with { ReadAt = now };
    }

    private static SystemQueue RowOf(string key, string type, long? depth) => new(key, type, SystemStates.Ok, depth, null);

    /// <summary>An entry that was never seen as a key is a name, unless it ends with a separator or is the prefix of a known queue.</summary>
    private bool IsWholeName(string key, List<RememberedKey> all) => Known.Named.Contains(key) && (char.IsLetterOrDigit(key[^1]) || key[^1] == '}')
        && !all.Exists(other => other.Name.StartsWith(key, StringComparison.Ordinal));
}
