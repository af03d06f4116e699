namespace Quorate.Core.Raft;

/// <summary>What Raft needs to know about an entry whose data is only on disk.</summary>
/// <param name="Size">As <see cref="Entry.Size"/>.</param>
internal readonly record struct EntryHeader(Term Term, HlcTimestamp Time, LeaseTime Lease, int Size);

/// <summary>The headers of consecutive entries. They are stored in pages, so that a long log is never copied and a compaction frees its memory.</summary>
internal sealed class EntryHeaders
{
    private const int PerPage = 256;

    private readonly List<EntryHeader[]> _pages = [];

    // The position of the first header in the first page.
    private int _start;

    public int Count { get; private set; }

    public EntryHeader this[int position] => (uint)position < (uint)Count ? At(position) : throw new ArgumentOutOfRangeException(nameof(position));

    public void Add(Entry entry)
    {
        if (_start + Count == _pages.Count * PerPage)
        {
            _pages.Add(new EntryHeader[PerPage]);
        }

        At(Count++) = new EntryHeader(entry.Term, entry.Time, entry.Lease, entry.Size);
    }

    public void RemoveFirst(int count)
    {
        _pages.RemoveRange(0, (_start + count) / PerPage);
        _start = (_start + count) % PerPage;
        Count -= count;
    }

    /// <summary>Keeps their pages for the entries that replace them.</summary>
    public void RemoveLast(int count) => Count -= count;

    private ref EntryHeader At(int position) => ref _pages[(_start + position) / PerPage][(_start + position) % PerPage];
}
