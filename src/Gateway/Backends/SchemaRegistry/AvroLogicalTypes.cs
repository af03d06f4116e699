using System.Numerics;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>Converts the JSON forms of Avro's logical types to their underlying values.</summary>
internal static partial class AvroLogicalTypes
{
    private const long NanosPerDay = 86_400 * JsonScalars.NanosPerSecond;
    private const int MaxDecimalBytes = 1024;

    /// <summary>A date or time is ISO 8601 text, or the underlying number.</summary>
    public static long IntegerOf(AvroType type, JsonElement value)
    {
        var number = JsonScalars.Number(value);
        if (number is null && NanosPerUnit(type.Logical) is { } unit)
        {
            var nanos = NanosOf(type.Logical!, value);
            if (nanos % unit != 0)
            {
                throw new InvalidDataException($"has more fractional digits than {type.Logical} stores");
            }

            number = new ExactNumber((BigInteger)(nanos / unit), 0);
        }

        return type.Kind == "int" ? JsonScalars.Integer<int>(number) : JsonScalars.Integer<long>(number);
    }

    public static byte[] StringOf(AvroType type, JsonElement value)
    {
        if (type.Logical == "uuid")
        {
            _ = UuidOf(value);
        }

        return JsonScalars.Utf8(value);
    }

    public static byte[] BytesOf(AvroType type, JsonElement value) => type switch
    {
        { Logical: "decimal" } => DecimalOf(type, value),
        { Logical: "uuid", Size: 16 } => UuidOf(value).ToByteArray(bigEndian: true),
        { Logical: "duration", Size: 12 } => DurationOf(value),
        _ => JsonScalars.Bytes(value),
    };

    public static long? NanosPerUnit(string? logical) => logical switch
    {
        "date" => NanosPerDay,
        "time-millis" or "timestamp-millis" or "local-timestamp-millis" => 1_000_000,
        "time-micros" or "timestamp-micros" or "local-timestamp-micros" => 1000,
        "timestamp-nanos" or "local-timestamp-nanos" => 1,
        _ => null,
    };

    private static Int128 NanosOf(string logical, JsonElement value)
    {
        var text = value.ValueKind == JsonValueKind.String ? value.GetString()! : "";
        return logical.Split('-')[0] switch
        {
            "date" => JsonScalars.Instant($"{text}T00:00:00", hasZone: false) ?? throw Expected("a date", "2026-05-01"),
            "time" => JsonScalars.Instant($"1970-01-01T{text}", hasZone: false) ?? throw Expected("a time", "12:30:00"),
            "local" => JsonScalars.Instant(text, hasZone: false)
                ?? throw Expected("a time without a zone", "2026-05-01T12:30:00"),
            _ => JsonScalars.Instant(text, hasZone: true)
                ?? throw Expected("a time with a zone", "2026-05-01T12:30:00Z"),
        };
    }

    private static InvalidDataException Expected(string what, string example) =>
        JsonScalars.Expected($"{what}, such as \"{example}\"");

    private static Guid UuidOf(JsonElement value) =>
        JsonScalars.Text(value) is { Length: 36 } text && Guid.TryParseExact(text, "D", out var uuid)
            ? uuid
            : throw Expected("a UUID", Guid.Empty.ToString());

    private static byte[] DecimalOf(AvroType type, JsonElement value)
    {
        var unscaled = JsonScalars.Number(value)?.Scaled(type.Scale)
            ?? throw JsonScalars.Expected($"a decimal with at most {type.Scale} digits after the point");
        if (type.Precision > 0 && new ExactNumber(unscaled, 0).Precision > type.Precision)
        {
            throw JsonScalars.Expected($"a decimal with at most {type.Precision - type.Scale} digits before the point");
        }

        var bytes = unscaled.ToByteArray(isBigEndian: true);
        if (type.Kind == "bytes")
        {
            return bytes;
        }

        if (bytes.Length > type.Size || type.Size > MaxDecimalBytes)
        {
            throw JsonScalars.Expected($"a decimal that fits into {type.Size} bytes");
        }

        var sign = unscaled.Sign < 0 ? byte.MaxValue : byte.MinValue;
        return [.. Enumerable.Repeat(sign, type.Size - bytes.Length), .. bytes];
    }

    private static byte[] DurationOf(JsonElement value)
    {
        var match = DurationSyntax().Match(JsonScalars.Text(value));
        var data = new WireWriter();
        foreach (var (part, scale) in new[] { ("months", 0), ("days", 0), ("seconds", 3) })
        {
            var number = ExactNumber.Parse(match.Groups[part].Value)?.Scaled(scale);
            if (number is null || number > uint.MaxValue)
            {
                throw Expected("a duration of months, days and milliseconds", "P1M2DT3.004S");
            }

            data.Fixed((uint)number.Value, sizeof(uint));
        }

        return data.ToArray();
    }

    [GeneratedRegex(@"^P(?<months>[0-9]+)M(?<days>[0-9]+)DT(?<seconds>[0-9.]+)S\z")]
    private static partial Regex DurationSyntax();
}
