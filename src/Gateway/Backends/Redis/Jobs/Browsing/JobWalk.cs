using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Actions;
using Quorate.Server.Platform;

namespace Quorate.Gateway.Backends.Redis.Jobs.Browsing;

/// <summary>
/// Visits the entries of some sets in batches while workers change them. An entry that stays in its set is visited exactly once.
/// A list is read from the end at which jobs arrive, so only producers shift it. A sorted set is read from its lowest score. Each
/// batch begins with an entry of the previous one, which shows whether the set has shifted. A hash is scanned.
/// </summary>
internal sealed class JobWalk(JobReader reader, IReadOnlyList<JobSet> sets, JobDepth depth)
{
    private const int MaxOverlap = 2000;

    /// <summary>Of a sorted set, only the entries with <see cref="_score"/>.</summary>
    private readonly HashSet<long> _seen = [];
    private int _set;
    private int _batch = JobReader.FirstBatch;
    private long _position;
    private string _cursor = "0";
    private JobEntry? _last;
    private bool _hasShifted;
    private double? _score;
    private long _overlap = 1;

    /// <summary>Whether large entries can lack most of their payload. An action needs the exact entry.</summary>
    public bool Abbreviates { get; init; }

    /// <summary>An id that is searched in entries which are whole jobs. Other entries can be left out.</summary>
    public string? Sought { get; init; }

    /// <summary>Whether the caller removes entries. A list can then repeat an entry that a producer has shifted.</summary>
    public bool IsChanging { get; init; }

    /// <summary>Earlier failures are not visited, if their scores show that.</summary>
    public DateTimeOffset? FailedSince { get; init; }

    public bool IsDone => _set >= sets.Count;

    public long Scanned { get; private set; }

    /// <summary>Reports that the caller has removed entries that it has received, which shifts the others.</summary>
    public void Removed(int count) => _position = Math.Max(0, _position - count);

    /// <summary>Returns the jobs of the next entries.</summary>
    public async Task<List<Job>> NextAsync() => await reader.Library.ReadAsync(await NextEntriesAsync(), depth);

    /// <summary>Returns the next entries, which are all from one set.</summary>
    public async Task<List<JobEntry>> NextEntriesAsync()
    {
        var set = sets[_set];
        var page = await (set.Kind switch
        {
            JobSetKind.List => NextOfListAsync(set),
            JobSetKind.SortedSet when Sought is null || reader.Library.HasIds => NextByScoreAsync(set),
            _ => NextOfScanAsync(set),
        });
        Scanned += page.Entries.Count;
        if (page.Next is null)
        {
            _set++;
            _position = 0;
            _cursor = "0";
            _last = null;
            _score = null;

            // A pause moves ids from one list to another, but two states can share one hash.
            _seen.RemoveWhere(_ => set.Kind != JobSetKind.List);
        }

        return page.Entries;
    }

    private async Task<EntryPage> NextOfScanAsync(JobSet set)
    {
        var range = set.Kind == JobSetKind.Hash ? set.Range(_cursor, _batch)
            : new("ZSCAN", set.Key, _cursor, _batch) { Match = "*" + KeyPattern.Starting(Sought!) };
        var page = await reader.PageAsync(set, range, Abbreviates, Sought);
        _cursor = page.Next ?? "0";
        _batch = JobReader.BatchAfter(_batch);
        return page with { Entries = Remember(page.Entries.FindAll(IsUnseen)) };
    }

    private async Task<EntryPage> NextOfListAsync(JobSet set)
    {
        var overlap = _last is null ? 0 : 1;
        var from = _position - overlap;
        var page = await ReadAsync(set, set.Backwards, overlap);
        var read = page.Entries.Select((entry, at) => entry with { Position = from + at }).ToList();
        if (IsChanging)
        {
            return page with { Entries = read };
        }

        // Identical entries are distinct jobs, unless the list has shifted.
        _hasShifted |= _last is not null && (read is [] || !read[0].Member.AsSpan().SequenceEqual(_last.Member));
        _last = read.LastOrDefault();
        return page with { Entries = Remember(_hasShifted ? read.FindAll(IsUnseen) : read[overlap..]) };
    }

    private async Task<EntryPage> NextByScoreAsync(JobSet set)
    {
        if (_score is null && set.ScoreOf(FailedSince) is { } lowest)
        {
            _position = await reader.RankOfAsync(set, lowest);
            _score = Math.BitDecrement(lowest);
        }

        var overlap = Math.Min(_overlap, _position);
        var from = _position - overlap;
        var page = await ReadAsync(set, set with { IsReversed = false }, overlap);
        if (from > 0 && (page.Entries is [] || IsAhead(page.Entries[0])))
        {
            // Earlier entries were removed, so unread ones can be in front of this page.
            _position = from;
            _overlap *= 4;
            return new([], $"{from}");
        }

        var entries = page.Entries.FindAll(IsAhead);
        _overlap = entries is [] ? 1 : Math.Min(_overlap, MaxOverlap);
        foreach (var entry in entries)
        {
            if (entry.Number != _score)
            {
                _seen.Clear();
                _score = entry.Number;
            }

            _seen.Add(entry.Fingerprint);
        }

        return page with { Entries = entries };
    }

    /// <summary>Reads by rank, and advances the position.</summary>
    private async Task<EntryPage> ReadAsync(JobSet set, JobSet inOrder, long overlap)
    {
        var from = _position - overlap;
        var range = inOrder.Range(from, _batch + (int)Math.Min(overlap, MaxOverlap)) with { Overlaps = overlap > 0 };
        var page = await reader.PageAsync(set, range, Abbreviates, Sought);
        var entries = await reader.FitAsync(page.Entries, depth, least: overlap > 0 ? 2 : 1);
        _position = from + entries.Count;
        _batch = JobReader.BatchAfter(entries.Count);
        return new(entries, entries.Count < page.Entries.Count ? $"{_position}" : page.Next);
    }

    private bool IsUnseen(JobEntry entry) => !_seen.Contains(entry.Fingerprint);

    private bool IsAhead(JobEntry entry) => _score is null || entry.Number > _score || (entry.Number == _score && IsUnseen(entry));

    private List<JobEntry> Remember(List<JobEntry> entries)
    {
        _seen.UnionWith(entries.Take(JobSelection.MaxJobs - _seen.Count).Select(entry => entry.Fingerprint));
        return entries;
    }
}
