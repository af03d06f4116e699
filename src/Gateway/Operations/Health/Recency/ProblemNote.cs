using System.Text.Json.Serialization;

namespace Quorate.Gateway.Operations.Health.Recency;

/// <summary>
/// What the gateways must remember about a problem, so that a restart neither repeats nor hides a notification. It is
/// stored in the problem's alert, or on its own if the problem has none.
/// </summary>
/// <param name="At">When the problem was last reported, or became quiet.</param>
internal sealed record ProblemNote(DateTimeOffset At)
{
    /// <summary>Whether the problem was reported without an alert of its own, as part of a burst.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsCovered { get; init; }

    /// <summary>When a covered problem began, in Unix milliseconds.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Since { get; init; }

    /// <summary>Whether its failures have stopped, so that it stays quiet until the next wave.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsSettled { get; init; }

    /// <summary>Whether a gateway saw the problem begin. It then never becomes dormant.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsWitnessed { get; init; }

    /// <summary>A wave that began up to this Unix second has been reported.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? WavesUntil { get; init; }

    /// <summary>A wave of jobs with retries left that began up to this Unix second has been reported.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? RetriesUntil { get; init; }

    /// <summary>The cause that was reported, if it justifies a message.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cause { get; init; }

    /// <summary>Since when gateways have observed no activity, if the system's own times do not show that.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IdlePeriod? Idle { get; init; }

    /// <summary>Only an alert stores it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FailureWave? Wave { get; init; }

    /// <summary>Whether only the time or the wave differs, which need no write of their own.</summary>
    public bool IsLike(ProblemNote? other) => other is not null && other == this with { At = other.At, Wave = other.Wave };
}

/// <param name="Mark">The object's <see cref="Backends.Systems.Assessment.ObjectActivity.Mark"/> during that time.</param>
internal sealed record IdlePeriod(DateTimeOffset Since, long Mark)
{
    /// <summary>Whether it began with activity that a gateway observed, rather than with a first reading.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool FollowsActivity { get; init; }
}

/// <summary>Identifies a problem within its region.</summary>
internal readonly record struct ProblemKey(string Rule, string? Subject)
{
    public static ProblemKey Of(AlertView alert) => new(alert.Rule, alert.Problem.Subject);
}
