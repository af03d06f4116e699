using Quorate.Gateway.Backends.Redis.Jobs.Timing;

namespace Quorate.Gateway.Backends.Redis.Jobs.Browsing;

/// <summary>
/// Counts a shared sorted set in slices of adjacent scores. ZCOUNT shows which slices have changed without transferring a job, so a poll
/// reads only those. It also reads a few unchanged slices in turn, because one job can replace another.
/// </summary>
internal sealed class ScoreTally(JobStore store, IJobLibrary library, JobSet set) : SharedTally(new(store, library), set)
{
    private const int SliceEntries = 100;

    /// <summary>The slices of a set that needs more are larger.</summary>
    private const int MaxSlices = 2000;

    /// <summary>Unchanged slices are read until a poll has spent this much.</summary>
    private const int RefreshBytes = 128 << 10;

    private List<Slice> _slices = [new(double.NegativeInfinity)];
    private int _page = 20;
    private long _poll;

    protected override async Task ContinueAsync()
    {
        _poll++;
        await MeasureAsync();
        await CheckNewestAsync();
        var limit = OverdueJobs.LimitAt(Reader.Now);
        CheckDue(limit);
        while (HasBudget)
        {
            var due = _slices.Where(slice => slice.IsChanged).MinBy(slice => slice.ReadIn)
                ?? _slices.Where(slice => slice.ReadIn < _poll && Spent < RefreshBytes).MinBy(slice => slice.ReadIn);
            if (due is null)
            {
                break;
            }

            await (due.Tie is null ? ReadAsync(_slices.IndexOf(due)) : ReadTieAsync(due));
        }

        IsCounting = _slices.Exists(slice => slice.IsChanged);
        if (_slices.TrueForAll(slice => slice.ReadIn > 0))
        {
            var counts = new Dictionary<string, long>();
            foreach (var (queue, jobs) in _slices.SelectMany(slice => slice.Counts))
            {
                Add(counts, queue, jobs);
            }

            Overdue = OverdueAt(limit);
            Publish(counts, _slices.Sum(slice => slice.Size), _slices.SelectMany(slice => slice.Failing));
        }

        // A wave that takes several polls to read shows from the first. The first pass has only the oldest failures.
        if (Counts is not null && Set.ScoresPerSecond is not null)
        {
            Failures.Update(_slices.ConvertAll(slice => slice.Failures), Size.GetValueOrDefault(), IsCounting);
        }
    }

    protected override void Reset() => _slices = [new(double.NegativeInfinity)];

    private static string Text(double score) => score switch
    {
        double.PositiveInfinity => "+inf",
        double.NegativeInfinity => "-inf",
        _ => score.ToString("R", CultureInfo.InvariantCulture),
    };

    /// <summary>The upper bound of the slice before this index.</summary>
    private string Before(int index) => index < _slices.Count ? "(" + Text(_slices[index].From) : "+inf";

    /// <summary>An empty slice becomes a part of its predecessor, unless that has only one score.</summary>
    private async Task MeasureAsync()
    {
        var sizes = await store.ReadAsync(
            _slices.Select((slice, index) => new object[] { "ZCOUNT", Set.Key, Text(slice.From), Before(index + 1) }));
        var kept = new List<Slice>();
        foreach (var (slice, reply) in _slices.Zip(sizes))
        {
            var size = (long?)reply ?? 0;
            if (size != slice.Size && !slice.IsChanged)
            {
                slice.IsChanged = true;
                slice.Tie = slice.Tie is null ? null : new(slice.From);
            }

            if (size > 0)
            {
                kept.Add(slice);
            }
            else if (kept is [] or [.., { Tie: not null }])
            {
                kept.Add(new(slice.From) { ReadIn = _poll, IsChanged = false });
            }
        }

        _slices = kept;
    }

    /// <summary>A job that is retried and fails again can leave the size of the newest slice unchanged.</summary>
    private async Task CheckNewestAsync()
    {
        if (_slices.FindLast(slice => slice.Failures.Newest is not null) is not { IsChanged: false, Tie: null } last)
        {
            return;
        }

        var horizon = FailureTime.Horizon(store.Time.GetUtcNow());
        var newer = await store.ReadAsync([["ZCOUNT", Set.Key, "(" + Text(last.Failures.Newest!.Value), horizon]]);
        last.IsChanged = last.Failures.IsOpen || (long?)newer[0] > 0;
    }

    /// <summary>Whether all scores of the slice with this index are overdue.</summary>
    private bool IsPast(int index, DateTimeOffset limit)
    {
        var score = Set.DueScoreOf(limit);
        if (_slices[index].Tie is not null)
        {
            return _slices[index].From <= score;
        }

        return index + 1 < _slices.Count && _slices[index + 1].From <= score;
    }

    /// <summary>Only one slice can have both overdue and later jobs. Its size does not show how many are overdue.</summary>
    private void CheckDue(DateTimeOffset limit)
    {
        foreach (var (index, slice) in _slices.Index())
        {
            if (slice.Tie is null && slice.Due.FirstAt <= limit && !IsPast(index, limit))
            {
                slice.IsChanged = true;
            }
        }
    }

    /// <summary>The jobs of a slice that has changed since it was read can have left in time.</summary>
    private Dictionary<string, OverdueJobs> OverdueAt(DateTimeOffset limit)
    {
        Dictionary<string, OverdueJobs> overdue = [];
        foreach (var (index, slice) in _slices.Index().Where(each => each.Item.Due.FirstAt is not null))
        {
            slice.Due.AddTo(overdue, areAllOverdue: !slice.IsChanged && IsPast(index, limit));
        }

        return overdue;
    }

    /// <summary>Reads one page from a slice and from its neighbors of the same kind, and cuts it into new slices.</summary>
    private async Task ReadAsync(int first)
    {
        var head = _slices[first];
        var end = first + 1;
        for (var size = head.Size; end < _slices.Count && _slices[end] is { Tie: null } next && next.IsChanged == head.IsChanged; end++)
        {
            size += next.Size;
            if (size > Math.Min(_page / 2, RefreshBytes / EntryBytes))
            {
                break;
            }
        }

        var (page, more) = await PageAsync(new("ZRANGEBYSCORE", Set.Key, "0", _page) { Min = Text(head.From), Max = Before(end) });

        // A full page can end among entries with the same score. They are left to a slice that has not been read.
        var restFrom = more is not null ? page[^1].Number : null;
        page.RemoveAll(entry => entry.Number == restFrom);
        var slices = await CutAsync(head.From, page);
        if (restFrom is { } score)
        {
            slices.RemoveAll(slice => slice.From == score);
            slices.Add(new(score) { Tie = page is [] ? new(score) : null });
            var above = Math.BitIncrement(score);
            if (page is [] && above > score && (end == _slices.Count || above < _slices[end].From))
            {
                slices.Add(new(above));
            }
        }

        _slices.RemoveRange(first, end - first);
        _slices.InsertRange(first, slices);
    }

    private async Task<List<Slice>> CutAsync(double from, List<JobEntry> entries)
    {
        var full = Math.Max(SliceEntries, Size.GetValueOrDefault() / MaxSlices);
        List<Slice> slices = [new(from) { ReadIn = _poll, IsChanged = false }];
        foreach (var (index, job) in (await QueuesOfAsync(entries)).Index())
        {
            if (slices[^1].Size >= full && entries[index].Number > entries[index - 1].Number)
            {
                slices.Add(new(entries[index].Number!.Value) { ReadIn = _poll, IsChanged = false });
            }

            slices[^1].Size++;
            Note(slices[^1], job, entries[index]);
        }

        return slices;
    }

    private void Note(Slice slice, TalliedJob job, JobEntry entry)
    {
        Add(slice.Counts, job.Queue);
        slice.Due.Add(job, Reader.Now);
        slice.Failures.Add(job.Queue, entry, store.Time.GetUtcNow());
        if (KeepsRetry(job) && slice.Failing.Count < RetrySample.ExactJobs)
        {
            slice.Failing.Add(job);
        }
    }

    /// <summary>Reads the next page of a slice with one score. It is addressed by rank, because Redis walks to the offset of a LIMIT.</summary>
    private async Task ReadTieAsync(Slice slice)
    {
        var pass = slice.Tie!;
        var below = (long?)(await store.ReadAsync([["ZCOUNT", Set.Key, "-inf", "(" + Text(slice.From)]]))[0] ?? 0;
        var (page, more) = await PageAsync(new("ZRANGE", Set.Key, $"{below + pass.Size}", _page));
        var entries = page.FindAll(entry => entry.Number == slice.From);
        foreach (var (entry, job) in entries.Zip(await QueuesOfAsync(entries)))
        {
            Note(pass, job, entry);
        }

        pass.Size += entries.Count;
        if (more is null || entries.Count < page.Count)
        {
            pass.ReadIn = _poll;
            pass.IsChanged = false;
            pass.Tie = new(slice.From);
            _slices[_slices.IndexOf(slice)] = pass;
        }
    }

    private async Task<EntryPage> PageAsync(RedisRange range)
    {
        var page = await Reader.PageAsync(Set, range with { Overlaps = true }, abbreviates: true);
        Charge(page.Entries);
        _page = page.Next is null ? _page : JobReader.BatchAfter(page.Entries.Count);
        return page;
    }

    /// <summary>The entries from one score up to that of the next slice.</summary>
    private sealed class Slice(double from)
    {
        public double From => from;

        public Dictionary<string, long> Counts { get; } = [];

        public SliceFailures Failures { get; } = new();

        public DueTally Due { get; } = new();

        public List<TalliedJob> Failing { get; } = [];

        public long Size { get; set; }

        /// <summary>The poll that last read the slice; 0 if none has.</summary>
        public long ReadIn { get; set; }

        public bool IsChanged { get; set; } = true;

        /// <summary>The pass in progress over a slice whose entries have one score and exceed a page; null for any other slice.</summary>
        public Slice? Tie { get; set; }
    }
}
