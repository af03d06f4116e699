using Quorate.Gateway.Backends.Redis.Jobs.Browsing;

namespace Quorate.Gateway.Backends.Redis.Jobs.Timing;

/// <summary>
/// The failures of an RQ queue. A score is an expiry, so each time comes from the job's hash, and is cached. If all
/// jobs have one <c>failure_ttl</c>, the newest has the highest score. Otherwise it can be anywhere in the set.
/// </summary>
internal sealed class ExpiringFailures(JobSet set) : FailureLog
{
    private const int HashesPerPoll = 10_000;

    /// <summary>The highest scores that are read after a change, beside as many as the set has gained.</summary>
    private const int Window = 1000;

    /// <summary>The same at each end of a set with several lifetimes.</summary>
    private const int MixedWindow = 5000;

    private const int MaxGrowth = 50_000;

    /// <summary>The entries at each end of a set with several lifetimes that each poll compares.</summary>
    private const int MixedEnd = 50;

    /// <summary>RQ reads its clock separately for the time and for the expiry.</summary>
    private const int LifetimeToleranceSeconds = 5;

    /// <summary>By <see cref="JobEntry.Identity"/>. Null for a job without a time.</summary>
    private Dictionary<long, long?> _seconds = [];
    private long? _signature;
    private long? _countedSize;
    private bool _isMixed;
    private bool _isChanged;

    private JobSet Set => set;

    private int Listed =>
        (_isMixed ? MixedWindow : Window) + (int)Math.Clamp(Size - (_countedSize ?? Size), 0, MaxGrowth);

    public static async Task ReadAsync(JobReader reader, List<ExpiringFailures> logs, DateTimeOffset now)
    {
        var ends = await ListAsync(reader, logs, log => log.BothEnds(log._isMixed ? MixedEnd : 1));
        var changed = logs.FindAll(log => log.SignatureOf(ends[log.Set]) != log._signature);
        await LearnAsync(reader, changed, log => ends[log.Set].Take(1).Concat(ends[log.Set].TakeLast(1)), now);
        foreach (var log in changed)
        {
            log.NoteEnds([.. ends[log.Set]], now);
        }

        // A new wave does not wait for the first counts of other queues.
        var waiting = logs.Where(log => log._isChanged).OrderBy(log => log._countedSize is null);
        var due = WithinBudget(waiting, log => Math.Min(log.Size, log.Ranges().Sum(range => range.Count)));
        var listed = await ListAsync(reader, due, log => log.Ranges());
        await LearnAsync(reader, due, log => listed[log.Set], now);
        foreach (var log in due)
        {
            var entries = listed[log.Set].Where(entry => !entry.HasExpired(now)).ToList();
            if (listed[log.Set].Count() < log.Listed)
            {
                log.Size = entries.Count;
            }

            log.Count(entries);
        }
    }

    /// <returns>The entries of each set, highest score first.</returns>
    private static async Task<ILookup<JobSet, JobEntry>> ListAsync(
        JobReader reader, List<ExpiringFailures> logs, Func<ExpiringFailures, RedisRange[]> rangesOf)
    {
        var ranges = logs.SelectMany(rangesOf, (log, range) => (log.Set, range));
        var pages = await reader.PagesAsync([.. ranges], abbreviates: false);
        return pages.SelectMany(page => page.Entries).OrderByDescending(entry => entry.Number)
            .ToLookup(entry => entry.Set);
    }

    private static async Task LearnAsync(
        JobReader reader, List<ExpiringFailures> logs, Func<ExpiringFailures, IEnumerable<JobEntry>> entriesOf,
        DateTimeOffset now)
    {
        var unknown = logs.SelectMany(entriesOf, (log, entry) => (Log: log, Entry: entry))
            .Where(each => !each.Log._seconds.ContainsKey(each.Entry.Identity)).Take(HashesPerPoll).ToList();
        var jobs = await reader.Library.ReadAsync([.. unknown.Select(each => each.Entry).Distinct()], JobDepth.Times);
        var seconds = jobs.ToDictionary(job => job.Entry, job => FailureTime.Of(job, now));
        foreach (var (log, entry) in unknown)
        {
            log._seconds[entry.Identity] = seconds.GetValueOrDefault(entry);
        }
    }

    private RedisRange[] BothEnds(int count) => [set.Range(0, count), set.Backwards.Range(0, count)];

    private RedisRange[] Ranges() => _isMixed && Size > Listed ? BothEnds(Listed) : [set.Range(0, Listed)];

    private long SignatureOf(IEnumerable<JobEntry> ends) =>
        ends.Aggregate(Size, (sum, entry) => unchecked((sum * 31) + entry.Identity));

    private long? SecondOf(JobEntry? entry) => entry is null ? null : _seconds.GetValueOrDefault(entry.Identity);

    /// <returns>Null if the job has no time, or never expires.</returns>
    private double? LifetimeOf(JobEntry? entry) =>
        entry?.Number is > 0 and < double.PositiveInfinity ? entry.Number - SecondOf(entry) : null;

    private void NoteEnds(List<JobEntry> ends, DateTimeOffset now)
    {
        var isFirst = _signature is null;
        var difference = LifetimeOf(ends.FirstOrDefault()) - LifetimeOf(ends.LastOrDefault());
        _signature = SignatureOf(ends);
        _isMixed = difference is not (>= -LifetimeToleranceSeconds and <= LifetimeToleranceSeconds);
        _isChanged = true;
        if (_isMixed || SecondOf(ends[0]) is not { } newest || newest <= Times?.Seconds[^1].At)
        {
            return;
        }

        Add(new() { [newest] = 1 }, Size > 1 ? BeforeAll : newest);
        if (isFirst && IsOld(newest, now))
        {
            _countedSize = Size;
            _isChanged = false;
        }
    }

    private void Count(IEnumerable<JobEntry> entries)
    {
        var listed = entries.Select(entry => entry.Identity).ToHashSet();
        _seconds = _seconds.Where(each => listed.Contains(each.Key)).ToDictionary();
        _isChanged = _seconds.Count < listed.Count;
        _countedSize = _isChanged ? _countedSize : Size;

        // Until the first count is complete, the newest job can be among those that were not read.
        if (!_isChanged || Times is not null)
        {
            var seconds = _seconds.Values.OfType<long>().ToList();
            var oldest = _seconds.Count < Size ? BeforeAll : seconds.DefaultIfEmpty().Min();
            Add(seconds.CountBy(second => second).ToDictionary(each => each.Key, each => (long)each.Value), oldest);
        }
    }
}
