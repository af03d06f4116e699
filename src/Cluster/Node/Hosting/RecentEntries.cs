namespace Quorate.Node.Hosting;

/// <summary>
/// The latest applied entries, from which a subscriber that fell behind resumes instead of loading the whole state. They span at least one snapshot
/// interval, so the window grows with the state. Their data is shared with the Raft log, which holds as many just before each snapshot.
/// </summary>
internal sealed class RecentEntries(ISnapshotTaker snapshotter)
{
    /// <summary>The smallest window, and the most that a subscriber without any state replays.</summary>
    private const int MinEntries = 4096;
    private const long MinBytes = 16 << 20;

    /// <summary>The size of one delivery, so that the bounds on a client's queue apply.</summary>
    private const long DeliveryBytes = 1 << 20;

    private readonly Queue<StoredEntry> _entries = new();
    private long _bytes;

    private bool ExceedsMinimum => _entries.Count > MinEntries || _bytes > MinBytes;

    public void Add(IReadOnlyList<Entry> entries)
    {
        for (var i = 0; i < entries.Count; i++)
        {
            _entries.Enqueue(new StoredEntry(entries[i], entries[i].Data));
            _bytes += entries[i].Size;
        }

        while (ExceedsMinimum && snapshotter.IsDueAfter(_entries.Count, _bytes))
        {
            _bytes -= _entries.Dequeue().Size;
        }
    }

    public void Clear()
    {
        _entries.Clear();
        _bytes = 0;
    }

    /// <summary>Delivers all entries after an index that is below the applied index.</summary>
    /// <returns>False if the subscriber needs the state instead. Nothing was delivered.</returns>
    public bool TryResume(ILogSubscriber subscriber, LogIndex after)
    {
        if (!_entries.TryPeek(out var oldest) || oldest.Index > after.Next || (after == LogIndex.Zero && ExceedsMinimum))
        {
            return false;
        }

        var (delivery, bytes) = (new List<Entry>(), 0L);
        foreach (var entry in _entries.Skip((int)(after.Next - oldest.Index)))
        {
            if (bytes >= DeliveryBytes)
            {
                subscriber.OnEntries(delivery);
                (delivery, bytes) = ([], 0);
            }

            delivery.Add(entry.ToEntry());
            bytes += entry.Size;
        }

        subscriber.OnEntries(delivery);
        return true;
    }
}
