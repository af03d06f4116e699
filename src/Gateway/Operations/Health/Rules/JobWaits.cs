using Quorate.Gateway.Systems;

namespace Quorate.Gateway.Health;

/// <summary>A job queue at its last poll, and how its ready jobs have changed.</summary>
/// <param name="FellAt">When the number of ready jobs last decreased or was 0, or when the queue was first seen.</param>
internal sealed record JobQueueFacts(SystemQueue Row, JobQueueView Jobs, DateTimeOffset ReadAt, DateTimeOffset FellAt)
{
    /// <summary>Whether the jobs have waited ever since the queue was first seen, so that the wait may be much longer.</summary>
    public bool IsFirstWait { get; init; }

    /// <summary>
    /// Whether the oldest job had a time since the queue was last empty. A wait without it is then a bound.
    /// </summary>
    public bool HadTimes { get; init; }

    /// <summary>
    /// When no job was last ready. A job that is retried after a backoff keeps its time, but has not waited since then.
    /// </summary>
    public DateTimeOffset? EmptyAt { get; init; }

    public DateTimeOffset FirstSeenAt { get; init; } = ReadAt;

    /// <summary>When a poll last showed that the queue was filled, read, paused or resumed; null if none has.</summary>
    public DateTimeOffset? UsedAt { get; init; }

    /// <summary>Null while a worker serves the queue.</summary>
    public ObjectActivity? Activity => IsServed(Jobs) ? null : new(FirstSeenAt, Jobs.Ready ?? 0)
    {
        RecordedAt = Jobs.LastActiveAt,
        ObservedAt = UsedAt,
        WaitingSince = Row.OldestAt,
    };

    public static bool IsServed(JobQueueView jobs) => jobs is { Workers: > 0, IsPaused: not true };
}

/// <summary>Follows every job queue from poll to poll. Only polls advance its time, so an outage neither raises nor resolves an alert.</summary>
internal sealed class JobWaits
{
    private Dictionary<string, JobQueueFacts> _queues = [];
    private IReadOnlyList<SystemPicture> _observed = [];
    private IReadOnlyList<JobQueueFacts> _current = [];

    public IReadOnlyList<JobQueueFacts> Observe(IReadOnlyList<SystemPicture> systems)
    {
        // Rounds are more frequent than polls.
        if (systems.SequenceEqual(_observed, ReferenceEqualityComparer.Instance))
        {
            return _current;
        }

        var queues =
            from system in systems
            from row in system.Rows[SystemFacets.Queues].Cast<SystemQueue>()
            where row.Jobs is not null
            select Advance(_queues.GetValueOrDefault(row.Id), row, row.Jobs!, row.ReadAt ?? system.View.ReadAt.GetValueOrDefault());
        var current = queues.DistinctBy(queue => queue.Row.Id).ToList();

        // An edited system has no rows until its next poll.
        var unread = systems.Where(system => system.View.ReadAt is null).Select(system => system.View.Name).ToHashSet();
        _queues = current.Concat(_queues.Values.Where(queue => unread.Contains(queue.Row.System)))
            .DistinctBy(queue => queue.Row.Id).ToDictionary(queue => queue.Row.Id);
        _observed = systems;
        _current = current;
        return current;
    }

    /// <summary>
    /// Without a worker, fewer jobs mean that an operator cleans up, which does not wake a dormant queue.
    /// </summary>
    private static bool WasUsed(JobQueueView before, JobQueueView after)
    {
        var wasFilled = after.Ready > before.Ready || after.Delayed > before.Delayed;
        var mayHaveWorker = after is { Workers: null, IsPaused: not true };
        var wasRead = after.Active > before.Active || after.Completed > before.Completed
            || (mayHaveWorker && after.Ready < before.Ready);
        return wasFilled || wasRead || JobQueueFacts.IsServed(before) || after.IsPaused != before.IsPaused;
    }

    private static JobQueueFacts Advance(JobQueueFacts? last, SystemQueue row, JobQueueView jobs, DateTimeOffset at)
    {
        if (last is null)
        {
            return new(row, jobs, at, at) { IsFirstWait = true };
        }

        if (at == last.ReadAt || row.State == SystemStates.Unknown)
        {
            return last;
        }

        // A count that could not be read shows no progress.
        var keepsWaiting = last.Jobs is { Ready: not 0, IsPaused: not true } && !(jobs.Ready < last.Jobs.Ready);
        var next = last with { Row = row, Jobs = jobs, ReadAt = at, FellAt = keepsWaiting ? last.FellAt : at, IsFirstWait = last.IsFirstWait && keepsWaiting };
        next = next with { HadTimes = last.Jobs.Ready != 0 && (last.HadTimes || last.Row.OldestAt is not null) };
        next = WasUsed(last.Jobs, jobs) ? next with { UsedAt = at } : next;
        return last.Jobs.Ready == 0 ? next with { EmptyAt = last.ReadAt } : next;
    }
}
