using System.Runtime.CompilerServices;

namespace Quorate.Core.Collections;

/// <summary>
/// Up to <see cref="Capacity"/> records of any length, packed into one array and changed in place. The garbage collector sees two objects per page
/// instead of several per record.
/// </summary>
/// <remarks>
/// A record can have a one-byte tag to search by, and an attachment: immutable bytes that are referenced instead of copied.
/// The owner clones a page of an earlier epoch before it changes the page, as <see cref="CowTree{TKey,TValue}"/> does with its nodes.
/// </remarks>
internal sealed class RecordPage(int epoch)
{
    public const int Capacity = 32;

    private const int CacheLineBytes = 64;

    private byte[] _bytes = [];
    private ReadOnlyMemory<byte>[]? _attachments;
    private Tags _tags;

    // Record i spans _offsets[i] to _offsets[i + 1].
    private Offsets _offsets;

    public int Epoch { get; private set; } = epoch;

    public int Count { get; private set; }

    public bool IsFull => Count == Capacity;

    /// <summary>The total length of the records, without attachments.</summary>
    public int Length => _offsets[Count];

    /// <summary>Valid until the page changes.</summary>
    public ReadOnlyMemory<byte> this[int slot] => new(_bytes, _offsets[slot], _offsets[slot + 1] - _offsets[slot]);

    public ReadOnlyMemory<byte> AttachmentAt(int slot) => _attachments is null ? default : _attachments[slot];

    /// <returns>The first slot at or after <paramref name="from"/> that has the tag; -1 if there is none.</returns>
    public int IndexOf(byte tag, int from) => _tags[from..Count].IndexOf(tag) is >= 0 and var found ? from + found : -1;

    public void Insert(int slot, byte tag, ReadOnlySpan<byte> record, ReadOnlyMemory<byte> attachment)
    {
        if (slot < Count)
        {
            _tags[slot..Count].CopyTo(_tags[(slot + 1)..]);
            _attachments?.AsSpan(slot..Count).CopyTo(_attachments.AsSpan(slot + 1));
            _offsets[slot..(Count + 1)].CopyTo(_offsets[(slot + 1)..]);
        }

        _offsets[slot + 1] = _offsets[slot];
        _tags[slot] = tag;
        Count++;
        Replace(slot, record, attachment);
    }

    /// <param name="record">Must not be a slice of this page.</param>
    public void Replace(int slot, ReadOnlySpan<byte> record, ReadOnlyMemory<byte> attachment)
    {
        var growth = record.Length - (_offsets[slot + 1] - _offsets[slot]);
        if (growth != 0)
        {
            Shift(slot + 1, growth);
        }

        record.CopyTo(_bytes.AsSpan(_offsets[slot]));
        if (_attachments is not null || !attachment.IsEmpty)
        {
            (_attachments ??= new ReadOnlyMemory<byte>[Capacity])[slot] = attachment;
        }
    }

    public void RemoveAt(int slot)
    {
        Replace(slot, [], default);
        RemoveEmpty(slot, 1);
    }

    /// <summary>Moves the first records into a new page. This page keeps its buffer for the records that follow.</summary>
    /// <param name="withRoom">Whether the new page gets a buffer for as many bytes as this page has now, instead of one of exactly its size.</param>
    public RecordPage TakeFirst(int count, bool withRoom = false)
    {
        var (first, length) = (Copy(count, Epoch, withRoom ? Length : _offsets[count]), _offsets[count]);
        _bytes.AsSpan(length..Length).CopyTo(_bytes);
        for (var i = 1; i <= Count; i++)
        {
            _offsets[i] = Math.Max(_offsets[i] - length, 0);
        }

        RemoveEmpty(0, count);
        return first;
    }

    /// <summary>Reads the page's own fields, as <see cref="Prefetch(int)"/> reads a record.</summary>
    public int Prefetch() => _tags[0] + _offsets[Capacity / 2] + _offsets[Capacity];

    /// <summary>Reads a byte from each cache line of a record. No read waits for another, so the processor overlaps their misses.</summary>
    /// <returns>A number without meaning. The caller must use it, or the compiler removes the reads.</returns>
    public int Prefetch(int slot)
    {
        var record = this[slot].Span;
        int sum = record[^1];
        for (var i = 0; i < record.Length; i += CacheLineBytes)
        {
            sum += record[i];
        }

        return sum;
    }

    /// <summary>As <see cref="Prefetch(int)"/>, for the start of each record.</summary>
    public int PrefetchStarts()
    {
        var sum = 0;
        foreach (var offset in _offsets[..Count])
        {
            sum += _bytes[offset];
        }

        return sum;
    }

    public RecordPage Clone(int epoch) => Copy(Count, epoch, _bytes.Length);

    /// <summary>Takes the page out of every epoch, so that its owner clones it before the next change.</summary>
    public void Freeze() => Epoch = -1;

    /// <summary>Releases the unused part of the buffer.</summary>
    public void Trim() => _bytes = Length == _bytes.Length ? _bytes : CopyBytes(Length, Length);

    /// <summary>Trims a buffer that has more room than its own growth would have left.</summary>
    public void TrimIfSparse()
    {
        if (_bytes.Length > Length + (Length / 3))
        {
            Trim();
        }
    }

    /// <summary>Removes all records, and keeps the buffer.</summary>
    public void Clear()
    {
        Count = 0;
        _attachments = null;
    }

    private RecordPage Copy(int count, int epoch, int capacity)
    {
        var copy = new RecordPage(epoch) { Count = count, _tags = _tags, _offsets = _offsets, _bytes = CopyBytes(_offsets[count], capacity) };
        for (var i = 0; _attachments is not null && i < count; i++)
        {
            if (!_attachments[i].IsEmpty)
            {
                (copy._attachments ??= new ReadOnlyMemory<byte>[Capacity])[i] = _attachments[i];
            }
        }

        return copy;
    }

    private byte[] CopyBytes(int length, int capacity)
    {
        var bytes = GC.AllocateUninitializedArray<byte>(capacity);
        _bytes.AsSpan(0, length).CopyTo(bytes);
        return bytes;
    }

    /// <summary>Moves the records from a slot on by a number of bytes. The buffer grows by a quarter, and shrinks when two thirds of it are unused.</summary>
    private void Shift(int from, int distance)
    {
        var length = Length + distance;
        if (length > _bytes.Length)
        {
            _bytes = CopyBytes(Length, length + (length / 4));
        }

        if (from < Count)
        {
            _bytes.AsSpan(_offsets[from]..Length).CopyTo(_bytes.AsSpan(_offsets[from] + distance));
        }

        for (var i = from; i <= Count; i++)
        {
            _offsets[i] += distance;
        }

        if (distance < 0 && length < _bytes.Length / 3)
        {
            Trim();
        }
    }

    private void RemoveEmpty(int slot, int count)
    {
        _tags[(slot + count)..Count].CopyTo(_tags[slot..]);
        _offsets[(slot + count)..(Count + 1)].CopyTo(_offsets[slot..]);
        _attachments?.AsSpan((slot + count)..Count).CopyTo(_attachments.AsSpan(slot));
        Count -= count;
        _attachments?.AsSpan(Count).Clear();
    }

    [InlineArray(Capacity)]
    private struct Tags
    {
        private byte _first;
    }

    [InlineArray(Capacity + 1)]
    private struct Offsets
    {
        private int _first;
    }
}
