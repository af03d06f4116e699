using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment;
using Quorate.Gateway.Operations.Upgrades;
using static Quorate.Common.Problems.Counts;

namespace Quorate.Gateway.Operations.Health.Recency;

/// <summary>
/// Finds the old problems of attached systems, and makes them quiet if their system has the option <c>dormant</c>.
/// </summary>
internal static class DormancyReview
{
    /// <summary>What counts as old in a system without the option.</summary>
    private static readonly TimeSpan DefaultAge = TimeSpan.FromDays(1);

    /// <summary>A round sees a reading some seconds after it began.</summary>
    private static readonly TimeSpan FirstReading = TimeSpan.FromSeconds(10);

    /// <summary>A shorter pause is not stored, because it ends too often.</summary>
    private static readonly TimeSpan NotablePause = TimeSpan.FromMinutes(1);

    /// <param name="stored">The note of the problem's alert, or else the problem's own.</param>
    /// <param name="readAt">When the object was read. No time passes while its system is unreadable.</param>
    public static Verdict Apply(
        HealthRule rule, Verdict verdict, Finding found, SystemPicture system, ProblemNote? stored, DateTimeOffset readAt)
    {
        var isEnabled = system.View.DormantAfterMs > 0;
        var age = isEnabled ? TimeSpan.FromMilliseconds(system.View.DormantAfterMs!.Value) : DefaultAge;
        var idleSince = verdict.Problem.Failures?.LastAt;
        if (found.Activity is { } activity)
        {
            var period = IdlePeriodOf(activity, stored?.Idle);
            idleSince = period.Since;
            var hasEvidence = (activity.ObservedAt ?? activity.RecordedAt ?? activity.WaitingSince) is not null;
            var wasInUse = hasEvidence && verdict.Problem.Since - idleSince < age;
            var isWitnessed = stored?.IsWitnessed == true
                || (wasInUse && BeganWhileWatched(verdict, activity, system, stored));
            IdlePeriod? idle = null;
            if (idleSince != activity.RecordedAt && !isWitnessed)
            {
                // The old mark shows a restarted gateway that there has been activity since.
                var isFirstActivity = period.FollowsActivity && stored?.Idle is null;
                idle = isFirstActivity || readAt - idleSince >= NotablePause ? period : stored?.Idle;
            }

            verdict = verdict with { Note = verdict.Note with { IsWitnessed = isWitnessed, Idle = idle } };
        }

        // A group with a delay of its own is in use. A gateway that restarts during that delay cannot witness its stop.
        var hasOwnDelay = rule is { Kind: ProblemKinds.ReaderStuck, Applied: { Match: AlertOverrideMatches.OneObject, ForMs: > 0 } };
        if (hasOwnDelay || verdict.Note.IsWitnessed || verdict.Problem.Severity == ProblemSeverities.Critical)
        {
            return verdict;
        }

        // An override's delay can exceed the age, as for a nightly group. Its alert must fire before it becomes dormant.
        if (readAt - idleSince >= age + TimeSpan.FromMilliseconds(rule.Applied?.ForMs ?? 0))
        {
            var beganLater = verdict.Problem.Since - found.Activity?.FirstSeenAt > FirstReading;
            verdict = verdict with { IdleSince = idleSince, IsOld = !beganLater };
            return isEnabled ? Dormant(verdict, readAt) : verdict;
        }

        return isEnabled ? SettledIfStopped(rule, verdict, readAt) : verdict;
    }

    /// <summary>Combines this gateway's observations with those of earlier gateways.</summary>
    private static IdlePeriod IdlePeriodOf(ObjectActivity activity, IdlePeriod? stored)
    {
        if (stored is null || activity.ObservedAt is not null)
        {
            return new(activity.IdleSince, activity.Mark) { FollowsActivity = activity.ObservedAt is not null };
        }

        if (stored.Mark != activity.Mark)
        {
            // The object was used while no gateway watched it.
            return new(activity.FirstSeenAt, activity.Mark) { FollowsActivity = true };
        }

        if (stored.FollowsActivity)
        {
            return stored with { Since = new[] { stored.Since, activity.RecordedAt ?? stored.Since }.Max() };
        }

        return stored with { Since = new[] { stored.Since, activity.IdleSince }.Min() };
    }

    private static bool BeganWhileWatched(
        Verdict verdict, ObjectActivity activity, SystemPicture system, ProblemNote? stored)
    {
        var since = verdict.Problem.Since;
        if (verdict.HasAlert && stored is null)
        {
            return OldAlerts.BeganWhileWatched(verdict.Problem, activity);
        }

        // A new object can have the problem at its first reading.
        return since - activity.FirstSeenAt > FirstReading || activity.WaitingSince > system.FirstReadAt;
    }

    private static Verdict Dormant(Verdict verdict, DateTimeOffset readAt)
    {
        var length = FailureSentences.LengthOf(readAt - verdict.IdleSince!.Value);
        var message = $"The problem remains, but is dormant: there has been no activity behind it for {length}.";
        return verdict with
        {
            Quiet = new(AlertEndings.Dormant, message),
            Note = new(verdict.Note.At) { Idle = verdict.Note.Idle },
        };
    }

    /// <summary>Failures that stopped before any gateway saw them are reported first.</summary>
    private static Verdict SettledIfStopped(HealthRule rule, Verdict verdict, DateTimeOffset readAt)
    {
        if (verdict.Problem.Failures is not { } failures)
        {
            return verdict;
        }

        var note = verdict.Note;
        var wasReported = (verdict.HasAlert || note.IsCovered) && verdict.Fires
            && readAt - verdict.Problem.Since >= rule.After + TimeSpan.FromSeconds(FailureWave.MinQuiet);
        var hasEnded = failures.HasStopped && wasReported && readAt - note.At >= NotablePause;
        if (!note.IsSettled && !hasEnded)
        {
            return verdict;
        }

        var remaining = (long)verdict.Problem.Value.GetValueOrDefault();
        var message = $"The queue has had no new failed job for {FailureSentences.LengthOf(readAt - failures.LastAt)}. "
            + $"{Many(remaining, "failed job")} {(remaining == 1 ? "remains" : "remain")}.";
        return verdict with
        {
            Quiet = new(AlertEndings.FailuresStopped, message) { Remaining = remaining },
            Note = note.IsSettled ? note : new(readAt) { IsSettled = true, WavesUntil = note.Wave!.LastAt },
        };
    }
}
