using Microsoft.Net.Http.Headers;

namespace Quorate.Server.Platform.Api;

/// <summary>The <c>Warning</c> header with the code 299 (RFC 7234 §5.5).</summary>
internal static class WarningHeader
{
    /// <param name="text">ASCII without quotation marks or line breaks.</param>
    public static void Add(HttpResponse response, string text) =>
        response.Headers.Append(HeaderNames.Warning, $"299 - \"{text}\"");
}
