namespace Quorate.Gateway.Backends.Redis.Jobs.BullMq;

/// <summary>
/// Finds the throttled queues. The key <c>limiter</c> counts the jobs that have started in the current period, and
/// expires with the period.
/// </summary>
internal sealed class BullMqThrottling
{
    /// <summary>The count that <c>rateLimit()</c> writes: JavaScript's largest safe integer.</summary>
    private const double Manual = (1L << 53) - 1;

    /// <summary>A count that this many polls in a row find is a limit, and no coincidence.</summary>
    private const int Repeats = 4;

    /// <summary>A request can count a queue right after a poll, within the same period.</summary>
    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(1);

    /// <summary>The count of a queue that is no longer read expires.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(10);

    /// <summary>By the name of each queue that has waiting jobs and a count.</summary>
    private Dictionary<string, Count> _counts = [];

    public async Task<List<JobQueue>> AddAsync(JobStore store, List<JobQueue> queues, DateTimeOffset now)
    {
        var waiting = queues.Where(queue => queue.Row.Jobs is { Ready: > 0 } or { Overdue: > 0 });
        var started = (await store.GetEachAsync(waiting, KeyOf)).Where(each => each.Value is not null)
            .ToDictionary(each => each.Item.Name, each => JobData.NumberOf(each.Value));
        _counts = _counts.Where(each => now - each.Value.At < MaxPause).ToDictionary();
        foreach (var queue in queues)
        {
            Note(queue.Name, started.GetValueOrDefault(queue.Name), now);
        }

        var exhausted = queues.Where(queue => IsExhausted(queue.Row.Jobs!, _counts.GetValueOrDefault(queue.Name)));
        var lifetimes = await store.ReadEachAsync(exhausted, queue => [["PTTL", KeyOf(queue)]]);
        var leftMs = lifetimes.ToDictionary(each => each.Item.Name, each => (long?)each.Replies[0]);
        return queues.ConvertAll(queue => Throttled(queue, leftMs.GetValueOrDefault(queue.Name), now));
    }

    private static string KeyOf(JobQueue queue) => queue.Layout.Base + "limiter";

    private static bool IsExhausted(JobQueueView jobs, Count? count)
    {
        if (count?.Started is not { } started)
        {
            return false;
        }

        if (started >= Manual)
        {
            return true;
        }

        if (jobs.RateLimitMax is { } max)
        {
            return started >= max;
        }

        // Redis does not have the limit of a worker's option. It is reached if the workers leave ready jobs alone.
        // Jobs that outlast a period keep the workers active, and the count then stops at the same value each time.
        var hasStopped = jobs.Active == 0 || (jobs.Active > started && count.Polls >= Repeats);
        return hasStopped && jobs is { Ready: > 0, Workers: not 0, IsPaused: not true };
    }

    private static JobQueue Throttled(JobQueue queue, long? leftMs, DateTimeOffset now)
    {
        if (leftMs is not > 0)
        {
            return queue;
        }

        // A job that a worker has put back has waited since it first became ready.
        var returnedSince = queue.ReturnedSince <= now ? queue.ReturnedSince : null;
        var row = queue.Row with
        {
            OldestAt = new[] { queue.Row.OldestAt, returnedSince }.Min(),
            Jobs = queue.Row.Jobs! with { ThrottledUntil = JobData.TimeOf(now.ToUnixTimeMilliseconds() + leftMs) },
        };
        return queue with { Row = row };
    }

    private void Note(string queue, double? started, DateTimeOffset now)
    {
        var last = _counts.GetValueOrDefault(queue);
        if (started is null)
        {
            _counts.Remove(queue);
        }
        else if (last?.Started != started)
        {
            _counts[queue] = new(started.Value, Polls: 1, now);
        }
        else if ((now - last.At).Duration() >= MinPause)
        {
            _counts[queue] = new(started.Value, last.Polls + 1, now);
        }
    }

    /// <param name="Polls">The polls in a row that have found this count.</param>
    private sealed record Count(double Started, int Polls, DateTimeOffset At);
}
