namespace Quorate.Core.StateMachine.Kv;

/// <summary>
/// The past revisions of all keys, in the order in which they were replaced, which is also the order of eviction. Each has a sequence number.
/// Eviction only advances <see cref="First"/> and does not visit the keys: a key ignores its numbers below <see cref="First"/>.
/// </summary>
/// <remarks>
/// Sequence numbers are local to a replica and are not part of a snapshot. Page n holds the numbers from n × <see cref="RecordPage.Capacity"/> on.
/// A revision that is removed ahead of its turn leaves an empty record, so that the other revisions keep their numbers.
/// </remarks>
/// <param name="endEvicted">Called with the key and the sequence number of each deletion or expiry that is evicted.</param>
internal sealed class KvRevisionLog(Action<string, long> endEvicted)
{
    private const int PerPage = RecordPage.Capacity;

    /// <summary>One entry of the log can evict several pages, which the following writes then fill.</summary>
    private const int MaxSparePages = 32;

    private readonly CowTree<long, RecordPage> _pages = new(Comparer<long>.Default);
    private readonly ByteWriter _writer = new();

    // Evicted pages, emptied for reuse. A page lives long enough to reach generation 2, where garbage stays longest.
    private readonly Stack<RecordPage> _spares = new();

    // The page for the next revision. It is in the tree unless it is empty, and it is never full.
    private RecordPage _tail = new(epoch: 0);
    private long _next;
    private int _epoch;

    /// <summary>All revisions with a lower sequence number have been evicted.</summary>
    public long First { get; private set; }

    public int Count { get; private set; }

    /// <summary>The values, plus <see cref="KvRevision.Overhead"/> for each revision.</summary>
    public long Bytes { get; private set; }

    public KvPast this[long number] => Read(PageOf(number), number);

    public Frozen Freeze()
    {
        _epoch++;
        return new Frozen(_pages.Freeze(), First);
    }

    /// <summary>Adds the newest past revision of a key. If the key's history is full, its oldest revision is removed.</summary>
    /// <param name="past">Its <see cref="KvPast.Until"/> must not be lower than that of any revision added before.</param>
    public void Append(ref KvHistory history, string key, in KvPast past)
    {
        if (history.Count == KvHistory.Capacity)
        {
            Remove(history.TakeOldest());
        }

        _writer.Clear();
        _writer.VarInt(past.Until).Byte((byte)past.Change);
        if (past.Change != KvChange.Put)
        {
            _writer.String(key);
        }

        past.Record.Write(_writer);
        if (past.IsPermanent is { } isPermanent)
        {
            _writer.Bool(isPermanent);
        }

        if (_tail.Count == 0 || _tail.Epoch != _epoch)
        {
            _tail = _tail.Epoch == _epoch ? _tail : _tail.Clone(_epoch);
            _pages.Set(_next / PerPage, _tail);
        }

        _tail.Insert(_tail.Count, tag: 0, _writer.WrittenSpan, past.Record.Attachment);
        if (_tail.IsFull)
        {
            CloseTail();
        }

        history.Add(_next++);
        Count++;
        Bytes += KvRevision.Overhead + past.Record.Value.Length;
    }

    /// <summary>Removes a revision that its key no longer refers to.</summary>
    public void Remove(long number)
    {
        var page = PageOf(number);
        var reader = new ByteReader(page[SlotOf(number)]);
        ReadHeader(ref reader, out _, out _);
        Subtract(KvRecord.ReadValueLength(ref reader, page.AttachmentAt(SlotOf(number))));
        if (Erase(page, number) is { IsFull: true, Length: 0 })
        {
            _pages.Remove(number / PerPage);
        }
    }

    /// <summary>Evicts all revisions that the earliest log entry replaced. Replicas would not agree on an order within one entry.</summary>
    /// <returns>The index of that entry.</returns>
    /// <exception cref="InvalidOperationException">There is no revision.</exception>
    public long EvictOldest()
    {
        long? evicted = null;
        while (_pages.Count > 0)
        {
            var (pageNumber, page) = _pages.First;
            for (First = Math.Max(First, pageNumber * PerPage); First < (pageNumber * PerPage) + page.Count; First++)
            {
                var reader = new ByteReader(page[SlotOf(First)]);
                if (reader.Remaining == 0)
                {
                    continue;
                }

                var until = ReadHeader(ref reader, out var change, out var key);
                if (until > evicted)
                {
                    return evicted.Value;
                }

                evicted = until;
                var attachment = page.AttachmentAt(SlotOf(First));
                Subtract(KvRecord.ReadValueLength(ref reader, attachment));
                if (change != KvChange.Put)
                {
                    endEvicted(KvSlot.Decode(key.Span), First);
                }

                // A large value is released now, not with the rest of its page.
                page = attachment.IsEmpty ? page : Erase(page, First);
            }

            if (!page.IsFull)
            {
                break;
            }

            _pages.Remove(pageNumber);
            Recycle(page);
        }

        return evicted ?? throw new InvalidOperationException("the history is empty");
    }

    private static int SlotOf(long number) => (int)(number % PerPage);

    /// <returns>The revision's <see cref="KvPast.Until"/>.</returns>
    private static long ReadHeader(ref ByteReader reader, out KvChange change, out ReadOnlyMemory<byte> key)
    {
        var until = reader.VarInt();
        change = (KvChange)reader.Byte();
        key = change == KvChange.Put ? default : reader.Bytes();
        return until;
    }

    private static KvPast Read(RecordPage page, long number)
    {
        var reader = new ByteReader(page[SlotOf(number)]);
        var past = new KvPast(ReadHeader(ref reader, out var change, out _), change, KvRecord.Read(ref reader, page.AttachmentAt(SlotOf(number))));
        return reader.Remaining == 0 ? past : past with { IsPermanent = reader.Bool() };
    }

    private static KeyNotFoundException Missing(long number) => new($"revision {number} is not in the history");

    private RecordPage PageOf(long number) => _pages.TryGet(number / PerPage, out var page) ? page : throw Missing(number);

    /// <summary>Leaves the revisions of the full tail in the tree, and makes the tail an empty page.</summary>
    private void CloseTail()
    {
        if (_spares.Count == 0)
        {
            _pages.Set(_next / PerPage, _tail.TakeFirst(PerPage));
            return;
        }

        _tail.TrimIfSparse();
        _tail = _spares.Pop();
    }

    private void Recycle(RecordPage evicted)
    {
        // A frozen view can still read a page of an earlier epoch.
        if (evicted.Epoch != _epoch || _spares.Count == MaxSparePages)
        {
            return;
        }

        evicted.Clear();
        _spares.Push(evicted);
    }

    private void Subtract(int valueLength)
    {
        Count--;
        Bytes -= KvRevision.Overhead + valueLength;
    }

    /// <returns>The page, or its clone if a frozen view shares it.</returns>
    private RecordPage Erase(RecordPage page, long number)
    {
        if (page.Epoch != _epoch)
        {
            page = page.Clone(_epoch);
            _pages.Set(number / PerPage, page);
            _tail = page.IsFull ? _tail : page;
        }

        page.Replace(SlotOf(number), [], default);
        return page;
    }

    /// <summary>The log as it was when it was frozen. Any thread can read it.</summary>
    internal sealed class Frozen(CowTree<long, RecordPage>.Frozen pages, long first)
    {
        public long First => first;

        public KvPast this[long number] => Read(pages.TryGet(number / PerPage, out var page) ? page : throw Missing(number), number);
    }
}
