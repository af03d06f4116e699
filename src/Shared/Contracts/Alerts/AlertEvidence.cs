using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>The state of an alert's object: now while the alert fires, and at its peak afterwards.</summary>
/// <param name="At">When it was measured.</param>
/// <param name="Figures">The most important first. A value that is not known is omitted.</param>
public sealed record AlertEvidence(DateTimeOffset At, IReadOnlyList<AlertFigure> Figures)
{
    /// <summary>Up to 20 documents that reject writes, or did so during the alert.</summary>
    public IReadOnlyList<AlertDocument> Documents { get; init; } = [];

    /// <summary>
    /// Up to 5 prefixes and keys of a Redis at its memory limit, largest first. They need <c>allow=keys</c>, and come from a
    /// partial scan.
    /// </summary>
    public IReadOnlyList<AlertPrefix> Prefixes { get; init; } = [];
}

/// <summary>One measurement. It has either a value with a unit, a text or a time.</summary>
/// <param name="Name">What was measured, such as <c>failed</c>, <c>memory</c> or <c>holder</c>.</param>
/// <param name="Unit">
/// One of <c>jobs</c>, <c>messages</c>, <c>records</c>, <c>documents</c>, <c>blocks</c>, <c>bytes</c>, <c>seconds</c>,
/// <c>clients</c>, <c>consumers</c>, <c>workers</c>, <c>nodes</c>: the unit of the value; null without one.
/// </param>
public sealed record AlertFigure(string Name, double? Value, string? Unit, string? Text, DateTimeOffset? Time)
{
    /// <summary>Whether the value is only a lower bound.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAtLeast { get; init; }
}

/// <summary>A document that rejects writes until its conflict is resolved.</summary>
/// <param name="ConflictId">The id in <c>/api/v1/conflicts</c>.</param>
/// <param name="Url">The console page that compares the versions. In a notification, it includes the console's address.</param>
public sealed record AlertDocument(string Collection, string Key, string ConflictId, string Url);

/// <summary>A prefix of Redis keys, or a single key.</summary>
/// <param name="Name">A prefix ends in <c>*</c>.</param>
/// <param name="Keys">The keys that the scan found.</param>
/// <param name="Bytes">Their estimated memory; null if it is not known.</param>
public sealed record AlertPrefix(string Name, long Keys, long? Bytes);

/// <summary>What the gateway observed when a problem ended. It does not say why the problem ended.</summary>
/// <param name="Code">One of <see cref="AlertEndings"/>.</param>
/// <param name="Message">The observation in English.</param>
public sealed record AlertEnding(string Code, string Message)
{
    /// <summary>The number of failed jobs that remained after the failures stopped; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Remaining { get; init; }

    /// <summary>Whether the alert ended because its system was detached. The condition may still hold.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Detached { get; init; }
}

public static class AlertEndings
{
    /// <summary>The rule's condition no longer held.</summary>
    public const string Cleared = "cleared";

    /// <summary>A consumer group had no backlog any more, but no consumer was seen.</summary>
    public const string Skipped = "skipped";

    /// <summary>The object was deleted, or its system was detached.</summary>
    public const string Removed = "removed";

    /// <summary>The holder released the lock.</summary>
    public const string Released = "released";

    /// <summary>An operator released the lock.</summary>
    public const string ForceReleased = "force_released";

    /// <summary>The lease or the session of the lock's holder ended.</summary>
    public const string Expired = "expired";

    /// <summary>The rule was changed, disabled or deleted. The condition may still hold.</summary>
    public const string RuleChanged = "rule_changed";

    /// <summary>The failures stopped, in a system with the option <c>dormant</c>. Failed jobs remain.</summary>
    public const string FailuresStopped = "failures_stopped";

    /// <summary>The problem became dormant. Its condition still holds.</summary>
    public const string Dormant = "dormant";

    /// <summary>The alert made room for a newer one, at the limit of open alerts. Its condition still holds.</summary>
    public const string Displaced = "displaced";

    /// <summary>No gateway observed the end.</summary>
    public const string Unobserved = "unobserved";

    /// <summary>The ending of a problem about which nothing more is known.</summary>
    internal static AlertEnding Plain { get; } = new(Cleared, "The rule's condition no longer held.");
}
