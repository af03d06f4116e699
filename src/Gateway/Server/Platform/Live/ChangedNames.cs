namespace Quorate.Server.Platform.Live;

/// <summary>A ring of the names that changed last, each with its log index. Not thread-safe.</summary>
/// <remarks>
/// A short name is copied into one shared array, and becomes a string only when it is read. Otherwise each garbage collection would have to move a
/// string for every slot.
/// </remarks>
internal sealed class ChangedNames(int capacity)
{
    private const int SlotChars = 64;

    // Change number n is at n % capacity.
    private readonly Slot[] _slots = new Slot[capacity];
    private char[]? _chars;
    private long _count;

    /// <returns>The index of the change that was evicted; 0 if none was.</returns>
    public long Add(long index, string name)
    {
        var place = (int)(_count++ % capacity);
        var evicted = _slots[place].Index;
        _chars ??= new char[capacity * SlotChars];
        _slots[place] = new Slot(index, name.Length, name.TryCopyTo(_chars.AsSpan(place * SlotChars, SlotChars)) ? null : name);
        return evicted;
    }

    public void Clear()
    {
        Array.Clear(_slots);
        _count = 0;
    }

    /// <summary>The names that changed after a log index, oldest first.</summary>
    public IEnumerable<string> After(long index)
    {
        var first = _count;
        while (first > Math.Max(_count - capacity, 0) && _slots[(first - 1) % capacity].Index > index)
        {
            first--;
        }

        for (var number = first; number < _count; number++)
        {
            var place = (int)(number % capacity);
            yield return _slots[place].Name ??= new string(_chars.AsSpan(place * SlotChars, _slots[place].Length));
        }
    }

    private record struct Slot(long Index, int Length, string? Name);
}
