using Quorate.Gateway.Backends.Redis.Jobs.Timing;

namespace Quorate.Gateway.Backends.Redis.Jobs.Browsing;

/// <summary>Counts a shared list or hash in passes. A large one takes several polls, and is skipped while it is unchanged.</summary>
internal sealed class WalkTally(JobStore store, IJobLibrary library, JobSet set) : SharedTally(new(store, library), set)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(2);

    private Pass? _pass;
    private (long Signature, DateTimeOffset At) _counted;
    private DateTimeOffset? _nextDueAt;

    /// <summary>By the fingerprint of each entry. Celery's messages have no times.</summary>
    private Dictionary<long, ReservedJob> _reserved = [];

    protected override async Task ContinueAsync()
    {
        var signature = Size <= Small ? 0 : (await Reader.MeasureAsync([Set])).Signature;
        var isUnchanged = signature == _counted.Signature && !(_nextDueAt <= OverdueJobs.LimitAt(Reader.Now));
        if (Size > Small && _pass is null && isUnchanged && store.Time.GetUtcNow() - _counted.At < MaxAge)
        {
            return;
        }

        // A pass that fails has lost a batch, and is not put back.
        var pass = _pass ?? new(new(Reader, [Set], JobDepth.Times) { Abbreviates = true }, signature);
        _pass = null;
        while (!pass.Walk.IsDone && HasBudget)
        {
            var entries = await pass.Walk.NextEntriesAsync();
            Charge(entries);
            foreach (var (entry, job) in entries.Zip(await QueuesOfAsync(entries)))
            {
                if (Set.State == JobStates.Reserved && job.Queue is { } queue)
                {
                    var fingerprint = entry.Fingerprint;
                    pass.Reserved[fingerprint] = _reserved.GetValueOrDefault(fingerprint, new(queue, Reader.Now));
                }

                Add(pass.Counts, job.Queue);
                pass.Due.Add(job, Reader.Now);
                if (KeepsRetry(job) && pass.Failing.Count < RetrySample.MaxJobs)
                {
                    pass.Failing.Add(job);
                }
            }
        }

        IsCounting = !pass.Walk.IsDone;
        if (IsCounting)
        {
            _pass = pass;
            return;
        }

        _counted = (pass.Signature, store.Time.GetUtcNow());
        _nextDueAt = pass.Due.NextAt;
        Dictionary<string, OverdueJobs> overdue = [];
        pass.Due.AddTo(overdue, areAllOverdue: false);
        Overdue = overdue;
        _reserved = pass.Reserved;
        ReservedSince = _reserved.Values.GroupBy(job => job.Queue)
            .ToDictionary(jobs => jobs.Key, jobs => jobs.Min(job => job.Since));
        Publish(pass.Counts, pass.Walk.Scanned, pass.Failing);
    }

    protected override void Reset()
    {
        _pass = null;
        _counted = default;
        _reserved = [];
    }

    private readonly record struct ReservedJob(string Queue, DateTimeOffset Since);

    private sealed record Pass(JobWalk Walk, long Signature)
    {
        public Dictionary<string, long> Counts { get; } = [];

        public DueTally Due { get; } = new();

        public List<TalliedJob> Failing { get; } = [];

        public Dictionary<long, ReservedJob> Reserved { get; } = [];
    }
}
