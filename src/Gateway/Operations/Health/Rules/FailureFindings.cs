using Quorate.Gateway.Backends.Systems.Assessment.Queues;
using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Server.Platform.Metrics;
using JobQueue = Quorate.Gateway.Backends.Systems.Assessed<Quorate.Contracts.SystemQueue, Quorate.Gateway.Backends.Systems.Assessment.Queues.JobAssessment>;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <summary>Reports the failed jobs of a queue, or else its jobs that keep failing with retries left.</summary>
internal static class FailureFindings
{
    /// <param name="open">The problem of the queue's open alert; null without one.</param>
    public static Finding? Of(JobQueue queue, HealthProblem? open)
    {
        var assessed = queue.Assessment;
        var expected = assessed.Expected;
        var failed = (expected is null ? assessed.Jobs.Failed : expected.Unexpected) ?? 0;
        var times = expected is null ? assessed.Queue.FailureTimes : expected.Times;
        if (assessed.Failing is { } wave && !AreDying(times, wave, assessed.ReadAt))
        {
            return OfRetries(queue, wave, failed);
        }

        // Older failed jobs must not replace an alert about retries that this gateway did not see begin.
        var surged = expected?.Surge?.Count;
        var hasNewer = !assessed.Retries.IsUnknown && times?.LastAt > open?.Failures?.LastAt;
        var mayStillRetry = open is not null && RetryWave.IsIn(open) && assessed.Failing is null && MayStillRetry(assessed, open);
        if ((failed == 0 && surged is null) || (mayStillRetry && !hasNewer))
        {
            return null;
        }

        var evidence = new JobsEvidence { Failed = failed, Surged = surged, IsAtLeast = expected?.IsSample == true };
        return new(ProblemTarget.Of(queue.Row), new() { Jobs = evidence }, failed + (surged ?? 0))
        {
            Failures = times,
            ReadAt = assessed.Queue.FailuresReadAt ?? assessed.ReadAt,
        };
    }

    /// <summary>Whether the jobs of a problem that began before this gateway's polls can still wait for a retry.</summary>
    public static bool MayStillRetry(JobAssessment assessed, HealthProblem problem) =>
        assessed.Retries.IsUnknown || assessed.Retries.InheritedAt >= problem.BeganAt;

    /// <summary>The errors may not have been read yet. A new gateway takes a surge that is in progress for the usual rate.</summary>
    public static bool MayHideFailures(ExpectedFailures? expected, HealthProblem problem) =>
        expected is { Unexpected: null }
        || (problem.Evidence.Jobs?.Surged is not null && problem.Since < expected?.Since && expected.MayContinueASurge);

    /// <summary>Failed jobs are the more important ones if many have just run out of retries, or if the outage is over.</summary>
    private static bool AreDying(FailureTimes? times, FailingJobs wave, DateTimeOffset readAt)
    {
        var from = Math.Max(wave.Since.ToUnixTimeSeconds(), readAt.ToUnixTimeSeconds() - FailureWave.MinQuiet);
        return times?.CountSince(from) >= Math.Max(FailureSurge.MinCount, wave.Count / 4)
            || (wave.IsOver(readAt) && times?.LastAt > wave.GrewAt);
    }

    /// <summary>The two counts are not added, so each must meet a raised threshold by itself.</summary>
    private static Finding OfRetries(JobQueue queue, FailingJobs wave, long failed)
    {
        var evidence = new JobsEvidence { Failing = wave.Count, FailingState = wave.State, Failed = failed, IsAtLeast = wave.IsAtLeast };
        return new(ProblemTarget.Of(queue.Row), new() { Jobs = evidence }, wave.Count, Measure: Math.Max(wave.Count, failed))
        {
            Failures = FailureTimes.Of([wave.Since, wave.LastAt], wave.IsAtLeast),
            BeganAt = wave.Since,
            NewFaultAt = wave.IsChange ? wave.Since : null,
            ReadAt = queue.Assessment.ReadAt,
        };
    }
}
