using Quorate.Gateway.Notifications;

namespace Quorate.Gateway.Health;

/// <summary>Decides whether a problem that has been reported contains a fault that has not.</summary>
internal static class NewsReview
{
    /// <summary>An alert of release 0.6.0 has no note. A fault that began before this time is not news for it.</summary>
    private static readonly TimeSpan Unnoted = TimeSpan.FromMinutes(2);

    /// <summary>Completes the verdict's note, and renews a firing alert that has news.</summary>
    /// <param name="firing">The problem's alert, if it fires.</param>
    /// <param name="stored">The note of that alert, or else the problem's own.</param>
    public static Verdict Apply(
        HealthRule rule, Verdict verdict, Finding found, AlertView? firing, ProblemNote? stored, DateTimeOffset now)
    {
        var problem = verdict.Problem with { RenewedAt = firing?.Problem.RenewedAt };
        var cause = AlertGrades.CauseOf(problem);
        var reported = verdict.Note with { At = now, WavesUntil = verdict.Note.Wave?.Since, Cause = cause };
        if (firing is null && stored is not ({ IsCovered: true } or { IsSettled: true }))
        {
            return verdict with { Note = reported };
        }

        var known = stored ?? new(new[] { firing!.Problem.Since, now - Unnoted }.Max());
        var newsAt = NewsOf(rule, problem.Failures, found, known, now);
        var hasNewCause = firing is null && cause is not null && cause != known.Cause;
        if (newsAt is null && !hasNewCause)
        {
            return verdict with { Problem = problem, Note = known with { Wave = verdict.Note.Wave } };
        }

        // A problem without an alert needs no renewal, because its news makes it eligible for one.
        return verdict with
        {
            Problem = problem with { RenewedAt = firing is null ? null : newsAt },
            Note = reported with { IsWitnessed = known.IsWitnessed },
        };
    }

    /// <returns>When the fault began; null if there is no news.</returns>
    private static DateTimeOffset? NewsOf(
        HealthRule rule, RecentFailures? failures, Finding found, ProblemNote known, DateTimeOffset now)
    {
        if (found.IsUnknown)
        {
            return null;
        }

        if (failures is not { NewSince: { } since, NewCount: { } count })
        {
            return found.NewFaultAt > known.At && now - found.NewFaultAt >= rule.After ? found.NewFaultAt : null;
        }

        // The wave must meet a raised threshold and delay by itself. The older failures met them long ago.
        var isLarge = rule.Expression == ProblemKindInfo.Of(rule.Kind).Expression
            || Threshold.Parse(rule.Expression)?.Holds(count) != false;
        var hasLasted = rule.After == TimeSpan.Zero || now - since >= rule.After;
        var isNew = since.ToUnixTimeSeconds() > (known.WavesUntil ?? known.At.ToUnixTimeSeconds());
        return isNew && isLarge && hasLasted ? since : null;
    }
}
