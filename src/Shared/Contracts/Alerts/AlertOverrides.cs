using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    /// <param name="rule">The name of a built-in rule.</param>
    /// <param name="match">One of <see cref="AlertOverrideMatches"/>.</param>
    /// <param name="subject">As in <see cref="AlertOverrideView.Subject"/>.</param>
    public static string AlertOverride(string rule, string match, string subject) =>
        $"{AlertRule(rule)}/overrides/{Segment(match)}/{Segment(subject)}";
}

/// <summary>How an override selects its objects.</summary>
public static class AlertOverrideMatches
{
    /// <summary>One object, or one consumer group on all its topics.</summary>
    public const string OneObject = "object";

    /// <summary>Every object whose subject begins with the given one.</summary>
    public const string Prefix = "prefix";
}

public static class AlertOverrideStatuses
{
    public const string Active = "active";

    /// <summary>No object matches the override now.</summary>
    public const string NoMatch = "no_match";

    /// <summary>The rule is disabled or replaced by a custom rule, so the override has no effect.</summary>
    public const string Inactive = "inactive";

    /// <summary>The gateway has not read the objects yet.</summary>
    public const string Unknown = "unknown";
}

/// <summary>The values that a built-in rule has for some objects. The most specific override applies.</summary>
/// <param name="Match">One of <see cref="AlertOverrideMatches"/>.</param>
/// <param name="Subject">
/// An alert's subject or its beginning, such as <c>cache/bull:mail</c>. <c>events/billing</c> is a consumer group on
/// all its topics.
/// </param>
/// <param name="Enabled">False if the rule is off for these objects.</param>
public sealed record AlertOverrideView(string Rule, string Match, string Subject, bool Enabled = true)
{
    /// <summary>Replaces the rule's threshold. Absent if that of the rule applies.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Threshold { get; init; }

    /// <summary>Replaces the rule's delay, in milliseconds. Absent if that of the rule applies.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ForMs { get; init; }

    /// <summary>The errors that raise <c>jobs_failed</c> only if they surge. Absent without any, and if they are hidden.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? ExpectedErrors { get; init => field = ValueList.Of(value); }

    /// <summary>One of <see cref="PayloadPolicies"/>: the setting that hides the expected errors from the caller.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PayloadsHidden { get; init; }

    /// <summary>One of <see cref="AlertOverrideStatuses"/>: whether the override applies to any object now.</summary>
    public string Status { get; init; } = AlertOverrideStatuses.Unknown;

    /// <summary>The account that saved the override.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? By { get; init; }

    /// <summary>The reason that was given with the request.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Reason { get; init; }

    /// <summary>The value for <c>If-Match</c> in a change or a deletion.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Revision { get; init; }
}

/// <summary>An override needs at least one member. The rule's own values apply in place of the others.</summary>
/// <param name="Threshold">Replaces the number at the end of the rule's expression: 0 to 10^15.</param>
/// <param name="ForMs">Milliseconds for which the condition must hold before the alert fires: up to 31 days.</param>
/// <param name="Enabled">False turns the rule off for these objects. Default: true.</param>
/// <example>{ "forMs": 180000 }</example>
public sealed record PutAlertOverrideRequest(double? Threshold = null, long? ForMs = null, bool? Enabled = null)
    : IDefinitionSettings
{
    /// <summary>
    /// For <c>jobs_failed</c>: up to 20 errors that notify only if they surge. Each matches the errors whose first line
    /// begins with it, and <c>&lt;*&gt;</c> stands for any text. An empty list removes them.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? ExpectedErrors { get; init => field = ValueList.Of(value); }
}

/// <summary>An override, and its effect on the alerts that fire now and that the caller may read.</summary>
/// <param name="Ends">The problems of the first 20 alerts that the override ends.</param>
/// <param name="EndCount">The number of alerts that the override ends.</param>
/// <param name="RemainCount">The number of alerts of its objects that keep firing.</param>
public sealed record AlertOverrideChange(
    AlertOverrideView Override, IReadOnlyList<HealthProblem> Ends, int EndCount, int RemainCount)
{
    /// <summary>
    /// The highest value that this gateway has compared with the threshold during the objects' latest alerts.
    /// Absent if there is none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Highest { get; init; }
}
