using Quorate.Gateway.Backends.Adapters.Observed;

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
    public JobQueueView Jobs => Queue.Counts.Jobs!;

    /// <summary>The ready and the overdue jobs; null if the ready jobs could not be counted.</summary>
    public long? Waiting => Jobs.Ready + (Jobs.Overdue ?? 0);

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

    /// <summary>When the oldest overdue job was due, if this gateway was watching the queue then.</summary>
    public DateTimeOffset? OverdueSince => Jobs.OldestOverdueAt > FirstSeenAt ? Jobs.OldestOverdueAt : null;

    /// <summary>
    /// When the longest wait of a ready or overdue job began, if this gateway was watching the queue then.
    /// </summary>
    public DateTimeOffset? WaitingSince
    {
        get
        {
            var since = ReadAt.AddSeconds(-Math.Max(ReadyWait.Value, OverdueWait.TotalSeconds));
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

    /// <summary>Null unless jobs with retries left keep failing.</summary>
    public FailingJobs? Failing { get; init; }

    /// <summary>Whether the lack of <see cref="Failing"/> proves nothing yet.</summary>
    public bool AreRetriesUnknown { get; init; }

    /// <summary>False if no rule can find anything. Most queues are like that, and the rules run every second.</summary>
    public bool IsNotable => Waiting > 0 || Jobs.Failed > 0 || Failing is not null || Trend?.GrowthPerSecond is not <= 0;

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

    private DateTimeOffset FirstSeenAt { get; init; } = ReadAt;

    /// <summary>When a poll last showed that the queue was filled, read, paused or resumed; null if none has.</summary>
    private DateTimeOffset? UsedAt { get; init; }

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
