namespace Quorate.Server.Platform.Hosting;

/// <summary>An immutable list of values, in the ordinal order of their unique names.</summary>
internal sealed class SortedByName<T>(T[] values, Func<T, string> nameOf)
    where T : class
{
    public IReadOnlyList<T> Values => values;

    public static SortedByName<T> Of(IEnumerable<T> values, Func<T, string> nameOf) =>
        new([.. values.OrderBy(nameOf, StringComparer.Ordinal)], nameOf);

    /// <summary>The index of the first value whose name is not before this one.</summary>
    public static int PlaceOf(IReadOnlyList<T> values, Func<T, string> nameOf, string name)
    {
        var low = 0;
        var high = values.Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (string.CompareOrdinal(nameOf(values[middle]), name) < 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    public SortedByName<T> Cleared() => new([], nameOf);

    public T? Find(string name)
    {
        var index = PlaceOf(values, nameOf, name);
        return IsAt(index, name) ? values[index] : null;
    }

    /// <param name="changes">Each name occurs once. A null value removes its name.</param>
    /// <returns>This instance if nothing changes.</returns>
    public SortedByName<T> With(IEnumerable<(string Name, T? Value)> changes)
    {
        var effective = changes.Where(change => !ReferenceEquals(change.Value, Find(change.Name)))
            .OrderBy(change => change.Name, StringComparer.Ordinal).ToList();
        if (effective.Count == 0)
        {
            return this;
        }

        var merged = new List<T>(values.Length + effective.Count);
        var next = 0;
        foreach (var (name, value) in effective)
        {
            var index = PlaceOf(values, nameOf, name);
            merged.AddRange(new ReadOnlySpan<T>(values, next, index - next));
            next = IsAt(index, name) ? index + 1 : index;
            if (value is not null)
            {
                merged.Add(value);
            }
        }

        merged.AddRange(new ReadOnlySpan<T>(values, next, values.Length - next));
        return new([.. merged], nameOf);
    }

    /// <summary>The names whose value is new, removed or another instance.</summary>
    public IEnumerable<string> ChangedSince(SortedByName<T> earlier)
    {
        if (ReferenceEquals(this, earlier))
        {
            yield break;
        }

        var old = earlier.Values;
        var next = 0;
        foreach (var value in values)
        {
            while (next < old.Count && !ReferenceEquals(old[next], value)
                && string.CompareOrdinal(nameOf(old[next]), nameOf(value)) < 0)
            {
                yield return nameOf(old[next++]);
            }

            if (next == old.Count || !ReferenceEquals(old[next], value))
            {
                yield return nameOf(value);
            }

            if (next < old.Count && nameOf(old[next]) == nameOf(value))
            {
                next++;
            }
        }

        foreach (var removed in old.Skip(next))
        {
            yield return nameOf(removed);
        }
    }

    private bool IsAt(int index, string name) => index < values.Length && nameOf(values[index]) == name;
}
