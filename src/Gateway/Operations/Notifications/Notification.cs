using Quorate.Gateway.Records;

namespace Quorate.Gateway.Notifications;

/// <summary>One message about alerts that have the same state and belong to the same group.</summary>
/// <param name="Alerts">Cause first. Never empty.</param>
/// <param name="Details">One line for each further problem.</param>
/// <param name="Advice">Null when the alerts are resolved.</param>
internal sealed record Notification(IReadOnlyList<AlertView> Alerts, string Headline, IReadOnlyList<string> Details, string? Advice, string? Runbook)
{
    /// <summary>Whether this reports that a user has acknowledged the incident. Only channels that follow incidents receive it.</summary>
    public bool IsAcknowledgement { get; init; }

    /// <summary>The advice that operators wrote for the rules of the further alerts, one line for each rule.</summary>
    public IReadOnlyList<string> FurtherAdvice { get; init; } = [];

    /// <summary>The same for a repeated delivery, so that a receiver can discard duplicates.</summary>
    public string Id => Alerts is [var only]
        ? $"{only.Id}-{only.State}"
        : $"{RecordRow.KeyOf(string.Join(' ', Alerts.Select(alert => alert.Id).Order(StringComparer.Ordinal)))}-{Alerts[0].State}";

    /// <summary>The lines after the headline. Names can contain line breaks, which must not start a line of their own.</summary>
    public IEnumerable<string> Body => Details.Select(line => $"• {line}").Append(Error).Append(Advice).OfType<string>()
        .Concat(FurtherAdvice).Select(line => line.ReplaceLineEndings(" "));

    public string Title => Headline.ReplaceLineEndings(" ");

    /// <summary>The URL of the incident's page; null for a test message.</summary>
    public string? Incident => Alerts[0].Group?.IncidentUrl;

    private string? Error => Alerts[0] is { State: AlertStates.Firing } first && ProblemErrors.Of(first.Group?.Cause ?? first.Problem) is { } error
        ? $"Detail: {error}"
        : null;

    /// <summary>The incident's link follows the headline, because chats fold long messages.</summary>
    /// <param name="escape">Applied to all lines except the links.</param>
    public string ToText(Func<string, string> escape) =>
        string.Join('\n', [escape(Title), .. Link("Incident", Incident), .. Body.Select(escape), .. Link("Runbook", Runbook)]);

    /// <summary>Starts a headline: <c>[critical] production/eu: </c>.</summary>
    /// <param name="region">Null if the notification is about several regions.</param>
    public static string Prefix(string label, string environment, string? region) =>
        $"[{label}] {environment}{(region is null || region == environment ? "" : $"/{region}")}: ";

    private static string[] Link(string label, string? url) => url is null ? [] : [$"{label}: {url}"];
}
