using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Redis;

/// <summary>What polls have learned about the times of one queue. Each reading hands it to the next.</summary>
internal sealed class QueuePast
{
    /// <summary>Null unless the queue has failed jobs in a set of its own.</summary>
    private FailureLog? _failures;

    public QueueActivity Activity => field ??= new();

    /// <summary>Adds the times to the rows of one library. A failed read leaves them unknown in this poll.</summary>
    public static async Task<List<JobQueue>> AddTimesAsync(
        JobStore store, IJobLibrary library, List<JobQueue> queues, DateTimeOffset now)
    {
        var reader = new JobReader(store, library);
        foreach (var queue in queues)
        {
            queue.Past.NoteSize(queue);
        }

        var logs = queues.ConvertAll(queue => queue.Past._failures);
        var hasScored = await TryAsync(ScoredFailures.ReadAsync(store, [.. logs.OfType<ScoredFailures>()], now));
        var hasExpiring = await TryAsync(ExpiringFailures.ReadAsync(reader, [.. logs.OfType<ExpiringFailures>()], now));
        if (hasScored && hasExpiring)
        {
            queues = queues.ConvertAll(WithFailures);
        }

        var hasActivity = await TryAsync(QueueActivity.ReadAsync(store, reader, queues.FindAll(HasReadyTime), now));
        return hasActivity ? queues.ConvertAll(WithActivity) : queues;
    }

    private static bool HasReadyTime(JobQueue queue) => queue.LastReadyAt is not null;

    private static JobQueue WithFailures(JobQueue queue) => queue.Past._failures?.Times is { } times
        ? queue.With(queue.Row.Jobs! with { FailureTimes = times, LastFailedAt = times.LastAt })
        : queue;

    private static JobQueue WithActivity(JobQueue queue) => HasReadyTime(queue)
        ? queue.With(queue.Row.Jobs! with { LastActiveAt = queue.Past.Activity.LastActiveAt(queue) })
        : queue;

    private static async Task<bool> TryAsync(Task read)
    {
        try
        {
            await read;
            return true;
        }
        catch (SystemFailure)
        {
            return false;
        }
    }

    private void NoteSize(JobQueue queue)
    {
        var size = queue.Row.Jobs!.Failed ?? 0;
        if (size <= 0 || queue.SetsOf(JobStates.Failed) is not [{ IsShared: false } set])
        {
            _failures = null;
            return;
        }

        _failures ??= set.Expires ? new ExpiringFailures(set) : new ScoredFailures(set);
        _failures.Size = size;
    }
}
