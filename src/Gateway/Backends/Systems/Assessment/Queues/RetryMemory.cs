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

    /// <summary>Whether it waits for a retry or runs one, as far as the library shows.</summary>
    public bool MayWait { get; init; } = true;

    /// <summary>
    /// A job near its last attempt can also have been given up and removed, as with <c>removeOnFail</c>.
    /// </summary>
    public DateTimeOffset? SucceededAt => 2 * Job.Attempts >= Job.MaxAttempts ? null : EndedAt;

    /// <summary>When a poll found it again after its retry had run without a trace, as in an unwatched Celery.</summary>
    public DateTimeOffset? ReturnedAt { get; init; }

    /// <summary>Whether it has just begun to fail, or has just shown that it had not recovered.</summary>
    public bool IsRecentAt(DateTimeOffset now) =>
        now - FirstAt <= RetryWave.Evidence || (now - ReturnedAt <= RetryWave.Evidence && now - FirstAt <= RetryWave.Window);
}

/// <summary>
/// The attempts of a queue until one poll. The counts are totals, so only their differences have a meaning.
/// </summary>
/// <param name="Failed">The failed attempts that the polls have seen.</param>
/// <param name="Rescued">Those of them that the library has counted as successes.</param>
/// <param name="MaxSucceeded">An upper bound of the successes; null if the library has no counter.</param>
internal sealed record AttemptTotals(DateTimeOffset At, long Failed, long Rescued, long? MaxSucceeded);

/// <summary>What the polls have shown of the retries of one job queue. The value is immutable.</summary>
internal sealed record RetryMemory
{
    private const int MaxJobs = RetrySample.MaxJobs;

    /// <summary>
    /// Celery gives a task up when it fails again after this many failures, unless it has another limit.
    /// </summary>
    private const int UsualLimit = 3;

    /// <summary>A job that can be running or ready without a trace keeps its alert open for this long.</summary>
    private static readonly TimeSpan MaxUnseen = TimeSpan.FromMinutes(5);

    public static readonly RetryMemory Empty = new();

    /// <summary>By id. A job is forgotten 15 minutes after it was last seen.</summary>
    public IReadOnlyDictionary<string, RetriedJob> Jobs { get; private init; } = new Dictionary<string, RetriedJob>();

    /// <summary>Oldest first, for the polls of <see cref="RetryWave.Evidence"/>.</summary>
    public IReadOnlyList<AttemptTotals> Totals { get; private init; } = [];

    /// <summary>Null before the first observation.</summary>
    public RetryObservation? Last { get; private init; }

    public DateTimeOffset FirstAt { get; private init; }

    /// <summary>Null unless jobs keep failing.</summary>
    public FailingJobs? Failing { get; init; }

    /// <summary>Whether an outage can have begun before the first observation, and not have shown since.</summary>
    public bool IsUnknown { get; init; } = true;

    /// <summary>The latest failure of the jobs that were failing before the first observation, and still wait.</summary>
    public DateTimeOffset? InheritedAt { get; init; }

    /// <summary>Follows each job to a new observation.</summary>
    public RetryMemory After(QueueObservation queue, RetryObservation read)
    {
        var now = read.At;
        var jobs = new Dictionary<string, RetriedJob>(Jobs.Count);
        var totals = Totals is [.., var newest] ? newest : new(now, 0, 0, null);
        foreach (var job in read.Jobs.DistinctBy(job => job.Id).Take(MaxJobs))
        {
            var known = Jobs.GetValueOrDefault(job.Id);
            var followed = known is null ? Begin(job, now) : Follow(known, job, now);
            var isNew = known is null && followed.FirstAt >= Last?.At;
            var failed = followed.FailedRetries - (known?.FailedRetries ?? 0) + (isNew ? 1 : 0);
            jobs[job.Id] = followed;
            if (failed > 0 && now - followed.FirstAt <= RetryWave.Window)
            {
                var rescued = (long)Math.Clamp(job.Rescues - (known?.Job.Rescues ?? 0), 0, failed);
                totals = totals with { Failed = totals.Failed + failed, Rescued = totals.Rescued + rescued };
            }
        }

        var absent = Jobs.Values.Where(job => !jobs.ContainsKey(job.Job.Id) && now - job.SeenAt <= RetryWave.Window);
        foreach (var job in absent.Take(MaxJobs - jobs.Count).ToList())
        {
            jobs[job.Job.Id] = Absent(job, queue, read);
        }

        totals = totals with { At = now, MaxSucceeded = MaxSucceededIn(queue) - totals.Rescued };

        return this with
        {
            Jobs = jobs,
            Totals = [.. Totals.Where(each => now - each.At <= RetryWave.Evidence), totals],
            Last = read,
            FirstAt = Last is null ? now : FirstAt,
        };
    }

    private static RetriedJob Follow(RetriedJob known, FailingJob job, DateTimeOffset now)
    {
        var failed = (int?)(job.Attempts - known.Job.Attempts) ?? (job.LastAt > known.LastAt ? 1 : 0);
        var lastAt = job.LastAt ?? (failed > 0 ? now : known.LastAt);
        return new(job with { Attempts = job.Attempts ?? known.Job.Attempts }, job.FirstAt ?? known.FirstAt, lastAt, now)
        {
            FailedRetries = known.FailedRetries + Math.Max(failed, 0),
            FirstError = known.FirstError ?? PatternOf(job),
            IsUndated = known.IsUndated,
            ReturnedAt = known.EndedAt is not null && failed > 0 ? now : known.ReturnedAt,
        };
    }

    private static string? PatternOf(FailingJob job) =>
        job.Error is null ? null : Job.HeadlineOf(ErrorPattern.Of(job.Error));

    /// <summary>A job ends only if its library confirms that, or if every place where it could wait was read.</summary>
    private static RetriedJob Absent(RetriedJob job, QueueObservation queue, RetryObservation read)
    {
        // Without a record of failed jobs, a last attempt leaves the same trace whether it succeeds or fails.
        var counts = queue.Counts.Jobs!;
        var mayHaveDied = counts.Failed is null && job.Job.Attempts >= UsualLimit;

        // A retry goes to the end of the ready jobs, and a sample reads only some of those.
        var mayBeReady = !read.HasConfirmedEnds && read.IsSample && job.SeenAt > queue.Counts.OldestAt;
        var hasEnded = job.EndedAt is not null || (!mayHaveDied && !mayBeReady);
        return job with
        {
            EndedAt = hasEnded ? job.EndedAt ?? read.At : null,
            MayWait = (!hasEnded || counts.Active is null) && read.At - job.SeenAt < MaxUnseen,
        };
    }

    /// <summary>Bull and BullMQ count additions, also of duplicates. Only jobs in no other state can have succeeded.</summary>
    private static long? MaxSucceededIn(QueueObservation queue)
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
}
