namespace Quorate.Dashboard.Model.Records;

/// <summary>The key, the value or a header of a record.</summary>
/// <param name="Content">The text, or the bytes in base64; null if the record has no such part.</param>
/// <param name="Decoded">The part according to its schema or its chosen type; null without either.</param>
public sealed record RecordPart(string? Content, bool IsBinary, DecodedData? Decoded = null)
{
    private const int BytesPerLine = 8;

    internal string Encoding => IsBinary ? RecordEncodings.Base64 : RecordEncodings.Text;

    internal long Length => Content is null ? 0
        : IsBinary ? (Content.Length / 4 * 3) - (Content.Length - Content.AsSpan().TrimEnd('=').Length)
        : System.Text.Encoding.UTF8.GetByteCount(Content);

    /// <summary>The chosen type or the schema's language, or else <c>json</c>, <c>text</c>, <c>binary</c> or <c>null</c>.</summary>
    internal string Kind => field ??= Content is null ? "null"
        : Decoded is { Json: not null } ? Decoded.Type ?? $"schema-{Decoded.SchemaType}"
        : IsBinary ? "binary"
        : Indented() is null ? "text" : "json";

    /// <summary>The number or UUID of a part with a chosen type, without JSON's quotes; otherwise null.</summary>
    internal string? Typed => Decoded is { Type: not null, Json: { } json } ? json.ToString() : null;

    /// <summary>The whole part in one line: the decoded JSON, the text, or the bytes in hexadecimal.</summary>
    internal string? Plain => Typed ?? Decoded?.Json?.Display() ?? (IsBinary && Content is not null ? "0x" + Convert.ToHexString(Bytes()) : Content);

    internal static RecordPart Of(JsonElement? value, string? encoding, DecodedData? decoded) => new(
        encoding is null || value is not { } given ? null : encoding == RecordEncodings.Json ? given.GetRawText() : given.GetString(),
        encoding == RecordEncodings.Base64,
        decoded);

    /// <summary>The part as indented JSON; null if it has no schema and is not a JSON object or array.</summary>
    internal string? Indented()
    {
        try
        {
            return Decoded?.Json is { } json ? KeyEditor.Write(json)
                : !IsBinary && Content.AsSpan().TrimStart() is ['{' or '[', ..] ? KeyEditor.Write(JsonElement.Parse(Content!))
                : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>The first bytes, in lines of hexadecimal and ASCII.</summary>
    internal string Dump(int maxBytes) => string.Join('\n', Bytes().Take(maxBytes).Chunk(BytesPerLine).Select((line, index) =>
        $"{index * BytesPerLine:x4}  {string.Join(' ', line.Select(each => $"{each:x2}")),-23}  {Printable(line)}"));

    internal byte[] Bytes() => IsBinary ? Convert.FromBase64String(Content ?? "") : System.Text.Encoding.UTF8.GetBytes(Content ?? "");

    private static string Printable(byte[] bytes) => string.Concat(bytes.Select(each => each is >= 0x20 and < 0x7f ? (char)each : '.'));
}
