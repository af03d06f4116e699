using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Notifications;

/// <summary>One message about alerts that have the same state and belong to the same group.</summary>
/// <param name="Alerts">Cause first. Never empty.</param>
/// <param name="Details">One line for each further problem.</param>
/// <param name="Advice">Null when the alerts are resolved.</param>
internal sealed record Notification(IReadOnlyList<AlertView> Alerts, string Headline, IReadOnlyList<string> Details, string? Advice, string? Runbook)
{
    private const int MaxDocuments = 5;

    /// <summary>Whether this reports that a user has acknowledged the incident. Only channels that follow incidents receive it.</summary>
    public bool IsAcknowledgement { get; init; }

    /// <summary>The advice that operators wrote for the rules of the further alerts, one line for each rule.</summary>
    public IReadOnlyList<string> FurtherAdvice { get; init; } = [];

    /// <summary>The same for a repeated delivery, so that a receiver can discard duplicates.</summary>
    public string Id => Alerts is [var only]
        ? $"{only.Id}-{State}"
        : $"{RecordRow.KeyOf(string.Join(' ', Alerts.Select(alert => alert.Id).Order(StringComparer.Ordinal)))}-{State}";

    /// <summary>Whether the alerts are resolved, but their incident is not. Only people receive this.</summary>
    public bool IsPartial { get; init; }

    /// <summary>Whether it repeats an alert that has become worse. A receiver must not discard it as a duplicate.</summary>
    public bool IsRaised { get; init; }

    /// <summary>The documents that reject writes, each with the URL of its comparison.</summary>
    public IEnumerable<(string Label, string Url)> Documents => Alerts.Where(alert => alert.ResolvedAt is null)
        .SelectMany(alert => alert.Evidence?.Documents ?? []).Take(MaxDocuments)
        .Select(document => ($"{document.Collection} / {document.Key}".ReplaceLineEndings(" "), document.Url));

    /// <summary>The incident, the documents and the runbook, for receivers that show links apart from the text.</summary>
    public IEnumerable<(string Label, string Url)> Links =>
        Documents.Prepend(("Incident", Incident ?? "")).Append(("Runbook", Runbook ?? "")).Where(link => link.Item2 != "");

    /// <summary>The lines after the headline. Names can contain line breaks, which must not start a line of their own.</summary>
    public IEnumerable<string> Body => Details.Select(line => $"• {line}").Append(Error).Append(Advice).OfType<string>()
        .Concat(FurtherAdvice).Select(line => line.ReplaceLineEndings(" "));

    public string Title => Headline.ReplaceLineEndings(" ");

    /// <summary>The URL of the incident's page; null for a test message.</summary>
    public string? Incident => Alerts[0].Group?.IncidentUrl;

    private string State => this switch
    {
        { IsPartial: true } => $"partly-{Alerts[0].State}",
        { IsRaised: true } => $"raised-{AlertGrades.LabelOf(Alerts[0].Problem)}",
        _ => Alerts[0].State,
    };

    private string? Error => Alerts[0] is { State: AlertStates.Firing } first && (first.Group?.Cause ?? first.Problem).Evidence.Error is { } error
        ? $"Detail: {error}"
        : null;

    /// <summary>The incident's link follows the headline, because chats fold long messages.</summary>
    /// <param name="escape">Applied to all lines except the links.</param>
    public string ToText(Func<string, string> escape) => string.Join(
        '\n',
        [
            escape(Title), .. Link("Incident", Incident), .. Body.Select(escape),
            .. Documents.SelectMany(document => Link(escape(document.Label), document.Url)), .. Link("Runbook", Runbook),
        ]);

    /// <summary>Starts a headline: <c>[critical] production/eu: </c>.</summary>
    /// <param name="region">Null if the notification is about several regions.</param>
    public static string Prefix(string label, string environment, string? region) =>
        $"[{label}] {environment}{(region is null || region == environment ? "" : $"/{region}")}: ";

    private static string[] Link(string label, string? url) => url is null ? [] : [$"{label}: {url}"];
}
