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

/// <summary>One problem from its beginning to its end.</summary>
/// <param name="Id">Another one each time it begins anew.</param>
/// <param name="State">One of <see cref="AlertStates"/>.</param>
/// <param name="Series">What its chart shows, as <c>/api/v1/series</c> is asked; null: it has none.</param>
/// <param name="AcknowledgedBy">Who takes care of it.</param>
/// <param name="SilencedUntil">Nobody is told before.</param>
public sealed record AlertView(
    string Id, string Rule, string State, HealthProblem Problem, string? Series, DateTimeOffset? ResolvedAt = null, string? AcknowledgedBy = null, DateTimeOffset? SilencedUntil = null);

/// <param name="Expression">Over the state for a built-in rule, such as <c>follower.lag_seconds &gt; 30</c>; else over a series of <c>/metrics</c>.</param>
/// <param name="ForMs">How long it has to be so before it fires.</param>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>.</param>
/// <param name="Advice">What to do, in one sentence.</param>
/// <param name="BuiltIn">It judges the state of the cluster, and only the comparison in its expression can be changed.</param>
public sealed record AlertRuleView(string Name, string Expression, long ForMs, string Severity, string Advice, bool Enabled, bool BuiltIn);

/// <param name="Severity">One of <see cref="ProblemSeverities"/>.</param>
/// <param name="Advice">What to do; 1 to 512 bytes.</param>
/// <param name="ForMs">How long it has to be so, 0 to 86,400,000 milliseconds.</param>
/// <param name="Expression">A series, a comparison and a number; counters stand for their rate per second. For a built-in rule: its own with another limit, or null.</param>
/// <example>{ "severity": "warning", "advice": "Look for a leak.", "forMs": 60000, "expression": "quorate_sessions == 50000" }</example>
public sealed record PutAlertRuleRequest(string Severity, string Advice, long ForMs = 0, string? Expression = null, bool Enabled = true);

/// <param name="Subject">Null: whatever the rule finds.</param>
public sealed record SilenceView(string Id, string Rule, string? Subject, DateTimeOffset Until, string By, string? Reason);

/// <param name="ForMs">1,000 to 2,592,000,000 milliseconds.</param>
/// <param name="Subject">Null: whatever the rule finds.</param>
/// <example>{ "rule": "node_away", "forMs": 3600000, "subject": "n2" }</example>
public sealed record SilenceRequest(string Rule, long ForMs, string? Subject = null);

/// <summary>A way to tell people, and how it went at this gateway.</summary>
/// <param name="Kind">One of <c>webhook</c>, <c>chat</c>, <c>alertmanager</c>, <c>mail</c>.</param>
/// <param name="Host">The rest of its address may be secret.</param>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>: the least that it is told of.</param>
/// <param name="Failure">Why the last attempt failed; null: it did not.</param>
public sealed record AlertChannelView(string Name, string Kind, string Host, string Severity, DateTimeOffset? SentAt = null, string? Failure = null);
