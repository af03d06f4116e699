using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment.Queues;
using Quorate.Server.Platform.Metrics;
using static Quorate.Common.Problems.ProblemTarget;
using JobQueue = Quorate.Gateway.Backends.Systems.Assessed<Quorate.Contracts.SystemQueue, Quorate.Gateway.Backends.Systems.Assessment.Queues.JobAssessment>;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <summary>Reports the assessments of job queues as findings. A value that is not available raises no problem.</summary>
internal sealed class JobRules(SystemRules systems) : IRuleArea
{
    /// <summary>An idle worker takes a ready job sooner.</summary>
    private const int IdleSeconds = 60;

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
        let found = Finding.OfGrowth(
            Of(queue.Row), new() { Jobs = WaitingOf(queue) }, assessed.Waiting, assessed.Trend, assessed.ReadAt)
        select found with { Grace = assessed.BusyWith == JobObstacles.UrgentQueue ? Finding.MaxGrace : default };

    [Finds(ProblemKinds.JobsBehind)]
    public static IEnumerable<Finding> Behind(Facts facts) =>
        facts.Queues.Where(queue => queue.Assessment.Wait == JobWait.ForWorkers).Select(OfBacklog);

    [Finds(ProblemKinds.JobsFailed)]
    public static IEnumerable<Finding> Failed(Facts facts)
    {
        var open = facts.Open.Select(alert => alert.Problem).ToLookup(problem => problem.Subject);
        return facts.Queues.Select(queue => FailureFindings.Of(queue, open.Count == 0 ? null : open[queue.Row.Id].FirstOrDefault()))
            .OfType<Finding>();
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

    /// <summary>The rule compares the longest wait.</summary>
    private static Finding OfBacklog(JobQueue queue)
    {
        var assessed = queue.Assessment;
        var wait = assessed.ReadyWait;
        var basis = assessed.Queue.Counts.OldestAt is null ? JobWaitBases.NoDecrease : JobWaitBases.OldestReady;
        if (assessed.ReservedWait.Value > wait.Value)
        {
            wait = assessed.ReservedWait;
            basis = JobWaitBases.OldestReserved;
        }

        var isOverdue = assessed.OverdueWait.TotalSeconds > wait.Value;
        if (isOverdue)
        {
            wait = new(assessed.OverdueWait.TotalSeconds);
            basis = JobWaitBases.OldestOverdue;
        }

        // Bull delays the jobs that exceed its rate limit. Any other overdue jobs must be seen to drain.
        var mayDrain = assessed.MayDrain && (!isOverdue || assessed.IsThrottled || assessed.Trend?.GrowthPerSecond < 0);
        mayDrain |= assessed.BusyWith switch
        {
            JobObstacles.LongJobs =>
                assessed.Trend is not ({ GrowthPerSecond: > 0 } or { EmptyInSeconds: > TrendTrack.MaxDrainSeconds }),
            var work => work is not null,
        };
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
        { BusyWith: { } work } => work,

        // The registration of a killed worker lasts for minutes. A worker that lacks only a scheduler takes ready jobs.
        { Jobs.Active: 0, ReadyWait.Value: >= IdleSeconds } when (assessed.ReadAt - assessed.FellAt).TotalSeconds >= IdleSeconds =>
            JobObstacles.NoJobTaken,
        { Jobs: { Library: JobLibraries.Rq, Overdue: > 0 }, ReadyWait.Value: < IdleSeconds } => JobObstacles.NeedsScheduler,
        _ => null,
    };

    /// <summary>A Celery queue has the state <c>failed</c> only while the gateway may watch it.</summary>
    private static bool IsNoLongerWatched(HealthProblem problem, JobQueueView? jobs) =>
        problem.Kind == ProblemKinds.JobsFailed && jobs is { States: [_, ..] }
        && !jobs.States.Contains(JobStates.Failed);

    private static JobsEvidence WaitingOf(JobQueue queue)
    {
        var jobs = queue.Assessment.Jobs;
        var reserved = jobs.Reserved - (jobs.Overdue ?? 0);
        return new()
        {
            Ready = jobs.Ready,
            Overdue = jobs.Overdue,
            Reserved = reserved > 0 ? reserved : null,
            IsPaused = jobs.IsPaused == true,
        };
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
                && (assessed.IsFirstWait || assessed.FellAt <= problem.Since || assessed.Waiting > assessed.Jobs.Ready))
            {
                return true;
            }

            if (RetryWave.IsIn(problem))
            {
                return (assessed is not null && FailureFindings.MayStillRetry(assessed, problem)) || Systems.IsUnknown(problem);
            }

            if (IsNoLongerWatched(problem, jobs))
            {
                return false;
            }

            if (problem.Kind == ProblemKinds.JobsFailed && FailureFindings.MayHideFailures(assessed?.Expected, problem))
            {
                return true;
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
                return new(AlertEndings.Cleared, "None of the failing jobs waited for a retry any more.");
            }

            if (problem.Kind == ProblemKinds.JobsFailed && assessed is { Expected.Unexpected: 0, Jobs.Failed: > 0 })
            {
                return new(AlertEndings.Cleared, "The newest failed jobs had only expected errors, which did not surge.");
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
