using System.Text.Json.Serialization;

namespace Quorate.Server.Platform.Stored;

/// <summary>An alert in its record, in an incident or in the archive. Its problem has the version.</summary>
internal sealed record StoredAlert(
    string Id, string Rule, string State, HealthProblem Problem, string? Series, DateTimeOffset? ResolvedAt,
    string? AcknowledgedBy, DateTimeOffset? SilencedUntil)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public StoredPeak? Peak { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Runbook { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Unreplicated { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? IncidentId { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyList<AlertError>? Errors { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? PayloadsHidden { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public AlertEnding? Ending { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public AlertEvidence? Evidence { get; init; }

    public static StoredAlert Of(AlertView alert) =>
        new(alert.Id, alert.Rule, alert.State, alert.Problem, alert.Series, alert.ResolvedAt, alert.AcknowledgedBy,
            alert.SilencedUntil)
        {
            Peak = alert.Peak is null ? null : StoredPeak.Of(alert.Peak),
            Runbook = alert.Runbook,
            Unreplicated = alert.Unreplicated,
            IncidentId = alert.IncidentId,
            Errors = alert.Errors,
            PayloadsHidden = alert.PayloadsHidden,
            Ending = alert.Ending,
            Evidence = alert.Evidence,
        };
}

internal sealed record StoredPeak(DateTimeOffset At, double Value, string? Detail, string Message)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ProblemEvidence? Evidence { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public RecentFailures? Failures { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool? IsAtLeast { get; init; }

    public static StoredPeak Of(AlertPeak peak) =>
        new(peak.At, peak.Value, peak.Detail, peak.Message)
        {
            Evidence = peak.Evidence,
            Failures = peak.Failures,
            IsAtLeast = peak.IsAtLeast,
        };
}
