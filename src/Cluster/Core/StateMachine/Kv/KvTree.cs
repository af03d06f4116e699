using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Unicode;

namespace Quorate.Core.StateMachine.Kv;

/// <summary>
/// The live keys in ordinal (UTF-16) order, packed into <see cref="RecordPage"/>s. A record is the key in UTF-8, its <see cref="KvRecord"/>,
/// its <see cref="KvHistory"/> and optional padding. Overwriting a small value allocates nothing.
/// </summary>
/// <remarks>
/// A page is indexed by its lower bound, and holds the keys below the next page's bound. The first page has the bound "" and is the only one that can be
/// empty. A record's tag is a hash of its key, so that a lookup usually reads one record of the page.
/// </remarks>
internal sealed class KvTree
{
    /// <summary>A record that shrinks by at most this much is padded, which saves moving the rest of the page.</summary>
    private const int MaxPadding = 16;

    private const int MaxStackChars = 128;

    /// <summary>
    /// Both halves of a page up to this length keep room for a full page, so that inserts leave no garbage. The quota's overhead per key covers the room.
    /// </summary>
    private const int MaxRoomyBytes = RecordPage.Capacity * StateSize.Item;

    private readonly CowTree<string, RecordPage> _pages = new(StringComparer.Ordinal);
    private readonly ByteWriter _writer = new();
    private int _epoch;

    public KvTree() => _pages.Set("", new RecordPage(_epoch));

    public int Count { get; private set; }

    /// <summary>All keys as they are now. Any thread can enumerate them while the tree changes.</summary>
    public IEnumerable<KvSlot> Freeze()
    {
        _epoch++;
        return Slots(_pages.Freeze().All());
    }

    /// <summary>The keys with a prefix that are not before <paramref name="start"/>, in order. The tree must not change during the enumeration.</summary>
    public IEnumerable<KvSlot> From(string prefix, string start)
    {
        start = string.CompareOrdinal(start, prefix) > 0 ? start : prefix;
        foreach (var (bound, page) in _pages.From(_pages.Floor(start).Key))
        {
            // Only the pages at the two ends of the range have their keys decoded.
            var isWithin = page.Count > 0 && string.CompareOrdinal(bound, start) >= 0 && HasPrefix(new KvSlot(page, page.Count - 1));
            for (var i = 0; i < page.Count; i++)
            {
                var slot = new KvSlot(page, i);
                if (!isWithin && string.CompareOrdinal(slot.Key, start) < 0)
                {
                    continue;
                }

                if (!isWithin && !HasPrefix(slot))
                {
                    yield break;
                }

                yield return slot;
            }
        }

        bool HasPrefix(KvSlot slot) => prefix.Length == 0 || slot.Key.StartsWith(prefix, StringComparison.Ordinal);
    }

    /// <summary>Locates a key. An unpaired surrogate is read as U+FFFD, which is how the log stores it.</summary>
    public Cursor Find(string key)
    {
        var bytes = key.Length <= MaxStackChars ? stackalloc byte[3 * key.Length] : new byte[Encoding.UTF8.GetByteCount(key)];
        if (Utf8.FromUtf16(key, bytes, out _, out var length, replaceInvalidSequences: false) != OperationStatus.Done)
        {
            return Find(KvSlot.Decode(Encoding.UTF8.GetBytes(key)));
        }

        bytes = bytes[..length];
        var (bound, page) = _pages.Floor(key);
        var tag = TagOf(bytes);
        var index = page.IndexOf(tag, 0);
        while (index >= 0 && !new KvSlot(page, index).Utf8Key.Span.SequenceEqual(bytes))
        {
            index = page.IndexOf(tag, index + 1);
        }

        return new Cursor(key, bound, new KvSlot(page, index));
    }

    /// <summary>
    /// Loads the pages and records of several keys into the processor's cache. One lookup is a chain of cache misses. This takes each step for all keys
    /// before the next step, so that the misses overlap.
    /// </summary>
    /// <returns>A number without meaning.</returns>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public int Prefetch(ReadOnlySpan<string> keys)
    {
        var found = default(Group<RecordPage?>);
        var pages = found[..keys.Length];
        var sum = _pages.PrefetchFloors(keys, pages);
        foreach (var page in pages)
        {
            sum += page?.Prefetch() ?? 0;
        }

        Span<byte> bytes = stackalloc byte[MaxStackChars];
        Span<int> slots = stackalloc int[keys.Length];
        for (var i = 0; i < keys.Length; i++)
        {
            Utf8.FromUtf16(keys[i], bytes, out _, out var length);
            slots[i] = pages[i]?.IndexOf(TagOf(bytes[..length]), 0) ?? -1;
        }

        for (var i = 0; i < keys.Length; i++)
        {
            sum += slots[i] >= 0 ? pages[i]!.Prefetch(slots[i]) : pages[i]?.PrefetchStarts() ?? 0;
        }

        return sum;
    }

    /// <summary>Inserts or replaces the key at a cursor.</summary>
    public void Set(in Cursor at, in KvRecord record, in KvHistory history)
    {
        _writer.Clear();
        record.Write(at.Exists ? _writer.Bytes(at.Slot.Utf8Key.Span) : _writer.String(at.Key));
        history.Write(_writer);
        var page = Own(at.Bound, at.Slot.Page);
        if (!at.Exists)
        {
            var key = new ByteReader(_writer.WrittenMemory).Bytes().Span;
            Insert(at.Bound, page, CountBefore(page, key), key, record.Attachment);
            return;
        }

        if (page[at.Slot.Index].Length - _writer.Length is > 0 and <= MaxPadding and var padding)
        {
            _writer.Raw(stackalloc byte[padding]);
        }

        page.Replace(at.Slot.Index, _writer.WrittenSpan, record.Attachment);
    }

    /// <summary>Bulk loading: adds a key without a search, and fills each page completely.</summary>
    /// <returns>False if the key is not valid UTF-8 or does not follow all other keys. Nothing was added.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool TryAppend(ReadOnlySpan<byte> key, in KvRecord record)
    {
        var (bound, page) = _pages.Last;
        if (!Utf8.IsValid(key) || (page.Count > 0 && !IsBefore(new KvSlot(page, page.Count - 1).Utf8Key.Span, key)))
        {
            return false;
        }

        _writer.Clear();
        record.Write(_writer.Bytes(key));
        default(KvHistory).Write(_writer);
        Insert(bound, Own(bound, page), page.Count, key, record.Attachment);
        return true;
    }

    /// <summary>Releases the room that pages keep for inserts.</summary>
    public void Trim()
    {
        foreach (var (_, page) in _pages.All())
        {
            if (page.Epoch == _epoch)
            {
                page.Trim();
            }
        }
    }

    public void Remove(in Cursor at)
    {
        Count--;
        if (at.Slot.Page.Count == 1 && at.Bound.Length > 0)
        {
            _pages.Remove(at.Bound);
        }
        else
        {
            Own(at.Bound, at.Slot.Page).RemoveAt(at.Slot.Index);
        }
    }

    private static IEnumerable<KvSlot> Slots(IEnumerable<KeyValuePair<string, RecordPage>> pages)
    {
        foreach (var (_, page) in pages)
        {
            for (var i = 0; i < page.Count; i++)
            {
                yield return new KvSlot(page, i);
            }
        }
    }

    private static byte TagOf(ReadOnlySpan<byte> key)
    {
        var hash = 0u;
        for (; key.Length >= sizeof(ulong); key = key[sizeof(ulong)..])
        {
            hash = BitOperations.Crc32C(hash, BinaryPrimitives.ReadUInt64LittleEndian(key));
        }

        foreach (var rest in key)
        {
            hash = BitOperations.Crc32C(hash, rest);
        }

        return (byte)hash;
    }

    /// <summary>Compares UTF-8 in UTF-16 order, where U+E000 to U+FFFF (lead bytes EE and EF) follow the supplementary planes (F0 to F4).</summary>
    private static bool IsBefore(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        var common = left.CommonPrefixLength(right);
        return common < right.Length && (common == left.Length || Rank(left[common]) < Rank(right[common]));

        static int Rank(byte value) => value is 0xEE or 0xEF ? value + 0x100 : value;
    }

    private static int CountBefore(RecordPage page, ReadOnlySpan<byte> key)
    {
        // Keys are often created in ascending order.
        if (page.Count == 0 || IsBefore(new KvSlot(page, page.Count - 1).Utf8Key.Span, key))
        {
            return page.Count;
        }

        var (low, high) = (0, page.Count - 1);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = IsBefore(new KvSlot(page, middle).Utf8Key.Span, key) ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private RecordPage Own(string bound, RecordPage page)
    {
        if (page.Epoch != _epoch)
        {
            page = page.Clone(_epoch);
            _pages.Set(bound, page);
        }

        return page;
    }

    /// <summary>Inserts the record in the writer. A full page is split in half, unless the key follows all other keys: that key starts a new page.</summary>
    private void Insert(string bound, RecordPage page, int index, ReadOnlySpan<byte> key, ReadOnlyMemory<byte> attachment)
    {
        if (page.IsFull)
        {
            var isAtEnd = index == page.Count;
            var split = isAtEnd && _pages.Last.Value == page ? page.Count : page.Count / 2;
            var keepsRoom = split < page.Count && page.Length <= MaxRoomyBytes;
            var left = page.TakeFirst(split, keepsRoom);
            _pages.Set(bound, left);
            _pages.Set(page.Count == 0 ? KvSlot.Decode(key) : new KvSlot(page, 0).Key, page);

            // Ascending keys fill the rest of the buffer soon.
            if (!isAtEnd && !keepsRoom)
            {
                page.Trim();
            }

            (page, index) = isAtEnd || index > split ? (page, index - split) : (left, index);
        }

        page.Insert(index, TagOf(key), _writer.WrittenSpan, attachment);
        Count++;
    }

    /// <summary>The place of a key, which need not exist. Valid until the tree changes.</summary>
    /// <param name="Bound">The lower bound of the key's page.</param>
    internal readonly record struct Cursor(string Key, string Bound, KvSlot Slot)
    {
        public bool Exists => Slot.Index >= 0;
    }
}

/// <summary>The record of one key in a page of a <see cref="KvTree"/>.</summary>
internal readonly record struct KvSlot(RecordPage Page, int Index)
{
    public ReadOnlyMemory<byte> Utf8Key => new ByteReader(Page[Index]).Bytes();

    public string Key => Decode(Utf8Key.Span);

    public static string Decode(ReadOnlySpan<byte> key) => Encoding.UTF8.GetString(key);

    public KvRecord Read()
    {
        var reader = new ByteReader(Page[Index]);
        reader.Bytes();
        return KvRecord.Read(ref reader, Page.AttachmentAt(Index));
    }

    /// <param name="first">The <see cref="KvRevisionLog.First"/> of the table.</param>
    public KvRecord Read(long first, ref KvHistory history)
    {
        var reader = new ByteReader(Page[Index]);
        reader.Bytes();
        var record = KvRecord.Read(ref reader, Page.AttachmentAt(Index));
        history.Read(ref reader, first);
        return record;
    }
}
