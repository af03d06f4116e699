using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;

namespace Quorate.Gateway.Backends.Redis.Jobs.Timing;

/// <summary>
/// Counts the recent successes of queues, from their newest completed jobs. A BullMQ queue that keeps few of those has
/// events instead.
/// </summary>
internal static class SuccessSample
{
    private const int MaxQueues = 50;
    private const int Jobs = 100;
    private const int FewJobs = 10;

    /// <summary>A job has about four events. An event can have a large result, so these need the slower pager.</summary>
    private const int Events = 200;

    private const int MaxQueuesWithEvents = 10;

    /// <param name="queues">The most important first.</param>
    /// <param name="since">Earlier successes do not count.</param>
    /// <returns>By the name of each queue that shows its successes.</returns>
    public static async Task<Dictionary<string, Successes>> ReadAsync(
        JobStore store, JobReader reader, IEnumerable<JobQueue> queues, DateTimeOffset since)
    {
        var byEvents = queues.Take(MaxQueues)
            .ToLookup(queue => queue is { Layout.EventsKey: not null, Row.Jobs.Completed: < FewJobs });
        var keeping = byEvents[false].Where(queue => queue.Row.Jobs!.Completed > 0 && !SetOf(queue).IsShared).ToList();
        var pages = await reader.PagesAsync([.. keeping.Select(SetOf).Select(set => (set, set.Range(0, Jobs)))], abbreviates: true);
        var completed = (await reader.Library.ReadAsync([.. pages.SelectMany(page => page.Entries)], JobDepth.Times))
            .ToLookup(job => job.Entry.Set, job => job.FinishedAt);
        var found = keeping.ToDictionary(queue => queue.Name, queue => Of([.. completed[SetOf(queue)]], since));

        var streams = byEvents[true].Take(MaxQueuesWithEvents).ToList();
        var events = await store.PagesAsync(
            streams.ConvertAll(queue => new RedisRange("XREVRANGE", queue.Layout.EventsKey!, "+", Events)));
        foreach (var (queue, page) in streams.Zip(events).Where(each => each.Second.Rows.Count > 0))
        {
            var successes = page.Rows.Where(row => RedisServers.Fields(row[1]).GetValueOrDefault("event") == "completed");
            var from = Later(RedisStreams.TimeOf($"{page.Rows[^1][0]}"), since);
            found[queue.Name] = new(from, successes.Count(row => RedisStreams.TimeOf($"{row[0]}") >= from));
        }

        return found;
    }

    private static JobSet SetOf(JobQueue queue) => queue.SetsOf(JobStates.Completed)[0];

    /// <summary>The library can have removed the jobs before the oldest one.</summary>
    private static Successes Of(List<DateTimeOffset?> times, DateTimeOffset since) =>
        new(Later(times.Min(), since), times.Count(time => time >= since));

    private static DateTimeOffset Later(DateTimeOffset? one, DateTimeOffset other) => one > other ? one.Value : other;
}
