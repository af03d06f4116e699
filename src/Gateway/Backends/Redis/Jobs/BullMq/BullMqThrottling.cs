namespace Quorate.Gateway.Backends.Redis.Jobs.BullMq;

/// <summary>
/// Finds the throttled queues. The key <c>limiter</c> counts the jobs that have started in the current period, and
/// expires with the period.
/// </summary>
internal static class BullMqThrottling
{
    /// <summary>The count that <c>rateLimit()</c> writes: JavaScript's largest safe integer.</summary>
    private const double Manual = (1L << 53) - 1;

    private const int KeysPerCommand = 500;

    public static async Task<List<JobQueue>> AddAsync(JobStore store, List<JobQueue> queues, DateTimeOffset now)
    {
        var waiting = queues.Where(queue => queue.Row.Jobs is { Ready: > 0 } or { Overdue: > 0 });

        // In a cluster, one command cannot name the keys of different hash slots.
        var batches = await store.ReadEachAsync(
            waiting.Chunk(store.Primary.IsCluster ? 1 : KeysPerCommand),
            some => [["MGET", .. some.Select(KeyOf)]],
            omitsDenied: true);
        var counts = batches.SelectMany(batch => batch.Item.Zip(RedisServers.Items(batch.Replies[0])));
        var exhausted = counts.Where(each => IsExhausted(each.First.Row.Jobs!, JobData.NumberOf((string?)each.Second)));
        var lifetimes = await store.ReadEachAsync(exhausted.Select(each => each.First), queue => [["PTTL", KeyOf(queue)]]);
        var leftMs = lifetimes.ToDictionary(each => each.Item.Name, each => (long?)each.Replies[0]);
        return queues.ConvertAll(queue => Throttled(queue, leftMs.GetValueOrDefault(queue.Name), now));
    }

    private static string KeyOf(JobQueue queue) => queue.Layout.Base + "limiter";

    private static bool IsExhausted(JobQueueView jobs, double? started)
    {
        if (started is null)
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
        return jobs is { Ready: > 0, Active: 0, Workers: not 0, IsPaused: not true };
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
}
