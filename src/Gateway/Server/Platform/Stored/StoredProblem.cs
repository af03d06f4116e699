using System.Text.Json.Serialization;

namespace Quorate.Server.Platform.Stored;

/// <summary>
/// A problem in an alert, an incident or the archive. Version 1 has no <c>version</c>, <c>object</c> and
/// <c>evidence</c>. Version 2 keeps all members of version 1, so that release 0.9.0 can read it during an upgrade.
/// </summary>
internal sealed record StoredProblem(
    string Kind, string Severity, string? Subject, DateTimeOffset Since, double? Value, string? Detail, string Message,
    string Advice)
{
    private const int CurrentVersion = 2;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Version { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ProblemObject? Object { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ProblemEvidence? Evidence { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Region { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Facet { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? IncidentId { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Cause { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public RecentFailures? Failures { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public DateTimeOffset? RenewedAt { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool? IsAtLeast { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public UnreadableParts? Unreadable { get; init; }

    public static StoredProblem Of(HealthProblem problem) =>
        new(problem.Kind, problem.Severity, problem.Subject, problem.Since, problem.Value, problem.Detail, problem.Message,
            problem.Advice)
        {
            Version = CurrentVersion,
            Object = problem.Object,
            Evidence = problem.Evidence,
            Region = problem.Region,
            Facet = problem.Facet,
            IncidentId = problem.IncidentId,
            Cause = problem.Cause,
            Failures = problem.Failures,
            RenewedAt = problem.RenewedAt,
            IsAtLeast = problem.IsAtLeast,
            Unreadable = problem.Unreadable,
        };
}
