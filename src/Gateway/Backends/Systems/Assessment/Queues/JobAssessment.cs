using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;

namespace Quorate.Gateway.Backends.Systems.Assessment.Queues;

/// <summary>Why the jobs of a queue wait.</summary>
internal enum JobWait
{
    /// <summary>No job is known to wait.</summary>
    None,

    Paused,

    /// <summary>The queue has no worker.</summary>
    Unattended,

    /// <summary>The queue has workers, or their number is not known.</summary>
    ForWorkers,
}

/// <summary>
/// A job queue at its last poll, and how its waiting jobs have changed. It is also the memory for the next.
/// </summary>
/// <param name="FellAt">When the number of ready jobs last decreased or was 0, or when the queue was first seen.</param>
internal sealed record JobAssessment(QueueObservation Queue, DateTimeOffset ReadAt, DateTimeOffset FellAt)
{
    /// <summary>Workers that have shown no progress for this long can hang.</summary>
    private static readonly TimeSpan RecentProgress = TimeSpan.FromMinutes(5);

    public JobQueueView Jobs => Queue.Counts.Jobs!;

    public long? Waiting => WaitingIn(Jobs);

    public JobWait Wait => this switch
    {
        { Waiting: not > 0 } => JobWait.None,
        { Jobs.IsPaused: true } => JobWait.Paused,
        { Jobs.Workers: 0 } => JobWait.Unattended,
        _ => JobWait.ForWorkers,
    };

    /// <summary>
    /// How long the oldest ready job has waited, in seconds. Without enqueue times, it is the time since the ready jobs
    /// last decreased.
    /// </summary>
    public Estimate ReadyWait => Queue.Counts.OldestAt switch
    {
        _ when Jobs.Ready is not > 0 => default,
        null => new((ReadAt - FellAt).TotalSeconds, IsAtLeast: IsFirstWait || HadTimes),
        { } oldestAt => new((ReadAt - (EmptyAt > oldestAt ? EmptyAt.Value : oldestAt)).TotalSeconds),
    };

    /// <summary>How long ago the oldest overdue job was due; zero without one.</summary>
    public TimeSpan OverdueWait => ReadAt - Jobs.OldestOverdueAt ?? TimeSpan.Zero;

    /// <summary>How long a worker has held a job without starting it. Only the polls date that.</summary>
    public Estimate ReservedWait => Queue.ReservedSince is { } since
        ? new(Math.Max((ReadAt - since).TotalSeconds, 0), IsAtLeast: since - FirstSeenAt < Arrivals.Tolerance)
        : default;

    /// <summary>When the oldest overdue job was due, if this gateway was watching the queue then.</summary>
    public DateTimeOffset? OverdueSince => Jobs.OldestOverdueAt > FirstSeenAt ? Jobs.OldestOverdueAt : null;

    /// <summary>
    /// When the longest wait of a job began, if this gateway was watching the queue then.
    /// </summary>
    public DateTimeOffset? WaitingSince
    {
        get
        {
            var since = ReadAt.AddSeconds(-new[] { ReadyWait.Value, ReservedWait.Value, OverdueWait.TotalSeconds }.Max());
            return since > FirstSeenAt ? since : null;
        }
    }

    /// <summary>
    /// Whether the jobs have waited ever since the queue was first seen, so that the wait may be much longer.
    /// </summary>
    public bool IsFirstWait { get; private init; }

    /// <summary>Whether a rate limit has held back the jobs at some poll since the queue was last empty.</summary>
    public bool IsThrottled { get; private init; }

    public RowTrend? Trend { get; init; }

    /// <summary>Whether the waiting jobs may be gone within an hour.</summary>
    public bool MayDrain { get; init; }

    /// <summary>When the workers were last seen to work off a more urgent queue.</summary>
    public DateTimeOffset? OutrankedAt { get; init; }

    /// <summary>The one of <see cref="JobObstacles"/> in which the workers visibly make progress; otherwise null.</summary>
    public string? BusyWith => this switch
    {
        { Wait: not JobWait.ForWorkers } => null,
        { HasProgressed: true } => JobObstacles.LongJobs,
        _ when ReadAt - OutrankedAt < RecentProgress => JobObstacles.UrgentQueue,
        _ => null,
    };

    public bool IsBeingWorkedOff =>
        Wait == JobWait.ForWorkers && (Trend?.GrowthPerSecond < 0 || (HasProgressed && Trend?.GrowthPerSecond is not > 0));

    public RetryMemory Retries { get; init; } = RetryMemory.Empty;

    /// <summary>Null unless jobs with retries left keep failing.</summary>
    public FailingJobs? Failing => Retries.Failing;

    /// <summary>Null unless the queue has expected errors.</summary>
    public ExpectedFailures? Expected { get; init; }

    /// <summary>False if no rule can find anything. Most queues are like that, and the rules run every second.</summary>
    public bool IsNotable => Waiting > 0 || Jobs.Failed > 0 || Failing is not null || Expected?.Surge is not null
        || Trend?.GrowthPerSecond is not <= 0;

    /// <summary>Null while a worker serves the queue.</summary>
    public ObjectActivity? Activity => IsServed(Jobs) ? null : new(FirstSeenAt, Jobs.Ready ?? 0)
    {
        // Nothing has moved an overdue job since it was due.
        RecordedAt = Jobs.Ready > 0 ? Queue.LastActiveAt : Jobs.OldestOverdueAt,
        ObservedAt = UsedAt,
        WaitingSince = new[] { Queue.Counts.OldestAt, Jobs.OldestOverdueAt }.Min(),
    };

    /// <summary>
    /// Whether the oldest job had a time since the queue was last empty. A wait without it is then a bound.
    /// </summary>
    private bool HadTimes { get; init; }

    /// <summary>
    /// When no job was last ready. A job that is retried after a backoff keeps its time, but has not waited since then.
    /// </summary>
    private DateTimeOffset? EmptyAt { get; init; }

    /// <summary>An attempt that fails slowly also ends.</summary>
    private bool HasProgressed => Jobs.Active > 0 && Failing is null && ReadAt - Queue.ProgressedAt < RecentProgress;

    private DateTimeOffset FirstSeenAt { get; init; } = ReadAt;

    /// <summary>When a poll last showed that the queue was filled, read, paused or resumed; null if none has.</summary>
    private DateTimeOffset? UsedAt { get; init; }

    /// <summary>The ready, overdue and reserved jobs. Celery's overdue tasks are among its reserved ones.</summary>
    /// <returns>Null if the ready jobs could not be counted.</returns>
    public static long? WaitingIn(JobQueueView jobs) => jobs.Ready + Math.Max(jobs.Overdue ?? 0, jobs.Reserved ?? 0);

    /// <param name="last">Null at the first poll.</param>
    public static JobAssessment After(JobAssessment? last, QueueObservation queue, DateTimeOffset at)
    {
        var jobs = queue.Counts.Jobs!;
        if (last is null)
        {
            return new(queue, at, at) { IsFirstWait = true, IsThrottled = jobs.ThrottledUntil is not null };
        }

        // A count that could not be read shows no progress.
        var wasEmpty = last.Jobs.Ready == 0;
        var keepsWaiting = !wasEmpty && last.Jobs.IsPaused != true && !(jobs.Ready < last.Jobs.Ready);
        return last with
        {
            Queue = queue,
            ReadAt = at,
            FellAt = keepsWaiting ? last.FellAt : at,
            IsFirstWait = last.IsFirstWait && keepsWaiting,
            IsThrottled = jobs.ThrottledUntil is not null || (last.IsThrottled && last.Waiting != 0),
            HadTimes = !wasEmpty && (last.HadTimes || last.Queue.Counts.OldestAt is not null),
            EmptyAt = wasEmpty ? last.ReadAt : last.EmptyAt,
            UsedAt = WasUsed(last.Jobs, jobs) ? at : last.UsedAt,
        };
    }

    private static bool IsServed(JobQueueView jobs) => jobs is { Workers: > 0, IsPaused: not true };

    /// <summary>
    /// Without a worker, fewer jobs mean that an operator cleans up, which does not wake a dormant queue.
    /// </summary>
    private static bool WasUsed(JobQueueView before, JobQueueView after)
    {
        var wasFilled = after.Ready > before.Ready || after.Delayed > before.Delayed;
        var mayHaveWorker = after is { Workers: null, IsPaused: not true };
        var wasRead = after.Active > before.Active || after.Completed > before.Completed
            || (mayHaveWorker && after.Ready < before.Ready);
        return wasFilled || wasRead || IsServed(before) || after.IsPaused != before.IsPaused;
    }
}
