using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Incidents = Api + "/incidents";

    public static string Incident(string id) => $"{Incidents}/{Segment(id)}";

    public static string IncidentTimeline(string id) => $"{Incident(id)}/timeline";

    public static string IncidentReport(string id) => $"{Incident(id)}/report";

    public static string IncidentNotes(string id) => $"{Incident(id)}/notes";

    public static string AcknowledgeIncident(string id) => $"{Incident(id)}/acknowledge";

    /// <summary>The console page of an incident. The id of any of its alerts opens the same page.</summary>
    public static string IncidentPage(string id) => $"/alerts/incidents/{Segment(id)}";
}

public static class IncidentStates
{
    /// <summary>At least one of its alerts is firing.</summary>
    public const string Open = "open";
    public const string Resolved = "resolved";
}

/// <summary>A group of related alerts with a start and an end. Limited to the alerts that the caller may read.</summary>
/// <param name="State">One of <see cref="IncidentStates"/>.</param>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>: the worst of its alerts, including resolved ones.</param>
/// <param name="Start">When its first problem began.</param>
/// <param name="End">When its last alert was resolved; null while it is open.</param>
/// <param name="Group">
/// Its problems, grouped as on the overview. While it is open, resolved problems count only as related, and a problem
/// that has returned is dated at its return.
/// </param>
/// <param name="IsCauseKnown">Whether the group's first problem names a cause. Otherwise it is only the worst symptom.</param>
/// <param name="AlertCount">The number of its alerts.</param>
/// <param name="FiringCount">The number of those that are still firing.</param>
public sealed record IncidentView(
    string Id, string State, string Severity, DateTimeOffset Start, DateTimeOffset? End, ProblemGroupView Group,
    bool IsCauseKnown, int AlertCount, int FiringCount)
{
    /// <summary>The region of its first problem. Pass it as <c>region</c> to reach a region that another process serves.</summary>
    public string Region { get; init; } = "";

    /// <summary>
    /// 1, plus the number of times that the incident has reopened. A problem that returns within 5 minutes reopens it.
    /// </summary>
    public int EpisodeCount { get; init; } = 1;

    /// <summary>
    /// The account that last acknowledged the incident; null if none has, or if it has since reopened or become worse.
    /// </summary>
    public string? AcknowledgedBy { get; init; }

    /// <summary>When the incident was last acknowledged.</summary>
    public DateTimeOffset? AcknowledgedAt { get; init; }

    /// <summary>
    /// The most of the objects in its summary that had failed at one time. Present only after they have failed in turn.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? MostAtOnce { get; init; }

    /// <summary>Why the incident ended although a problem remained, as a dormant one does; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AlertEnding? Ending { get; init; }

    /// <summary>The number of notes that the caller may read.</summary>
    public int NoteCount { get; init; }

    /// <summary>Whether the incident has alerts that the caller may not read. The notes of other accounts are then hidden too.</summary>
    public bool IsRestricted { get; init; }

    /// <summary>False while only this gateway has the latest changes, as without a quorum. The gateway replicates them later.</summary>
    public bool IsReplicated { get; init; } = true;
}

/// <summary>An incident with its alerts and notes.</summary>
/// <param name="Alerts">The alerts, cause first. Each names an affected object and its chart. Firing alerts have current values.</param>
/// <param name="Notes">The notes, oldest first.</param>
/// <param name="Truncated">Whether the incident had more than 300 alerts. If so, the oldest resolved alerts are omitted.</param>
public sealed record IncidentDetails(IncidentView Incident, IReadOnlyList<AlertView> Alerts, IReadOnlyList<IncidentNote> Notes, bool Truncated)
{
    /// <summary>
    /// The actions that changed its objects, oldest first. A caller that may not read the audit log sees only its own.
    /// </summary>
    public IReadOnlyList<IncidentEntry> Repairs { get; init; } = [];

    /// <summary>The active silences for the rules and subjects of its alerts, including those that outlast the incident.</summary>
    public IReadOnlyList<SilenceView> Silences { get; init; } = [];

    /// <summary>The periods in which it was open, oldest first.</summary>
    public IReadOnlyList<IncidentEpisode> Episodes { get; init; } = [];

    /// <summary>
    /// The messages to notification channels, oldest first. Empty without <c>cluster</c> read.
    /// </summary>
    public IReadOnlyList<IncidentDelivery> Deliveries { get; init; } = [];
}

/// <summary>A period in which an incident was open.</summary>
/// <param name="End">Null while it lasts.</param>
public sealed record IncidentEpisode(DateTimeOffset Start, DateTimeOffset? End);

/// <summary>A message about an incident that a channel has accepted.</summary>
/// <param name="State">One of <c>firing</c>, <c>acknowledged</c>, <c>partly_resolved</c>, <c>resolved</c>.</param>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>: the worst of the reported alerts.</param>
/// <param name="Key">
/// For a problem that paged again because it was worse, its PagerDuty key without <c>quorate-</c>; otherwise null.
/// </param>
public sealed record IncidentDelivery(DateTimeOffset At, string Channel, string State, string Severity, string? Key);

/// <summary>A note on an incident.</summary>
/// <param name="By">The account that wrote the note.</param>
/// <param name="Text">Plain text.</param>
public sealed record IncidentNote(string Id, DateTimeOffset At, string By, string Text);

/// <param name="Text">Plain text. 1 to 2,048 bytes.</param>
/// <example>{ "text": "Restarted the mailer. The backlog is shrinking." }</example>
public sealed record AddIncidentNoteRequest(string Text);

/// <summary>What happened in all systems around an incident. Limited to what the caller may read.</summary>
/// <param name="From">10 minutes before the incident's start.</param>
/// <param name="To">1 minute after the incident's end, or now if that is earlier.</param>
/// <param name="Entries">The entries, oldest first. Acknowledgements and notes can be later than <paramref name="To"/>.</param>
/// <param name="Truncated">Whether nearby entries were omitted because there are too many.</param>
/// <param name="HidesActions">Whether operator actions and their actors are hidden, because the caller may not read the audit log.</param>
/// <param name="ArchiveFailure">Why the archive could not be read; null if it was read. Only recent entries are listed without it.</param>
public sealed record IncidentTimeline(
    DateTimeOffset From, DateTimeOffset To, IReadOnlyList<IncidentEntry> Entries, bool Truncated, bool HidesActions, string? ArchiveFailure);

/// <summary>An entry of an incident's timeline.</summary>
/// <param name="Kind">One of <see cref="IncidentEntryKinds"/>.</param>
/// <param name="Relation">
/// One of <see cref="IncidentRelations"/>. A nearby entry is close in time, and is not known to be a cause.
/// </param>
/// <param name="System">The system's name; <c>quorate</c> for a region's cluster.</param>
/// <param name="Actor">The account that acted; null if there is none or it is not known.</param>
/// <param name="Event">The time, region, object and message.</param>
public sealed record IncidentEntry(string Kind, string Relation, string System, string? Actor, EventView Event)
{
    /// <summary>For an audited action, the operation's id in the OpenAPI document; otherwise null.</summary>
    public string? OperationId { get; init; }

    /// <summary>For an audited action, <c>done</c> or an error code; otherwise null.</summary>
    public string? Result { get; init; }

    /// <summary>Whether the entry belongs to the incident, or is about one of its affected objects.</summary>
    public bool IsRelated { get; init; }

    /// <summary>Whether the entry is one of the incident's repairs: an action that changed an affected object.</summary>
    public bool IsRepair { get; init; }

    /// <summary>For a repair, the number of things that it changed; null if they are not counted.</summary>
    public long? Count { get; init; }

    /// <summary>One of <c>jobs</c>, <c>entries</c>, <c>messages</c>, <c>partitions</c>: what was counted; otherwise null.</summary>
    public string? Unit { get; init; }

    /// <summary>
    /// The first of the audited request's parts. Only the gateway that has read the audit entry has it.
    /// </summary>
    internal string? Part { get; init; }
}

public static class IncidentEntryKinds
{
    /// <summary>An alert fired or was resolved.</summary>
    public const string Alert = "alert";

    /// <summary>The leader of a cluster, an election or a partition changed.</summary>
    public const string Leader = "leader";

    /// <summary>A key, a setting or the settings of a queue were written.</summary>
    public const string Configuration = "configuration";

    /// <summary>An operator action.</summary>
    public const string Action = "action";
    public const string Acknowledgement = "acknowledgement";
    public const string Note = "note";

    /// <summary>Any other event, such as a stopped node or a deadlock.</summary>
    public const string Event = "event";
}

public static class IncidentRelations
{
    /// <summary>One of the incident's own alerts, acknowledgements or notes.</summary>
    public const string Incident = "incident";

    /// <summary>Any other entry of the same period.</summary>
    public const string Nearby = "nearby";
}
