using System.Numerics;
using System.Text;
using System.Text.Json;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>
/// Converts JSON scalars to Protobuf's scalars and enums, and to the messages that JSON writes as strings.
/// </summary>
internal static class ProtoScalars
{
    /// <summary>The range of a duration, in seconds: about 10,000 years.</summary>
    public const long MaxDuration = 315_576_000_000;

    public static ProtoValue Of(string scalar, JsonElement value)
    {
        var wire = ProtoValue.WireTypeOf(scalar)!.Value;
        return scalar switch
        {
            "string" => new(wire, 0, JsonScalars.Utf8(value)),
            "bytes" => new(wire, 0, JsonScalars.Bytes(value)),
            "bool" => new(wire, JsonScalars.Boolean(value) ? 1u : 0u),
            "int32" or "sfixed32" => new(wire, (ulong)JsonScalars.Integer<int>(value)),
            "int64" or "sfixed64" => new(wire, (ulong)JsonScalars.Integer<long>(value)),
            "uint32" or "fixed32" => new(wire, JsonScalars.Integer<uint>(value)),
            "uint64" or "fixed64" => new(wire, JsonScalars.Integer<ulong>(value)),
            "sint32" => new(wire, WireWriter.ZigzagOf(JsonScalars.Integer<int>(value))),
            "sint64" => new(wire, WireWriter.ZigzagOf(JsonScalars.Integer<long>(value))),
            "float" => new(wire, BitConverter.SingleToUInt32Bits(JsonScalars.Floating<float>(value))),
            _ => new(wire, BitConverter.DoubleToUInt64Bits(JsonScalars.Floating<double>(value))),
        };
    }

    /// <summary>The key of a map is always a string in JSON.</summary>
    public static ProtoValue KeyOf(string scalar, string name)
    {
        if (scalar == "bool" && name is "true" or "false")
        {
            return new(WireType.Varint, name == "true" ? 1u : 0u);
        }

        return Of(scalar, JsonSerializer.SerializeToElement(name));
    }

    /// <summary>A number stands for a symbol of a later version of the schema.</summary>
    public static ProtoValue SymbolOf(ProtoType type, JsonElement value)
    {
        if (value.ValueKind == JsonValueKind.Number)
        {
            return Of("int32", value);
        }

        if (value.ValueKind == JsonValueKind.Null && type.Name == ProtoTypes.Google + "NullValue")
        {
            return new(WireType.Varint);
        }

        if (value.ValueKind == JsonValueKind.String && type.Numbers.TryGetValue(value.GetString()!, out var number))
        {
            return new(WireType.Varint, (ulong)number);
        }

        throw JsonScalars.Expected($"one of {SchemaCache.Shorten(string.Join(", ", type.Numbers.Keys))}");
    }

    /// <returns>Null if the message has no such form, or if the value is an object with its fields.</returns>
    public static byte[]? MessageOf(ProtoType type, JsonElement value) => type.Name switch
    {
        _ when value.ValueKind == JsonValueKind.Object => null,
        ProtoTypes.Google + "Timestamp" => TimestampOf(value),
        ProtoTypes.Google + "Duration" => DurationOf(value),
        ProtoTypes.Google + "FieldMask" => FieldMaskOf(value),
        "confluent.type.Decimal" => DecimalOf(value),
        _ => null,
    };

    private static byte[] TimestampOf(JsonElement value)
    {
        const string What = "a time with a zone, such as \"2026-05-01T12:30:00Z\"";
        var instant = JsonScalars.Instant(JsonScalars.Text(value, What), hasZone: true)
            ?? throw JsonScalars.Expected(What);

        // Nanoseconds count forward, also before 1970.
        var nanos = ((instant % JsonScalars.NanosPerSecond) + JsonScalars.NanosPerSecond) % JsonScalars.NanosPerSecond;
        return SecondsAndNanos((long)((instant - nanos) / JsonScalars.NanosPerSecond), (long)nanos);
    }

    private static byte[] DurationOf(JsonElement value)
    {
        const string What = "a duration in seconds with at most nine decimals, such as \"1.5s\"";
        var text = JsonScalars.Text(value, What);
        var total = text.EndsWith('s') ? ExactNumber.Parse(text[..^1])?.Scaled(9) : null;
        var (seconds, nanos) = BigInteger.DivRem(total ?? throw JsonScalars.Expected(What), JsonScalars.NanosPerSecond);
        if (BigInteger.Abs(seconds) > MaxDuration)
        {
            throw JsonScalars.Expected($"a duration of at most {MaxDuration} seconds");
        }

        return SecondsAndNanos((long)seconds, (long)nanos);
    }

    private static byte[] SecondsAndNanos(long seconds, long nanos)
    {
        var data = new WireWriter();
        WriteUnlessZero(data, 1, seconds);
        WriteUnlessZero(data, 2, nanos);
        return data.ToArray();
    }

    private static byte[] FieldMaskOf(JsonElement value)
    {
        var data = new WireWriter();
        foreach (var path in JsonScalars.Text(value).Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            // Protobuf's JSON has paths in lower camel case, and the wire format has the names of the fields.
            var letters = path.Select(
                each => char.IsAsciiLetterUpper(each) ? $"_{char.ToLowerInvariant(each)}" : $"{each}");
            new ProtoValue(WireType.Delimited, 0, Encoding.UTF8.GetBytes(string.Concat(letters))).WriteTo(data, 1);
        }

        return data.ToArray();
    }

    /// <summary>
    /// The scale is the number of digits that were written after the point, as for Java's <c>BigDecimal</c>.
    /// </summary>
    private static byte[] DecimalOf(JsonElement value)
    {
        var number = JsonScalars.Number(value) ?? throw JsonScalars.Expected("a decimal, such as \"12.50\"");
        var text = value.ToString();
        var isPlain = text.Contains('.') && !text.AsSpan().ContainsAny('e', 'E');
        var scale = isPlain ? text.Length - text.IndexOf('.') - 1 : Math.Max(-number.Exponent, 0);
        var unscaled = number.Scaled(scale) ?? throw JsonScalars.Expected("a shorter decimal");
        var data = new WireWriter();
        new ProtoValue(WireType.Delimited, 0, unscaled.ToByteArray(isBigEndian: true)).WriteTo(data, 1);
        WriteUnlessZero(data, 2, new ExactNumber(unscaled, 0).Precision);
        WriteUnlessZero(data, 3, scale);
        return data.ToArray();
    }

    private static void WriteUnlessZero(WireWriter data, int field, long number)
    {
        if (number != 0)
        {
            new ProtoValue(WireType.Varint, (ulong)number).WriteTo(data, field);
        }
    }
}
