using System.Text;
using Quorate.Gateway.Backends.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Data;

/// <summary>Converts between a record and the fields of a stream entry: <c>value</c>, <c>key</c>, and one field for each header.</summary>
internal static class StreamEntries
{
    /// <summary>A script cannot pass more than about 8,000 arguments to a command.</summary>
    private const int MaxHeaders = 1000;

    private const string Key = "key";
    private const string Value = "value";

    /// <summary>Replaces the field <c>value</c>, because Redis has no null.</summary>
    private const string Tombstone = "quorate:tombstone";

    /// <param name="at">The record's place in the request.</param>
    /// <exception cref="InvalidArgumentException">An entry cannot hold the record's headers.</exception>
    public static void RequireStorable(RawRecord record, string at)
    {
        var fault = record.Headers.Length > MaxHeaders ? $"can have at most {MaxHeaders} items"
            : Array.Exists(record.Headers, header => header.Key is Key or Value or Tombstone) ? $"must not be named {Key}, {Value} or {Tombstone}"
            : Array.Exists(record.Headers, header => header.Value is null) ? "must not have null values"
            : null;
        if (fault is not null)
        {
            throw new InvalidArgumentException($"{at}.headers", $"In a Redis stream, '{at}.headers' {fault}.");
        }
    }

    /// <returns>Names and values in turn.</returns>
    public static RedisValue[] FieldsOf(RawRecord record) =>
    [
        .. record.Key is null ? [] : (RedisValue[])[Key, record.Key],
        .. record.Value is null ? [Tombstone, 1] : (RedisValue[])[Value, record.Value],
        .. record.Headers.SelectMany(header => (RedisValue[])[header.Key, header.Value]),
    ];

    /// <summary>The value of an entry without the field <c>value</c> is a JSON object of its fields. Binary and repeated fields become headers.</summary>
    /// <param name="entry">The id and the fields.</param>
    public static RawRecord RecordOf(RedisResult entry)
    {
        var id = $"{entry[0]}";
        var fields = RedisServers.Items(entry[1]).Chunk(2)
            .Select(pair => KeyValuePair.Create(Encoding.UTF8.GetString((byte[])pair[0]!), (byte[]?)pair[1])).ToList();
        byte[]? key = null, value;
        if (fields.Exists(field => field.Key is Value or Tombstone))
        {
            (key, value) = (Take(Key), Take(Value));
            _ = value ?? Take(Tombstone);
        }
        else
        {
            var counts = fields.CountBy(field => field.Key).ToDictionary();
            var isMember = fields.ToLookup(field => counts[field.Key] == 1 && RecordFormat.IsText(field.Value));
            value = JsonSerializer.SerializeToUtf8Bytes(isMember[true].ToDictionary(field => field.Key, field => Encoding.UTF8.GetString(field.Value!)));
            fields = [.. isMember[false]];
        }

        return new(0, key, value, [.. fields], EntryIds.OffsetOf(id) ?? -1, RedisStreams.TimeOf(id)) { Id = id };

        byte[]? Take(string name)
        {
            var index = fields.FindIndex(field => field.Key == name);
            var found = index < 0 ? null : fields[index].Value;
            fields.RemoveRange(Math.Max(index, 0), index < 0 ? 0 : 1);
            return found;
        }
    }
}
