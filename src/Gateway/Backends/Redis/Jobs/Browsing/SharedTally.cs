using System.Diagnostics;

namespace Quorate.Gateway.Redis;

/// <summary>Counts the jobs of each queue in a set that all queues share. A large set takes several polls, and is skipped while it is unchanged.</summary>
internal sealed class SharedTally(JobStore store, IJobLibrary library, JobSet set)
{
    /// <summary>A set up to this size is counted completely in every poll.</summary>
    private const int Small = 1000;

    private const int EntriesPerPoll = 25_000;
    private const int MaxRemembered = 200_000;

    private static readonly TimeSpan TimePerPoll = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(2);

    /// <summary>The queue of each entry in the last pass. It saves reading the job again.</summary>
    private Dictionary<long, string?> _queues = [];
    private Pass? _pass;
    private (long Signature, DateTimeOffset At) _counted;

    /// <summary>The counts of the last complete pass; null before the first one ends.</summary>
    public Dictionary<string, long>? Counts { get; private set; }

    public bool IsCounting => _pass is not null;

    /// <param name="size">The current number of entries.</param>
    public async Task AdvanceAsync(long size)
    {
        if (size == 0)
        {
            (_pass, _queues, _counted, Counts) = (null, [], default, []);
            return;
        }

        var signature = size <= Small ? 0 : (await JobWalk.MeasureAsync(store, [set])).Signature;
        if (size > Small && _pass is null && signature == _counted.Signature && DateTimeOffset.UtcNow - _counted.At < MaxAge)
        {
            return;
        }

        var pass = _pass = size > Small && _pass is not null ? _pass : new(new(store, [set]), signature);
        var (began, limit) = (Stopwatch.GetTimestamp(), pass.Walk.Scanned + EntriesPerPoll);
        try
        {
            while (!pass.Walk.IsDone && (size <= Small || Stopwatch.GetElapsedTime(began) < TimePerPoll) && pass.Walk.Scanned < limit)
            {
                await CountAsync(pass, await pass.Walk.NextAsync());
            }
        }
        catch
        {
            // The pass has lost a batch.
            _pass = null;
            throw;
        }

        if (pass.Walk.IsDone)
        {
            (_pass, _queues, _counted, Counts) = (null, pass.Queues, (pass.Signature, DateTimeOffset.UtcNow), pass.Counts);
        }
    }

    private static long KeyOf(JobEntry entry) => entry.Fingerprint ^ entry.Score.GetHashCode();

    private async Task CountAsync(Pass pass, List<JobEntry> entries)
    {
        var known = entries.Select(entry => (Entry: entry, Key: KeyOf(entry))).ToLookup(each => _queues.ContainsKey(each.Key));
        var jobs = await library.ReadAsync([.. known[false].Select(each => each.Entry)], withArguments: false);
        var read = jobs.Select(job => (KeyOf(job.Entry), job.State == set.State ? job.Queue : null));
        foreach (var (key, queue) in known[true].Select(each => (each.Key, _queues[each.Key])).Concat(read))
        {
            // An entry of a hash is a whole job, and its state can change with time.
            if (set.Kind != JobSetKind.Hash && pass.Queues.Count < MaxRemembered)
            {
                pass.Queues[key] = queue;
            }

            if (queue is not null && (pass.Counts.Count <= JobSite.MaxQueues || pass.Counts.ContainsKey(queue)))
            {
                pass.Counts[queue] = pass.Counts.GetValueOrDefault(queue) + 1;
            }
        }
    }

    private sealed record Pass(JobWalk Walk, long Signature)
    {
        public Dictionary<string, long> Counts { get; } = [];

        public Dictionary<long, string?> Queues { get; } = [];
    }
}
