using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Timing;

/// <summary>Follows some running jobs of one queue while others wait, to tell long jobs from hanging ones.</summary>
internal sealed class ProgressSample
{
    private const int JobsOfQueue = 10;
    private const int QueuesPerPoll = 100;

    /// <summary>The entries that are read of a set with the running jobs of several queues.</summary>
    private const int JobsOfSharedSet = 100;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan LongJob = TimeSpan.FromSeconds(50);

    /// <summary>By the id of each job.</summary>
    private Dictionary<string, RunningJob> _running = [];
    private DateTimeOffset? _readAt;

    /// <inheritdoc cref="Adapters.Observed.QueueObservation.ProgressedAt"/>
    public DateTimeOffset? ProgressedAt { get; private set; }

    public static async Task ReadAsync(JobReader reader, List<JobQueue> queues, DateTimeOffset now)
    {
        var due = queues.Where(queue => queue.Past.Progress.IsDue(queue.Row.Jobs!, now))
            .OrderBy(queue => queue.Past.Progress._readAt).Take(QueuesPerPoll).ToList();
        var sets = due.SelectMany(SetsOf).Distinct().Take(2 * QueuesPerPoll).ToList();
        var pages = await reader.PagesAsync([.. sets.Where(set => !set.IsAsked).Select(RangeOf)], abbreviates: true);
        var entries = pages.SelectMany(page => page.Entries).ToList();
        foreach (var set in sets.Where(set => set.IsAsked))
        {
            entries.AddRange((await reader.Library.AskForAsync(set)).Take(JobsOfQueue));
        }

        // Only a job that the last sample had can have reported progress, which needs its payloads.
        var jobs = await reader.ReadAllAsync(entries, JobDepth.Brief);
        var bySet = jobs.ToLookup(job => job.Entry.Set);
        var ofQueues = due.ConvertAll(queue => SetsOf(queue).SelectMany(set => bySet[set]).Where(queue.Has).ToList());
        var lasting = due.Zip(ofQueues).SelectMany(
            each => each.Second.Where(job => each.First.Past.Progress._running.ContainsKey(job.Id)).Take(JobsOfQueue));
        var progress = (await reader.ReadAllAsync(lasting.Select(job => job.Entry), JobDepth.Listed))
            .ToLookup(job => job.Entry.Member, job => job.Detail(Job.ProgressDetail));
        foreach (var (queue, running) in due.Zip(ofQueues))
        {
            queue.Past.Progress.Update(running.Select(job => (job.Id, progress[job.Entry.Member].FirstOrDefault())), now);
        }
    }

    private static IEnumerable<JobSet> SetsOf(JobQueue queue) => queue.Layout.Sets.Where(set => set.State == JobStates.Active);

    private static (JobSet, RedisRange) RangeOf(JobSet set) => (set, set.Range(0, set.IsShared ? JobsOfSharedSet : JobsOfQueue));

    private bool IsDue(JobQueueView jobs, DateTimeOffset now)
    {
        if (jobs is { Active: > 0 } and ({ Ready: > 0 } or { Reserved: > 0 } or { Overdue: > 0 }))
        {
            return !((now - _readAt)?.Duration() < Interval);
        }

        _running.Clear();
        return false;
    }

    /// <summary>A sample can lose a job that still runs. That needs other jobs to start, which is progress too.</summary>
    private void Update(IEnumerable<(string Id, string? Progress)> jobs, DateTimeOffset now)
    {
        Dictionary<string, RunningJob> running = [];
        var hasProgressed = false;
        foreach (var (id, progress) in jobs)
        {
            var known = _running.GetValueOrDefault(id);
            var mark = progress?.GetHashCode(StringComparison.Ordinal);
            hasProgressed |= known?.Mark is not null && known.Mark != mark;
            running[id] = new(known?.Since ?? now, mark);
        }

        var hasEnded = _running.Any(each => !running.ContainsKey(each.Key) && now - each.Value.Since >= LongJob);
        if (hasProgressed || hasEnded)
        {
            ProgressedAt = now;
        }

        _running = running;
        _readAt = now;
    }

    /// <param name="Mark">A hash of the progress that the job has reported; null if none was read.</param>
    private sealed record RunningJob(DateTimeOffset Since, int? Mark);
}
