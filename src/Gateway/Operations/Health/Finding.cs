using Quorate.Gateway.Backends.Systems.Assessment;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Operations.Health;

/// <summary>What a rule reports about one object.</summary>
/// <param name="Since">Null if the facts do not say: the problem then dates from its first finding.</param>
/// <param name="Measure">What the rule's threshold compares, unless that is the value.</param>
internal readonly record struct Finding(
    ProblemTarget Target, ProblemEvidence Evidence, double? Value = null, DateTimeOffset? Since = null, double? Measure = null)
{
    /// <summary>The longest that routine work delays an alert.</summary>
    public static readonly TimeSpan MaxGrace = TimeSpan.FromSeconds(TrendTrack.MaxDrainSeconds);

    /// <summary>Raises a warning to critical. The finding needs its own subject, so that it is a new alert.</summary>
    public bool IsCritical { get; init; }

    /// <summary>One of <see cref="SystemCauses"/> or <see cref="NodeCauses"/>. It selects the advice.</summary>
    public string? Cause { get; init; }

    /// <summary>The rule cannot tell yet, as after a restart. The finding keeps an open alert, but raises none.</summary>
    public bool IsUnknown { get; init; }

    /// <summary>The true measure can be greater, so a measure below the threshold means unknown.</summary>
    public bool IsLowerBound { get; init; }

    /// <inheritdoc cref="HealthProblem.IsAtLeast"/>
    public bool? IsValueAtLeast { get; init; }

    /// <inheritdoc cref="HealthProblem.Unreadable"/>
    public UnreadableParts? Unreadable { get; init; }

    /// <summary>What the rule's threshold compares.</summary>
    public Estimate Compared => new(Measure ?? Value ?? 0, IsLowerBound);

    /// <summary>
    /// Routine work explains the finding for this long, so its alert waits. This does not apply to an alert that fires, or to a
    /// rule with a shorter delay or another threshold than its default.
    /// </summary>
    public TimeSpan Grace { get; init; }

    /// <summary>Whether the object's other settings allow for the finding. It then counts only for a rule without grace.</summary>
    public bool IsAllowed { get; init; }

    /// <summary>The longest delay of this finding, whatever its rule's is; null for no limit.</summary>
    public TimeSpan? MaxDelay { get; init; }

    /// <summary>When the grace began, if that is after the start of the problem: at the latest step of a rolling restart.</summary>
    public DateTimeOffset? GraceFrom { get; init; }

    /// <summary>
    /// When the failures happened that the finding counts; null for other findings, and if that is unknown.
    /// </summary>
    public FailureTimes? Failures { get; init; }

    /// <summary>When the condition began to hold, if the rule first waited for a confirmation.</summary>
    public DateTimeOffset? SuspectedAt { get; init; }

    /// <summary>When the fault began, if it could only be recognized later. The delay does not count from it.</summary>
    public DateTimeOffset? BeganAt { get; init; }

    /// <summary>If the finding counts several faults: when the newest began that is no routine work.</summary>
    public DateTimeOffset? NewFaultAt { get; init; }

    /// <summary>Null if the object is in use, or if its problem cannot be dormant.</summary>
    public ObjectActivity? Activity { get; init; }

    /// <summary>When the object was read, if that can precede the reading of its system.</summary>
    public DateTimeOffset? ReadAt { get; init; }

    /// <summary>A rule as it applies to this finding.</summary>
    public HealthRule Under(HealthRule general)
    {
        var rule = general.For(Target);
        return rule.After > MaxDelay ? rule with { After = MaxDelay.Value } : rule;
    }

    /// <summary>
    /// Reports a growing backlog, since the rise began. While the trend is undecided, an alert continues.
    /// </summary>
    public static Finding OfGrowth(
        ProblemTarget target, ProblemEvidence evidence, long? backlog, RowTrend? trend, DateTimeOffset now) =>
        new(target, evidence, backlog)
        {
            IsUnknown = trend?.GrowthPerSecond is null,
            SuspectedAt = now.AddSeconds(-TrendJudge.MinRise),
        };
}
