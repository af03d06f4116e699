using System.Text.RegularExpressions;
using static Quorate.Gateway.Operations.Alerts.GroupedNotification;
using static System.FormattableString;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>Writes an incident as GitHub Flavored Markdown. Names, messages and notes are escaped, so that they add no markup, links or mentions.</summary>
internal static partial class IncidentReport
{
    /// <param name="url">The incident's page; null if the console's address is unknown.</param>
    public static string Of(IncidentDetails details, IncidentTimeline timeline, string environment, string? url)
    {
        var incident = details.Incident;
        var group = incident.Group;
        var errors = details.Alerts.SelectMany(ErrorsOf).Distinct().ToList();
        var unknown = errors.Count > 0 ? "See the errors below." : "The cause is not known.";
        var repairs = details.Repairs.Select(repair => Row(Time(repair.Event.At), repair.Actor, Describe(repair)))
            .ToList();
        var evidence = details.Alerts.SelectMany(EvidenceOf).Distinct().ToList();
        var acknowledgedAt = incident.AcknowledgedAt is null ? "" : $" at {Time(incident.AcknowledgedAt)}";
        string?[] limits =
        [
            details.Alerts.Any(alert => alert.PayloadsHidden is not null)
                ? "The errors of jobs are omitted, because the exporting account may not read payloads."
                : null,
            incident.IsRestricted ? "The incident has further alerts that the exporting account may not read. Other accounts' notes are omitted too." : null,
            details.Truncated ? Invariant($"Only {Incident.MaxAlerts} alerts are listed.") : null,
            group.Count > details.Alerts.Count ? Invariant($"Up to {group.Count:N0} objects had this problem. Only those with an alert are listed.") : null,
            timeline.Truncated ? "The timeline omits some nearby entries, because there are too many." : null,
            timeline.HidesActions
                ? "The timeline and the repairs omit operator actions, because the exporting account may not read the audit log."
                : null,
            timeline.ArchiveFailure is { } failure ? $"The timeline has only recent entries, because the archive could not be read: {Escape(failure)}" : null,
        ];
        string[] lines =
        [
            $"# Incident: {Escape(group.Message)}",
            "",
            $"- Id: {incident.Id}",
            $"- Environment: {Escape(environment)}",
            $"- State: {incident.State}",
            $"- Severity: {incident.Severity}",
            $"- Start: {Time(incident.Start)}",
            $"- End: {Time(incident.End) ?? "not yet"}",
            .. details.Episodes.Select((episode, index) => Invariant($"- Episode {index + 1}: {PeriodOf(episode)}")),
            $"- Acknowledged: {(incident.AcknowledgedBy is { } by ? $"by {Escape(by)}{acknowledgedAt}" : "no")}",
            .. url is null ? [] : new[] { $"- Page: <{url}>" },
            .. details.Silences.Select(
                silence => $"- Silenced: {Escape($"{silence.Rule} {silence.Subject}")} until {Time(silence.Until)}"),
            .. Section(
                "Cause", incident.IsCauseKnown ? Escape(group.Message) : $"{unknown} The symptom: {Escape(group.Message)}"),
            "",
            $"Advice: {Escape(group.Items[0].Advice)}",
            .. Section("Affected", Table(
                ["Region", "Object", "Rule", "Severity", "Since", "Resolved", "Problem"],
                details.Alerts.Select(alert => Row(
                    alert.Problem.Region, alert.Problem.Subject, alert.Rule, alert.Problem.Severity,
                    Time(alert.Problem.Since), Time(alert.ResolvedAt), alert.Problem.Message + OutcomeOf(alert))))),
            .. evidence.Count == 0 ? [] : Section("Evidence", Table(["Object", "Time", "Measurement", "Value"], evidence)),
            .. errors.Count == 0 ? [] : Section("Errors", Table(["Object", "Jobs", "Error", "Example"], errors)),
            .. repairs.Count == 0 ? [] : Section("Repairs", Table(["Time", "Actor", "Action"], repairs)),
            .. Section("Timeline", "The entries about the affected objects come first. The others are not known to be a cause."),
            "",
            .. Table(
                ["Time", "Relation", "Kind", "Region", "System", "Actor", "Event"],
                timeline.Entries.Where(entry => entry.Kind != IncidentEntryKinds.Note).OrderBy(entry => !entry.IsRelated)
                    .Select(entry => Row(
                        Time(entry.Event.At), RelationOf(entry), entry.Kind, entry.Event.Region, entry.System, entry.Actor,
                        WordsOf(entry)))),
            .. Section("Notes", details.Notes.Count == 0 ? ["None."] : details.Notes.SelectMany(Quote).Skip(1)),
            .. limits.Any(limit => limit is not null) ? Section("Limits of this report", limits.OfType<string>().Select(limit => $"- {limit}")) : [],
        ];
        return string.Join('\n', lines) + "\n";
    }

    /// <summary>Returns one line that renders as the given text, at any place in a paragraph or a table.</summary>
    public static string Escape(string text) => Markup().Replace(Invisible().Replace(text, " ").Trim(), match => match.Value switch
    {
        "&" => "&amp;",
        "<" => "&lt;",
        ">" => "&gt;",

        // Renderers find mentions and mail addresses after they have removed escapes.
        "@" => "@\u200B",
        var mark => $"\\{mark}",
    });

    private static string RelationOf(IncidentEntry entry) => entry switch
    {
        { Relation: IncidentRelations.Incident } => "this incident",
        { IsRelated: true } => "affected object",
        _ => "near in time",
    };

    private static string WordsOf(IncidentEntry entry) => AuditedAction.Of(entry.Event) switch
    {
        null => entry.Event.Message,
        var action => action.ToEnglish(entry.Count, entry.Unit) + (action.Error is null ? "." : $" ({action.Error}).")
            + (action.Reason is null ? "" : $" Reason: {action.Reason}"),
    };

    private static string PeriodOf(IncidentEpisode episode) => episode.End is { } end
        ? Invariant($"{Time(episode.Start)} to {Time(end)} ({(end - episode.Start).TotalSeconds:N0} seconds)")
        : $"since {Time(episode.Start)}";

    /// <summary>A peak's value has no unit, but its message has. That message is also the message of a resolved alert.</summary>
    private static string OutcomeOf(AlertView alert)
    {
        var peak = alert is { ResolvedAt: null, Peak: { } worst } && worst.Value != alert.Problem.Value
            ? $" At its peak, {Time(worst.At)}: {worst.Message}"
            : "";
        return $"{peak} {alert.Ending?.Message}".TrimEnd();
    }

    private static IEnumerable<string> EvidenceOf(AlertView alert)
    {
        if (alert.Evidence is not { } evidence)
        {
            return [];
        }

        var rows = evidence.Figures
            .Select(each => (each.Name.Replace('_', ' '),
                each.Text ?? Time(each.Time)
                    ?? Invariant($"{(each.IsAtLeast ? "more than " : "")}{each.Value:N0} {each.Unit}")))
            .Concat(evidence.Prefixes.Select(each => ($"prefix {each.Name}", SizeOf(each))))
            .Concat(evidence.Documents.Select(each => ($"document {each.Key}", $"conflict {each.ConflictId}")));
        return rows.Select(row => Row(alert.Problem.Subject, Time(evidence.At), row.Item1, row.Item2));

        static string SizeOf(AlertPrefix prefix) =>
            Counts.Many(prefix.Keys, "key") + (prefix.Bytes is { } bytes ? Invariant($", about {bytes:N0} bytes") : "");
    }

    private static IEnumerable<string> ErrorsOf(AlertView alert) =>
        alert.Problem.Evidence.Error is { } detail
            ? [Row(alert.Problem.Subject, null, detail, null)]
            : alert.Errors?.Select(each =>
                Row(alert.Problem.Subject, Invariant($"{each.Count:N0}"), each.Error, each.Example)) ?? [];

    private static IEnumerable<string> Section(string title, params IEnumerable<string> lines) => ["", $"## {title}", "", .. lines];

    private static IEnumerable<string> Table(string[] columns, IEnumerable<string> rows) =>
        [Row(columns), $"|{string.Concat(columns.Select(_ => "---|"))}", .. rows];

    private static string Row(params string?[] cells) => $"| {string.Join(" | ", cells.Select(cell => Escape(cell ?? "–")))} |";

    /// <summary>Two spaces at the end of a line keep the note's line breaks.</summary>
    private static IEnumerable<string> Quote(IncidentNote note) =>
        ["", $"{Time(note.At)}, {Escape(note.By)}:", "", .. note.Text.ReplaceLineEndings("\n").Split('\n').Select(line => $"> {Escape(line)}  ")];

    /// <summary>Inline markup, what makes a bare URL a link, and what starts a list or a heading. An underscore within a word is plain text.</summary>
    [GeneratedRegex(@"[\\`*\[\]#|~$&<>]|@(?=\S)|(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])|:(?=//)|(?<=[wW]{3})\.|^[-+=:]|(?<=^\d+)[.)]")]
    private static partial Regex Markup();

    /// <summary>Line breaks, other control characters, and the characters that reorder text.</summary>
    [GeneratedRegex(@"[\p{Cc}\u2028\u2029\u202A-\u202E\u2066-\u2069]")]
    private static partial Regex Invisible();
}
