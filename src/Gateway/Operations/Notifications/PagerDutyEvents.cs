using System.Text.Json.Nodes;

namespace Quorate.Gateway.Operations.Notifications;

/// <summary>
/// Converts a notification to events of PagerDuty's Events API v2. The deduplication key comes from the incident's id.
/// </summary>
internal static class PagerDutyEvents
{
    public const int RoutingKeyLength = 32;

    /// <summary>
    /// PagerDuty's limit for the summary. With <see cref="MaxLines"/>, it also keeps an event below the limit of 512 KB.
    /// </summary>
    private const int MaxTextLength = 1024;

    private const int MaxLines = 40;

    /// <summary>The pause that PagerDuty recommends after status 429.</summary>
    public static TimeSpan RateLimitPause { get; } = TimeSpan.FromSeconds(30);

    public static List<JsonObject> Of(Notification notification, string routingKey)
    {
        var alert = notification.Alerts[0];
        var incident = alert.Group?.IncidentId;
        string[] actions = alert.State switch
        {
            AlertStates.Resolved => ["resolve"],
            _ when notification.IsAcknowledgement => ["acknowledge"],

            // A test message has no incident whose end would resolve it.
            _ when incident is null => ["trigger", "resolve"],
            _ => ["trigger"],
        };
        var events = new List<JsonObject>();
        foreach (var action in actions)
        {
            var body = action == "trigger" ? Trigger(notification) : [];
            body["routing_key"] = routingKey;
            body["event_action"] = action;
            body["dedup_key"] = $"quorate-{incident ?? alert.Id}";
            events.Add(body);
        }

        return events;
    }

    private static JsonObject Trigger(Notification notification)
    {
        var alert = notification.Alerts[0];
        var cause = alert.Group?.Cause ?? alert.Problem;
        var lines = notification.Body.Take(MaxLines).Select(line => (JsonNode)Cut(line));
        var place = new[] { alert.Environment ?? "quorate", cause.Region }.OfType<string>().Distinct();
        var severities = notification.Alerts.Select(each => each.Problem.Severity).Append(cause.Severity);
        var payload = new JsonObject
        {
            ["summary"] = Cut(notification.Title),
            ["source"] = Cut(string.Join('/', place)),
            ["severity"] = severities.MaxBy(RowSeverities.Rank),
            ["timestamp"] = cause.Since.UtcDateTime.ToString("O", CultureInfo.InvariantCulture),
            ["class"] = cause.Kind,
            ["custom_details"] = new JsonObject { ["details"] = new JsonArray([.. lines]) },
        };
        if (cause.Subject is { } subject)
        {
            payload["component"] = Cut(subject);
        }

        var trigger = new JsonObject
        {
            ["payload"] = payload,
            ["client"] = "Quorate",
            ["links"] = new JsonArray([.. notification.Links.Select(link => Link(link.Label, link.Url))]),
        };
        if (notification.Incident is { } page)
        {
            trigger["client_url"] = page;
        }

        return trigger;
    }

    private static JsonObject Link(string text, string url) => new() { ["href"] = url, ["text"] = Cut(text) };

    private static string Cut(string text) => ReceiverText.Cut(text, MaxTextLength);
}
