namespace Quorate.Core.StateMachine.Ledger;

/// <summary>
/// The encoded entries of the journal, with consecutive sequence numbers. A million entries as objects would dominate every garbage collection. Bytes are
/// only appended, so a frozen copy needs no more than the current length of each page.
/// </summary>
internal sealed class JournalPages
{
    private const int EntriesPerPage = 256;

    private readonly List<Page> _pages = [];

    /// <summary>The number of evicted entries at the start of the first page.</summary>
    private int _evicted;

    public int Count { get; private set; }

    /// <summary>The length of all entries together.</summary>
    public long Bytes { get; private set; }

    /// <param name="place">0 is the oldest entry.</param>
    public ReadOnlyMemory<byte> this[int place] => Entry(_pages[(_evicted + place) / EntriesPerPage], (_evicted + place) % EntriesPerPage);

    public void Append(in JournalEntry entry)
    {
        var slot = (_evicted + Count) % EntriesPerPage;
        if (slot == 0)
        {
            // Consecutive pages have nearly the same length.
            _pages.Add(new Page(_pages.Count == 0 ? new ByteWriter() : new ByteWriter(_pages[^1].Writer.Length / 16 * 17), new int[EntriesPerPage + 1]));
        }

        var (writer, starts) = _pages[^1];
        LedgerFormat.Write(writer, entry);
        starts[slot + 1] = writer.Length;
        Bytes += writer.Length - starts[slot];
        Count++;
    }

    public void EvictOldest()
    {
        Bytes -= this[0].Length;
        Count--;
        if (++_evicted == EntriesPerPage)
        {
            _pages.RemoveAt(0);
            _evicted = 0;
        }
    }

    /// <summary>The current entries, oldest first. They can be enumerated on another thread while the journal changes.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Freeze()
    {
        var pages = _pages.ConvertAll(page => (Bytes: page.Writer.WrittenMemory, page.Starts));
        return Enumerable.Range(_evicted, Count).Select(place =>
        {
            var ((bytes, starts), slot) = (pages[place / EntriesPerPage], place % EntriesPerPage);
            return bytes[starts[slot]..starts[slot + 1]];
        });
    }

    private static ReadOnlyMemory<byte> Entry(Page page, int slot) => page.Writer.WrittenMemory[page.Starts[slot]..page.Starts[slot + 1]];

    /// <param name="Starts">The offset of each entry, followed by the end of the last.</param>
    private readonly record struct Page(ByteWriter Writer, int[] Starts);
}
