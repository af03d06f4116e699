using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Redis.Jobs;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Backends.Redis.Jobs.Timing;

namespace Quorate.Gateway.Backends.Systems.Assessment.Queues;

/// <summary>A job that a poll has found waiting for a retry.</summary>
/// <param name="Job">As it was last seen.</param>
/// <param name="FirstAt">Its first failure. It is long ago if the job can be old, and nothing dates it.</param>
internal sealed record RetriedJob(FailingJob Job, DateTimeOffset FirstAt, DateTimeOffset LastAt, DateTimeOffset SeenAt)
{
    /// <summary>The retries that the polls have seen fail.</summary>
    public int FailedRetries { get; init; }

    /// <summary>The pattern of the first error that a poll has read of it; null if none has.</summary>
    public string? FirstError { get; init; }

    /// <summary>Whether the first poll found it waiting for its first retry, and it can have waited for long.</summary>
    public bool IsUndated { get; init; }

    /// <summary>When a poll showed that it no longer waits. A job that is found again has not ended after all.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>
    /// A job near its last attempt can also have been given up and removed, as with <c>removeOnFail</c>.
    /// </summary>
    public DateTimeOffset? SucceededAt => 2 * Job.Attempts >= Job.MaxAttempts ? null : EndedAt;
}

/// <summary>
/// The attempts of a queue until one poll. The counts are totals, so only their differences have a meaning.
/// </summary>
/// <param name="Failed">The failed attempts that the polls have seen.</param>
/// <param name="Taken">The sum of all decreases of the ready jobs. At least that many attempts were made.</param>
/// <param name="Succeeded">Null unless the library's counters give the successes, or an upper bound of them.</param>
internal sealed record AttemptTotals(DateTimeOffset At, long Failed, long Taken, long? Succeeded, long? Ready);

/// <summary>What the polls have shown of the retries of one job queue. The value is immutable.</summary>
internal sealed record RetryMemory
{
    private const int MaxJobs = RetrySample.MaxJobs;

    /// <summary>
    /// Celery gives a task up when it fails again after this many failures, unless it has another limit.
    /// </summary>
    private const int UsualLimit = 3;

    public static readonly RetryMemory Empty = new();

    /// <summary>By id. A job is forgotten 15 minutes after it was last seen.</summary>
    public IReadOnlyDictionary<string, RetriedJob> Jobs { get; private init; } = new Dictionary<string, RetriedJob>();

    /// <summary>Oldest first, for the polls of <see cref="RetryEvidence.Window"/>.</summary>
    public IReadOnlyList<AttemptTotals> Totals { get; private init; } = [];

    /// <summary>Null before the first observation.</summary>
    public RetryObservation? Last { get; private init; }

    public DateTimeOffset FirstAt { get; private init; }

    /// <summary>Null unless jobs keep failing.</summary>
    public FailingJobs? Failing { get; init; }

    /// <summary>Whether an outage can have begun before the first observation, and not have shown since.</summary>
    public bool IsUnknown { get; init; } = true;

    /// <summary>Follows each job to a new observation.</summary>
    public RetryMemory After(QueueObservation queue, RetryObservation read)
    {
        var now = read.At;
        var jobs = new Dictionary<string, RetriedJob>(Jobs.Count);
        var failed = 0L;
        foreach (var job in read.Jobs.DistinctBy(job => job.Id).Take(MaxJobs))
        {
            var known = Jobs.GetValueOrDefault(job.Id);
            var followed = known is null ? Begin(job, now) : Follow(known, job, now);
            var isNew = known is null && followed.FirstAt >= Last?.At;
            failed += followed.FailedRetries - (known?.FailedRetries ?? 0) + (isNew ? 1 : 0);
            jobs[job.Id] = followed;
        }

        var absent = Jobs.Values.Where(job => !jobs.ContainsKey(job.Job.Id) && now - job.SeenAt <= RetryWave.Window);
        foreach (var job in absent.Take(MaxJobs - jobs.Count).ToList())
        {
            jobs[job.Job.Id] = HasEnded(job, queue, read) ? job with { EndedAt = now } : job;
        }

        return this with
        {
            Jobs = jobs,
            Totals = [.. Totals.Where(each => now - each.At <= RetryEvidence.Window), TotalsOf(queue, failed, now)],
            Last = read,
            FirstAt = Last is null ? now : FirstAt,
        };
    }

    private static RetriedJob Follow(RetriedJob known, FailingJob job, DateTimeOffset now)
    {
        var failed = (int?)(job.Attempts - known.Job.Attempts) ?? (job.LastAt > known.LastAt ? 1 : 0);
        var lastAt = job.LastAt ?? (failed > 0 ? now : known.LastAt);
        return new(job, job.FirstAt ?? known.FirstAt, lastAt, now)
        {
            FailedRetries = known.FailedRetries + Math.Max(failed, 0),
            FirstError = known.FirstError ?? PatternOf(job),
            IsUndated = known.IsUndated,
        };
    }

    private static string? PatternOf(FailingJob job) =>
        job.Error is null ? null : Job.HeadlineOf(ErrorPattern.Of(job.Error));

    private static bool HasEnded(RetriedJob job, QueueObservation queue, RetryObservation read)
    {
        // Without a record of failed jobs, a last attempt leaves the same trace whether it succeeds or fails.
        var mayHaveDied = queue.Counts.Jobs!.Failed is null && job.Job.Attempts >= UsualLimit;

        // A retry goes to the end of the ready jobs, and a sample reads only some of those.
        var mayBeReady = read.IsSample && job.SeenAt > queue.Counts.OldestAt;

        // An observation leaves out the jobs that began to fail long ago.
        var isTooOld = read.At - job.FirstAt > RetryWave.Window;
        return job.EndedAt is null && !mayHaveDied && !mayBeReady && !isTooOld;
    }

    /// <summary>Bull and BullMQ count the added jobs. Those that are in no other state have succeeded.</summary>
    private static long? SucceededIn(QueueObservation queue)
    {
        var jobs = queue.Counts.Jobs!;
        var others = jobs.Ready + jobs.Delayed + jobs.Active + jobs.Failed + (jobs.Blocked ?? 0);
        return queue.Appended - others ?? queue.SucceededInAllQueues;
    }

    private RetriedJob Begin(FailingJob job, DateTimeOffset now)
    {
        // A job that an earlier poll would have found has begun to fail since then.
        var isNew = job.Attempts == 1 || (Last is { IsSample: false } && Jobs.Count < MaxJobs);
        var firstAt = job.FirstAt ?? (isNew ? job.LastAt ?? now : job.NotBefore ?? DateTimeOffset.UnixEpoch);
        var isWitnessed = firstAt >= Last?.At;
        return new(job, firstAt, job.LastAt ?? firstAt, now)
        {
            FailedRetries = isWitnessed ? (int)Math.Clamp(job.Attempts - 1 ?? 0, 0, MaxJobs) : 0,
            FirstError = PatternOf(job),
            IsUndated = Last is null && (job.FirstAt ?? job.LastAt) is null,
        };
    }

    private AttemptTotals TotalsOf(QueueObservation queue, long failed, DateTimeOffset now)
    {
        var last = Totals is [.., var newest] ? newest : new(now, 0, 0, null, null);
        var ready = queue.Counts.Jobs!.Ready;
        var taken = Math.Max(last.Ready - ready ?? 0, 0);
        return new(now, last.Failed + failed, last.Taken + taken, SucceededIn(queue), ready);
    }
}
