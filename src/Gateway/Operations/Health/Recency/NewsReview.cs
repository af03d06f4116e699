using Quorate.Gateway.Operations.Notifications;
using Quorate.Gateway.Operations.Upgrades;

namespace Quorate.Gateway.Operations.Health.Recency;

/// <summary>Decides whether a problem that has been reported contains a fault that has not.</summary>
internal static class NewsReview
{
    /// <summary>Without a usable note, a fault that began more than this time ago is not news.</summary>
    private static readonly TimeSpan Unnoted = TimeSpan.FromMinutes(2);

    /// <summary>Completes the verdict's note, and renews a firing alert that has news.</summary>
    /// <param name="firing">The problem's alert, if it fires.</param>
    /// <param name="stored">The note of that alert, or else the problem's own.</param>
    public static Verdict Apply(
        HealthRule rule, Verdict verdict, Finding found, AlertView? firing, ProblemNote? stored, DateTimeOffset now)
    {
        var renewedAt = WrongClock.UnlessAhead(firing?.Problem.RenewedAt, now);
        var problem = verdict.Problem.RenewedAt == renewedAt
            ? verdict.Problem : verdict.Problem with { RenewedAt = renewedAt };
        var cause = AlertGrades.CauseOf(problem);
        var reported = verdict.Note with { At = now, WavesUntil = verdict.Note.Wave?.Since, Cause = cause };
        var isRetried = RetryWave.IsIn(problem);
        reported = reported with { RetriesUntil = isRetried ? RetriesUntil(now) : stored?.RetriesUntil };
        if (firing is null && stored is not ({ IsCovered: true } or { IsSettled: true }))
        {
            return verdict with { Note = reported };
        }

        var known = stored ?? OldAlerts.NoteOf(firing!, now - Unnoted);
        if (WrongClock.IsAhead(known.At, now))
        {
            // Nothing would be later than such a note, and so nothing would be news.
            known = known with { At = now - Unnoted, WavesUntil = null, RetriesUntil = null };
        }

        var newsAt = NewsOf(rule, problem, found, known, now);
        var hasNewCause = firing is null && cause is not null && cause != known.Cause;
        if (newsAt is null && !hasNewCause)
        {
            if (isRetried && !IsNew(problem, found, known))
            {
                known = known with { RetriesUntil = reported.RetriesUntil };
            }

            // Most rounds repeat the note. The same instance spares the notebook a comparison.
            var note = known.Wave == verdict.Note.Wave ? known : known with { Wave = verdict.Note.Wave };
            return verdict with { Problem = problem, Note = note };
        }

        // A problem without an alert needs no renewal, because its news makes it eligible for one.
        return verdict with
        {
            Problem = problem with { RenewedAt = firing is null ? null : newsAt },
            Note = reported with { IsWitnessed = known.IsWitnessed },
        };
    }

    /// <summary>
    /// A restarted gateway finds a later start for the same wave, so the mark stays ahead of it. It moves once a minute.
    /// </summary>
    private static long RetriesUntil(DateTimeOffset now) => ((now.ToUnixTimeSeconds() / 60) + 2) * 60;

    private static bool IsNew(HealthProblem problem, Finding found, ProblemNote known)
    {
        var since = problem.Failures?.NewSince?.ToUnixTimeSeconds();
        if (RetryWave.IsIn(problem))
        {
            return since > known.RetriesUntil.GetValueOrDefault() || found.NewFaultAt > known.At;
        }

        return since > (known.WavesUntil ?? known.At.ToUnixTimeSeconds());
    }

    /// <returns>When the fault began; null if there is no news.</returns>
    private static DateTimeOffset? NewsOf(
        HealthRule rule, HealthProblem problem, Finding found, ProblemNote known, DateTimeOffset now)
    {
        if (found.IsUnknown)
        {
            return null;
        }

        if (problem.Failures is not { NewSince: { } since, NewCount: { } count })
        {
            return found.NewFaultAt > known.At && now - found.NewFaultAt >= rule.After ? found.NewFaultAt : null;
        }

        // The wave must meet a raised threshold and delay by itself. The older failures met them long ago.
        var isLarge = rule.Expression == ProblemKindInfo.Of(rule.Kind).Expression
            || Threshold.Parse(rule.Expression)?.Holds(count) != false;
        var hasLasted = rule.After == TimeSpan.Zero || now - since >= rule.After;
        if (!IsNew(problem, found, known) || !isLarge || !hasLasted)
        {
            return null;
        }

        // A wave of retries is found minutes after its start, which can precede the last renewal.
        return RetryWave.IsIn(problem) && since <= known.At ? known.At.AddSeconds(1) : since;
    }
}
