using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Regions;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>
/// A drop that this region made. It is responsible for the versions that were written in the interval (After, At].
/// </summary>
/// <param name="After">
/// The latest drop that was known before. The region that made that drop is responsible for earlier versions.
/// </param>
/// <param name="OtherDrops">
/// For each region, the time of its own concurrent drop. That drop had seen the region's earlier writes.
/// </param>
/// <param name="HasClocks">False after the clocks of the dropped documents have expired or were evicted.</param>
internal sealed record OwnDrop(string Collection, HlcTimestamp After, HlcTimestamp At, VectorClock OtherDrops, bool HasClocks);

/// <summary>
/// Records which versions this region's drops had seen, so that it can recognize a concurrent write when it arrives.
/// </summary>
internal sealed class OwnDrops
{
    private const byte DropTag = 161;
    private const byte ClockTag = 162;

    private readonly CowTree<(string Collection, HlcTimestamp At), OwnDrop> _drops =
        new(Comparer<(string, HlcTimestamp)>.Create(ByName), drop => StateSize.Of(drop.Collection));

    // By the time of the drop, which is unique within a region.
    private readonly CowTree<HlcTimestamp, DropClocks> _clocks = new(Comparer<HlcTimestamp>.Default);

    public long Size => _drops.Bytes + ClockBytes;

    /// <summary>The part of <see cref="Size"/> that <see cref="Shorten"/> can evict.</summary>
    public long ClockBytes { get; private set; }

    /// <param name="earlier">The time of the latest known drop of this name.</param>
    public void Add(DocumentCollection collection, HlcTimestamp earlier, HlcTimestamp at)
    {
        // The interval is empty after a received timestamp has made the clock overflow.
        if (at <= earlier)
        {
            return;
        }

        Store(new OwnDrop(collection.Name, earlier, at, VectorClock.Empty, HasClocks: true));
        foreach (var (key, versions) in collection.AllVersions())
        {
            Store(at, new DroppedClock(key, versions.Clock, HasSurvivor: false));
        }
    }

    /// <summary>Notes a drop that arrives from the region that made it.</summary>
    public void NoteOther(ChangeEvent drop)
    {
        if (!IsFirstDelivery(drop))
        {
            return;
        }

        var other = VectorClock.Of([KeyValuePair.Create(drop.Origin, Math.Max(drop.At.Value, 1))]);
        foreach (var own in From(drop.Collection, HlcTimestamp.Zero).Where(own => own.HasClocks && drop.At > own.After).ToList())
        {
            _drops.Set((own.Collection, own.At), own with { OtherDrops = own.OtherDrops.Merge(other) });
        }
    }

    /// <summary>
    /// Finds the drop of this region that covers a change by its time but had not seen it, and records the verdict.
    /// </summary>
    /// <returns>The time of that drop; null if there is none.</returns>
    public HlcTimestamp? Judge(ChangeEvent change, in ApplyContext context)
    {
        var drop = From(change.Collection, change.At).FirstOrDefault();
        if (change is not { Key: { } key, Version: { } version } || drop is null || change.At <= drop.After)
        {
            return null;
        }

        if (!_clocks.TryGet(drop.At, out var clocks))
        {
            return IsFirstDelivery(change) ? drop.At : null;
        }

        var known = clocks.ByKey.TryGet(key, out var dropped)
            ? dropped
            : new DroppedClock(key, VectorClock.Empty, HasSurvivor: false);
        if (IsCovered(version.Clock, known.Clock))
        {
            return null;
        }

        // A version may be ignored only together with every version that it replaces. One that is sent again may have been hidden
        // in its own region when that region dropped the collection.
        var withOwn = known.Clock.Next(version.Region, floor: version.Dot - 1);
        var region = context.Rules.RenamesRestoredWriters ? WriterId.RegionOf(version.Region) : version.Region;
        var wasDroppedByItsRegion = IsFirstDelivery(change) && change.At.Value <= drop.OtherDrops[region];
        if (wasDroppedByItsRegion && !known.HasSurvivor && IsCovered(version.Clock, withOwn))
        {
            Store(drop.At, known with { Clock = known.Clock.Merge(version.Clock) });
            return null;
        }

        Store(drop.At, known with { HasSurvivor = true });
        return drop.At;
    }

    /// <summary>The clocks are kept as long as tombstones are.</summary>
    public void Expire(HlcTimestamp now)
    {
        while (_clocks.Count > 0 && _clocks.First.Key.AddMs(RegionSettings.KeepDeletionsMs) <= now)
        {
            EvictOldest();
        }
    }

    public void Shorten(long bytes)
    {
        while (ClockBytes > bytes)
        {
            EvictOldest();
        }
    }

    public IEnumerable<SnapshotRecord> Freeze()
    {
        var clocks = _clocks.All().Select(pair => SnapshotRecord.Of(
            ClockTag,
            pair.Value.ByKey.Freeze(),
            (writer, dropped) => writer.Time(pair.Key).Item(dropped, Write))).ToList();
        return SnapshotRecord.Of(DropTag, _drops.Freeze(), Write).Concat(clocks.SelectMany(records => records));
    }

    public bool Restore(byte tag, ref ByteReader reader)
    {
        switch (tag)
        {
            case DropTag:
                Store(new OwnDrop(reader.String(), reader.Time(), reader.Time(), VectorClock.Read(ref reader), reader.Bool()));
                return true;
            case ClockTag:
                Store(reader.Time(), new DroppedClock(reader.String(), VectorClock.Read(ref reader), reader.Bool()));
                return true;
            default:
                return false;
        }
    }

    /// <summary>False for a part of a state copy, and for a change that a region offers again.</summary>
    private static bool IsFirstDelivery(ChangeEvent change) => change is { Number: > 0, Again: false };

    private static bool IsCovered(VectorClock clock, VectorClock by) =>
        clock.CompareTo(by) is ClockOrder.Before or ClockOrder.Equal;

    private static void Write(ByteWriter writer, DroppedClock dropped) =>
        writer.String(dropped.Key).Item(dropped.Clock, VectorClock.Write).Bool(dropped.HasSurvivor);

    private static int ByName((string Collection, HlcTimestamp At) left, (string Collection, HlcTimestamp At) right)
    {
        var order = string.CompareOrdinal(left.Collection, right.Collection);
        return order != 0 ? order : left.At.CompareTo(right.At);
    }

    private static void Write(ByteWriter writer, OwnDrop drop) =>
        writer.String(drop.Collection).Time(drop.After).Time(drop.At).Item(drop.OtherDrops, VectorClock.Write).Bool(drop.HasClocks);

    private IEnumerable<OwnDrop> From(string collection, HlcTimestamp at) =>
        _drops.From((collection, at)).Select(pair => pair.Value).TakeWhile(drop => drop.Collection == collection);

    private void Store(OwnDrop drop)
    {
        _drops.Set((drop.Collection, drop.At), drop);
        if (drop.HasClocks)
        {
            var byKey = new CowTree<string, DroppedClock>(StringComparer.Ordinal, dropped => StateSize.Of(dropped.Key));
            _clocks.Set(drop.At, new DropClocks(drop.Collection, byKey));
        }
    }

    private void Store(HlcTimestamp droppedAt, DroppedClock dropped)
    {
        if (!_clocks.TryGet(droppedAt, out var clocks))
        {
            throw new FormatException("the clock of a dropped document comes before its drop");
        }

        ClockBytes -= clocks.ByKey.Bytes;
        clocks.ByKey.Set(dropped.Key, dropped);
        ClockBytes += clocks.ByKey.Bytes;
    }

    /// <summary>One record stands for all drops of a collection that have lost their clocks.</summary>
    private void EvictOldest()
    {
        var (at, clocks) = _clocks.First;
        _clocks.Remove(at);
        ClockBytes -= clocks.ByKey.Bytes;
        var oldest = From(clocks.Collection, HlcTimestamp.Zero).First();
        _drops.Remove((oldest.Collection, oldest.At));
        Store(new OwnDrop(oldest.Collection, oldest.After, at, VectorClock.Empty, HasClocks: false));
    }

    /// <param name="HasSurvivor">Whether this region has sent a version of the document again.</param>
    private sealed record DroppedClock(string Key, VectorClock Clock, bool HasSurvivor);

    private sealed record DropClocks(string Collection, CowTree<string, DroppedClock> ByKey);
}
