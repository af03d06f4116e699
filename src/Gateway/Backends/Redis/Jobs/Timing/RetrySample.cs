using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;

namespace Quorate.Gateway.Backends.Redis.Jobs.Timing;

/// <summary>
/// Finds the jobs of one queue that wait for a retry. It samples the queue's own sets, and takes the jobs in shared
/// sets from their tallies. A job that a sample has lost stays until its library shows that it has ended.
/// A queue is read only after its counts have changed, or while its failing jobs change.
/// </summary>
internal sealed class RetrySample
{
    /// <summary>The failing jobs that are kept of one queue.</summary>
    public const int MaxJobs = 50_000;

    /// <summary>A larger count is a lower bound.</summary>
    public const int ExactJobs = 1000;

    private const int EntriesPerPoll = 20_000;

    /// <summary>A set with more pages is sampled at this many evenly spaced ranks.</summary>
    private const int DelayedPages = 10;

    private const int DelayedPage = 1000;

    /// <summary>The ready and active jobs that are read at each end of their set.</summary>
    private const int End = 50;

    /// <summary>The jobs whose errors one poll looks up apart from them.</summary>
    private const int MaxLookups = 200;

    /// <summary>The lost jobs that one poll looks up.</summary>
    private const int MaxLost = 10_000;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    /// <summary>Time alone can end an outage for this long after its last failure.</summary>
    private static readonly TimeSpan Following = TimeSpan.FromMinutes(7);

    /// <summary>The delayed jobs by <see cref="JobEntry.Identity"/>. A new attempt changes a job's score.</summary>
    private Dictionary<long, FailingJob?> _delayed = [];
    private (long?, long?, long?, long?, long?) _counts;
    private DateTimeOffset? _changedAt;

    /// <summary>The errors that were looked up, by the job's id and attempts. Null if the library has none.</summary>
    private Dictionary<(string Id, double? Attempts), string?> _errors = [];

    public RetryObservation? Latest { get; private set; }

    public static async Task ReadAsync(JobStore store, JobCounter counter, List<JobQueue> queues, DateTimeOffset now)
    {
        var budget = (long)EntriesPerPoll;
        var due = queues.Where(queue => queue.Past.Retries.IsDue(queue, now))
            .OrderBy(queue => queue.Past.Retries.Latest?.At);
        var taken = new List<(JobQueue Queue, List<FailingJob> Failing)>();
        foreach (var queue in due.TakeWhile(_ => budget > 0))
        {
            if (counter.FailingIn(queue.Layout) is { } shared)
            {
                taken.Add((queue, shared));
                budget -= SetsOf(queue).Sum(set => Math.Min(queue.Row.Jobs!.CountOf(set.State) ?? 0, LimitOf(set)));
            }
        }

        // All queues share each request.
        var reader = new JobReader(store, counter.Library);
        var sizes = await store.ReadEachAsync(taken.SelectMany(each => SetsOf(each.Queue)), set => [set.CountCommand]);
        var ranges = sizes.SelectMany(each => RangesOf(each.Item, (long?)each.Replies[0] ?? 0)).ToList();
        var pages = await reader.PagesAsync(ranges, abbreviates: true);
        var entries = pages.SelectMany(page => page.Entries).ToLookup(entry => entry.Set);
        var unknown = taken.SelectMany(each => each.Queue.Past.Retries.Unknown(EntriesOf(each.Queue)));
        var found = await FindAsync(reader, [.. unknown]);
        foreach (var (queue, failing) in taken)
        {
            failing.AddRange(queue.Past.Retries.Select(EntriesOf(queue), found));
            failing.AddRange(await AskAsync(queue));
        }

        await AddLostAsync(counter.Library, taken);
        var since = now - RetryWave.Evidence;
        var struggling = taken.Where(each => each.Failing.Count(job => job.LastAt >= since) >= RetryWave.FewJobs);
        var successes = await SuccessSample.ReadAsync(
            store, reader, struggling.OrderByDescending(each => each.Failing.Count).Select(each => each.Queue), since);
        foreach (var (queue, failing) in taken)
        {
            await queue.Past.Retries.UpdateAsync(queue, failing, successes.GetValueOrDefault(queue.Name), now);
        }

        List<JobEntry> EntriesOf(JobQueue queue) => [.. SetsOf(queue).SelectMany(set => entries[set])];
    }

    /// <summary>Without a worker, no ready job fails.</summary>
    private static bool IsServed(JobQueueView jobs) => jobs is { Workers: not 0, IsPaused: not true };

    private static IEnumerable<JobSet> SetsOf(JobQueue queue)
    {
        var jobs = queue.Row.Jobs!;
        var isServed = IsServed(jobs);
        var own = queue.Layout.Sets.Where(set => !set.IsShared && !set.IsAsked && jobs.CountOf(set.State) > 0);
        return own.Where(
            set => set.State is JobStates.Delayed or JobStates.Active || (set.State == JobStates.Ready && isServed));
    }

    private static (string Id, double? Attempts) AttemptOf(FailingJob job) => (job.Id, job.Attempts);

    private static int LimitOf(JobSet set) => set.State == JobStates.Delayed ? DelayedPages * DelayedPage : 2 * End;

    private static IEnumerable<(JobSet, RedisRange)> RangesOf(JobSet set, long size)
    {
        var page = set.State == JobStates.Delayed ? DelayedPage : End;
        var step = Math.Max(page, (size - page) / ((LimitOf(set) / page) - 1));
        for (var rank = 0L; rank < size && rank / step < LimitOf(set) / page; rank += step)
        {
            yield return (set, set.Range(rank, page));
        }
    }

    /// <summary>Reads the times of all jobs, and then the errors of those that are failing.</summary>
    private static async Task<Dictionary<JobEntry, FailingJob?>> FindAsync(JobReader reader, List<JobEntry> entries)
    {
        var jobs = await reader.Library.ReadAsync(entries, JobDepth.Times);
        var failing = jobs.FindAll(job => job.AsRetried() is not null);
        var found = failing.ToDictionary(job => job.Entry, job => job.AsRetried());
        var newest = failing.OrderByDescending(job => job.Failing!.LastAt).Take(ExactJobs);
        foreach (var job in await reader.ReadAllAsync(newest.Select(job => job.Entry), JobDepth.Brief))
        {
            found[job.Entry] = job.AsRetried();
        }

        return found;
    }

    /// <summary>Only Celery's workers know the retries that are running.</summary>
    private static async Task<IEnumerable<FailingJob>> AskAsync(JobQueue queue)
    {
        if (AskedSetOf(queue) is not { } set)
        {
            return [];
        }

        var running = await queue.Library.ReadAsync(await queue.Library.AskForAsync(set), JobDepth.Times);
        return running.Select(job => job.AsRetried()).OfType<FailingJob>();
    }

    private static JobSet? AskedSetOf(JobQueue queue) =>
        queue.Row.Jobs!.Active > 0 ? Array.Find(queue.Layout.Sets, set => set.IsAsked) : null;

    /// <summary>Adds the jobs of the previous samples that have not ended. Those that were not looked up come first next time.</summary>
    private static async Task AddLostAsync(IJobLibrary library, List<(JobQueue Queue, List<FailingJob> Failing)> taken)
    {
        var lost = taken.SelectMany(
            each => each.Queue.Past.Retries.Latest?.Jobs.ExceptBy(each.Failing.Select(job => job.Id), job => job.Id) ?? [],
            (each, job) => (each.Queue, each.Failing, Job: job)).ToList();
        var asked = library.HasIds ? lost.Take(MaxLost).ToList() : lost;
        var states = await library.StatesOfAsync(asked.ConvertAll(each => (each.Queue.Layout, each.Job.Id)));
        foreach (var (_, failing, job) in lost.Skip(asked.Count))
        {
            failing.Add(job);
        }

        foreach (var (each, state) in asked.Zip(states).Where(each => each.Second is not null))
        {
            each.Failing.Add(each.Job with { State = state! });
        }
    }

    private static (long?, long?, long?, long?, long?) CountsOf(JobQueueView jobs) =>
        (jobs.Ready, jobs.Delayed, jobs.Retrying, jobs.Reserved, jobs.Active);

    private bool IsDue(JobQueue queue, DateTimeOffset now)
    {
        // A set that may not be read would look empty.
        if (queue.Gaps is not [] || (now - Latest?.At)?.Duration() < Interval)
        {
            return false;
        }

        // A task with a short backoff is nearly always running, so its failures need not change any count.
        var mayHaveChanged = AskedSetOf(queue) is not null || _counts != CountsOf(queue.Row.Jobs!);
        return Latest is null || mayHaveChanged || (now - _changedAt)?.Duration() < Following;
    }

    private IEnumerable<JobEntry> Unknown(List<JobEntry> entries) =>
        entries.Where(entry => entry.Set.State != JobStates.Delayed || !_delayed.ContainsKey(entry.Identity));

    /// <summary>Returns the failing jobs among the entries, and remembers the delayed ones.</summary>
    private List<FailingJob> Select(List<JobEntry> entries, Dictionary<JobEntry, FailingJob?> found)
    {
        List<FailingJob> failing = [];
        Dictionary<long, FailingJob?> delayed = [];
        foreach (var entry in entries)
        {
            var job = found.GetValueOrDefault(entry);
            if (entry.Set.State == JobStates.Delayed)
            {
                var identity = entry.Identity;
                job ??= _delayed.GetValueOrDefault(identity);
                delayed[identity] = job;
            }

            if (job is not null)
            {
                failing.Add(job);
            }
        }

        _delayed = delayed;
        return failing;
    }

    private async Task UpdateAsync(JobQueue queue, List<FailingJob> found, Successes? successes, DateTimeOffset now)
    {
        // Old retries must not displace the jobs of a new outage.
        var failing = found.DistinctBy(job => job.Id).OrderBy(job => now - job.FirstAt > RetryWave.Window).Take(MaxJobs).ToList();
        var jobs = queue.Row.Jobs!;
        var hasUnreadReady = jobs.Ready > (IsServed(jobs) ? 2 * End : 0);
        var isSample = hasUnreadReady || jobs.Active > 2 * End || _delayed.Count >= DelayedPages * DelayedPage;
        var before = Latest?.Jobs.Select(AttemptOf).ToHashSet() ?? [];
        if (!before.SetEquals(failing.Select(AttemptOf)))
        {
            _changedAt = now;
        }

        Latest = new(now, await WithErrorsAsync(queue.Library, failing), isSample)
        {
            HasConfirmedEnds = queue.Library.HasIds,
            Successes = successes,
        };
        _counts = CountsOf(jobs);
    }

    /// <summary>Celery stores the error of a retry apart from the job.</summary>
    private async Task<List<FailingJob>> WithErrorsAsync(IJobLibrary library, List<FailingJob> failing)
    {
        var lacking = failing.Where(job => job.Error is null).Select(AttemptOf).ToHashSet();
        var errors = _errors.Where(each => lacking.Contains(each.Key)).ToDictionary();
        var due = lacking.Except(errors.Keys).Take(Math.Min(MaxLookups, ExactJobs - errors.Count)).ToList();
        if (due.Count > 0)
        {
            var found = await library.ErrorsOfAsync(due.Select(attempt => attempt.Id).Distinct());
            foreach (var attempt in due)
            {
                errors[attempt] = found.GetValueOrDefault(attempt.Id);
            }
        }

        _errors = errors;
        return failing.ConvertAll(job => job with { Error = job.Error ?? errors.GetValueOrDefault(AttemptOf(job)) });
    }
}
