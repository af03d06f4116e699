namespace Quorate.Gateway.Health;

/// <summary>The problems of job queues. A value that is not available raises none.</summary>
internal static partial class HealthRules
{
    private static IEnumerable<Finding> UnattendedJobs(HealthFacts facts) =>
        from queue in facts.JobQueues
        where IsUnattended(queue.Jobs)
        select new Finding(queue.Row.Id, $"{NameOf(queue)} has {ReadyOf(queue)} but no worker.", queue.Jobs.Ready);

    /// <summary>A paused queue that keeps growing still fills the memory of Redis. A gateway that has just started keeps the known alerts.</summary>
    private static IEnumerable<Finding> GrowingJobs(HealthFacts facts) =>
        from queue in facts.JobQueues
        where (queue.Grows ?? facts.Known.ContainsKey((ProblemKinds.JobsGrowing, queue.Row.Id))) && !IsUnattended(queue.Jobs)
        let paused = queue.Jobs.IsPaused == true ? " is paused and" : ""
        select new Finding(queue.Row.Id, $"{NameOf(queue)}{paused} keeps growing: it has {ReadyOf(queue)}.", queue.Jobs.Ready);

    /// <summary>
    /// Without enqueue times, the wait is the time since the ready jobs last decreased. This also covers libraries that record no workers. A gateway keeps
    /// an alert from before its start until the jobs decrease.
    /// </summary>
    private static IEnumerable<Finding> JobsBehind(HealthFacts facts) =>
        from queue in facts.JobQueues
        where queue.Jobs is { Ready: > 0, IsPaused: not true, Workers: not 0 }
        let alertedAt = facts.Known.GetValueOrDefault((ProblemKinds.JobsBehind, queue.Row.Id), queue.FellAt)
        let isKept = queue is { Row.OldestAt: null, IsFirstWait: true } && alertedAt < queue.FellAt
        let wait = queue.ReadAt - (queue.Row.OldestAt ?? (isKept ? alertedAt : queue.FellAt))
        let evidence = queue.Row.OldestAt is null ? "Their number has not decreased for" : "The oldest has waited"
        let workers = queue.Jobs.Workers is null ? " The number of workers is not available." : ""
        select new Finding(
            queue.Row.Id,
            $"{NameOf(queue)} has {ReadyOf(queue)}. {evidence} {Many((long)wait.TotalMinutes, "minute")}.{workers}",
            queue.Jobs.Ready,
            Measure: isKept ? double.MaxValue : wait.TotalSeconds);

    private static IEnumerable<Finding> FailedJobs(HealthFacts facts) =>
        from queue in facts.JobQueues
        where queue.Jobs.Failed > 0
        select new Finding(queue.Row.Id, $"{NameOf(queue)} has {Many(queue.Jobs.Failed ?? 0, "failed job")}.", queue.Jobs.Failed);

    private static IEnumerable<Finding> PausedJobs(HealthFacts facts) =>
        from queue in facts.JobQueues
        where queue.Jobs is { Ready: > 0, IsPaused: true }
        select new Finding(queue.Row.Id, $"{NameOf(queue)} is paused and has {ReadyOf(queue)}.", queue.Jobs.Ready);

    private static bool IsUnattended(JobQueueView jobs) => jobs is { Ready: > 0, Workers: 0, IsPaused: not true };

    private static string NameOf(JobQueueFacts queue) => $"Job queue '{queue.Row.Name}' in {queue.Row.System}";

    private static string ReadyOf(JobQueueFacts queue) => Many(queue.Jobs.Ready ?? 0, "ready job");
}
