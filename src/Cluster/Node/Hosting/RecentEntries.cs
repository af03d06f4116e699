using Quorate.Node.Storage;

namespace Quorate.Node.Hosting;

/// <summary>
/// The latest applied entries, from which a subscriber that fell behind resumes instead of loading the whole state. They span at least one snapshot
/// interval, so the window grows with the state. The newest are in memory, where the Raft log shares them. The others are read from the write-ahead log.
/// </summary>
/// <param name="log">Null: all entries stay in memory.</param>
/// <param name="cachedBytes">See <see cref="RaftConfig.CachedLogBytes"/>.</param>
internal sealed class RecentEntries(ISnapshotTaker snapshotter, WriteAheadLog? log = null, long cachedBytes = long.MaxValue)
{
    /// <summary>The smallest window, and the most that a subscriber without any state replays.</summary>
    private const int MinEntries = 4096;
    private const long MinBytes = 16 << 20;

    /// <summary>A chunk is one delivery, so that the bounds on a client's queue apply.</summary>
    private readonly long _chunkBytes = Math.Min(cachedBytes / 4, 256 << 10);

    // Consecutive, oldest first. The first _evicted of them are only on disk.
    private readonly List<Chunk> _chunks = [];
    private int _evicted;
    private int _count;
    private long _bytes;
    private long _bytesInMemory;
    private long _lastEvictedIndex;

    /// <summary>Whether a resume after this index may read the write-ahead log. Any thread can call this.</summary>
    public bool MayReadDisk(LogIndex after) => after.Value < Volatile.Read(ref _lastEvictedIndex);

    public void Add(IReadOnlyList<Entry> entries)
    {
        for (var i = 0; i < entries.Count; i++)
        {
            var entry = entries[i];
            if (_chunks.Count == _evicted || _chunks[^1].Bytes >= _chunkBytes)
            {
                _chunks.Add(new Chunk(entry.Index));
            }

            _chunks[^1].Add(entry);
            _count++;
            _bytes += entry.Size;
            _bytesInMemory += entry.Size;
        }

        while (_chunks.Count > 1 && FillsWindow(_count - _chunks[0].Count, _bytes - _chunks[0].Bytes))
        {
            RemoveOldest();
        }

        // A node can apply an entry before its own disk has it.
        while (log is not null && _bytesInMemory > cachedBytes && _chunks[_evicted].Last <= log.ReadableIndex)
        {
            Volatile.Write(ref _lastEvictedIndex, _chunks[_evicted].Last.Value);
            EvictOldest();
        }
    }

    public void Clear()
    {
        _chunks.Clear();
        (_evicted, _count, _bytes, _bytesInMemory) = (0, 0, 0, 0);
    }

    /// <summary>Delivers all entries after an index that is below the applied index, unless the subscriber falls behind again.</summary>
    /// <returns>False if the subscriber needs the state instead. It may have received some of the entries.</returns>
    public bool TryResume(ILogSubscriber subscriber, LogIndex after)
    {
        if (_chunks.Count == 0 || _chunks[0].First > after.Next || (after == LogIndex.Zero && ExceedsMinimum(_count, _bytes)))
        {
            return false;
        }

        foreach (var chunk in _chunks.SkipWhile(chunk => chunk.Last <= after).TakeWhile(_ => !subscriber.IsBehind))
        {
            var first = LogIndex.Max(chunk.First, after.Next);
            if ((chunk.Entries?[(int)(first - chunk.First)..] ?? ReadEvicted(chunk, first)) is not { } entries)
            {
                return false;
            }

            subscriber.OnEntries(entries);
        }

        return true;
    }

    private static bool ExceedsMinimum(int count, long bytes) => count > MinEntries || bytes > MinBytes;

    private bool FillsWindow(int count, long bytes) => ExceedsMinimum(count, bytes) && snapshotter.IsDueAfter(count, bytes);

    private void EvictOldest()
    {
        var chunk = _chunks[_evicted++];
        chunk.Entries = null;
        _bytesInMemory -= chunk.Bytes;
    }

    private void RemoveOldest()
    {
        if (_evicted == 0)
        {
            EvictOldest();
        }

        _count -= _chunks[0].Count;
        _bytes -= _chunks[0].Bytes;
        _evicted--;
        _chunks.RemoveAt(0);
    }

    private List<Entry>? ReadEvicted(Chunk chunk, LogIndex first)
    {
        try
        {
            // The disk can still have entries that a queued save overwrites. If the last term matches, so do all entries before it (Raft §5.3).
            return log?.Read(first, chunk.Last) is { } entries && entries[^1].Term == chunk.LastTerm ? entries : null;
        }
        catch (StorageException)
        {
            // The state in memory is intact, and the next snapshot makes the segment obsolete.
            return null;
        }
    }

    private sealed class Chunk(LogIndex first)
    {
        public LogIndex First { get; } = first;

        public LogIndex Last => First + (Count - 1);

        public Term LastTerm { get; private set; }

        public int Count { get; private set; }

        public long Bytes { get; private set; }

        /// <summary>Null once the chunk is evicted.</summary>
        public List<Entry>? Entries { get; set; } = [];

        public void Add(Entry entry)
        {
            Entries!.Add(entry);
            LastTerm = entry.Term;
            Count++;
            Bytes += entry.Size;
        }
    }
}
