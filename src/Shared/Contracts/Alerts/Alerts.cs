namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Alerts = "/api/v1/alerts";
    public const string AlertHistory = Alerts + "/history";
    public const string AlertRules = Alerts + "/rules";
    public const string Silences = Alerts + "/silences";
    public const string AlertChannels = Alerts + "/channels";

    public static string Acknowledge(string id) => $"{Alerts}/{Segment(id)}/acknowledge";

    public static string AlertRule(string name) => $"{AlertRules}/{Segment(name)}";

    public static string Silence(string id) => $"{Silences}/{Segment(id)}";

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
    string Id, string Rule, string State, HealthProblem Problem, string? Series, DateTimeOffset? ResolvedAt = null, string? AcknowledgedBy = null, DateTimeOffset? SilencedUntil = null);

/// <param name="Expression">
/// The condition. Built-in rules test the cluster state, such as <c>follower.lag_seconds &gt; 30</c>; custom rules test a metric from <c>/metrics</c>.
/// </param>
/// <param name="ForMs">Milliseconds for which the condition must hold before the alert fires.</param>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>.</param>
/// <param name="Advice">The recommended action, in one sentence.</param>
/// <param name="BuiltIn">
/// Whether the rule is predefined. A built-in rule evaluates the cluster state, and only the comparison in its expression can be changed.
/// </param>
public sealed record AlertRuleView(string Name, string Expression, long ForMs, string Severity, string Advice, bool Enabled, bool BuiltIn);

/// <param name="Severity">One of <see cref="ProblemSeverities"/>.</param>
/// <param name="Advice">The recommended action when the alert fires. 1 to 512 bytes.</param>
/// <param name="ForMs">Milliseconds for which the condition must hold before the alert fires: 0 to 86,400,000.</param>
/// <param name="Expression">
/// A metric, a comparison operator and a threshold. Counters are evaluated as rates per second. For a built-in rule: its own expression with a different
/// threshold, or null.
/// </param>
/// <param name="Enabled">Whether the rule is evaluated.</param>
/// <example>{ "severity": "warning", "advice": "Look for a leak.", "forMs": 60000, "expression": "quorate_sessions == 50000" }</example>
public sealed record PutAlertRuleRequest(string Severity, string Advice, long ForMs = 0, string? Expression = null, bool Enabled = true);

/// <param name="Subject">The silenced subject; null for all subjects of the rule.</param>
public sealed record SilenceView(string Id, string Rule, string? Subject, DateTimeOffset Until, string By, string? Reason);

/// <param name="Rule">The name of the alert rule to silence.</param>
/// <param name="ForMs">The duration of the silence in milliseconds: 1,000 to 2,592,000,000.</param>
/// <param name="Subject">The subject to silence, such as a node or queue name. Null: all subjects of the rule.</param>
/// <example>{ "rule": "node_away", "forMs": 3600000, "subject": "n2" }</example>
public sealed record SilenceRequest(string Rule, long ForMs, string? Subject = null);

/// <summary>A notification channel and its delivery status at this gateway.</summary>
/// <param name="Kind">One of <c>webhook</c>, <c>chat</c>, <c>alertmanager</c>, <c>mail</c>.</param>
/// <param name="Host">The destination host. The rest of the address is omitted because it may contain secrets.</param>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>: the minimum severity sent to this channel.</param>
/// <param name="Failure">The error of the last delivery attempt; null if it did not fail.</param>
public sealed record AlertChannelView(string Name, string Kind, string Host, string Severity, DateTimeOffset? SentAt = null, string? Failure = null);
