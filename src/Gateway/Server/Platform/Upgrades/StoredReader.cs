using Quorate.Common.Upgrades;
using Quorate.Server.Platform.Stored;

namespace Quorate.Server.Platform.Upgrades;

/// <summary>Reads the stored problems and alerts of every version.</summary>
internal static class StoredReader
{
    /// <remarks>The object decides, because a response of another gateway has no version.</remarks>
    public static HealthProblem Read(StoredProblem stored)
    {
        if (stored is { Kind: null } or { Message: null })
        {
            throw new JsonException("The problem has no kind or no message.");
        }

        var problem = new HealthProblem(
            stored.Kind, stored.Severity, stored.Subject, stored.Since, stored.Value, stored.Detail, stored.Message, stored.Advice)
        {
            Object = stored.Object!,
            Evidence = stored.Evidence!,
            Region = stored.Region,
            Facet = stored.Facet,
            IncidentId = stored.IncidentId,
            Cause = stored.Cause,
            Failures = stored.Failures,
            RenewedAt = stored.RenewedAt,
            IsAtLeast = stored.IsAtLeast,
            Unreadable = stored.Unreadable,
        };
        return stored.Object is null ? OldProblems.Convert(problem) : problem;
    }

    public static AlertView Read(StoredAlert stored) =>
        new(stored.Id, stored.Rule, stored.State, stored.Problem, stored.Series, stored.ResolvedAt, stored.AcknowledgedBy,
            stored.SilencedUntil)
        {
            Peak = stored is { Peak: { Message: not null } peak, Problem: { } problem } ? Read(peak, problem) : null,
            Runbook = stored.Runbook,
            Unreplicated = stored.Unreplicated,
            IncidentId = stored.IncidentId,
            Errors = stored.Errors,
            PayloadsHidden = stored.PayloadsHidden,
            Ending = stored.Ending,
            Evidence = stored.Evidence,
        };

    public static ProblemCount Read(OldCount count) => new(OldProblems.KindOf(count.Kind, count.Cause), count.Severity, count.Count);

    private static AlertPeak Read(StoredPeak stored, HealthProblem problem)
    {
        var peak = new AlertPeak(stored.At, stored.Value, stored.Detail, stored.Message)
        {
            Evidence = stored.Evidence!,
            Failures = stored.Failures,
            IsAtLeast = stored.IsAtLeast,
        };
        return stored.Evidence is null ? OldProblems.Convert(peak, problem) : peak;
    }
}

/// <summary>A count from a region that runs release 0.9.0, which has some kinds in the cause.</summary>
internal sealed record OldCount(string Kind, string Severity, long Count, string? Cause)
{
    public static OldCount Of(ProblemCount count) => new(count.Kind, count.Severity, count.Count, null);
}
