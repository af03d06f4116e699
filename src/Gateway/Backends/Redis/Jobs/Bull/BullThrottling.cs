using Quorate.Gateway.Backends.Redis.Jobs.Browsing;

namespace Quorate.Gateway.Backends.Redis.Jobs.Bull;

/// <summary>
/// Finds the throttled queues. Bull's limiter moves the jobs that may not start yet to the delayed set, and lists them in
/// the hash <c>limiter:index</c>. Their new due times hide how long they have waited, so they count as overdue.
/// </summary>
internal static class BullThrottling
{
    /// <summary>The next delayed jobs that are examined. The limiter keeps the order of the jobs.</summary>
    private const int Sample = 20;

    public static async Task<List<JobQueue>> AddAsync(
        JobReader reader, JobStore store, List<JobQueue> queues, DateTimeOffset now)
    {
        var sizes = await store.ReadEachAsync(
            queues.Where(queue => queue.Row.Jobs is { Delayed: > 0, Overdue: not null }),
            queue => [["HLEN", IndexOf(queue.Name)]],
            omitsDenied: true);
        var limited = sizes.Where(each => (long?)each.Replies[0] > 0).ToList();
        var sets = limited.SelectMany(each => each.Item.SetsOf(JobStates.Delayed));
        var pages = await reader.PagesAsync([.. sets.Select(set => (set, set.Range(0, Sample)))], abbreviates: true);
        var listed = await store.ReadEachAsync(
            pages.SelectMany(page => page.Entries), entry => [["HEXISTS", IndexOf(entry.Set.Queue), entry.Member]]);
        var entries = listed.Where(each => (long?)each.Replies[0] == 1).Select(each => each.Item);
        var next = (await reader.Library.ReadAsync([.. entries], JobDepth.Times)).ToLookup(job => job.Entry.Set.Queue);
        var counts = limited.ToDictionary(each => each.Item.Name, each => (long)each.Replies[0]);
        return queues.ConvertAll(queue => Throttled(queue, counts.GetValueOrDefault(queue.Name), [.. next[queue.Name]], now));
    }

    private static string IndexOf(string queue) => $"{queue}:limiter:index";

    /// <param name="next">The first of the limited jobs.</param>
    private static JobQueue Throttled(JobQueue queue, long limited, List<Job> next, DateTimeOffset now)
    {
        if (next is [])
        {
            return queue;
        }

        var jobs = queue.Row.Jobs!;
        var since = next.Min(job => job.ReadyAt);
        if (since <= OverdueJobs.LimitAt(now))
        {
            var count = Math.Max(Math.Min(limited, jobs.Delayed!.Value), jobs.Overdue!.Value);
            jobs = new OverdueJobs(count, new[] { since, jobs.OldestOverdueAt }.Min()).ApplyTo(jobs);
        }

        // If the first job is overdue by its new time too, it waits for a worker and not for the limiter.
        if (next[0].RunAt > OverdueJobs.LimitAt(now))
        {
            jobs = jobs with { ThrottledUntil = next.Select(job => job.RunAt).FirstOrDefault(time => time > now) };
        }

        return queue.With(jobs);
    }
}
