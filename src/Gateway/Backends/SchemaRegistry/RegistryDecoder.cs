using System.Buffers.Binary;
using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.SchemaRegistry;

/// <summary>Decodes keys and values in the framings of Confluent's serializers: with the schema id before the data, or in a header.</summary>
internal sealed class RegistryDecoder(SchemaCache schemas) : IRecordDecoder
{
    private const string KeyHeader = "__key_schema_id";
    private const string ValueHeader = "__value_schema_id";
    private const int MaxDataBytes = 8 << 20;

    /// <summary>Field names and default values make JSON larger than the data, but only hostile data grows without a limit.</summary>
    private const int MaxGrowth = 64;
    private const int MinCost = 32 << 10;
    private const int MaxCost = 16 << 20;
    private const int MaxBatchCost = 32 << 20;

    public async Task<Func<RawRecord, DecodedRecord>> PrepareAsync(IEnumerable<RawRecord> records)
    {
        // Values come first, because binary keys can look like schema ids.
        var frames = records.Select(record => FrameOf(record, record.Value, ValueHeader))
            .Concat(records.Select(record => FrameOf(record, record.Key, KeyHeader)));
        await schemas.FetchAsync([.. frames.Select(frame => frame?.Id).OfType<string>().Distinct()]);
        var spent = 0;
        return record =>
        {
            var before = spent;
            var value = Decode(FrameOf(record, record.Value, ValueHeader), ref spent);
            return new(Decode(FrameOf(record, record.Key, KeyHeader), ref spent), value, spent - before);
        };
    }

    /// <returns>Null if the data refers to no schema. A registry's ids begin at 1, so a small big-endian integer is not mistaken for one.</returns>
    private static Framed? FrameOf(RawRecord record, byte[]? data, string header) => (data, HeaderOf(record, header)) switch
    {
        (null, _) => null,
        (_, [1, ..] and { Length: >= 17 } id) => new(new Guid(id.AsSpan(1, 16), bigEndian: true).ToString(), new(id.AsMemory(17)), data),
        (_, { } id) => new(NumberIn(id), new(id.AsMemory(Math.Min(id.Length, 5))), data),
        _ => NumberIn(data) is { } id ? new(id, new(data.AsMemory(5)), null) : null,
    };

    private static byte[]? HeaderOf(RawRecord record, string name) => Array.FindLast(record.Headers, each => each.Key == name).Value;

    private static string? NumberIn(byte[] bytes) =>
        bytes is [0, _, _, _, _, ..] && BinaryPrimitives.ReadInt32BigEndian(bytes.AsSpan(1)) is > 0 and var id ? $"{id}" : null;

    /// <param name="spent">The cost of the batch so far.</param>
    private DecodedData? Decode(Framed? frame, ref int spent)
    {
        if (frame?.Id is null)
        {
            return frame is null ? null : new(null, "The header with the schema id is not valid.", null, null, null);
        }

        var lookup = schemas.Find(frame.Id);
        var result = new DecodedData(null, lookup.Error, lookup.Type, frame.Id, null);
        var size = frame.Data?.Length ?? frame.Framing.Left;
        if (lookup.Schema is null || size > MaxDataBytes || spent > MaxBatchCost)
        {
            var limit = size > MaxDataBytes ? $"The data exceeds {MaxDataBytes >> 20} MiB"
                : $"The decoded records of its batch exceed {MaxBatchCost >> 20} MiB";
            return result with { Error = lookup.Error ?? $"{limit}, so it was not decoded." };
        }

        using var json = new BoundedJson(Math.Min(MinCost + (MaxGrowth * size), MaxCost));
        try
        {
            var (name, write) = lookup.Schema.Select(frame.Framing);
            result = result with { MessageName = name is null ? null : SchemaCache.Shorten(name) };
            write(frame.Data ?? frame.Framing.Take(frame.Framing.Left), json);
            return result with { Json = json.ToElement() };
        }
        catch (Exception error) when (error is InvalidDataException or JsonException or InvalidOperationException or ArgumentException)
        {
            return result with { Error = SchemaCache.Shorten($"The data cannot be decoded with schema {frame.Id}. {error.Message}") };
        }
        finally
        {
            spent += json.Cost;
        }
    }

    /// <param name="Id">Null if the header is not valid.</param>
    /// <param name="Framing">The bytes after the id.</param>
    /// <param name="Data">Null if the data follows the framing.</param>
    private sealed record Framed(string? Id, WireReader Framing, byte[]? Data);
}
