using System.Net;
using Microsoft.IdentityModel.Protocols;
using Quorate.Node.Diagnostics;

namespace Quorate.Server.Platform.Permissions;

/// <summary>Logs why a credential was rejected. The caller is not authenticated, so the response says less.</summary>
internal sealed partial class RejectionLog(ILogger<RejectionLog> logger)
{
    private const int MaxLength = 2000;

    private readonly FaultNews _repeats = new(repeatAfter: TimeSpan.FromMinutes(1));

    /// <summary>The outer exceptions of a failed request do not name its cause, such as a certificate.</summary>
    public static string CauseOf(Exception? error)
    {
        List<string> messages = [];
        for (; error is not null; error = error.InnerException)
        {
            messages.Add(error.Message);
            if (error.Data[HttpDocumentRetriever.StatusCode] is HttpStatusCode status)
            {
                messages.Add($"The server responded with HTTP {(int)status}.");
            }
        }

        return string.Join(' ', messages.Distinct());
    }

    /// <summary>A cause can quote the caller's text, which must not forge a line of the log.</summary>
    public static string AsLine(string cause)
    {
        var line = string.Concat(cause.Take(MaxLength).Select(each => char.IsControl(each) ? ' ' : each));
        return cause.Length > MaxLength ? line + "…" : line;
    }

    /// <param name="cause">Must not contain a secret.</param>
    public void Write(HttpContext context, string cause)
    {
        var address = $"{context.Connection.RemoteIpAddress}";
        var line = AsLine(cause);
        if (_repeats.IsNews($"{address} {line}"))
        {
            CredentialRejected(logger, address, line);
        }
    }

    [LoggerMessage(3249, LogLevel.Warning, "Authentication failed for {Address}: {Cause}")]
    private static partial void CredentialRejected(ILogger logger, string address, string cause);
}
