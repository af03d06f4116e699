using System.Buffers.Text;
using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>Reads the scalars that Avro and Protobuf share from JSON. It never rounds or truncates.</summary>
/// <remarks>Each method throws <see cref="InvalidDataException"/> with a rule that follows the field's name.</remarks>
internal static partial class JsonScalars
{
    public const long NanosPerSecond = 1_000_000_000;

    public static InvalidDataException Expected(string what) => new($"must be {what}");

    public static void Require(JsonElement value, JsonValueKind kind, string what)
    {
        if (value.ValueKind != kind)
        {
            throw Expected(what);
        }
    }

    public static bool Boolean(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.True => true,
        JsonValueKind.False => false,
        _ => throw Expected("true or false"),
    };

    public static string Text(JsonElement value, string what = "a string")
    {
        Require(value, JsonValueKind.String, what);
        return value.GetString()!;
    }

    public static byte[] Utf8(JsonElement value) => Encoding.UTF8.GetBytes(Text(value));

    public static byte[] Bytes(JsonElement value)
    {
        const string What = "bytes in base64";
        var text = Text(value, What);

        // The framework skips white space, so it would read a sentence as base64.
        if (!Base64.IsValid(text) || text.AsSpan().ContainsAny(" \t\r\n"))
        {
            throw Expected(What);
        }

        return Convert.FromBase64String(text);
    }

    /// <returns>The number in a JSON number or string; null if there is none.</returns>
    public static ExactNumber? Number(JsonElement value) =>
        value.ValueKind is JsonValueKind.Number or JsonValueKind.String ? ExactNumber.Parse(value.ToString()) : null;

    /// <summary>A string is accepted too, because JavaScript cannot write every 64-bit number.</summary>
    public static T Integer<T>(JsonElement value)
        where T : IBinaryInteger<T>, IMinMaxValue<T> => Integer<T>(Number(value));

    public static T Integer<T>(ExactNumber? number)
        where T : IBinaryInteger<T>, IMinMaxValue<T>
    {
        var whole = number?.Scaled(0);
        if (whole >= BigInteger.CreateChecked(T.MinValue) && whole <= BigInteger.CreateChecked(T.MaxValue))
        {
            return T.CreateChecked(whole.Value);
        }

        throw Expected(string.Create(CultureInfo.InvariantCulture, $"an integer from {T.MinValue} to {T.MaxValue}"));
    }

    public static T Floating<T>(JsonElement value, bool mayRound = false)
        where T : IBinaryFloatingPointIeee754<T>
    {
        if (value.ValueKind == JsonValueKind.String && value.GetString() is "NaN" or "Infinity" or "-Infinity")
        {
            // The framework's NaN has its sign bit set. Other producers clear it, and the bytes of a key must match.
            var special = T.Parse(value.GetString()!, CultureInfo.InvariantCulture);
            return T.IsNaN(special) ? T.Abs(special) : special;
        }

        Require(value, JsonValueKind.Number, "a number");
        var nearest = T.Parse(value.GetRawText(), CultureInfo.InvariantCulture);
        if (mayRound || Number(value)?.IsHeldBy(nearest) == true)
        {
            return nearest;
        }

        var type = typeof(T) == typeof(float) ? "float" : "double";
        throw new InvalidDataException(
            string.Create(CultureInfo.InvariantCulture, $"would be rounded to {nearest} as a {type}"));
    }

    /// <summary>Reads an RFC 3339 time, as nanoseconds since 1970.</summary>
    /// <param name="hasZone">Whether the text must have a zone. Otherwise it must have none.</param>
    /// <returns>Null if the text is not such a time.</returns>
    public static Int128? Instant(string text, bool hasZone)
    {
        var match = InstantSyntax().Match(text);
        var zone = match.Groups["zone"];
        if (!match.Success || zone.Success != hasZone)
        {
            return null;
        }

        var whole = match.Groups["time"].Value + (hasZone ? zone.Value : "Z");
        if (!DateTimeOffset.TryParseExact(
            whole, "yyyy-MM-ddTHH:mm:ssK", CultureInfo.InvariantCulture, default, out var time))
        {
            return null;
        }

        return ((Int128)time.ToUnixTimeSeconds() * NanosPerSecond) + Nanos(match.Groups["fraction"].Value);
    }

    /// <param name="fraction">Up to nine digits after the decimal point.</param>
    private static long Nanos(string fraction) => long.Parse(fraction.PadRight(9, '0'), CultureInfo.InvariantCulture);

    [GeneratedRegex(@"^(?<time>[0-9-]{10}T[0-9:]{8})(\.(?<fraction>[0-9]{1,9}))?(?<zone>Z|[-+][0-9]{2}:[0-9]{2})?\z")]
    private static partial Regex InstantSyntax();
}
