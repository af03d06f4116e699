using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Quorate.Server.Replication.Blobs;

/// <summary>
/// How the content of a blob is encoded, <c>gzip</c> for instance. The cluster keeps one text for what the content is: the encoding stands in it as a
/// parameter of the type, which every version of the nodes keeps, and which a reader that does not know it ignores.
/// </summary>
internal static class ContentCoding
{
    private const string Parameter = "; content-encoding=\"";

    /// <param name="encoding">The request's header; empty when the content is not encoded.</param>
    /// <exception cref="InvalidArgumentException">The header does not name encodings.</exception>
    public static string Join(string type, StringValues encoding)
    {
        var text = encoding.ToString();
        return text.Length == 0 ? type
            : text.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or ',' or ' ') ? $"{type}{Parameter}{text}\""
            : throw new InvalidArgumentException(HeaderNames.ContentEncoding, $"Content-Encoding must list encodings such as 'gzip', but is '{text}'.");
    }

    /// <returns>The type alone, and the encoding; null when the content is not encoded.</returns>
    public static (string Type, string? Encoding) Split(string stored) => stored.LastIndexOf(Parameter, StringComparison.Ordinal) is var at and >= 0
        ? (stored[..at], stored[(at + Parameter.Length)..^1])
        : (stored, null);
}
