namespace Quorate.Core.StateMachine.Markers;

/// <summary>
/// One shard of the index of a <see cref="MarkerSet"/>: a hash table with linear probing, from a hash to positions.
/// A slot holds both, so probing and resizing read no marker. It is looked up, never enumerated.
/// </summary>
internal sealed class MarkerIndex
{
    private const int MinSlots = 8;

    private Slot[] _slots = new Slot[MinSlots];
    private int _count;

    /// <summary>Finds the marker that has the same id.</summary>
    public Marker? Find(Marker id, MarkerSet markers)
    {
        var hash = HashOf(id);
        for (var i = HomeOf(hash); !_slots[i].IsEmpty; i = After(i))
        {
            if (_slots[i].Hash != hash)
            {
                continue;
            }

            var candidate = markers.At(_slots[i].Position);
            if (candidate.HasIdOf(id))
            {
                return candidate;
            }
        }

        return null;
    }

    public void Add(Marker marker, uint position)
    {
        _count++;
        if (_count > _slots.Length / 4 * 3)
        {
            Resize(_slots.Length * 2);
        }

        Insert(new Slot(HashOf(marker), position));
    }

    /// <summary>The marker must be in the index. Later slots move into the gap (Knuth, algorithm 6.4 R).</summary>
    public void Remove(Marker marker, uint position)
    {
        var removed = new Slot(HashOf(marker), position);
        var gap = HomeOf(removed.Hash);
        while (_slots[gap] != removed)
        {
            gap = After(gap);
        }

        for (var i = After(gap); !_slots[i].IsEmpty; i = After(i))
        {
            if (Distance(HomeOf(_slots[i].Hash), i) >= Distance(gap, i))
            {
                _slots[gap] = _slots[i];
                gap = i;
            }
        }

        _slots[gap] = default;
        _count--;
        if (_slots.Length > MinSlots && _count < _slots.Length / 4)
        {
            Resize(_slots.Length / 2);
        }
    }

    /// <summary>Never 0, which marks an empty slot.</summary>
    private static uint HashOf(Marker marker) => marker.Low | 0x8000_0000;

    private int HomeOf(uint hash) => (int)(hash & (uint)(_slots.Length - 1));

    private int After(int slot) => (slot + 1) & (_slots.Length - 1);

    private int Distance(int from, int to) => (to - from) & (_slots.Length - 1);

    private void Insert(Slot slot)
    {
        var i = HomeOf(slot.Hash);
        while (!_slots[i].IsEmpty)
        {
            i = After(i);
        }

        _slots[i] = slot;
    }

    private void Resize(int length)
    {
        var old = _slots;
        _slots = new Slot[length];
        foreach (var slot in old)
        {
            if (!slot.IsEmpty)
            {
                Insert(slot);
            }
        }
    }

    private readonly record struct Slot(uint Hash, uint Position)
    {
        public bool IsEmpty => Hash == 0;
    }
}
