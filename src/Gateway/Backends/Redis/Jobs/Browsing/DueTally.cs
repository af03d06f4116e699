namespace Quorate.Gateway.Backends.Redis.Jobs.Browsing;

/// <summary>The due times of the jobs in a part of a shared set, by queue.</summary>
internal sealed class DueTally
{
    private readonly Dictionary<string, Due> _queues = [];

    /// <summary>The earliest due time that was not overdue when it was read.</summary>
    public DateTimeOffset? NextAt { get; private set; }

    /// <summary>The earliest due time.</summary>
    public DateTimeOffset? FirstAt { get; private set; }

    public void Add(TalliedJob job, DateTimeOffset now)
    {
        if (job.DueAt is not { } dueAt)
        {
            return;
        }

        var isOverdue = dueAt <= OverdueJobs.LimitAt(now);
        FirstAt = FirstAt < dueAt ? FirstAt : dueAt;
        if (!isOverdue && !(NextAt < dueAt))
        {
            NextAt = dueAt;
        }

        if (job.Queue is not { } queue || (_queues.Count > JobSite.MaxQueues && !_queues.ContainsKey(queue)))
        {
            return;
        }

        var earlier = _queues.GetValueOrDefault(queue, new(0, 0, dueAt));
        var firstAt = earlier.FirstAt < dueAt ? earlier.FirstAt : dueAt;
        _queues[queue] = new(earlier.Jobs + 1, earlier.Overdue + (isOverdue ? 1 : 0), firstAt);
    }

    /// <param name="areAllOverdue">Otherwise, only the jobs count that were overdue when they were read.</param>
    public void AddTo(Dictionary<string, OverdueJobs> totals, bool areAllOverdue)
    {
        foreach (var (queue, due) in _queues)
        {
            var count = areAllOverdue ? due.Jobs : due.Overdue;
            if (count > 0)
            {
                totals[queue] = totals.GetValueOrDefault(queue) + new OverdueJobs(count, due.FirstAt);
            }
        }
    }

    private readonly record struct Due(long Jobs, long Overdue, DateTimeOffset FirstAt);
}
