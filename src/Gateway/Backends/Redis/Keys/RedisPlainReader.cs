using System.Text;
using Quorate.Gateway.Backends.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Keys;

/// <summary>
/// Reads a page of a key with plain commands, for a Redis user that may not run scripts on it. The result has the shape of
/// <see cref="RedisKeyScripts.Read"/>, but is not atomic and has no versions.
/// </summary>
internal sealed class RedisPlainReader(RedisServers redis, string server, byte[] key, string type)
{
    private const string NoVersion = "unknown";

    private static readonly RedisResult Nil = RedisResult.Create(RedisValue.Null);

    private static readonly Dictionary<string, string> Counters = new()
    {
        [SystemKeyTypes.Text] = "STRLEN",
        [SystemKeyTypes.Hash] = "HLEN",
        [SystemKeyTypes.List] = "LLEN",
        [SystemKeyTypes.Set] = "SCARD",
        [SystemKeyTypes.SortedSet] = "ZCARD",
        [SystemKeyTypes.Stream] = "XLEN",
    };

    /// <returns>The whole value of a hash field or list element, a score, or nothing for a member of a set. Null if it is absent.</returns>
    public async Task<byte[]?> ValueAsync(byte[] element) => type switch
    {
        SystemKeyTypes.Hash => (byte[]?)await AskAsync("HGET", element),
        SystemKeyTypes.SortedSet => (byte[]?)await AskAsync("ZSCORE", element),
        SystemKeyTypes.Set => (long?)await AskAsync("SISMEMBER", element) == 1 ? [] : null,
        _ => uint.TryParse(element, out var index) ? (byte[]?)await AskAsync("LINDEX", index) : null,
    };

    /// <param name="keep">The bytes to keep of each value.</param>
    public async Task<RedisResult> ReadAsync(string position, int limit, int keep, byte[]? element)
    {
        var length = Counters.TryGetValue(type, out var counter) ? await AskAsync(counter) : Nil;
        var page = length.IsNull ? new([], null) : await PageAsync(position, limit, keep, element, (long)length);
        return List(Of(type), length, await AskAsync("PTTL"), Nil, Of(NoVersion), Nil, Of(page.Next), List(page.Rows));
    }

    private static RedisResult Of(RedisValue value) => RedisResult.Create(value);

    private static RedisResult List(params RedisResult[] items) => RedisResult.Create(items);

    private static RedisResult Cut(byte[] value, int keep, long from = 0)
    {
        var rest = value.AsMemory((int)Math.Min(from, value.Length));
        return List(Of(rest[..Math.Min(keep, rest.Length)]), Of(value.Length));
    }

    private static RedisResult Row(byte[] name, RedisResult value, RedisResult[]? fields = null) =>
        List(Cut(name, Inspection.ShownBytes), Of(NoVersion), value, List(fields ?? []));

    private async Task<RowPage> PageAsync(string position, int limit, int keep, byte[]? element, long length)
    {
        var from = long.TryParse(position, out var number) ? number : 0;
        if (type == SystemKeyTypes.Text)
        {
            return new([List(Nil, Of(NoVersion), List(await AskAsync("GETRANGE", from, from + keep - 1), Of(length)))], null);
        }

        if (element is not null)
        {
            return new(await ValueOrSizeAsync(element, keep, from) is { } value ? [Row(element, value)] : [], null);
        }

        var page = await redis.Pager.ReadAsync(server, RedisRange.Of(type, key, position, limit));
        var rows = page.Rows.Select((row, index) => type switch
        {
            SystemKeyTypes.List => Row(Encoding.UTF8.GetBytes($"{from + index}"), Cut((byte[])row[0]!, keep)),
            SystemKeyTypes.Stream =>
                Row((byte[])row[0]!, Nil, Array.ConvertAll(RedisServers.Items(row[1]), word => Cut((byte[])word!, keep))),
            _ => Row((byte[])row[0]!, Cut((byte[])row[^1]!, keep)),
        });
        var isAtEnd = type is SystemKeyTypes.List or SystemKeyTypes.SortedSet && from + page.Rows.Count >= length;
        return new([.. rows], isAtEnd ? null : page.Next);
    }

    /// <summary>As in the script, a large hash field has only its size.</summary>
    private async Task<RedisResult?> ValueOrSizeAsync(byte[] element, int keep, long from)
    {
        var size = type == SystemKeyTypes.Hash ? (long?)await AskAsync("HSTRLEN", element) : null;
        if (size > RedisKeyScripts.MaxBytes)
        {
            return List(Of(""), Of(size));
        }

        return await ValueAsync(element) is { } value ? Cut(value, keep, from) : null;
    }

    private Task<RedisResult> AskAsync(string command, params object[] arguments) => redis.AskAsync(server, command, [key, .. arguments]);

    private sealed record RowPage(RedisResult[] Rows, string? Next);
}
