using System.Buffers.Binary;
using System.Numerics;
using System.Text;

namespace Quorate.Gateway.Backends.Adapters;

/// <summary>One of <see cref="RecordTypes"/>. Each value has one canonical text, by which filters compare.</summary>
/// <param name="Format">Returns null if bytes of the right length are no such value.</param>
/// <param name="Normalize">Returns the canonical text of what a user has typed; null if it is no such value.</param>
internal sealed record FixedType(
    string Name, int Length, Func<byte[], string?> Format, Func<string, string?> Normalize)
{
    /// <summary>A JavaScript client would round a greater integer.</summary>
    private const long MaxExactInteger = (1L << 53) - 1;

    private static readonly FixedType[] All =
    [
        Number(RecordTypes.JavaShort, 2, bytes => BinaryPrimitives.ReadInt16BigEndian(bytes), NumberStyles.Integer),
        Number(RecordTypes.JavaInteger, 4, bytes => BinaryPrimitives.ReadInt32BigEndian(bytes), NumberStyles.Integer),
        Number(RecordTypes.JavaLong, 8, bytes => BinaryPrimitives.ReadInt64BigEndian(bytes), NumberStyles.Integer),
        Number(RecordTypes.JavaFloat, 4, bytes => BinaryPrimitives.ReadSingleBigEndian(bytes), NumberStyles.Float),
        Number(RecordTypes.JavaDouble, 8, bytes => BinaryPrimitives.ReadDoubleBigEndian(bytes), NumberStyles.Float),
        new(RecordTypes.UuidText, 36, bytes => UuidOf(Encoding.UTF8.GetString(bytes)), UuidOf),
        new(RecordTypes.UuidBytes, 16, bytes => new Guid(bytes, bigEndian: true).ToString(), UuidOf),
    ];

    /// <returns>Null without a name.</returns>
    /// <exception cref="InvalidArgumentException">There is no such type.</exception>
    public static FixedType? Of(string? name, string field)
    {
        if (name is null)
        {
            return null;
        }

        return Array.Find(All, type => type.Name == name) ?? throw new InvalidArgumentException(
            field, $"'{field}' must be one of {string.Join(", ", RecordTypes.All)}, but is '{name}'.");
    }

    /// <returns>The canonical text of a filter.</returns>
    /// <exception cref="InvalidArgumentException">No value of this type could match.</exception>
    public string Require(string text, string field) => Normalize(text) ?? throw new InvalidArgumentException(
        field, $"'{field}' must be a value of the type {Name}, but is '{text}'.");

    /// <returns>Null for a missing key and for a tombstone.</returns>
    public DecodedData? Decode(byte[]? bytes)
    {
        if (bytes is null)
        {
            return null;
        }

        var data = new DecodedData(null, null, null, null, null) { Type = Name };
        if (bytes.Length != Length)
        {
            return data with { Error = $"The type {Name} has {Length} bytes, but the data has {bytes.Length}." };
        }

        if (Format(bytes) is not { } text)
        {
            return data with { Error = $"The data is not a value of the type {Name}." };
        }

        return data with { Json = IsJsonNumber(text) ? JsonElement.Parse(text) : ApiJson.ElementOf(text) };
    }

    private static FixedType Number<T>(string name, int length, Func<byte[], T> read, NumberStyles styles)
        where T : struct, INumber<T>
    {
        return new(name, length, bytes => TextOf(read(bytes)), Normalize);

        string? Normalize(string text)
        {
            if (!T.TryParse(text, styles, CultureInfo.InvariantCulture, out var number))
            {
                return null;
            }

            // A floating-point number that is too large is parsed as infinity.
            var hasOverflowed = T.IsInfinity(number) && text.Any(char.IsAsciiDigit);
            return hasOverflowed ? null : TextOf(number);
        }

        static string TextOf(T number) => number.ToString(null, CultureInfo.InvariantCulture);
    }

    private static string? UuidOf(string text) => Guid.TryParseExact(text, "D", out var uuid) ? uuid.ToString() : null;

    private bool IsJsonNumber(string text) => Name switch
    {
        RecordTypes.UuidText or RecordTypes.UuidBytes => false,
        RecordTypes.JavaLong => long.Parse(text, CultureInfo.InvariantCulture) is >= -MaxExactInteger and <= MaxExactInteger,
        _ => double.IsFinite(double.Parse(text, CultureInfo.InvariantCulture)),
    };
}
