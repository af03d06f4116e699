using System.Buffers;
using System.Globalization;
using System.Text;

namespace Quorate.Contracts;

/// <summary>
/// Writes the names of an attached system, which can be any bytes, as text. Printable UTF-8 stays as it is. Any other byte is <c>\xHH</c>, and so is a
/// backslash before an <c>x</c>. The empty name is <c>\x</c>.
/// </summary>
public static class EscapedNames
{
    private const string Empty = @"\x";

    public static string Escape(string name) => Escape(Encoding.UTF8.GetBytes(name));

    public static string Escape(ReadOnlySpan<byte> name)
    {
        // A URL cannot carry '.' or '..' as a path segment.
        var isDots = name is [(byte)'.'] or [(byte)'.', (byte)'.'];
        var text = new StringBuilder(name.IsEmpty ? Empty : "");
        while (!name.IsEmpty)
        {
            var isText = Rune.DecodeFromUtf8(name, out var rune, out var length) == OperationStatus.Done && !Rune.IsControl(rune);
            if (isText && !isDots && !name.StartsWith(@"\x"u8))
            {
                text.Append(rune.ToString());
                name = name[length..];
            }
            else
            {
                text.Append(CultureInfo.InvariantCulture, $@"\x{name[0]:x2}");
                name = name[1..];
            }
        }

        return text.ToString();
    }

    public static byte[] Unescape(string name)
    {
        var bytes = name == Empty ? [] : Encoding.UTF8.GetBytes(name);
        var length = 0;
        for (var i = 0; i < bytes.Length; i++)
        {
            if (bytes.AsSpan(i) is [(byte)'\\', (byte)'x', var high, var low, ..] && char.IsAsciiHexDigit((char)high) && char.IsAsciiHexDigit((char)low))
            {
                bytes[length++] = byte.Parse(bytes.AsSpan(i + 2, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
                i += 3;
            }
            else
            {
                bytes[length++] = bytes[i];
            }
        }

        return bytes[..length];
    }
}
