using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Operations.Notifications;

/// <summary>Posts a notification in the format of its channel's kind.</summary>
internal static partial class HttpDelivery
{
    private const string ZeroWidthSpace = "\u200B";

    /// <summary>Alertmanager resolves an alert that is not repeated within this time.</summary>
    private static readonly TimeSpan AlertLifetime = TimeSpan.FromMinutes(5);

    private static readonly HttpClient Shared = CreateClient(trust: null);

    public static async Task SendAsync(string kind, ChannelAddress address, Notification notification, DateTimeOffset now, CancellationToken cancel)
    {
        var url = kind == AlertChannelKinds.Alertmanager
            ? new UriBuilder(address.Url) { Path = address.Url.AbsolutePath.TrimEnd('/') + "/api/v2/alerts" }.Uri
            : address.Url;
        IEnumerable<object> bodies = kind == AlertChannelKinds.PagerDuty
            ? PagerDutyEvents.Of(notification, address.RoutingKey!)
            : new[] { BodyOf(kind, notification, now) };
        using var own = address.Trust() is { } trust ? CreateClient(trust) : null;
        foreach (var body in bodies)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, url)
            {
                Content = new StringContent(JsonSerializer.Serialize(body, ContractJson.Options), null, "application/json"),
                Headers = { { Headers.IdempotencyKey, notification.Id } },
            };
            request.Headers.Authorization = address.BasicCredentials is { } credentials ? new("Basic", credentials) : null;
            using var response = await (own ?? Shared).SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel);
            if (!response.IsSuccessStatusCode)
            {
                throw FailureOf(kind, response, await ReceiverText.ReadAsync(response.Content, address.Secrets(), cancel), now);
            }
        }
    }

    public static HttpClient CreateClient(X509ChainPolicy? trust) => new(new SocketsHttpHandler
    {
        // A simple receiver closes each connection unannounced. Reusing one would fail the next message of a burst.
        PooledConnectionLifetime = TimeSpan.Zero,
        ConnectCallback = Dialer.ConnectAsync,
        AllowAutoRedirect = false,
        SslOptions = { CertificateChainPolicy = trust, CertificateRevocationCheckMode = X509RevocationMode.NoCheck },
    });

    private static Exception FailureOf(string kind, HttpResponseMessage response, string reason, DateTimeOffset now)
    {
        var status = $"The receiver returned {(int)response.StatusCode} ({response.ReasonPhrase})";
        var message = reason.Length == 0 ? $"{status}." : $"{status}: {reason.TrimEnd('.')}.";
        var failure = RetryAfterException.Wrap(new HttpRequestException(message), response, now);
        return (kind, response.StatusCode) switch
        {
            (AlertChannelKinds.PagerDuty, HttpStatusCode.BadRequest) => new RejectedEventException(message),
            (AlertChannelKinds.PagerDuty, HttpStatusCode.TooManyRequests) when failure is not RetryAfterException =>
                new RetryAfterException(message, PagerDutyEvents.RateLimitPause),
            _ => failure,
        };
    }

    private static object BodyOf(string kind, Notification notification, DateTimeOffset now) => kind switch
    {
        AlertChannelKinds.Chat => new
        {
            Text = notification.ToText(line => Inert(line).Replace("&", "&amp;", StringComparison.Ordinal).Replace("<", "&lt;", StringComparison.Ordinal)),
        },
        AlertChannelKinds.Teams => TeamsMessage(notification),
        AlertChannelKinds.Alertmanager => notification.Alerts.Select(alert => AlertmanagerAlert(alert, now)).ToList(),
        _ => notification.Alerts[0],
    };

    /// <summary>The labels are the alert's identity in Alertmanager. Its receivers pass annotations on to chats.</summary>
    private static object AlertmanagerAlert(AlertView alert, DateTimeOffset now) => new
    {
        Labels = LabelsOf(alert),
        Annotations = new Dictionary<string, string?>
        {
            ["summary"] = Inert(alert.Problem.Message),
            ["description"] = Inert(alert.Problem.Advice),
            ["detail"] = alert.Problem.Evidence.Error is { } error ? Inert(error) : null,
            ["error"] = alert is { PayloadsHidden: null, Errors: [var first, ..] } ? Inert(first.Error) : null,
            ["group"] = alert.Group is { Size: > 1 } group ? Inert(group.Summary) : null,
            ["incident_url"] = alert.Group?.IncidentUrl,
            ["runbook_url"] = alert.Runbook,
            ["silenced_until"] = alert.SilencedUntil?.ToString("O", CultureInfo.InvariantCulture),
        }.Where(annotation => annotation.Value is not null).ToDictionary(),
        GeneratorURL = alert.Group?.IncidentUrl ?? "",
        StartsAt = alert.Problem.Since,
        EndsAt = alert.ResolvedAt ?? now + AlertLifetime,
    };

    /// <summary>Alertmanager stays silent about labels that it has, so a renewed alert gets one more.</summary>
    private static Dictionary<string, string?> LabelsOf(AlertView alert)
    {
        var problem = alert.Problem;
        var labels = new Dictionary<string, string?>
        {
            ["alertname"] = alert.Rule,
            ["environment"] = alert.Environment,
            ["severity"] = problem.Severity,
            ["region"] = problem.Region,
            ["subject"] = problem.Subject ?? "",
        };
        if (problem.RenewedAt is { } renewedAt)
        {
            labels["renewed_at"] = renewedAt.UtcDateTime.ToString("s", CultureInfo.InvariantCulture) + "Z";
        }

        return labels;
    }

    /// <summary>An Adaptive Card in the envelope of Teams webhooks. Unlike a <c>TextBlock</c>, a <c>TextRun</c> is not read as Markdown.</summary>
    private static object TeamsMessage(Notification notification)
    {
        var card = new JsonObject
        {
            ["$schema"] = "http://adaptivecards.io/schemas/adaptive-card.json",
            ["type"] = "AdaptiveCard",
            ["version"] = "1.2",
            ["body"] = new JsonArray([Paragraph(notification.Title, "Bolder"), .. notification.Body.Select(line => Paragraph(line, "Default"))]),
        };
        if ((notification.Incident ?? notification.Runbook) is not null)
        {
            card["actions"] = new JsonArray([.. notification.Links.Select(link => Link(Inert(link.Label), link.Url))]);
        }

        return new { Type = "message", Attachments = new[] { new { ContentType = "application/vnd.microsoft.card.adaptive", Content = card } } };

        static JsonObject Link(string title, string url) => new() { ["type"] = "Action.OpenUrl", ["title"] = title, ["url"] = url };

        static JsonObject Paragraph(string text, string weight) => new()
        {
            ["type"] = "RichTextBlock",
            ["inlines"] = new JsonArray(new JsonObject { ["type"] = "TextRun", ["text"] = Inert(text), ["weight"] = weight }),
        };
    }

    /// <summary>Breaks up mentions and links in users' text: <c>@channel</c>, <c>&lt;!here&gt;</c>, <c>&lt;at&gt;</c> and <c>[text](url)</c>.</summary>
    private static string Inert(string text) => Markup().Replace(text, "$0" + ZeroWidthSpace);

    [GeneratedRegex(@"@(?=\S)|<(?=[!@#\p{L}])|\](?=\()")]
    private static partial Regex Markup();
}
