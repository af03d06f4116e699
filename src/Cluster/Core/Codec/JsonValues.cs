using System.Globalization;
using System.Text.Json;

namespace Quorate.Core.Codec;

/// <summary>
/// Compares JSON by value: whitespace, escapes, the order of members and the notation of numbers do not matter. Bytes that are not JSON equal only themselves.
/// </summary>
/// <remarks>Snapshots store hashes of the canonical form, so changing that form needs a new log format.</remarks>
public static class JsonValues
{
    private static readonly JsonReaderOptions Options = new() { MaxDepth = 256 };

    /// <remarks>The longer text is parsed only until its canonical form exceeds that of the shorter one.</remarks>
    public static bool Equal(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        if (left.SequenceEqual(right))
        {
            return true;
        }

        if (left.Length > right.Length)
        {
            return Equal(right, left);
        }

        var shorter = WriteCanonical(new ByteWriter(), left);
        var longer = new ByteWriter();
        return TryWrite(longer, right, shorter.Length) && longer.WrittenSpan.SequenceEqual(shorter.WrittenSpan);
    }

    /// <summary>Bytes that are the same for two texts if and only if the texts have the same value.</summary>
    public static byte[] Canonical(ReadOnlySpan<byte> json) => WriteCanonical(new ByteWriter(), json).ToArray();

    /// <summary>Writes bytes that are the same for two texts if and only if the texts have the same value.</summary>
    internal static ByteWriter WriteCanonical(ByteWriter writer, ReadOnlySpan<byte> json)
    {
        var start = writer.Length;
        if (TryWrite(writer, json, int.MaxValue))
        {
            return writer;
        }

        return writer.Truncate(start).Byte((byte)JsonTokenType.None).Bytes(json);
    }

    /// <returns>
    /// False if the text is not JSON, or if the writer has grown beyond <paramref name="maxLength"/>.
    /// </returns>
    private static bool TryWrite(ByteWriter writer, ReadOnlySpan<byte> json, int maxLength)
    {
        try
        {
            var reader = new Utf8JsonReader(json, Options);
            reader.Read();
            WriteValue(writer, ref reader, maxLength);
            if (writer.Length > maxLength)
            {
                return false;
            }

            // Throws if anything follows the value.
            reader.Read();
            return true;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    private static void WriteValue(ByteWriter writer, ref Utf8JsonReader reader, int maxLength)
    {
        writer.Byte((byte)reader.TokenType);
        switch (reader.TokenType)
        {
            case JsonTokenType.String or JsonTokenType.PropertyName:
                _ = reader.ValueIsEscaped ? writer.String(reader.GetString()!) : writer.Bytes(reader.ValueSpan);
                break;
            case JsonTokenType.Number:
                WriteNumber(writer, reader.ValueSpan);
                break;
            case JsonTokenType.StartObject:
                WriteMembers(writer, ref reader, maxLength);
                break;
            case JsonTokenType.StartArray:
                while (writer.Length <= maxLength && reader.Read() && reader.TokenType != JsonTokenType.EndArray)
                {
                    WriteValue(writer, ref reader, maxLength);
                }

                writer.Byte((byte)JsonTokenType.EndArray);
                break;
        }
    }

    /// <summary>Sorted by name. Members with the same name keep their order.</summary>
    private static void WriteMembers(ByteWriter writer, ref Utf8JsonReader reader, int maxLength)
    {
        var first = writer.Length;
        var members = new List<(int Start, int NameEnd, int End)>();
        while (writer.Length <= maxLength && reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            var start = writer.Length - first;
            WriteValue(writer, ref reader, maxLength);
            var nameEnd = writer.Length - first;
            reader.Read();
            WriteValue(writer, ref reader, maxLength);
            members.Add((start, nameEnd, writer.Length - first));
        }

        if (members.Count > 1)
        {
            var written = writer.WrittenSpan[first..].ToArray();
            members.Sort((left, right) =>
                written.AsSpan(left.Start..left.NameEnd).SequenceCompareTo(written.AsSpan(right.Start..right.NameEnd)) is var order and not 0
                    ? order
                    : left.Start - right.Start);
            writer.Truncate(first);
            members.ForEach(member => writer.Raw(written.AsSpan(member.Start..member.End)));
        }

        writer.Byte((byte)JsonTokenType.EndObject);
    }

    /// <summary>The significant digits, the sign and the power of ten, so that no precision is lost. An exponent beyond 32 bits is compared as text.</summary>
    private static void WriteNumber(ByteWriter writer, ReadOnlySpan<byte> number)
    {
        var (exponent, e) = (0, number.IndexOfAny("eE"u8));
        if (e >= 0 && !int.TryParse(number[(e + 1)..], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out exponent))
        {
            writer.Bytes(number);
            return;
        }

        var mantissa = (e < 0 ? number : number[..e]).TrimStart((byte)'-');
        var point = mantissa.IndexOf((byte)'.');
        var digits = point < 0 ? mantissa : (byte[])[.. mantissa[..point], .. mantissa[(point + 1)..]];
        var significant = digits.TrimEnd((byte)'0');
        writer.Bytes(significant.TrimStart((byte)'0'));
        if (!significant.IsEmpty)
        {
            writer.Bool(number[0] == '-').VarInt((long)exponent + (point < 0 ? digits.Length : point) - significant.Length);
        }
    }
}
