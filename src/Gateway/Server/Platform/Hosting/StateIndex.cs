namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// Keeps one value for each object of a table of the mirror, and computes it again only after the object has changed.
/// It reads the mirror in steps, between which writes continue.
/// </summary>
/// <param name="nameOf">The name of a value's object.</param>
internal sealed class StateIndex<TItem, TValue>(
    ClusterClient cluster, ObjectTable<TItem> table, Func<TValue, string> nameOf)
    where TItem : class
    where TValue : class
{
    private const int Step = 1000;

    private readonly Lock _gate = new();
    private volatile SortedByName<TValue> _values = new([], nameOf);

    /// <summary>Also takes the changes of whatever else the values depend on.</summary>
    public StateChanges Changes { get; } = new(cluster, table.ChangedBy);

    /// <summary>The result of the last complete <see cref="Read"/>.</summary>
    public SortedByName<TValue> Last => _values;

    /// <summary>The caller must not hold the mirror's lock.</summary>
    /// <param name="read">Returns null for an object that the caller does not need.</param>
    /// <returns>The same instance until a value changes.</returns>
    public SortedByName<TValue> Read(Func<TItem, ClusterState, TValue?> read)
    {
        lock (_gate)
        {
            try
            {
                _values = Changes.Take() is { } names ? _values.With(ReadSome(names, read)) : ReadAll(read);
                return _values;
            }
            catch (Exception)
            {
                // The names that were taken are lost.
                Changes.AddAll();
                throw;
            }
        }
    }

    private List<(string Name, TValue? Value)> ReadSome(HashSet<string> names, Func<TItem, ClusterState, TValue?> read)
    {
        List<(string Name, TValue? Value)> changes = new(names.Count);
        foreach (var step in names.Chunk(Step))
        {
            changes.AddRange(cluster.Peek(state => Array.ConvertAll(step, name => (name, ValueOf(name, state)))));
        }

        return changes;

        TValue? ValueOf(string name, ClusterState state) =>
            table.Find(state, name) is { } item ? Kept(read(item, state)) : null;
    }

    /// <summary>An equal value is no change for the readers.</summary>
    private TValue? Kept(TValue? value)
    {
        var earlier = value is null ? null : _values.Find(nameOf(value));
        return earlier is not null && earlier.Equals(value) ? earlier : value;
    }

    private SortedByName<TValue> ReadAll(Func<TItem, ClusterState, TValue?> read)
    {
        List<TValue> found = [];
        string? after = null;
        do
        {
            after = cluster.Peek(state =>
            {
                var items = table.After(state, after).Take(Step).ToList();
                found.AddRange(items.Select(item => read(item, state)).OfType<TValue>());
                return items.Count == Step ? table.NameOf(items[^1]) : null;
            });
        }
        while (after is not null);
        var values = found.ConvertAll(value => Kept(value)!);
        return values.SequenceEqual(_values.Values, ReferenceEqualityComparer.Instance)
            ? _values : new([.. values], nameOf);
    }
}
