using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Systems.Assessment.Queues;

/// <summary>
/// Decides whether the jobs of one queue keep failing although they have retries left. All methods are pure.
/// </summary>
internal static class RetryAssessor
{
    /// <summary>Fewer jobs say nothing about their queue, even if they are all that it has.</summary>
    private const int FewJobs = 3;

    /// <summary>Without a majority of failed attempts, fewer jobs can be the usual bad input of a busy queue.</summary>
    private const int SeveralJobs = 10;

    /// <summary>Chance can put this many failed retries before the successful ones.</summary>
    private const int Margin = 5;

    /// <summary>The jobs of an outage that have not failed for this long wait for a later retry.</summary>
    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(5);

    /// <summary>A poll can miss the jobs that are moving between two sets.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(40);

    /// <summary>"Jobs with retries left" in docs/operations/alerts.md. The first matching row applies.</summary>
    public static bool KeepFailing(RetryEvidence jobs) => jobs switch
    {
        { Lasting: < FewJobs } => false,

        // Most attempts fail. Retries must not make up for that.
        { Share: FailedShare.Majority } => jobs.FailedRetries >= jobs.Recovered + FewJobs || jobs.Unresolved >= FewJobs,
        { Open: < SeveralJobs } => false,

        // Most attempts succeed, so only jobs that never do count.
        { Share: FailedShare.Minority } => jobs.Stubborn >= SeveralJobs + (2 * jobs.Recovered),

        // Only retries show what happens. If none is due in time, nothing shows that they will succeed.
        _ => jobs.FailedRetries >= Margin + (2 * jobs.Recovered)
            || (jobs.Unretried >= FewJobs && jobs.Open >= SeveralJobs + (3 * jobs.Recovered)),
    };

    /// <returns>The new memory. Its <see cref="RetryMemory.Failing"/> is the assessment.</returns>
    public static RetryMemory Assess(RetryMemory memory, QueueObservation queue)
    {
        if (queue.Retries is not { } read || read.At == memory.Last?.At)
        {
            return memory;
        }

        var now = read.At;
        var next = memory.After(queue, read);
        var failing = FailingOf(next, RetryEvidence.Of(next, queue, now), now);

        // The evidence needs polls over a whole window.
        var isEarly = now - next.FirstAt < RetryEvidence.Window + Linger;
        var isUnknown = memory.IsUnknown && isEarly && failing is null && read.Jobs.Count > 0;
        return next with { Failing = failing, IsUnknown = isUnknown };
    }

    private static FailingJobs? FailingOf(RetryMemory memory, RetryEvidence evidence, DateTimeOffset now)
    {
        var wave = memory.Failing;
        if (KeepFailing(evidence))
        {
            wave = FailureOnset.Follow(wave, memory, now) with { GrewAt = now };
        }
        else if (wave is null)
        {
            return null;
        }

        // The jobs that began to fail after the outage are the queue's usual retries.
        var members = memory.Jobs.Values.Where(job => job.SeenAt == now && job.FirstAt >= wave.Since)
            .Where(job => now - job.FirstAt <= RetryWave.Window).ToList();
        var remaining = members.Count(job => job.FirstAt <= wave.GrewAt && now - job.LastAt < Recent);
        if (remaining >= FewJobs || (wave.GrewAt == now && members.Count > 0))
        {
            return wave.With(members, memory.Last!.IsSample, now);
        }

        return wave.Count > 0 && now - wave.ConfirmedAt < Linger ? wave : null;
    }
}
