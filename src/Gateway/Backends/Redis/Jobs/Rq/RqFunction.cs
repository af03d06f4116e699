using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Backends.Redis.Jobs.Rq;

/// <summary>
/// Finds the name of a job's function. The description cannot tell it, because an application can put any text there.
/// The data begins with the name, after a fixed header. Only that header is matched, and nothing is unpickled.
/// </summary>
internal static partial class RqFunction
{
    private const int HeadBytes = 320;

    /// <param name="data">The compressed data, or its beginning.</param>
    /// <returns>Null for another serializer than pickle or JSON.</returns>
    public static string? NameIn(byte[]? data)
    {
        var head = HeadOf(data ?? []);
        var header = Header().Match(Encoding.Latin1.GetString(head));
        if (!header.Success)
        {
            return null;
        }

        var rest = head.AsSpan(header.Length);
        var size = header.Groups["size"];
        var length = size.Success ? head[size.Index] : rest.IndexOf((byte)'"');
        return length > 0 && length <= rest.Length ? Encoding.UTF8.GetString(rest[..length]) : null;
    }

    private static byte[] HeadOf(byte[] data)
    {
        try
        {
            using var source = new ZLibStream(new MemoryStream(data), CompressionMode.Decompress);
            var head = new byte[HeadBytes];
            return head[..source.ReadAtLeast(head, HeadBytes, throwOnEndOfStream: false)];
        }
        catch (Exception error) when (error is InvalidDataException or IOException)
        {
            return [];
        }
    }

    /// <summary>A pickle's protocol, frame, tuple and string size; or the start of a JSON array.</summary>
    [GeneratedRegex(
        """\A(?:\x80[\x02-\x05](?:\x95.{8})?\((?:\x8c(?<size>.)|X(?<size>.)\x00{3})|\[")""", RegexOptions.Singleline)]
    private static partial Regex Header();
}
