using System.Net;
using System.Text;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Operations.Notifications;

/// <summary>
/// Prepares a receiver's error text for the channel's status. Receivers often repeat the request's URL or credentials, and the
/// status is visible to accounts that must not learn them.
/// </summary>
internal static partial class ReceiverText
{
    private const int MaxBodyBytes = 32 << 10;
    private const int MaxReasonLength = 300;

    private static readonly TimeSpan BodyTimeout = TimeSpan.FromSeconds(3);

    /// <returns>The start of the body as one line of text; empty if there is none.</returns>
    public static async Task<string> ReadAsync(HttpContent content, IReadOnlyList<string> secrets, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(BodyTimeout);
        var buffer = new byte[MaxBodyBytes];
        int length;
        try
        {
            var stream = await content.ReadAsStreamAsync(deadline.Token);
            length = await stream.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, deadline.Token);
        }
        catch (Exception error) when (error is IOException or HttpRequestException or OperationCanceledException)
        {
            // The status code is still reported.
            return "";
        }

        var text = Mask(Decode(Encoding.UTF8.GetString(buffer, 0, length)), secrets);
        if (length == MaxBodyBytes)
        {
            // The buffer can end within a secret, which then does not match.
            text = text[..Math.Max(0, text.Length - secrets.Select(secret => secret.Length).DefaultIfEmpty().Max())];
        }

        return Cut(text, MaxReasonLength);
    }

    /// <summary>Replaces each secret with asterisks, and joins the lines.</summary>
    public static string Mask(string text, IEnumerable<string> secrets)
    {
        foreach (var secret in secrets.OrderByDescending(secret => secret.Length))
        {
            text = text.Replace(secret, "***", StringComparison.OrdinalIgnoreCase);
        }

        return Spaces().Replace(text, " ").Trim();
    }

    /// <summary>Shortens a text to at most this length, with an ellipsis and without splitting a surrogate pair.</summary>
    public static string Cut(string text, int maxLength)
    {
        if (text.Length <= maxLength)
        {
            return text;
        }

        var kept = char.IsHighSurrogate(text[maxLength - 2]) ? maxLength - 2 : maxLength - 1;
        return text[..kept] + "…";
    }

    /// <summary>Removes the escapes of JSON and the markup of HTML, which would hide a secret from <see cref="Mask"/>.</summary>
    private static string Decode(string body) => body.AsSpan().TrimStart() switch
    {
        ['<', ..] => WebUtility.HtmlDecode(Markup().Replace(body, " ")),
        ['{' or '[' or '"', ..] => JsonEscape().Replace(body, escape => Regex.Unescape(escape.Value)),
        _ => body,
    };

    [GeneratedRegex(@"[\s\p{Cc}]+")]
    private static partial Regex Spaces();

    [GeneratedRegex("""\\(?:u[0-9a-fA-F]{4}|["\\/nrt])""")]
    private static partial Regex JsonEscape();

    [GeneratedRegex(
        @"<style[^<]*</style>|<script[^<]*</script>|<[^<>]*>", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Markup();
}
