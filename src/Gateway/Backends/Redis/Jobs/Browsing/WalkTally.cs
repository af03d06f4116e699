using Quorate.Gateway.Backends.Redis.Jobs.Timing;

namespace Quorate.Gateway.Backends.Redis.Jobs.Browsing;

/// <summary>Counts a shared list or hash in passes. A large one takes several polls, and is skipped while it is unchanged.</summary>
internal sealed class WalkTally(JobStore store, IJobLibrary library, JobSet set) : SharedTally(new(store, library), set)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(2);

    private Pass? _pass;
    private (long Signature, DateTimeOffset At) _counted;
    private DateTimeOffset? _nextDueAt;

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
            foreach (var job in await QueuesOfAsync(entries))
            {
                Add(pass.Counts, job.Queue);
                pass.Due.Add(job, Reader.Now);
                if (job.Failing is not null && pass.Failing.Count < RetrySample.MaxJobs)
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
        Publish(pass.Counts, pass.Walk.Scanned, pass.Failing);
    }

    protected override void Reset()
    {
        _pass = null;
        _counted = default;
    }

    private sealed record Pass(JobWalk Walk, long Signature)
    {
        public Dictionary<string, long> Counts { get; } = [];

        public DueTally Due { get; } = new();

        public List<TalliedJob> Failing { get; } = [];
    }
}
