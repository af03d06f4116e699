using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Systems.Assessment.Queues;

/// <summary>
/// Decides whether the jobs of one queue keep failing although they have retries left. All methods are pure.
/// </summary>
internal static class RetryAssessor
{
    private const int FewJobs = RetryWave.FewJobs;

    /// <summary>Without a majority of failed attempts, fewer jobs can be the usual bad input of a busy queue.</summary>
    private const int SeveralJobs = 10;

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

        // Only retries show what happens. If none has ended in time, nothing shows that they will succeed.
        _ => jobs.FailedRetries >= MarginOf(jobs) + (2 * jobs.Recovered)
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
        var isEarly = now - next.FirstAt < RetryWave.Evidence + Linger;
        var isUnknown = memory.IsUnknown && isEarly && failing is null && read.Jobs.Count > 0;
        var inherited = next.Jobs.Values.Where(job => job.MayWait && (job.IsUndated || job.FirstAt < next.FirstAt));
        return next with
        {
            Failing = failing,
            IsUnknown = isUnknown,
            InheritedAt = inherited.Max(job => (DateTimeOffset?)(job.Job.FirstAt ?? job.Job.LastAt ?? next.FirstAt)),
        };
    }

    /// <summary>Chance can put this many failed retries before the successful ones, and more if retries do succeed.</summary>
    private static int MarginOf(RetryEvidence jobs) => jobs.Recovered == 0 ? 5 : SeveralJobs;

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
        var members = memory.Jobs.Values
            .Where(job => job.MayWait && job.FirstAt >= wave.From && job.FirstAt <= wave.GrewAt).ToList();
        if (members.Count > 0)
        {
            return wave.With(members, memory.Last!.IsSample, now);
        }

        return wave.Count > 0 && now - wave.ConfirmedAt < Linger ? wave : null;
    }
}
