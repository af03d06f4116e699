namespace Quorate.Core.Collections;

/// <summary>What expires when. Ties fall in key order, so that every replica expires in the same order.</summary>
public sealed class ExpiryIndex<TKey>(IComparer<TKey> comparer)
    where TKey : IComparable<TKey>
{
    private readonly SortedSet<(LeaseTime Due, TKey Key)> _items = new(new DueOrder(comparer));

    /// <summary>When the next item is due; null when nothing expires.</summary>
    public LeaseTime? NextDue { get; private set; }

    public void Add(LeaseTime? due, TKey key)
    {
        if (due is { } time)
        {
            _items.Add((time, key));
            NextDue = NextDue < time ? NextDue : time;
        }
    }

    public void Remove(LeaseTime? due, TKey key)
    {
        if (due is { } time && _items.Remove((time, key)) && time == NextDue)
        {
            NextDue = _items.Count == 0 ? null : _items.Min.Due;
        }
    }

    /// <summary>When this many items will be due. There must be as many.</summary>
    public LeaseTime DueOfFirst(int count) => _items.ElementAt(count - 1).Due;

    /// <summary>Takes out one item that is due.</summary>
    public bool TryTakeDue(LeaseTime now, out TKey key)
    {
        if (NextDue <= now)
        {
            key = _items.Min.Key;
            Remove(NextDue, key);
            return true;
        }

        key = default!;
        return false;
    }

    private sealed class DueOrder(IComparer<TKey> keys) : IComparer<(LeaseTime Due, TKey Key)>
    {
        public int Compare((LeaseTime Due, TKey Key) x, (LeaseTime Due, TKey Key) y) => x.Due != y.Due ? x.Due.CompareTo(y.Due) : keys.Compare(x.Key, y.Key);
    }
}
