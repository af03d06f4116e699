using System.Buffers.Binary;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>Converts Avro's binary encoding to JSON. A union is written as its value, so that the path of a field does not depend on the branch.</summary>
internal sealed class AvroDecoder(WireReader data, BoundedJson json)
{
    private const long SecondsPerDay = 86_400;

    public void Run(AvroType type)
    {
        Write(type);
        if (data.Left > 0)
        {
            throw new InvalidDataException($"{data.Left} bytes follow the end of the data.");
        }
    }

    /// <summary>Writes a top-level <c>bytes</c>, which Confluent's serializers send without its length.</summary>
    public void RunUnframed(AvroType type)
    {
        var bytes = data.Take(data.Left);
        if (Logical(type, bytes) is not { } amount)
        {
            json.Write(bytes);
            return;
        }

        // Other encoders write the length. A valid decimal is short, so its length has at most two bytes.
        var framed = new WireReader(bytes);
        if (bytes.Span is [< 0x80, _, ..] or [_, < 0x80, _, ..] && framed.Zigzag() == framed.Left)
        {
            var other = Logical(type, framed.Take(framed.Left));
            throw new InvalidDataException($"The decimal is {amount} if the producer omitted its length, and {other} if it wrote it.");
        }

        json.Write(amount);
    }

    /// <returns>Null for an unknown logical type or a value outside its range. The underlying type then applies.</returns>
    private string? Logical(AvroType type, object? value) => (type.Logical, value) switch
    {
        ("decimal", ReadOnlyMemory<byte> bytes) => json.DecimalOf(bytes.Span, type.Scale),
        ("uuid", ReadOnlyMemory<byte> { Length: 16 } bytes) => new Guid(bytes.Span, bigEndian: true).ToString(),
        ("duration", ReadOnlyMemory<byte> { Length: 12 } bytes) => DurationOf(bytes.Span),
        ("date", long days and >= int.MinValue and <= int.MaxValue) => BoundedJson.TimeOf(days * SecondsPerDay, 0)?[..10],
        ("time-millis", long time and >= 0 and < SecondsPerDay * 1000) => TimeOf(time, 1000)?[11..],
        ("time-micros", long time and >= 0 and < SecondsPerDay * 1_000_000) => TimeOf(time, 1_000_000)?[11..],
        ("timestamp-millis", long time) => TimeOf(time, 1000, "Z"),
        ("timestamp-micros", long time) => TimeOf(time, 1_000_000, "Z"),
        ("timestamp-nanos", long time) => TimeOf(time, 1_000_000_000, "Z"),
        ("local-timestamp-millis", long time) => TimeOf(time, 1000),
        ("local-timestamp-micros", long time) => TimeOf(time, 1_000_000),
        ("local-timestamp-nanos", long time) => TimeOf(time, 1_000_000_000),
        _ => null,
    };

    private static string? TimeOf(long time, long perSecond, string zone = "")
    {
        var (seconds, rest) = Math.DivRem(time, perSecond);
        (seconds, rest) = rest < 0 ? (seconds - 1, rest + perSecond) : (seconds, rest);
        return BoundedJson.TimeOf(seconds, rest * (1_000_000_000 / perSecond)) is { } text ? text + zone : null;
    }

    /// <summary>Months, days and milliseconds in ISO 8601.</summary>
    private static string DurationOf(ReadOnlySpan<byte> bytes)
    {
        var (months, days) = (BinaryPrimitives.ReadUInt32LittleEndian(bytes), BinaryPrimitives.ReadUInt32LittleEndian(bytes[4..]));
        var (seconds, millis) = Math.DivRem(BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]), 1000L);
        return $"P{months}M{days}DT{seconds}{BoundedJson.FractionOf(millis * 1_000_000)}S";
    }

    /// <param name="union">The union of which the type is a branch.</param>
    private void Write(AvroType type, AvroType? union = null)
    {
        json.Step();
        type = type.Target ?? type;
        switch (type.Kind)
        {
            case "union":
                WriteBranch(type, Choose(type.Parts, "union branch"));
                break;
            case "record" or "error":
                json.Writer.WriteStartObject();
                foreach (var (name, field) in type.Names.Zip(type.Parts))
                {
                    json.Writer.WritePropertyName(name);
                    json.Field = name;
                    Write(field);
                }

                json.Writer.WriteEndObject();
                break;
            case "array":
                json.Writer.WriteStartArray();
                WriteBlocks(type.Parts[0], hasKeys: false);
                json.Writer.WriteEndArray();
                break;
            case "map":
                json.Writer.WriteStartObject();
                WriteBlocks(type.Parts[0], hasKeys: true, union);
                json.Writer.WriteEndObject();
                break;
            default:
                var value = ReadPrimitive(type);
                var text = Logical(type, value);
                if (text is null && AvroLogicalTypes.NanosPerUnit(type.Logical) is not null)
                {
                    json.NoteInvalidTime(type.Logical!);
                }

                json.Write(text ?? value);
                break;
        }
    }

    private void WriteBranch(AvroType union, AvroType branch)
    {
        // To produce, a null at the top would mean a tombstone.
        var isTopNull = branch.Kind == "null" && json.Writer.CurrentDepth == 0;
        var needsName = isTopNull || AvroUnions.NeedsName(union, branch, json);
        json.NeedsExact |= needsName;

        // Whether a map's key looks like the name of a branch is not known yet.
        if (!json.IsExact || !(needsName || branch.Kind == "map"))
        {
            Write(branch, union);
            return;
        }

        json.Writer.WriteStartObject();
        json.Writer.WritePropertyName(AvroUnions.Mark + AvroUnions.NameOf(branch));
        Write(branch);
        json.Writer.WriteEndObject();
    }

    private void WriteBlocks(AvroType item, bool hasKeys, AvroType? union = null)
    {
        while (data.Zigzag() is not 0 and var count)
        {
            // A negative count is followed by the size of the block.
            _ = count < 0 ? data.Zigzag() : 0;
            for (; count != 0; count -= Math.Sign(count))
            {
                if (hasKeys)
                {
                    var key = WireReader.TextOf(data.Take(data.Zigzag()));
                    json.Writer.WritePropertyName(key);

                    // Only the first key can be the only one.
                    json.NeedsExact |= union is not null && AvroUnions.NamesBranch(union, key);
                    union = null;
                }

                Write(item);
            }
        }
    }

    private object? ReadPrimitive(AvroType type) => type.Kind switch
    {
        "boolean" => Choose([false, true], "boolean", data.Take(1).Span[0]),
        "int" => data.Zigzag() is >= int.MinValue and <= int.MaxValue and var number ? number : throw new InvalidDataException("An int exceeds 32 bits."),
        "long" => data.Zigzag(),
        "float" => BinaryPrimitives.ReadSingleLittleEndian(data.Take(4).Span),
        "double" => BinaryPrimitives.ReadDoubleLittleEndian(data.Take(8).Span),
        "bytes" => data.Take(data.Zigzag()),
        "fixed" => data.Take(type.Size),
        "string" => WireReader.TextOf(data.Take(data.Zigzag())),
        "enum" => Choose(type.Names, "enum symbol"),
        _ => null,
    };

    private T Choose<T>(T[] choices, string what, long? index = null) => (index ??= data.Zigzag()) >= 0 && index < choices.Length
        ? choices[index.Value]
        : throw new InvalidDataException($"The schema has no {what} {index}.");
}
