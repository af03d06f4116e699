namespace Quorate.Node.Storage;

/// <summary>Consecutive entries in one range of a segment. Records of other types can lie between them.</summary>
/// <param name="Last">The range can continue with entries that were overwritten later.</param>
internal readonly record struct EntryRun(LogIndex First, LogIndex Last, string Path, uint Salt, long Start, long End);

/// <summary>Where the current entries of a write-ahead log are on disk, with one item for about <see cref="RunBytes"/>. Thread-safe.</summary>
internal sealed class WalIndex
{
    private const int RunBytes = 64 << 10;

    private readonly Lock _gate = new();
    private readonly List<EntryRun> _runs = [];

    /// <summary>Zero if there is no entry.</summary>
    public LogIndex LastIndex
    {
        get
        {
            lock (_gate)
            {
                return _runs.Count == 0 ? LogIndex.Zero : _runs[^1].Last;
            }
        }
    }

    /// <summary>Records the position of an entry. It replaces the entry with its index and all later ones.</summary>
    public void Add(LogIndex index, string path, uint salt, long start, long end)
    {
        lock (_gate)
        {
            if (_runs is [.., var last] && last.Last.Next == index && last.Path == path && end - last.Start <= RunBytes)
            {
                _runs[^1] = last with { Last = index, End = end };
                return;
            }

            while (_runs.Count > 0 && _runs[^1].First >= index)
            {
                _runs.RemoveAt(_runs.Count - 1);
            }

            if (_runs.Count > 0 && _runs[^1].Last >= index)
            {
                _runs[^1] = _runs[^1] with { Last = index.Previous };
            }

            _runs.Add(new EntryRun(index, index, path, salt, start, end));
        }
    }

    public void Clear()
    {
        lock (_gate)
        {
            _runs.Clear();
        }
    }

    public void RemoveSegment(string path)
    {
        lock (_gate)
        {
            _runs.RemoveAll(run => run.Path == path);
        }
    }

    /// <summary>The runs that contain a range of entries, in order; null if an entry is missing.</summary>
    public List<EntryRun>? Find(LogIndex first, LogIndex last)
    {
        lock (_gate)
        {
            var found = new List<EntryRun>();
            for (var i = _runs.FindLastIndex(run => run.First <= first); i >= 0 && i < _runs.Count && first <= last; i++)
            {
                if (first < _runs[i].First || first > _runs[i].Last)
                {
                    break;
                }

                found.Add(_runs[i]);
                first = _runs[i].Last.Next;
            }

            return first > last ? found : null;
        }
    }
}
