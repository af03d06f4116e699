using System.Collections;
using System.Collections.Immutable;

namespace Quorate.Core.Collections;

/// <summary>
/// Searches and changes immutable lists of uniquely named items, such as the waiters of a lock, in O(log n). A short list is an array, which is scanned.
/// A longer list is a set of persistent trees, so a changed list shares nearly all of its memory with the original.
/// </summary>
/// <param name="weightOf">The item's share of <see cref="Weight"/>.</param>
/// <param name="keys">The numbers by which items can be searched. A search must pass one of these delegates.</param>
internal sealed class ListIndex<T>(Func<T, string> nameOf, Func<T, long> weightOf, params Func<T, long>[] keys)
    where T : class
{
    private const int MaxArray = 16;

    /// <summary>Indexes a list that was read from a snapshot.</summary>
    public IReadOnlyList<T> Of(T[] items) => items.Length <= MaxArray
        ? items
        : items.Aggregate(Trees.Empty(keys.Length), Append);

    public T? Find(IReadOnlyList<T> list, string name) => list is Trees trees
        ? trees.ByName.GetValueOrDefault(name).Item
        : PositionOf(list, name) is >= 0 and var position ? list[position] : null;

    /// <returns>The position from 0, or -1 if the list has no such item.</returns>
    public int PositionOf(IReadOnlyList<T> list, string name)
    {
        if (list is Trees trees)
        {
            return trees.ByName.TryGetValue(name, out var slot) ? trees.PositionOf(slot.Place) : -1;
        }

        var position = list.Count - 1;
        while (position >= 0 && nameOf(list[position]) != name)
        {
            position--;
        }

        return position;
    }

    /// <summary>The sum of all weights.</summary>
    public long Weight(IReadOnlyList<T> list)
    {
        if (list is Trees trees)
        {
            return trees.Weight;
        }

        var sum = 0L;
        for (var i = 0; i < list.Count; i++)
        {
            sum += weightOf(list[i]);
        }

        return sum;
    }

    /// <summary>The number of items whose key has a value.</summary>
    public int Count(IReadOnlyList<T> list, Func<T, long> key, long value)
    {
        if (list is Trees trees)
        {
            return Rank(trees, key, value, long.MaxValue) - Rank(trees, key, value, long.MinValue);
        }

        var count = 0;
        for (var i = 0; i < list.Count; i++)
        {
            count += key(list[i]) == value ? 1 : 0;
        }

        return count;
    }

    /// <summary>The items whose key is within a closed range, ordered by key and then by position.</summary>
    public IEnumerable<T> Between(IReadOnlyList<T> list, Func<T, long> key, long low, long high)
    {
        if (list is not Trees trees)
        {
            return list.Where(item => key(item) >= low && key(item) <= high).OrderBy(key);
        }

        var (from, sorted) = (Rank(trees, key, low, long.MinValue), SortedBy(trees, key));
        return Enumerable.Range(from, Rank(trees, key, high, long.MaxValue) - from).Select(rank => trees[trees.PositionOf(sorted[rank].Place)]);
    }

    /// <returns>The position of the first item whose key has a value, or -1.</returns>
    public int First(IReadOnlyList<T> list, Func<T, long> key, long value)
    {
        if (list is Trees trees)
        {
            return PositionAt(trees, key, value, Rank(trees, key, value, long.MinValue));
        }

        for (var i = 0; i < list.Count; i++)
        {
            if (key(list[i]) == value)
            {
                return i;
            }
        }

        return -1;
    }

    /// <returns>The position of the last item before <paramref name="position"/> whose key has a value, or -1.</returns>
    public int LastBefore(IReadOnlyList<T> list, Func<T, long> key, long value, int position)
    {
        if (list is Trees trees)
        {
            return PositionAt(trees, key, value, Rank(trees, key, value, trees.ByPlace[position].Place) - 1);
        }

        do
        {
            position--;
        }
        while (position >= 0 && key(list[position]) != value);
        return position;
    }

    /// <summary>The highest value of a key in a list that is not empty.</summary>
    public long Max(IReadOnlyList<T> list, Func<T, long> key) => list is Trees trees ? SortedBy(trees, key).Max.Value : list.Max(key);

    /// <summary>Adds an item at the end. An item of the same name is removed.</summary>
    public IReadOnlyList<T> AddLast(IReadOnlyList<T> list, T item) => Remove(list, nameOf(item)) switch
    {
        Trees trees => Append(trees, item),
        { Count: 0 } => new[] { item },
        var rest => Of([.. rest, item]),
    };

    /// <summary>Adds an item at the front. An item of the same name is removed.</summary>
    public IReadOnlyList<T> AddFirst(IReadOnlyList<T> list, T item) => Remove(list, nameOf(item)) switch
    {
        Trees trees => Insert(trees, new Slot(trees.ByPlace.Min.Place - 1, item)),
        var rest => Of([item, .. rest]),
    };

    /// <summary>Puts an item at the position of the item with the same name, which must exist.</summary>
    public IReadOnlyList<T> Replace(IReadOnlyList<T> list, T item)
    {
        if (list is Trees trees)
        {
            var slot = trees.ByName[nameOf(item)];
            return Insert(Delete(trees, slot), slot with { Item = item });
        }

        T[] items = [.. list];
        items[PositionOf(list, nameOf(item))] = item;
        return items;
    }

    public IReadOnlyList<T> Remove(IReadOnlyList<T> list, string name)
    {
        if (Find(list, name) is not { } item)
        {
            return list;
        }

        return list.Count == 1 ? [] : list is Trees trees ? Delete(trees, trees.ByName[name]) : Without(list, item);

        static IReadOnlyList<T> Without(IReadOnlyList<T> list, T item) => list.Where(other => !ReferenceEquals(other, item)).ToArray();
    }

    private ImmutableSortedSet<(long Value, long Place)> SortedBy(Trees trees, Func<T, long> key) => trees.ByKey[Array.IndexOf(keys, key)];

    /// <summary>The number of items that sort before a value and place.</summary>
    private int Rank(Trees trees, Func<T, long> key, long value, long place) => SortedBy(trees, key).IndexOf((value, place)) switch
    {
        < 0 and var missing => ~missing,
        var found => found,
    };

    private int PositionAt(Trees trees, Func<T, long> key, long value, int rank) =>
        rank >= 0 && rank < trees.Count && SortedBy(trees, key)[rank] is var found && found.Value == value ? trees.PositionOf(found.Place) : -1;

    private Trees Append(Trees trees, T item) => Insert(trees, new Slot(trees.ByPlace.Max.Place + 1, item));

    private Trees Insert(Trees trees, Slot slot) => new(
        trees.ByPlace.Add(slot),
        trees.ByName.SetItem(nameOf(slot.Item), slot),
        [.. trees.ByKey.Select((sorted, i) => sorted.Add((keys[i](slot.Item), slot.Place)))],
        trees.Weight + weightOf(slot.Item));

    private Trees Delete(Trees trees, Slot slot) => new(
        trees.ByPlace.Remove(slot),
        trees.ByName.Remove(nameOf(slot.Item)),
        [.. trees.ByKey.Select((sorted, i) => sorted.Remove((keys[i](slot.Item), slot.Place)))],
        trees.Weight - weightOf(slot.Item));

    /// <param name="Place">Orders the items. Unlike a position, it does not change when other items are removed.</param>
    private readonly record struct Slot(long Place, T Item) : IComparable<Slot>
    {
        public int CompareTo(Slot other) => Place.CompareTo(other.Place);
    }

    private sealed class Trees(
        ImmutableSortedSet<Slot> byPlace, ImmutableSortedDictionary<string, Slot> byName, ImmutableSortedSet<(long Value, long Place)>[] byKey, long weight)
        : IReadOnlyList<T>
    {
        public static Trees Empty(int keys) => new(
            [],
            ImmutableSortedDictionary.Create<string, Slot>(StringComparer.Ordinal),
            [.. Enumerable.Repeat(ImmutableSortedSet<(long, long)>.Empty, keys)],
            0);

        public ImmutableSortedSet<Slot> ByPlace => byPlace;

        public ImmutableSortedDictionary<string, Slot> ByName => byName;

        public ImmutableSortedSet<(long Value, long Place)>[] ByKey => byKey;

        public long Weight => weight;

        public int Count => byPlace.Count;

        public T this[int index] => byPlace[index].Item;

        public int PositionOf(long place) => byPlace.IndexOf(new Slot(place, null!));

        public IEnumerator<T> GetEnumerator() => byPlace.Select(slot => slot.Item).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
