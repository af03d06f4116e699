using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Timing;

/// <summary>When a job was last added, taken or completed in a queue that is paused or has no known worker.</summary>
internal sealed class QueueActivity
{
    /// <summary>The newest completed jobs that are examined in a list that all queues share.</summary>
    private const int SharedSample = 100;

    /// <summary>Others can follow a worker's event, such as <c>drained</c> and <c>paused</c>.</summary>
    private const int LastEvents = 10;

    private const int MaxIdBytes = 20;

    /// <summary>A queue that was active this recently is not read again, whatever changes.</summary>
    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(1);

    /// <summary>A worker that is not known can complete jobs without changing a count.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10);

    private (long? Ready, long? Completed, DateTimeOffset? OldestAt) _counts;
    private DateTimeOffset? _readAt;
    private DateTimeOffset? _activeAt;

    /// <param name="queues">Queues of one library that have a <see cref="JobQueue.LastReadyAt"/>.</param>
    public static async Task ReadAsync(JobStore store, JobReader reader, List<JobQueue> queues, DateTimeOffset now)
    {
        var due = queues.FindAll(queue => queue.Past.Activity.IsDue(queue, now));
        var ranges = due.SelectMany(CompletedOf).Distinct()
            .Select(set => (set, set.Range(0, set.IsShared ? SharedSample : 1)));
        var heads = await reader.PagesAsync([.. ranges], abbreviates: true);
        var entries = heads.SelectMany(page => page.Entries).ToList();

        // Only a brief job names its queue.
        var jobs = entries.Exists(entry => entry.Set.IsShared)
            ? await reader.ReadAllAsync(entries, JobDepth.Brief)
            : await reader.Library.ReadAsync(entries, JobDepth.Times);
        var completed = jobs.ToLookup(job => job.Entry.Set);
        var added = await AddedAtAsync(store, reader.Library, due);
        var streams = due.SelectMany(StreamsOf).ToList();
        var lastEvents = streams.ConvertAll(key => new RedisRange("XREVRANGE", key, "+", LastEvents));
        var pages = await store.PagesAsync(lastEvents, abbreviates: true);
        var events = streams.Zip(pages.Select(page => WorkerEventAt(page))).ToDictionary();
        foreach (var queue in due)
        {
            var finished = CompletedOf(queue).SelectMany(set => completed[set]).Where(queue.Has);
            var times = finished.Select(job => job.FinishedAt).Concat(added[queue.Name])
                .Concat(StreamsOf(queue).Select(key => events[key]));
            var activity = queue.Past.Activity;
            activity._activeAt = times.Where(time => time?.ToUnixTimeSeconds() <= FailureTime.Horizon(now))
                .Append(activity._activeAt).Max();
            activity._counts = CountsOf(queue);
            activity._readAt = now;
        }
    }

    /// <returns>Null if a failed or completed job, which could be later, has not been read.</returns>
    public DateTimeOffset? LastActiveAt(JobQueue queue)
    {
        var jobs = queue.Row.Jobs!;
        var hasFailureTime = jobs.Failed == 0 || jobs.LastFailedAt is not null;
        var hasCompleted = jobs.Completed is not null || !jobs.States.Contains(JobStates.Completed);
        var isKnown = _readAt is not null && hasFailureTime && hasCompleted;
        return isKnown ? new[] { queue.LastReadyAt, jobs.LastFailedAt, _activeAt }.Max() : null;
    }

    /// <summary>Bull and BullMQ can put a job with a priority between the others, where no poll reads it.</summary>
    private static async Task<ILookup<string, DateTimeOffset?>> AddedAtAsync(
        JobStore store, IJobLibrary library, List<JobQueue> queues)
    {
        var layouts = queues.Select(queue => queue.Layout).Where(layout => layout.LastIdKey is not null);
        var ids = await store.ReadEachAsync(layouts, layout => [["GETRANGE", layout.LastIdKey!, 0, MaxIdBytes]]);
        var entries = ids.ConvertAll(each => new JobEntry(each.Item.Sets[0], (byte[]?)each.Replies[0] ?? []));
        var jobs = await library.ReadAsync(entries, JobDepth.Times);
        return jobs.ToLookup(job => job.Entry.Set.Queue, job => job.CreatedAt);
    }

    private static (long?, long?, DateTimeOffset?) CountsOf(JobQueue queue) =>
        (queue.Row.Jobs!.Ready, queue.Row.Jobs.Completed, queue.Row.OldestAt);

    private static JobSet[] CompletedOf(JobQueue queue) =>
        queue.Row.Jobs!.Completed > 0 ? queue.SetsOf(JobStates.Completed) : [];

    /// <summary>BullMQ's events. They are the only trace of a job with <c>removeOnComplete</c>.</summary>
    private static IEnumerable<string> StreamsOf(JobQueue queue) =>
        queue.RawRows.Where(row => row.Type == "stream").Select(row => row.Name);

    private static DateTimeOffset? WorkerEventAt(RedisPage page) => page.Rows.Max(WorkerEventAt);

    private static DateTimeOffset? WorkerEventAt(RedisResult[] row) =>
        row is [var id, var fields] && RedisServers.Items(fields) is [_, var name, ..]
        && $"{name}" is "active" or "completed" or "failed"
            ? JobData.TimeOf($"{id}".Split('-')[0])
            : null;

    private bool IsDue(JobQueue queue, DateTimeOffset now)
    {
        if (_readAt is null)
        {
            return true;
        }

        var isRecent = now - LastActiveAt(queue) < Recent;
        return !isRecent && (_counts != CountsOf(queue) || now - _readAt > MaxAge);
    }
}
