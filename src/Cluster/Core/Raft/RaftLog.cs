using System.Runtime.InteropServices;

namespace Quorate.Core.Raft;

/// <summary>
/// The log since the last compaction, with marks for what has been handed out to be saved and what is durable. Of an evicted entry, only the header is
/// in memory.
/// <code>
///   compacted | Snapshot.Index ..... Evicted ..... Saved ....... Handed ....... Last
///             |        only on disk  |   durable   |  being saved |  to be saved |
/// </code>
/// </summary>
/// <remarks>
/// Invariants: 1. the header of entry i is at position i − Snapshot.Index − 1; 2. terms never go back along the log; 3. times strictly
/// increase, and lease times never go back; 4. Snapshot.Index ≤ Evicted ≤ Saved ≤ Handed ≤ Last; 5. evicted entries are committed.
/// </remarks>
internal sealed class RaftLog
{
    /// <summary>A list that a backlog or a restart has enlarged beyond this shrinks again.</summary>
    private const int KeptCapacity = 64 << 10;

    private readonly EntryHeaders _headers = new();

    // The entries after Evicted.
    private readonly List<Entry> _cached = [];
    private long _cachedBytes;

    public RaftLog(SnapshotMeta snapshot, IReadOnlyList<Entry> entries)
    {
        Snapshot = snapshot;
        Saved = Handed = snapshot.Index;
        foreach (var entry in entries)
        {
            Append(entry);
        }

        Saved = Handed = LastIndex;
    }

    public SnapshotMeta Snapshot { get; private set; }

    /// <summary>Everything up to here is durable on this node.</summary>
    public LogIndex Saved { get; private set; }

    /// <summary>Everything up to here has been handed out to be saved.</summary>
    public LogIndex Handed { get; private set; }

    public LogIndex LastIndex => Snapshot.Index + _headers.Count;

    /// <summary>The entries up to here are not in memory.</summary>
    public LogIndex Evicted => LastIndex - _cached.Count;

    public Term LastTerm => _headers.Count > 0 ? _headers[^1].Term : Snapshot.Term;

    public HlcTimestamp LastTime => _headers.Count > 0 ? _headers[^1].Time : Snapshot.Time;

    public LeaseTime LastLease => _headers.Count > 0 ? _headers[^1].Lease : Snapshot.Lease;

    public LogIndex FirstIndex => Snapshot.Index.Next;

    /// <summary>What all entries count for, as <see cref="Entry.Size"/>.</summary>
    public long Bytes { get; private set; }

    /// <summary>The size of all entries that were appended since this object was created. It never falls.</summary>
    public long AppendedBytes { get; private set; }

    public EntryHeader this[LogIndex index] => _headers[(int)(index - FirstIndex)];

    /// <summary>The term of an entry, or null when it is compacted away or not there yet.</summary>
    public Term? TermAt(LogIndex index)
    {
        if (index == Snapshot.Index)
        {
            return Snapshot.Term;
        }

        return index < Snapshot.Index || index > LastIndex ? null : this[index].Term;
    }

    public bool Matches(LogIndex index, Term term) => TermAt(index) == term;

    /// <summary>Whether a log that ends with the given entry is at least as complete as this one (Raft §5.4.1).</summary>
    public bool IsUpToDate(LogIndex index, Term term) =>
        term > LastTerm || (term == LastTerm && index >= LastIndex);

    public void Append(Entry entry)
    {
        if (entry.Index != LastIndex.Next || entry.Term < LastTerm)
        {
            throw new InvalidOperationException($"entry {entry.Index} of term {entry.Term} does not follow {LastIndex} of term {LastTerm}");
        }

        _headers.Add(entry);
        _cached.Add(entry);
        _cachedBytes += entry.Size;
        Bytes += entry.Size;
        AppendedBytes += entry.Size;
    }

    /// <summary>Forgets the entry at <paramref name="from"/> and all after it.</summary>
    public void Truncate(LogIndex from)
    {
        var count = (int)(LastIndex - from) + 1;
        Bytes -= BytesOf(from, LastIndex);
        Uncache(_cached.Count - count, count);
        _headers.RemoveLast(count);
        Handed = LogIndex.Min(Handed, from.Previous);
        Saved = LogIndex.Min(Saved, from.Previous);
    }

    /// <summary>The last index not after <paramref name="index"/> whose term is not after <paramref name="term"/>.</summary>
    public LogIndex LastNotAfter(LogIndex index, Term term)
    {
        index = LogIndex.Min(index, LastIndex);
        while (index > Snapshot.Index && this[index].Term > term)
        {
            index = index.Previous;
        }

        return index;
    }

    /// <summary>The last entry of a batch that begins at <paramref name="first"/>: at least one entry, and as many as both limits allow.</summary>
    public LogIndex EndOfBatch(LogIndex first, int maxEntries, long maxBytes)
    {
        var (last, limit) = (first, LogIndex.Min(LastIndex, first.Previous + maxEntries));
        for (long bytes = this[first].Size; last < limit && (bytes += this[last.Next].Size) <= maxBytes;)
        {
            last = last.Next;
        }

        return last;
    }

    /// <summary>The sum of <see cref="Entry.Size"/> over a range, which may be empty.</summary>
    public long BytesOf(LogIndex first, LogIndex last)
    {
        var bytes = 0L;
        for (var index = first; index <= last; index = index.Next)
        {
            bytes += this[index].Size;
        }

        return bytes;
    }

    /// <summary>A range of entries that are not evicted. It may be empty.</summary>
    public Entry[] Range(LogIndex first, LogIndex last) =>
        last < first ? [] : CollectionsMarshal.AsSpan(_cached).Slice((int)(first - Evicted.Next), (int)(last - first) + 1).ToArray();

    /// <summary>If the entries in memory exceed <paramref name="maxBytes"/>, evicts the oldest durable ones until half of that remains.</summary>
    /// <param name="upTo">Must be committed. Later entries stay in memory.</param>
    public void Evict(LogIndex upTo, long maxBytes)
    {
        if (_cachedBytes <= maxBytes)
        {
            return;
        }

        var (count, evictable) = (0, LogIndex.Min(upTo, Saved) - Evicted);
        for (var bytes = _cachedBytes; count < evictable && bytes > maxBytes / 2; count++)
        {
            bytes -= _cached[count].Size;
        }

        Uncache(0, count);
    }

    /// <summary>What has not been handed out to be saved yet.</summary>
    public IReadOnlyList<Entry> TakeUnsaved()
    {
        if (Handed == LastIndex)
        {
            return [];
        }

        var entries = Range(Handed.Next, LastIndex);
        Handed = LastIndex;
        return entries;
    }

    /// <summary>Notes that a save reached the disk. A save of entries that were overwritten meanwhile changes nothing.</summary>
    public void MarkSaved(LogIndex index, Term term)
    {
        if (index > Saved && index <= Handed && Matches(index, term))
        {
            Saved = index;
        }
    }

    /// <summary>Forgets entries that <paramref name="snapshot"/> contains.</summary>
    public void Compact(SnapshotMeta snapshot)
    {
        if (snapshot.Index <= Snapshot.Index || snapshot.Index > Saved)
        {
            return;
        }

        RemoveThrough(snapshot.Index);
        Snapshot = snapshot;
    }

    /// <summary>Replaces the whole log by a snapshot received from the leader.</summary>
    public void Reset(SnapshotMeta snapshot)
    {
        RemoveThrough(LastIndex);
        Snapshot = snapshot;
        Saved = Handed = snapshot.Index;
    }

    private void RemoveThrough(LogIndex last)
    {
        var count = (int)(last - Snapshot.Index);
        Bytes -= BytesOf(FirstIndex, last);
        Uncache(0, (int)Math.Max(last - Evicted, 0));
        _headers.RemoveFirst(count);
    }

    private void Uncache(int start, int count)
    {
        for (var i = start; i < start + count; i++)
        {
            _cachedBytes -= _cached[i].Size;
        }

        _cached.RemoveRange(start, count);
        if (_cached.Capacity > KeptCapacity && _cached.Count < _cached.Capacity / 4)
        {
            _cached.TrimExcess();
        }
    }
}
