using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Systems.Assessment.Queues;

/// <summary>How the failed attempts of a queue compare with its successful ones.</summary>
internal enum FailedShare
{
    /// <summary>The library's records decide neither way.</summary>
    Unknown,
    Minority,
    Majority,
}

/// <summary>
/// The facts that decide whether the jobs of a queue keep failing. They concern the
/// <see cref="RetriedJob.IsRecentAt">recent</see> jobs, so the retries of an old backlog are no news.
/// </summary>
/// <param name="Open">The jobs that have not ended since.</param>
/// <param name="Lasting">Those of them whose first failure was at least 2 minutes ago.</param>
/// <param name="Unresolved">Those whose first failure was longer ago than any library's default backoff.</param>
/// <param name="Unretried">Those of the unresolved jobs whose first retry is not yet due, or is running.</param>
/// <param name="FailedRetries">The retries that have failed.</param>
/// <param name="Stubborn">The jobs that have failed at least 4 times.</param>
/// <param name="Recovered">The jobs of any age that have succeeded at a retry within the window.</param>
internal sealed record RetryEvidence(
    FailedShare Share, int Open, int Lasting, int Unresolved, int Unretried, int FailedRetries, int Stubborn, int Recovered)
{
    /// <summary>A dependency that returns within this time has caused no outage.</summary>
    public static readonly TimeSpan Transient = TimeSpan.FromMinutes(2);

    private const int StubbornRetries = 3;

    /// <summary>Fewer successes can be chance.</summary>
    private const int MinSuccesses = 10;

    /// <summary>Celery has the longest default: 180 s.</summary>
    private static readonly TimeSpan DefaultBackoff = TimeSpan.FromSeconds(200);

    /// <param name="memory">It has followed the observation.</param>
    public static RetryEvidence Of(RetryMemory memory, QueueObservation queue, DateTimeOffset now)
    {
        var recent = memory.Jobs.Values.Where(job => job.IsRecentAt(now)).ToList();
        var open = recent.FindAll(job => job.EndedAt is null);
        var unresolved = open.FindAll(job => now - job.FirstAt >= DefaultBackoff && !job.IsUndated);

        // An overdue retry waits for a worker. A gateway that has just started has not seen the others succeed.
        var canTell = queue.Counts.Jobs!.Overdue is not > 0 && now - memory.FirstAt >= Transient;
        var unretried = unresolved.Count(
            job => job is { FailedRetries: 0, Job.State: not (JobStates.Ready or JobStates.Reserved) } && job.SeenAt == now);

        // A gateway that has started after a batch sees only its retries, and not the jobs that succeeded at once.
        var share = ShareOf(memory);
        if (share == FailedShare.Majority && recent.Exists(job => job.FirstAt < memory.FirstAt))
        {
            share = FailedShare.Unknown;
        }

        return new(
            share,
            open.Count,
            open.Count(job => now - job.FirstAt >= Transient),
            unresolved.Count,
            canTell ? unretried : 0,
            recent.Sum(job => job.FailedRetries),
            open.Count(job => job.FailedRetries >= StubbornRetries),
            memory.Jobs.Values.Count(job => now - job.SucceededAt <= RetryWave.Evidence));
    }

    /// <summary>A counter can only limit the successes. Completed jobs and events show them.</summary>
    private static FailedShare ShareOf(RetryMemory memory)
    {
        var failed = memory.Totals[^1].Failed - memory.Totals[0].Failed;
        var atMost = memory.Totals[^1].MaxSucceeded - memory.Totals[0].MaxSucceeded;
        var successes = memory.Last!.Successes;
        if (failed > 0 && (failed > atMost || successes?.Count == 0))
        {
            return FailedShare.Majority;
        }

        var meanwhile = memory.Jobs.Values.Count(job => job.LastAt >= successes?.Since);
        return successes?.Count >= Math.Max(meanwhile, MinSuccesses) ? FailedShare.Minority : FailedShare.Unknown;
    }
}
