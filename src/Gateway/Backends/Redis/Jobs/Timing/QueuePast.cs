using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;

namespace Quorate.Gateway.Backends.Redis.Jobs.Timing;

/// <summary>What polls have learned about the times of one queue. Each reading hands it to the next.</summary>
internal sealed class QueuePast
{
    /// <summary>Null unless the queue has failed jobs in a set of its own.</summary>
    private FailureLog? _failures;

    private DateTimeOffset? _failuresReadAt;
    private DateTimeOffset? _activeAt;

    public QueueActivity Activity => field ??= new();

    public RetrySample Retries { get; } = new();

    public ProgressSample Progress { get; } = new();

    /// <summary>See <see cref="ErrorSamples"/>.</summary>
    public ErrorObservation? Errors { get; set; }

    /// <summary>Adds the times to the rows of one library. A failed read keeps the last ones, and is a gap.</summary>
    public static async Task<List<JobQueue>> AddTimesAsync(
        JobStore store, JobCounter counter, List<JobQueue> queues, DateTimeOffset now)
    {
        var reader = new JobReader(store, counter.Library);
        var reading = new Reading(now);
        foreach (var queue in queues)
        {
            queue.Past.NoteSize(queue);
        }

        var logs = queues.Where(queue => queue.Row.Jobs!.Failed > 0).Select(queue => queue.Past._failures).ToList();
        await reading.OrGapAsync(ScoredFailures.ReadAsync(store, [.. logs.OfType<ScoredFailures>()], now));
        await reading.OrGapAsync(ExpiringFailures.ReadAsync(reader, [.. logs.OfType<ExpiringFailures>()], now));
        var isCurrent = reading.Gaps.Count == 0;
        queues = queues.ConvertAll(queue => queue.Past.WithFailures(queue, isCurrent, now));

        await reading.OrGapAsync(QueueActivity.ReadAsync(store, reader, queues.FindAll(HasReadyTime), now));
        await reading.OrGapAsync(RetrySample.ReadAsync(store, counter, queues, now));
        await reading.OrGapAsync(ProgressSample.ReadAsync(reader, queues, now));
        return queues.ConvertAll(queue => queue.Past.Complete(queue with { Gaps = [.. queue.Gaps, .. reading.Gaps] }));
    }

    private static bool HasReadyTime(JobQueue queue) => queue.LastReadyAt is not null;

    private JobQueue WithFailures(JobQueue queue, bool isCurrent, DateTimeOffset now)
    {
        if (_failures?.Times is not { } times || queue.Row.Jobs!.Failed is null)
        {
            return queue;
        }

        var jobs = queue.Row.Jobs with { LastFailedAt = times.LastAt };
        queue = queue with { FailureTimes = times };
        if (!isCurrent)
        {
            return queue.With(jobs) with { FailuresReadAt = _failuresReadAt };
        }

        // Jobs can fail between the two reads. The total must come from the one that has counted their times.
        _failuresReadAt = now;
        return queue.With(jobs with { Failed = _failures.Size });
    }

    private JobQueue Complete(JobQueue queue)
    {
        if (queue.Gaps is [])
        {
            _activeAt = HasReadyTime(queue) ? Activity.LastActiveAt(queue) : null;
        }
        else if (HasReadyTime(queue))
        {
            // The parts that were read can only show later activity.
            _activeAt = new[] { _activeAt, Activity.LastActiveAt(queue) }.Max();
        }

        return queue with { LastActiveAt = HasReadyTime(queue) ? _activeAt : null };
    }

    private void NoteSize(JobQueue queue)
    {
        if (queue.Row.Jobs!.Failed is not { } size)
        {
            return;
        }

        if (size <= 0 || queue.SetsOf(JobStates.Failed) is not [{ IsShared: false } set])
        {
            _failures = null;
            return;
        }

        _failures ??= set.Expires ? new ExpiringFailures(set) : new ScoredFailures(set);
        _failures.Size = size;
    }
}
