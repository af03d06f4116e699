namespace Quorate.Dashboard.Model;

/// <summary>What the page of a job queue last read.</summary>
/// <param name="Operations">The running and recent actions on the queue's jobs, newest first.</param>
public sealed record JobQueueState(SystemQueue Row, JobQueueView Jobs, SystemView System, IReadOnlyList<JobOperation> Operations)
{
    /// <summary>Each viewer's list of jobs is a request to Redis, so it does not follow faster polls.</summary>
    private const int ReloadSeconds = 5;

    /// <summary>A queue that keeps only its latest failures replaces them without a change of their number.</summary>
    private const int ReloadErrorsSeconds = 30;

    /// <summary>Whether an action runs. No topic announces its progress.</summary>
    internal bool IsActing => Operations.Any(operation => operation.State == JobOperation.Running);

    /// <summary>Changes when an action has ended.</summary>
    internal DateTimeOffset? ActedAt => Operations.Max(operation => operation.EndedAt);

    /// <summary>Changes when the jobs in a state may have changed. Short-lived states can keep their count while their jobs change.</summary>
    internal object VersionOf(string state)
    {
        var interval = JobWords.HasErrors(state) ? ReloadErrorsSeconds : ReloadSeconds;
        return (Jobs.CountOf(state), ActedAt, System.ReadAt?.ToUnixTimeSeconds() / interval);
    }
}
