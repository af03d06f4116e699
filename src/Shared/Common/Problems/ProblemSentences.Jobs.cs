using static Quorate.Common.Problems.Counts;

namespace Quorate.Common.Problems;

internal static partial class ProblemSentences
{
    private static string? OfJobs(string kind, ProblemObject about, JobsEvidence jobs, Tense t)
    {
        var queue = $"Job queue '{about.Name}' in {about.System}";
        var paused = jobs.IsPaused ? $" {t.Is} paused and" : "";
        return kind switch
        {
            ProblemKinds.JobsUnattended => $"{queue} {t.Has} {WaitingOf(jobs)} but no worker.",
            ProblemKinds.JobsGrowing => $"{queue}{paused} {t["keeps", "kept"]} growing: it {t.Has} {WaitingOf(jobs)}.",
            ProblemKinds.JobsBehind =>
                $"{queue} {t.Is} backlogged: it {t.Has} {WaitingOf(jobs)}. {WaitOf(jobs, t)}{ObstacleOf(jobs, t)}",
            ProblemKinds.JobsPaused => $"{queue} {t.Is} paused and {t.Has} {WaitingOf(jobs)}.",
            ProblemKinds.JobsFailed when jobs.FailingState is not null => $"{queue} {t.Has} {FailingOf(jobs)}.",
            ProblemKinds.JobsFailed => $"{queue} {t.Has} {FailedOf(jobs)}.",
            _ => null,
        };
    }

    private static string WaitingOf(JobsEvidence jobs)
    {
        (long? Count, string Noun)[] all =
            [(jobs.Ready, "ready job"), (jobs.Overdue, "overdue job"), (jobs.Reserved, "reserved job")];
        var present = all.Where(each => each.Count > 0).DefaultIfEmpty(all[0]);
        return string.Join(" and ", present.Select(each => Many(each.Count, each.Noun)));
    }

    private static string FailedOf(JobsEvidence jobs)
    {
        var failed = (jobs.IsAtLeast ? "at least " : "") + Many(jobs.Failed, "failed job");
        var surge = $"a surge of {Many(jobs.Surged, "failure")} with expected errors";
        return jobs switch
        {
            { Surged: null } => failed,
            { Failed: > 0 } => $"{failed}, and {surge}",
            _ => surge,
        };
    }

    private static string WaitOf(JobsEvidence jobs, Tense t)
    {
        var minutes = Qualifier(jobs.IsAtLeast) + Many(jobs.WaitMinutes, "minute");
        return jobs.WaitBasis switch
        {
            JobWaitBases.NoDecrease => $"Their number {t.Has} not decreased for {minutes}.",
            JobWaitBases.OldestOverdue => $"The oldest {t.Has} been due for {minutes}.",
            _ => $"The oldest {t.Has} waited {minutes}.",
        };
    }

    /// <summary>Returns a sentence after a space, or nothing.</summary>
    private static string ObstacleOf(JobsEvidence jobs, Tense t) => jobs.Obstacle switch
    {
        JobObstacles.WorkersUnknown => $" The number of workers {t.Is} not available.",
        JobObstacles.WorkersQuiet => $" All of its workers {t.Are} quiet.",
        JobObstacles.RateLimited => $" The queue {t.Is} rate limited.",
        JobObstacles.NeedsScheduler => " Only a worker with --with-scheduler moves overdue jobs.",
        JobObstacles.NoJobTaken => $" Its workers {t["take", "took"]} no job.",
        JobObstacles.LongJobs => $" Its workers {t.Are} making progress on long jobs.",
        JobObstacles.UrgentQueue => $" Its workers {t.Are} working off a more urgent queue.",
        _ => "",
    };

    private static string FailingOf(JobsEvidence jobs)
    {
        var count = (jobs.IsAtLeast ? "at least " : "") + Many(jobs.Failing, "failing job");
        var others = jobs.Failed > 0 ? $", and {Many(jobs.Failed, "failed job")} with none" : "";
        return $"{count} with retries left{others}";
    }
}
