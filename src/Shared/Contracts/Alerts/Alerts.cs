using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Alerts = "/api/v1/alerts";
    public const string AlertHistory = Alerts + "/history";
    public const string AlertRules = Alerts + "/rules";
    public const string Silences = Alerts + "/silences";
    public const string AlertChannels = Alerts + "/channels";
    public const string TestNewChannel = AlertChannels + ":test";
    public const string AlertMetrics = Alerts + "/metrics";
    public const string AlertPreview = Alerts + "/preview";

    /// <summary>The console page with an entry for each built-in rule. The anchor of an entry is the rule's name.</summary>
    public const string Runbook = "/runbook";

    public static string Acknowledge(string id) => $"{Alerts}/{Segment(id)}/acknowledge";

    public static string AlertRule(string name) => $"{AlertRules}/{Segment(name)}";

    public static string Silence(string id) => $"{Silences}/{Segment(id)}";

    public static string AlertChannel(string name) => $"{AlertChannels}/{Segment(name)}";

    public static string TestChannel(string name) => $"{AlertChannels}/{Segment(name)}/test";
}

public static class AlertStates
{
    /// <summary>It has not lasted as long as its rule asks for.</summary>
    public const string Pending = "pending";
    public const string Firing = "firing";
    public const string Resolved = "resolved";
}

/// <summary>One occurrence of a health problem, from detection to resolution.</summary>
/// <param name="Id">Identifies this occurrence. A problem that recurs gets a new id.</param>
/// <param name="State">One of <see cref="AlertStates"/>.</param>
/// <param name="Series">The <c>/api/v1/series</c> query for the alert's chart; null if it has no chart.</param>
/// <param name="AcknowledgedBy">The account that acknowledged the alert.</param>
/// <param name="SilencedUntil">Notifications are suppressed until this time.</param>
public sealed record AlertView(
    string Id, string Rule, string State, HealthProblem Problem, string? Series,
    DateTimeOffset? ResolvedAt = null, string? AcknowledgedBy = null, DateTimeOffset? SilencedUntil = null)
{
    /// <summary>The URL of the rule's runbook entry in the console. Absent for a custom rule.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Runbook { get; init; }

    /// <summary>True while only this gateway knows the alert's acknowledgement or silence. It is replicated when the cluster has a quorum.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Unreplicated { get; init; }

    /// <summary>The name of the deployment, <c>Environment:Name</c>. Present in notifications only.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Environment { get; init; }

    /// <summary>The group that the alert belongs to. Present in notifications only.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AlertGroup? Group { get; init; }

    /// <summary>The id of the alert's incident. Absent while the alert is pending.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? IncidentId { get; init; }

    /// <summary>
    /// The worst measurement while the alert fired. The problem of a resolved alert has these values. Absent if the problem has
    /// no value.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AlertPeak? Peak { get; init; }

    /// <summary>
    /// The most frequent errors of the failed jobs or runs, most frequent first. Present in an incident, and in the
    /// notification of a wave or of a resolved alert.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<AlertError>? Errors { get; init; }

    /// <summary>One of <see cref="PayloadPolicies"/>: the setting that hides the errors. Absent if nothing is hidden.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PayloadsHidden { get; init; }

    /// <summary>How the problem ended. Absent while it lasts, and if a release before 0.5.0 resolved the alert.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AlertEnding? Ending { get; init; }

    /// <summary>
    /// The measurements of the affected object. Present in an incident and in notifications, if the rule has any.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AlertEvidence? Evidence { get; init; }
}

/// <summary>The worst measurement of a problem.</summary>
/// <param name="At">When it was first measured.</param>
/// <param name="Detail">The problem's detail at that time.</param>
/// <param name="Message">The problem's message at that time.</param>
public sealed record AlertPeak(DateTimeOffset At, double Value, string? Detail, string Message)
{
    private static readonly ProblemEvidence NoEvidence = new();

    /// <summary>The problem's evidence at that time.</summary>
    public ProblemEvidence Evidence { get => field ?? NoEvidence; init; }

    /// <summary>The problem's failures at that time; absent if it had none. A new wave begins a new peak.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RecentFailures? Failures { get; init; }

    /// <summary>The problem's <c>isAtLeast</c> at that time.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? IsAtLeast { get; init; }
}

/// <summary>An error that was recorded while an alert fired.</summary>
/// <param name="Error">The first line of the error, with <c>&lt;*&gt;</c> for the parts that vary.</param>
/// <param name="Count">The most jobs that had this error at one time, among those that were read.</param>
public sealed record AlertError(string Error, long Count)
{
    /// <summary>The first line of one job's error, without masks. Absent if a release before 0.5.0 recorded the error.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Example { get; init; }

    /// <summary>The id of that job.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ExampleJob { get; init; }

    /// <summary>The earliest failure with this error; absent if the library does not record it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? FirstAt { get; init; }

    /// <summary>The latest failure with this error; absent if the library does not record it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? LastAt { get; init; }
}

/// <summary>Problems that are handled together: one cause with its consequences, or many objects with the same problem.</summary>
/// <param name="Key">Identifies the group while its members change.</param>
/// <param name="Summary">The group in one or two sentences.</param>
/// <param name="Cause">The root cause, or the worst problem of the group.</param>
/// <param name="Size">The number of problems in the group, including those without an alert of their own.</param>
/// <param name="Alerts">The alerts that this notification reports, cause first.</param>
public sealed record AlertGroup(string Key, string Summary, HealthProblem Cause, int Size, IReadOnlyList<GroupedAlert> Alerts)
{
    /// <summary>The id of the alert's incident. Absent in a test message.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? IncidentId { get; init; }

    /// <summary>The URL of the incident's page in the console. Absent in a test message.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? IncidentUrl { get; init; }

    /// <summary>
    /// The actions on the incident's objects, without their accounts. Present if the alert is resolved and an action was
    /// recorded.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<IncidentEntry>? Repairs { get; init; }

    /// <summary>The episodes that the incident has had so far. Absent in a test message.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? EpisodeCount { get; init; }
}

/// <summary>An alert within a grouped notification.</summary>
public sealed record GroupedAlert(string Id, string Rule, HealthProblem Problem);

/// <param name="Expression">
/// The condition. Built-in rules test the cluster state, such as <c>follower.lag_seconds &gt; 30</c>; custom rules test a metric from <c>/metrics</c>.
/// </param>
/// <param name="ForMs">Milliseconds for which the condition must hold before the alert fires.</param>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>.</param>
/// <param name="Advice">The recommended action, in one sentence.</param>
/// <param name="BuiltIn">
/// Whether the rule is predefined. A built-in rule evaluates the cluster state, and only the comparison in its expression can be changed.
/// </param>
public sealed record AlertRuleView(string Name, string Expression, long ForMs, string Severity, string Advice, bool Enabled, bool BuiltIn)
{
    /// <summary>One of <see cref="AlertRuleStatuses"/>: whether the rule can fire.</summary>
    public string Status { get; init; } = AlertRuleStatuses.Active;

    /// <summary>Why the rule is invalid, or that it replaces a built-in rule; otherwise null.</summary>
    public string? StatusDetail { get; init; }

    /// <summary>The URL of the rule's runbook entry in the console; null for a custom rule.</summary>
    public string? Runbook { get; init; }

    /// <summary>The values to which a deletion resets a built-in rule. Absent for a custom rule.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AlertRuleDefaults? Defaults { get; init; }

    /// <summary>The value for <c>If-Match</c> in a change or a deletion. 0 for an unchanged built-in rule.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Revision { get; init; }

    /// <summary>The overrides that the caller may read, by subject. Present only in the list of rules, if there are any.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<AlertOverrideView>? Overrides { get; init; }

    /// <summary>The number of further overrides, whose objects the caller may not read. Absent if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int HiddenOverrides { get; init; }
}

/// <summary>A built-in rule without any changes.</summary>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>.</param>
public sealed record AlertRuleDefaults(string Expression, long ForMs, string Severity, string Advice, bool Enabled);

public static class AlertRuleStatuses
{
    public const string Active = "active";
    public const string Disabled = "disabled";

    /// <summary>The rule is valid, but no object matches it now.</summary>
    public const string NoSeries = "no_series";

    /// <summary>The rule can never fire, because its metric, a label or a label value does not exist.</summary>
    public const string Invalid = "invalid";
}

/// <param name="Severity">One of <see cref="ProblemSeverities"/>.</param>
/// <param name="Advice">The recommended action when the alert fires. 1 to 512 bytes.</param>
/// <param name="ForMs">Milliseconds for which the condition must hold before the alert fires: 0 to 86,400,000.</param>
/// <param name="Expression">
/// A metric, a comparison operator and a threshold. Counters are evaluated as rates per second. For a built-in rule: its own expression with a different
/// threshold, or null.
/// </param>
/// <param name="Enabled">Whether the rule is evaluated.</param>
/// <example>{ "severity": "warning", "advice": "Look for a leak.", "forMs": 60000, "expression": "quorate_sessions == 50000" }</example>
public sealed record PutAlertRuleRequest(
    string Severity, string Advice, long? ForMs = null, string? Expression = null, bool? Enabled = null);

/// <summary>Changes the given members of a rule. A new rule needs an expression, a severity and advice.</summary>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>.</param>
/// <param name="Advice">The recommended action when the alert fires. 1 to 512 bytes.</param>
/// <param name="ForMs">Milliseconds for which the condition must hold before the alert fires: 0 to 86,400,000. Default for a new rule: 0.</param>
/// <param name="Expression">
/// A metric, a comparison operator and a threshold. Counters are evaluated as rates per second. For a built-in rule: its own expression with a different
/// comparison.
/// </param>
/// <param name="Enabled">Whether the rule is evaluated. Default for a new rule: true.</param>
/// <example>{ "severity": "warning", "advice": "Look for a leak.", "forMs": 60000, "expression": "quorate_sessions == 50000" }</example>
public sealed record UpdateAlertRuleRequest(
    string? Severity = null, string? Advice = null, long? ForMs = null, string? Expression = null, bool? Enabled = null);

/// <summary>A metric that a custom rule can use.</summary>
/// <param name="Name">The name, as in <c>/metrics</c>. A name that ends in <c>_total</c> is evaluated as a rate per second.</param>
public sealed record AlertMetricView(string Name, string Description, IReadOnlyList<AlertMetricLabel> Labels);

/// <param name="Values">All values if the label is closed. Otherwise up to 100 current values, as suggestions.</param>
/// <param name="Closed">Whether the label can have only the listed values.</param>
public sealed record AlertMetricLabel(string Name, IReadOnlyList<string> Values, bool Closed);

/// <summary>How a custom rule would behave now, and how it would have behaved in the last hour.</summary>
/// <param name="Series">The number of series that the rule selects now.</param>
/// <param name="Matching">The number of those series that meet the condition now.</param>
/// <param name="Value">The highest current value, or the lowest if the rule has a lower limit; null if there is none.</param>
/// <param name="Firings">How often the rule would have fired, estimated from <c>history</c>.</param>
/// <param name="LastFiredAt">When it would last have fired; null if never.</param>
/// <param name="History">The last hour of the selected series; null if the archive is disabled or unavailable.</param>
public sealed record AlertPreview(int Series, int Matching, double? Value, int Firings, DateTimeOffset? LastFiredAt, SeriesView? History);

/// <param name="Subject">The silenced subject; null for all subjects of the rule.</param>
public sealed record SilenceView(string Id, string Rule, string? Subject, DateTimeOffset Until, string By, string? Reason)
{
    /// <summary>When the silence was created. Absent if a release before 0.10.0 created it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? CreatedAt { get; init; }

    /// <summary>True while only this gateway knows the silence. It is replicated when the cluster has a quorum.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Unreplicated { get; init; }

    /// <summary>The incident to which the silence is limited, and with which it ends. Absent if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? IncidentId { get; init; }

    /// <summary>
    /// One of <see cref="ProblemSeverities"/>: the silence covers all alerts of its incident up to this severity. Absent without
    /// an incident.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Severity { get; init; }
}

/// <param name="Rule">The name of the alert rule to silence.</param>
/// <param name="ForMs">The duration of the silence in milliseconds: 1,000 to 2,592,000,000.</param>
/// <param name="Subject">The subject to silence, such as a node or queue name. Null: all subjects of the rule.</param>
/// <example>{ "rule": "node_away", "forMs": 3600000, "subject": "n2" }</example>
public sealed record SilenceRequest(string Rule, long ForMs, string? Subject = null)
{
    /// <summary>
    /// The id of an open incident. The silence then covers that incident's present and later alerts, unless they are more severe
    /// than the named one. It applies only while the incident is open. Default: none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? IncidentId { get; init; }
}

/// <summary>A notification channel and its delivery status at this gateway.</summary>
/// <param name="Kind">One of <see cref="AlertChannelKinds"/>.</param>
/// <param name="Host">The destination host. The rest of the address is omitted because it may contain secrets.</param>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>: the minimum severity sent to this channel.</param>
/// <param name="Failure">The error of the last delivery attempt; null if it did not fail.</param>
public sealed record AlertChannelView(string Name, string Kind, string Host, string Severity, DateTimeOffset? SentAt = null, string? Failure = null)
{
    /// <summary>Whether the channel was added through the API. Other channels come from the gateway's configuration.</summary>
    public bool IsStored { get; init; }

    /// <summary>Only in a dry run: true if the request has the channel's stored address.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MatchesStored { get; init; }

    /// <summary>The saved view to which the channel is limited; absent if it receives all alerts.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? View { get; init; }

    /// <summary>
    /// Whether notifications quote error texts. Absent if it was never set, which counts as false.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? ErrorTexts { get; init; }

    /// <summary>The value for <c>If-Match</c> in a change or a deletion. Only a stored channel has one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Revision { get; init; }
}

public static class AlertChannelKinds
{
    /// <summary>One JSON request per alert.</summary>
    public const string Webhook = "webhook";

    /// <summary>A text for Slack, Mattermost or a compatible chat.</summary>
    public const string Chat = "chat";
    public const string Alertmanager = "alertmanager";
    public const string Mail = "mail";

    /// <summary>An Adaptive Card for a Microsoft Teams workflow.</summary>
    public const string Teams = "teams";

    /// <summary>One JSON request per group of alerts.</summary>
    public const string GroupedWebhook = "grouped-webhook";

    /// <summary>Events for PagerDuty's Events API v2, with one deduplication key for each incident.</summary>
    public const string PagerDuty = "pagerduty";
}

/// <param name="Kind">One of <see cref="AlertChannelKinds"/>. Required for a new channel.</param>
/// <param name="Address">
/// An HTTP or HTTPS URL. For mail: <c>smtp://user:password@host:587?from=…&amp;to=…</c>. For PagerDuty:
/// <c>https://events.pagerduty.com/v2/enqueue#routingKey=…</c>. The address is stored encrypted and is never returned.
/// Required for a new channel, and for another kind.
/// </param>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>: the minimum severity to send. Default: <c>warning</c>, or the channel's current one.</param>
/// <example>{ "kind": "webhook", "address": "https://pager.example.org/hooks/quorate", "severity": "critical" }</example>
public sealed record PutAlertChannelRequest(string? Kind = null, string? Address = null, string? Severity = null)
{
    /// <summary>The saved view to which the channel is limited. An empty string removes the limit. Default: the channel's current view, or none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? View { get; init; }

    /// <summary>
    /// Whether notifications quote the errors of jobs, workflow runs and servers, which can contain customer data. The
    /// errors of jobs also need a system with <c>payloads=open</c>. Default: the channel's current value, or false.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? ErrorTexts { get; init; }
}
