using System.Text;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs;

/// <summary>The reply to an HMGET, by field name.</summary>
internal sealed class JobFields(string[] names, RedisResult reply)
{
    private readonly RedisResult[] _values = RedisServers.Items(reply);

    /// <summary>Whether the key exists and is not a hash.</summary>
    public bool IsWrongType => _values is [];

    /// <summary>The beginning and the size of each field that was too large to request.</summary>
    public IReadOnlyDictionary<string, CutValue>? Cuts { get; init; }

    public bool IsEmpty => Array.TrueForAll(_values, value => value.IsNull);

    public string? this[string name] => Bytes(name) is { Length: > 0 } value ? Encoding.UTF8.GetString(value) : null;

    public static object[] Command(string key, string[] names) => ["HMGET", key, .. names];

    /// <summary>The same without the fields that were cut. Their places remain in the reply.</summary>
    public static object[] Command(string key, string[] names, JobEntry entry) =>
        Command(key, Array.ConvertAll(names, name => entry.Cuts?.ContainsKey(name) == true ? "" : name));

    /// <summary>Reads the reply to an HGETALL.</summary>
    public static JobFields OfAll(RedisResult reply)
    {
        var pairs = RedisServers.Items(reply).Chunk(2).ToList();
        RedisResult[] none = reply.IsNull ? [] : [RedisResult.Create(RedisValue.Null)];
        return new([.. pairs.Select(pair => $"{pair[0]}")], RedisResult.Create([.. pairs.Select(pair => pair[1]), .. none]));
    }

    /// <summary>The fields that have a value, as JSON strings.</summary>
    public Dictionary<string, JsonElement> Select(Func<string, bool> isWanted) =>
        names.Where(name => isWanted(name) && this[name] is not null)
        .Distinct().ToDictionary(name => name, name => ApiJson.ElementOf(this[name]));

    public long? CutBytes(string name) => Cuts?.GetValueOrDefault(name)?.Bytes;

    public byte[]? Bytes(string name) => Cuts?.GetValueOrDefault(name)?.Head ?? Stored(name);

    public double? Number(string name) => JobData.NumberOf(this[name]);

    public DateTimeOffset? Time(string name) => JobData.TimeOf(this[name]);

    private byte[]? Stored(string name) =>
        Array.IndexOf(names, name) is >= 0 and var at && at < _values.Length ? (byte[]?)_values[at] : null;
}
