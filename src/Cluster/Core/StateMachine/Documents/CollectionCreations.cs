namespace Quorate.Core.StateMachine.Documents;

/// <summary>A creation of a last-writer-wins collection.</summary>
/// <param name="Discards">Whether it has chosen to discard losing versions.</param>
internal sealed record Creation(HlcTimestamp At, bool Discards);

/// <summary>
/// The creations of each last-writer-wins collection since its last drop. Regions can create a collection concurrently,
/// and it discards losing versions only if all of them have chosen that. The order of arrival does not matter.
/// </summary>
internal sealed class CollectionCreations
{
    private const byte Tag = 170;

    private readonly CowTree<string, Entry> _byName = new(StringComparer.Ordinal);

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<Creation> Of(string collection) =>
        _byName.TryGet(collection, out var entry) ? entry.Creations : [];

    /// <param name="createdAt">The collection's latest creation, whose own change may still be on its way.</param>
    /// <param name="droppedAt">Its latest drop, which has cancelled the earlier creations.</param>
    public bool Discards(string collection, HlcTimestamp createdAt, HlcTimestamp droppedAt)
    {
        var creations = Of(collection);
        return creations.Count > 0
            && creations.Contains(new Creation(createdAt, Discards: true))
            && creations.All(creation => creation.Discards || creation.At <= droppedAt);
    }

    /// <summary>A creation that has chosen to discard stays so when it arrives again without that choice.</summary>
    public void Add(string collection, Creation creation, HlcTimestamp droppedAt)
    {
        var all = Of(collection).Append(creation).GroupBy(each => each.At)
            .Select(same => new Creation(same.Key, same.Any(each => each.Discards)))
            .OrderBy(each => each.At)
            .ToList();

        // The latest stays, because a collection can survive its drop.
        var latest = all[^1].At;
        _byName.Set(collection, new Entry(collection, all.FindAll(each => each.At > droppedAt || each.At == latest)));
    }

    public void Remove(string collection) => _byName.Remove(collection);

    public IEnumerable<SnapshotRecord> Freeze() => SnapshotRecord.Of(
        Tag,
        _byName.Freeze(),
        (writer, entry) => writer.String(entry.Collection)
            .List(entry.Creations, (each, creation) => each.Time(creation.At).Bool(creation.Discards)));

    public bool Restore(byte tag, ref ByteReader reader)
    {
        if (tag != Tag)
        {
            return false;
        }

        var entry = new Entry(reader.String(), reader.List((ref reader) => new Creation(reader.Time(), reader.Bool())));
        _byName.Set(entry.Collection, entry);
        return true;
    }

    private sealed record Entry(string Collection, IReadOnlyList<Creation> Creations);
}
