using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Redis.Jobs.Timing;

namespace Quorate.Gateway.Backends.Redis.Jobs.Browsing;

/// <param name="Queue">Null for a job that is in another state than its set.</param>
internal readonly record struct TalliedJob(string? Queue, FailingJob? Failing)
{
    /// <summary>Null unless the set <see cref="JobSet.HasDueTimes"/>.</summary>
    public DateTimeOffset? DueAt { get; init; }
}

/// <summary>Counts the jobs of each queue in a set that all queues share. Each poll reads a limited number of entries and bytes.</summary>
internal abstract class SharedTally(JobReader reader, JobSet set)
{
    /// <summary>A list or hash of this size is counted in every poll. A set that has grown or shrunk by more gets the larger budget.</summary>
    protected const int Small = 1000;

    /// <summary>The least that an entry costs, so that the budget also limits the number of entries.</summary>
    protected const int EntryBytes = 512;

    private const long SteadyBytes = 2 << 20;
    private const long CatchUpBytes = 16 << 20;
    private const int MaxRemembered = 200_000;

    private static readonly TimeSpan TimePerPoll = TimeSpan.FromSeconds(2);

    /// <summary>The queue of each id. It saves reading the job again.</summary>
    private readonly Dictionary<long, TalliedJob> _queues = [];
    private long _countedSize;
    private long _budget;
    private long _beganAt;

    /// <summary>The last complete counts; null before the first pass ends. Replaced as a whole.</summary>
    public Dictionary<string, long>? Counts { get; private set; }

    /// <summary>The jobs that wait for a retry, by queue. It is replaced with <see cref="Counts"/>.</summary>
    public ILookup<string?, FailingJob>? Failing { get; private set; }

    /// <summary>The queues that have overdue jobs. It is replaced with <see cref="Counts"/>.</summary>
    public Dictionary<string, OverdueJobs> Overdue { get; protected set; } = [];

    /// <summary>When the oldest reserved job of each queue was first counted. It is replaced with <see cref="Counts"/>.</summary>
    public Dictionary<string, DateTimeOffset> ReservedSince { get; protected set; } = [];

    /// <summary>Whether the set has changed in ways that <see cref="Counts"/> does not reflect yet.</summary>
    public bool IsCounting { get; protected set; }

    /// <summary>Empty unless the scores are failure times.</summary>
    public SharedFailures Failures { get; protected set; } = new();

    /// <summary>The number of entries; null for a key of another type.</summary>
    protected long? Size { get; private set; }

    /// <summary>The bytes that this poll has read.</summary>
    protected long Spent { get; private set; }

    protected bool HasBudget => Spent < _budget && (Size <= Small || RealTime.Clock.GetElapsedTime(_beganAt) < TimePerPoll);

    protected JobSet Set => set;

    protected JobReader Reader => reader;

    public static SharedTally Of(JobStore store, IJobLibrary library, JobSet set) =>
        set.Kind == JobSetKind.SortedSet ? new ScoreTally(store, library, set) : new WalkTally(store, library, set);

    public async Task AdvanceAsync(long? size)
    {
        Size = size;
        if (size is null or 0)
        {
            Reset();
            Failures = new();
            Overdue = [];
            ReservedSince = [];
            _queues.Clear();
            IsCounting = false;
            Publish([], 0, []);
            return;
        }

        Spent = 0;
        _budget = Counts is null || Math.Abs(size.Value - _countedSize) > Small ? CatchUpBytes : SteadyBytes;
        _beganAt = RealTime.Clock.GetTimestamp();
        await ContinueAsync();
    }

    protected static void Add(Dictionary<string, long> counts, string? queue, long jobs = 1)
    {
        if (queue is not null && (counts.Count <= JobSite.MaxQueues || counts.ContainsKey(queue)))
        {
            counts[queue] = counts.GetValueOrDefault(queue) + jobs;
        }
    }

    /// <summary>Old retries only keep an alert open, so a large set contributes an even sample of them.</summary>
    protected bool KeepsRetry(TalliedJob job)
    {
        if (job.Failing is not { } failing)
        {
            return false;
        }

        var isOld = reader.Now - failing.FirstAt > RetryWave.Window;
        var stride = 1 + (Size.GetValueOrDefault() / RetrySample.MaxJobs);
        return !isOld || failing.Id.GetHashCode(StringComparison.Ordinal) % stride == 0;
    }

    protected abstract Task ContinueAsync();

    protected abstract void Reset();

    protected void Publish(Dictionary<string, long> counts, long size, IEnumerable<TalliedJob> failing)
    {
        Failing = failing.ToLookup(job => job.Queue, job => job.Failing!);
        Counts = counts;
        _countedSize = size;
    }

    protected void Charge(List<JobEntry> entries) => Spent += Math.Max(
        entries.Sum(entry => (long)Math.Max(entry.Cuts is null ? entry.Member.Length : RedisPager.LargeBytes, EntryBytes)), 1);

    protected async Task<List<TalliedJob>> QueuesOfAsync(List<JobEntry> entries)
    {
        if (!reader.Library.HasIds)
        {
            return (await reader.ReadAllAsync(entries, JobDepth.Brief)).ConvertAll(QueueOf);
        }

        if (_queues.Count > Math.Min(MaxRemembered, (2 * Size.GetValueOrDefault()) + Small))
        {
            _queues.Clear();
        }

        var unknown = entries.FindAll(entry => !_queues.ContainsKey(entry.Identity));
        foreach (var job in await reader.ReadAllAsync(unknown, JobDepth.Brief))
        {
            _queues[job.Entry.Identity] = QueueOf(job);
        }

        return entries.ConvertAll(entry => _queues.GetValueOrDefault(entry.Identity));
    }

    private TalliedJob QueueOf(Job job)
    {
        TalliedJob tallied = job.State == set.State ? new(job.Queue, job.AsRetried()) : default;
        return set.HasDueTimes && job.State != JobStates.Active ? tallied with { DueAt = job.RunAt } : tallied;
    }
}
