using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment.Queues;
using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Server.Platform.Metrics;
using static Quorate.Common.Problems.ProblemTarget;
using JobQueue = Quorate.Gateway.Backends.Systems.Assessed<Quorate.Contracts.SystemQueue, Quorate.Gateway.Backends.Systems.Assessment.Queues.JobAssessment>;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <summary>Reports the assessments of job queues as findings. A value that is not available raises no problem.</summary>
internal sealed class JobRules(SystemRules systems) : IRuleArea
{
    public AreaFacts Read(DateTimeOffset now) => new Facts(systems.Read(now));

    [Finds(ProblemKinds.JobsUnattended)]
    public static IEnumerable<Finding> Unattended(Facts facts) =>
        from queue in facts.Queues
        where queue.Assessment.Wait == JobWait.Unattended
        select OfWaiting(queue, WaitingOf(queue));

    /// <summary>A paused queue that keeps growing still fills the memory of Redis.</summary>
    [Finds(ProblemKinds.JobsGrowing)]
    public static IEnumerable<Finding> Growing(Facts facts) =>
        from queue in facts.Queues
        let assessed = queue.Assessment
        where assessed.Trend?.GrowthPerSecond is null or > 0 && assessed.Wait != JobWait.Unattended
        select Finding.OfGrowth(Of(queue.Row), new() { Jobs = WaitingOf(queue) }, assessed.Waiting, assessed.Trend, assessed.ReadAt);

    [Finds(ProblemKinds.JobsBehind)]
    public static IEnumerable<Finding> Behind(Facts facts) =>
        facts.Queues.Where(queue => queue.Assessment.Wait == JobWait.ForWorkers).Select(OfBacklog);

    [Finds(ProblemKinds.JobsFailed)]
    public static IEnumerable<Finding> Failed(Facts facts)
    {
        var retried = facts.Open.Select(alert => alert.Problem).Where(RetryWave.IsIn)
            .Select(problem => problem.Subject).ToHashSet();
        foreach (var queue in facts.Queues)
        {
            var assessed = queue.Assessment;
            var mayStillRetry = assessed.AreRetriesUnknown && retried.Count > 0 && retried.Contains(queue.Row.Id);
            if (assessed.Failing is { } wave && !AreDying(assessed, wave))
            {
                yield return OfRetries(queue, wave);
            }
            else if (assessed.Jobs.Failed is > 0 and { } failed && !mayStillRetry)
            {
                yield return new(Of(queue.Row), new() { Jobs = new() { Failed = failed } }, failed)
                {
                    Failures = assessed.Queue.FailureTimes,
                    ReadAt = assessed.Queue.FailuresReadAt ?? assessed.ReadAt,
                };
            }
        }
    }

    [Finds(ProblemKinds.JobsPaused)]
    public static IEnumerable<Finding> Paused(Facts facts) =>
        from queue in facts.Queues
        where queue.Assessment.Wait == JobWait.Paused
        select OfWaiting(queue, WaitingOf(queue));

    private static Finding OfWaiting(JobQueue queue, JobsEvidence evidence) =>
        new(Of(queue.Row), new() { Jobs = evidence }, queue.Assessment.Waiting)
        {
            Activity = queue.Assessment.Activity,
            BeganAt = queue.Assessment.OverdueSince,
            ReadAt = queue.Assessment.ReadAt,
        };

    /// <summary>The rule compares the longer of the two waits.</summary>
    private static Finding OfBacklog(JobQueue queue)
    {
        var assessed = queue.Assessment;
        var wait = assessed.ReadyWait;
        var basis = assessed.Queue.Counts.OldestAt is null ? JobWaitBases.NoDecrease : JobWaitBases.OldestReady;
        var isOverdue = assessed.OverdueWait.TotalSeconds > wait.Value;
        if (isOverdue)
        {
            wait = new(assessed.OverdueWait.TotalSeconds);
            basis = JobWaitBases.OldestOverdue;
        }

        // Bull delays the jobs that exceed its rate limit. Any other overdue jobs must be seen to drain.
        var mayDrain = assessed.MayDrain && (!isOverdue || assessed.IsThrottled || assessed.Trend?.GrowthPerSecond < 0);
        var evidence = WaitingOf(queue) with
        {
            WaitMinutes = (long)(wait.Value / 60),
            WaitBasis = basis,
            IsAtLeast = wait.IsAtLeast,
            Obstacle = ObstacleOf(assessed),
        };
        return OfWaiting(queue, evidence) with
        {
            Measure = wait.Value,
            IsLowerBound = wait.IsAtLeast,
            Grace = mayDrain ? Finding.MaxGrace : default,
            BeganAt = assessed.WaitingSince,
        };
    }

    private static string? ObstacleOf(JobAssessment assessed) => assessed switch
    {
        { IsThrottled: true } => JobObstacles.RateLimited,
        { Jobs.Workers: null } => JobObstacles.WorkersUnknown,
        _ when assessed.Queue.QuietWorkers == assessed.Jobs.Workers => JobObstacles.WorkersQuiet,
        { Jobs: { Library: JobLibraries.Rq, Overdue: > 0 } } => JobObstacles.NeedsScheduler,
        _ => null,
    };

    /// <summary>Whether many jobs have just run out of retries. Their wave is then the more important one.</summary>
    private static bool AreDying(JobAssessment assessed, FailingJobs wave)
    {
        var from = Math.Max(wave.Since.ToUnixTimeSeconds(), assessed.ReadAt.ToUnixTimeSeconds() - FailureWave.MinQuiet);
        return assessed.Queue.FailureTimes?.CountSince(from) >= Math.Max(FailureSurge.MinCount, wave.Count / 4);
    }

    /// <summary>The two counts are not added, so each must meet a raised threshold by itself.</summary>
    private static Finding OfRetries(JobQueue queue, FailingJobs wave)
    {
        var failed = queue.Assessment.Jobs.Failed ?? 0;
        var evidence = new JobsEvidence { Failing = wave.Count, FailingState = wave.State, Failed = failed, IsAtLeast = wave.IsAtLeast };
        return new(Of(queue.Row), new() { Jobs = evidence }, wave.Count, Measure: Math.Max(wave.Count, failed))
        {
            Failures = FailureTimes.Of([wave.Since, wave.LastAt], wave.IsAtLeast),
            BeganAt = wave.Since,
            NewFaultAt = wave.IsChange ? wave.Since : null,
            ReadAt = queue.Assessment.ReadAt,
        };
    }

    /// <summary>A Celery queue has the state <c>failed</c> only while the gateway may watch it.</summary>
    private static bool IsNoLongerWatched(HealthProblem problem, JobQueueView? jobs) =>
        problem.Kind == ProblemKinds.JobsFailed && jobs is { States: [_, ..] }
        && !jobs.States.Contains(JobStates.Failed);

    private static JobsEvidence WaitingOf(JobQueue queue)
    {
        var jobs = queue.Assessment.Jobs;
        return new() { Ready = jobs.Ready, Overdue = jobs.Overdue, IsPaused = jobs.IsPaused == true };
    }

    public sealed record Facts(SystemFacts Systems) : AreaFacts
    {
        public IEnumerable<JobQueue> Queues => Systems.Systems.SelectMany(system => system.NotableJobQueues);

        public override bool IsUnknown(HealthProblem problem)
        {
            var assessed = Find(problem);
            var jobs = assessed?.Jobs;

            // While the workers are unknown, only a decrease of the ready jobs proves that one has arrived.
            if (problem.Kind == ProblemKinds.JobsUnattended && assessed is { Wait: JobWait.ForWorkers, Jobs.Workers: null }
                && (assessed.IsFirstWait || assessed.FellAt <= problem.Since || assessed.Jobs.Overdue > 0))
            {
                return true;
            }

            if (RetryWave.IsIn(problem))
            {
                return assessed?.AreRetriesUnknown == true || Systems.IsUnknown(problem);
            }

            if (IsNoLongerWatched(problem, jobs))
            {
                return false;
            }

            // A gateway that has just started is still counting the overdue jobs of a shared set.
            var isCounting = assessed?.Queue.Counts.Caveats?.Contains(SystemCaveats.Counting) == true;
            var waiting = isCounting && jobs!.Overdue is null ? null : jobs?.Ready;
            var count = problem.Kind == ProblemKinds.JobsFailed ? jobs?.Failed : waiting;
            return (jobs is not null && count is null) || Systems.IsUnknown(problem);
        }

        public override DateTimeOffset ReadAt(HealthProblem problem) => (Systems with { Now = Now }).ReadAt(problem);

        public override SystemPicture? SystemOf(ProblemTarget target) => Systems.SystemOf(target);

        public override AlertEvidence? EvidenceOf(HealthProblem problem) => Systems.EvidenceOf(problem);

        public override AlertEnding? EndingOf(HealthProblem problem)
        {
            var assessed = Find(problem);
            if (RetryWave.IsIn(problem) && assessed is { Failing: null })
            {
                return new(
                    AlertEndings.Cleared,
                    "The jobs had stopped failing. They had succeeded, were removed, or were waiting for a later retry.");
            }

            if (IsNoLongerWatched(problem, assessed?.Jobs))
            {
                return new(AlertEndings.Unobserved, "The gateway no longer watched Celery. Failed tasks can remain.");
            }

            return Systems.EndingOf(problem);
        }

        private JobAssessment? Find(HealthProblem problem) =>
            Systems.SystemOf(problem.Target)?.JobQueues.GetValueOrDefault(problem.Target.Row ?? "")?.Assessment;
    }
}
