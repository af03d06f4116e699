using Quorate.Core.StateMachine.Regions;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>A version that this region wrote, and that another region's drop removed here.</summary>
/// <param name="Dot">The version's number among this region's changes of the document.</param>
/// <param name="IsCovered">Whether this region has written the document since.</param>
internal sealed record HiddenWrite(string Collection, string Key, long Dot, HlcTimestamp DroppedAt, bool IsCovered);

/// <summary>
/// The versions that will return if the drop had not seen them. A write in the meantime gets a clock that covers such a version,
/// although its caller could not read it.
/// </summary>
internal sealed class HiddenWrites
{
    private const byte Tag = 168;

    /// <summary>Bounds the work of one log entry.</summary>
    private const int ExpireAtOnce = 100;

    private readonly CowTree<HiddenWrite, HiddenWrite> _byName = new(
        Comparer<HiddenWrite>.Create(ByName), write => StateSize.Of(write.Key));
    private readonly SortedSet<HiddenWrite> _byAge = new(Comparer<HiddenWrite>.Create(ByAge));

    public long Size => _byName.Bytes;

    public void Add(HiddenWrite write)
    {
        if (!_byName.TryGet(write, out _))
        {
            _byName.Set(write, write);
            _byAge.Add(write);
        }
    }

    /// <summary>Notes that this region writes a document.</summary>
    public void Cover(string collection, string key)
    {
        if (_byName.Count == 0)
        {
            return;
        }

        var from = _byName.From(NameOf(collection, key, dot: 0)).Select(pair => pair.Value);
        foreach (var write in from.TakeWhile(write => write.Collection == collection && write.Key == key).ToList())
        {
            _byName.Set(write, write with { IsCovered = true });
        }
    }

    /// <summary>Forgets a hidden version that returns with a time after its drop.</summary>
    /// <param name="isDropped">Whether a later drop still hides it.</param>
    /// <returns>Null if the change is no such version.</returns>
    public HiddenWrite? TakeReturned(ChangeEvent change, string self, bool isDropped)
    {
        if (change is not { Key: { } key, Version: { } version } || version.Region != self)
        {
            return null;
        }

        if (!_byName.TryGet(NameOf(change.Collection, key, version.Dot), out var write) || change.At <= write.DroppedAt)
        {
            return null;
        }

        if (write.IsCovered || !isDropped)
        {
            Remove(write);
        }

        return write;
    }

    /// <summary>The records are kept as long as tombstones are.</summary>
    public void Expire(HlcTimestamp now)
    {
        for (var i = 0; i < ExpireAtOnce && _byAge.Min?.DroppedAt.AddMs(RegionSettings.KeepDeletionsMs) <= now; i++)
        {
            Remove(_byAge.Min!);
        }
    }

    public void Shorten(long bytes)
    {
        while (Size > bytes)
        {
            Remove(_byAge.Min!);
        }
    }

    public IEnumerable<SnapshotRecord> Freeze() => SnapshotRecord.Of(
        Tag,
        _byName.Freeze(),
        (writer, write) => writer.String(write.Collection).String(write.Key).VarInt(write.Dot).Time(write.DroppedAt).Bool(write.IsCovered));

    public bool Restore(byte tag, ref ByteReader reader)
    {
        if (tag == Tag)
        {
            Add(new HiddenWrite(reader.String(), reader.String(), reader.VarInt(), reader.Time(), reader.Bool()));
        }

        return tag == Tag;
    }

    private static HiddenWrite NameOf(string collection, string key, long dot) =>
        new(collection, key, dot, HlcTimestamp.Zero, IsCovered: false);

    private static int ByName(HiddenWrite left, HiddenWrite right)
    {
        var order = string.CompareOrdinal(left.Collection, right.Collection);
        order = order != 0 ? order : string.CompareOrdinal(left.Key, right.Key);
        return order != 0 ? order : left.Dot.CompareTo(right.Dot);
    }

    private static int ByAge(HiddenWrite left, HiddenWrite right) =>
        left.DroppedAt != right.DroppedAt ? left.DroppedAt.CompareTo(right.DroppedAt) : ByName(left, right);

    private void Remove(HiddenWrite write)
    {
        _byName.Remove(write);
        _byAge.Remove(write);
    }
}
