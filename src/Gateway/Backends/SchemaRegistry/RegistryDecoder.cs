using System.Buffers.Binary;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>Decodes keys and values in the framings of Confluent's serializers: with the schema id before the data, or in a header.</summary>
internal sealed class RegistryDecoder(SchemaCache schemas) : IRecordDecoder
{
    public const string KeyHeader = "__key_schema_id";
    public const string ValueHeader = "__value_schema_id";
    private const int MaxDataBytes = 8 << 20;

    /// <summary>Field names and default values make JSON larger than the data, but only hostile data grows without a limit.</summary>
    private const int MaxGrowth = 64;
    private const int MinCost = 32 << 10;
    public const int MaxBatchCost = 32 << 20;

    public async Task<Func<RawRecord, DecodedRecord>> PrepareAsync(string topic, IEnumerable<RawRecord> records)
    {
        var valueSubject = $"{topic}-value";
        var keySubject = $"{topic}-key";

        // Binary data can look like schema ids. Such ids rarely repeat and are mostly in keys, so frequent ids and values come first.
        var ids = records.Select(ValueOf).Concat(records.Select(KeyOf)).Select(frame => frame?.Id).OfType<SchemaId>();
        await schemas.FetchAsync([.. ids.CountBy(id => id).OrderByDescending(each => each.Value).Select(each => each.Key)]);
        var spent = 0;
        return record =>
        {
            var before = spent;
            var value = Decode(ValueOf(record), ref spent);
            return new(Decode(KeyOf(record), ref spent), value, spent - before);
        };

        Framed? ValueOf(RawRecord record) => FrameOf(record.Value, HeaderOf(record, ValueHeader), valueSubject, mayBePlain: false);

        Framed? KeyOf(RawRecord record) =>
            FrameOf(record.Key, HeaderOf(record, KeyHeader), keySubject, mayBePlain: record.Key?.Length == sizeof(long));
    }

    /// <summary>The limit of the work for one key or value of this many bytes.</summary>
    public static int BudgetFor(int size) => (int)Math.Min(MinCost + ((long)MaxGrowth * size), BoundedJson.MaxCost);

    /// <summary>Whether an exception of a decoder means that the data does not fit the schema.</summary>
    public static bool IsOfData(Exception error) =>
        error is InvalidDataException or JsonException or InvalidOperationException or ArgumentException;

    /// <returns>Null if the names of the branches make the value too deep or too large.</returns>
    private static JsonElement? DecodeExactly(
        Action<ReadOnlyMemory<byte>, BoundedJson> write, ReadOnlyMemory<byte> data, ref int spent)
    {
        using var json = new BoundedJson(BudgetFor(data.Length)) { IsExact = true };
        try
        {
            write(data, json);
            return json.ToElement();
        }
        catch (InvalidDataException)
        {
            return null;
        }
        finally
        {
            spent += json.Cost;
        }
    }

    /// <returns>Null if the data refers to no schema. A registry's ids begin at 1, so a small big-endian integer is not mistaken for one.</returns>
    public static Framed? FrameOf(byte[]? data, byte[]? header, string subject, bool mayBePlain) => (data, header) switch
    {
        (null, _) => null,
        (_, [1, ..] and { Length: >= 17 } id) =>
            new(new(new Guid(id.AsSpan(1, 16), bigEndian: true).ToString(), Subject: null), new(id.AsMemory(17)), data),
        (_, { } id) => new(NumberIn(id, subject), new(id.AsMemory(Math.Min(id.Length, 5))), data),
        _ => NumberIn(data, subject) is { } id ? new(id with { MayBePlain = mayBePlain }, new(data.AsMemory(5)), null) : null,
    };

    public static byte[]? HeaderOf(RawRecord record, string name) => Array.FindLast(record.Headers, each => each.Key == name).Value;

    private static SchemaId? NumberIn(byte[] bytes, string subject) =>
        bytes is [0, _, _, _, _, ..] && BinaryPrimitives.ReadInt32BigEndian(bytes.AsSpan(1)) is > 0 and var id ? new($"{id}", subject) : null;

    /// <param name="spent">The cost of the batch so far.</param>
    private DecodedData? Decode(Framed? frame, ref int spent)
    {
        if (frame?.Id is null)
        {
            return frame is null ? null : new(null, "The header with the schema id is not valid.", null, null, null);
        }

        var lookup = schemas.Find(frame.Id);
        var result = new DecodedData(null, lookup.Error, lookup.Type, frame.Id.Value, null);
        var size = frame.Data?.Length ?? frame.Framing.Left;
        if (lookup.Schema is null || size > MaxDataBytes || spent > MaxBatchCost)
        {
            var limit = size > MaxDataBytes ? $"The data exceeds {MaxDataBytes >> 20} MiB"
                : $"The decoded records of its batch exceed {MaxBatchCost >> 20} MiB";
            return result with { Error = lookup.Error ?? $"{limit}, so it was not decoded." };
        }

        using var json = new BoundedJson(BudgetFor(size));
        try
        {
            var (name, write) = lookup.Schema.Select(frame.Framing);
            result = result with { MessageName = name is null ? null : SchemaCache.Shorten(name) };
            var data = frame.Data ?? frame.Framing.Take(frame.Framing.Left);
            write(data, json);
            result = result with { Json = json.ToElement(), Decimals = json.Decimals };
            return json.NeedsExact ? result with { ExactJson = DecodeExactly(write, data, ref spent) } : result;
        }
        catch (Exception error) when (IsOfData(error))
        {
            return result with { Error = SchemaCache.Shorten($"The data cannot be decoded with schema {frame.Id.Value}. {error.Message}") };
        }
        finally
        {
            spent += json.Cost;
        }
    }

    /// <param name="Id">Null if the header is not valid.</param>
    /// <param name="Framing">The bytes after the id.</param>
    /// <param name="Data">Null if the data follows the framing.</param>
    public sealed record Framed(SchemaId? Id, WireReader Framing, byte[]? Data);
}
