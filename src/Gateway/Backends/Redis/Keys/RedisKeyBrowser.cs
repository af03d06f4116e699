using Microsoft.Extensions.Caching.Memory;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Keys;

/// <summary>Reads the content of a key page by page. A cursor is the key's type and a byte offset, an index, a SCAN cursor or an entry id.</summary>
internal sealed class RedisKeyBrowser(RedisServers redis, RedisTopology topology, RedisKeyScan scan) : IKeyBrowser, IDisposable
{
    private const int MaxFields = 100;
    private const int MaxElementBytes = 64 << 20;

    private readonly MemoryCache _large = redis.Time.CreateCache(MaxElementBytes);

    public Task<SystemKeyPage> ListAsync(KeyListing listing) => scan.ListAsync(listing);

    public async Task<SystemKeyContent?> ReadAsync(byte[] key, byte[]? element, int limit, string? cursor)
    {
        if (await topology.FindAsync(key) is not [var (server, type), ..])
        {
            return null;
        }

        if (element is not null && type is not (SystemKeyTypes.Hash or SystemKeyTypes.List or SystemKeyTypes.Set or SystemKeyTypes.SortedSet))
        {
            throw new InvalidArgumentException("element", $"'element' does not apply to a {type}.");
        }

        var isOneValue = type == SystemKeyTypes.Text || element is not null;
        var position = cursor is null ? "0" : cursor.Split(' ') is [var of, var at] && of == type && IsPosition(at, isOneValue ? null : type) ? at
            : throw Cursor.Invalid();
        var offset = isOneValue ? long.Parse(position, CultureInfo.InvariantCulture) : 0;
        var cacheKey = element is null ? null : $"{Convert.ToBase64String(key)} {Convert.ToBase64String(element)}";
        if (cursor is not null && cacheKey is not null && _large.Get<LargeElement>(cacheKey) is { } known)
        {
            return known.PageAt(offset);
        }

        var plain = new RedisPlainReader(redis, server.Address, key, type);
        var keep = isOneValue ? KeyFormat.PageBytes : Inspection.ShownBytes;
        object[] arguments = element is null ? [type, position, limit, keep] : [type, position, limit, keep, element];
        var reply = await TryScriptAsync(server.Address, key, arguments) ?? await plain.ReadAsync(position, limit, keep, element);
        if (reply.Length == 1)
        {
            return $"{reply[0]}" == "none" ? null : throw new SystemFailure(new("Reading the key", "Its type has changed. Read it again."));
        }

        var rows = RedisServers.Items(reply[7]);
        var next = !isOneValue ? (string?)reply[6] : rows is [var only] ? PartOf(only[2], offset).Next?.ToString(CultureInfo.InvariantCulture) : null;
        var view = KeyFormat.KeyOf(key, type, (long?)reply[1], (long?)reply[3], redis.EndOf(reply[2]));
        var content = new SystemKeyContent(
            view with { Server = topology.Stores.Skip(1).Any() ? server.Address : null }, $"{reply[4]}", IsVersionPartial: reply[5].IsNull,
            Array.ConvertAll(rows, row => ElementOf(type, row, offset)), next is null ? null : Cursor.Of($"{type} {next}"));
        if (element is null || content.Elements is not [{ Value.Bytes: > RedisKeyScripts.MaxBytes and var size }])
        {
            return content;
        }

        if (size > MaxElementBytes)
        {
            throw new InvalidArgumentException(
                "element", $"'element' has more than {MaxElementBytes >> 20} MiB. Redis can only send it whole, which would block the server.");
        }

        var large = new LargeElement(content, await plain.ValueAsync(element) ?? []);
        _large.Clear();
        _large.Set(cacheKey!, large, new MemoryCacheEntryOptions { Size = size, AbsoluteExpirationRelativeToNow = LargeElement.MaxAge });
        return large.PageAt(offset);
    }

    public void Dispose() => _large.Dispose();

    /// <returns>Null if the Redis user may not run a script on the key, or the server has disabled scripts.</returns>
    private async Task<RedisResult?> TryScriptAsync(string server, byte[] key, object[] arguments)
    {
        try
        {
            return await redis.EvaluateAsync(server, RedisKeyScripts.Read, [key], arguments);
        }
        catch (SystemFailure failure) when (RedisServers.IsUnavailable(failure.Gap))
        {
            return null;
        }
    }

    /// <summary>Offsets and indexes stay far below the precision of Lua's numbers.</summary>
    private static bool IsPosition(string position, string? type) => type == SystemKeyTypes.Stream ? RedisStreamBrowser.IsEntryId(position)
        : ulong.TryParse(position, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && position == $"{number}"
            && (type is SystemKeyTypes.Hash or SystemKeyTypes.Set || number < 1L << 40);

    /// <param name="row">The name, the version, the value, and the fields of a stream entry.</param>
    private static SystemKeyElement ElementOf(string type, RedisResult row, long offset)
    {
        var fields = type == SystemKeyTypes.Stream ? RedisServers.Items(row[3]).Chunk(2).ToList() : null;
        var value = type is SystemKeyTypes.Set or SystemKeyTypes.Stream ? null : PartOf(row[2], offset).Value;
        return new(row[0].IsNull ? null : NameOf(row[0]), $"{row[1]}", value)
        {
            IsCut = (!row[0].IsNull && IsCut(row[0])) || fields?.Count > MaxFields || fields?.Exists(pair => IsCut(pair[0])) == true,
            Fields = fields?.Take(MaxFields).Select(pair => new SystemKeyField(NameOf(pair[0]), PartOf(pair[1], 0).Value)).ToList(),
        };
    }

    /// <param name="cut">The bytes that the script kept, and the size of the whole value.</param>
    private static (SystemKeyBytes Value, long? Next) PartOf(RedisResult cut, long offset) => KeyFormat.PartOf((byte[]?)cut[0], offset, (long)cut[1]);

    private static string NameOf(RedisResult cut) => EscapedNames.Escape((byte[]?)cut[0]);

    private static bool IsCut(RedisResult cut) => ((byte[]?)cut[0])?.Length < (long)cut[1];

    /// <summary>Redis cannot read a part of an element, so the gateway reads a large one once and serves its pages.</summary>
    private sealed record LargeElement(SystemKeyContent Content, byte[] Value)
    {
        public static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);

        public SystemKeyContent PageAt(long offset)
        {
            var rest = Value.AsSpan((int)Math.Min(offset, Value.Length));
            var (part, next) = KeyFormat.PartOf(rest[..Math.Min(rest.Length, KeyFormat.PageBytes)], offset, Value.Length);
            return Content with
            {
                Elements = [Content.Elements[0] with { Value = part }],
                NextCursor = next is null ? null : Cursor.Of($"{Content.Key.Type} {next}"),
            };
        }
    }
}
