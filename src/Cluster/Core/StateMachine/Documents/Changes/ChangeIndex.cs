using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Replication;

namespace Quorate.Core.StateMachine.Documents.Changes;

/// <summary>
/// Lists the changes of a collection since a position. Each document and each conflict appears once, at its last change. A readable
/// document carries its own sequence number. This index adds a mark for each deleted document and for each conflict.
/// </summary>
public sealed class ChangeIndex
{
    /// <summary>
    /// Marks of deletions and of resolved conflicts, in all collections together. Beyond it, the oldest expire early.
    /// </summary>
    public const int MaxTombstones = 100_000;

    /// <summary>Bounds the work of one log entry.</summary>
    private const int ExpireAtOnce = 100;

    private const byte NumberTag = 163;
    private const byte MarkTag = 164;
    private const byte HorizonTag = 165;

    private readonly Predicate<string> _collectionExists;
    private readonly SyncTable _sync;
    private readonly CowTree<Place, ChangeMark> _marks = new(Comparer<Place>.Default, SizeOf);
    private readonly CowTree<string, Horizon> _horizons = new(StringComparer.Ordinal);

    // Derived from the marks. The dictionary is never enumerated.
    private readonly CowTree<ChangePosition, ChangeMark> _tombstones = new(Comparer<ChangePosition>.Default, SizeOf);
    private readonly Dictionary<(string Collection, string Key, string? Conflict), ChangeMark> _byName = [];
    private long _lastNumber;

    internal ChangeIndex(Predicate<string> collectionExists, SyncTable sync)
    {
        _collectionExists = collectionExists;
        _sync = sync;
    }

    /// <summary>Every later change has a position after this one.</summary>
    public ChangePosition Head => new(_sync.Last, _lastNumber);

    internal long Size => _marks.Bytes;

    /// <summary>The part of <see cref="Size"/> that <see cref="Shorten"/> can evict.</summary>
    internal long TombstoneBytes => _tombstones.Bytes;

    /// <summary>The earliest position from which a collection's changes are complete.</summary>
    public ChangePosition HorizonOf(string collection) =>
        _horizons.TryGet(collection, out var horizon) ? horizon.Position : default;

    /// <summary>When a conflict last changed in this region; null if it has no mark.</summary>
    public HlcTimestamp? ChangedAt(Conflict conflict) =>
        _byName.GetValueOrDefault((conflict.Collection, conflict.Key, conflict.Id))?.At;

    /// <summary>The changes after a position, oldest first. The state must not change meanwhile.</summary>
    public IEnumerable<CollectionChange> After(DocumentCollection collection, ChangePosition position)
    {
        using var documents = collection.ChangedAfter(position.Sequence).GetEnumerator();
        var hasDocument = documents.MoveNext();
        foreach (var mark in MarksOf(collection.Name, position with { Number = position.Number + 1 }))
        {
            while (hasDocument && documents.Current.Sequence <= mark.Position.Sequence)
            {
                yield return Of(documents.Current);
                hasDocument = documents.MoveNext();
            }

            yield return new CollectionChange(mark.Position, Document: null, mark);
        }

        while (hasDocument)
        {
            yield return Of(documents.Current);
            hasDocument = documents.MoveNext();
        }
    }

    /// <summary>
    /// Call it after the creation is in the change log. Positions in an earlier collection of this name become too old.
    /// </summary>
    internal void Created(string collection, in ApplyContext context)
    {
        if (context.Rules.KeepsUnseenWrites)
        {
            _horizons.Set(collection, new Horizon(collection, new ChangePosition(_sync.Last, 0)));
        }
    }

    internal void Dropped(string collection)
    {
        _horizons.Remove(collection);

        // A reopened conflict stays in the conflict log.
        foreach (var mark in MarksOf(collection, default).Where(mark => !mark.IsCurrent).ToList())
        {
            Remove(mark);
        }
    }

    internal void Written(string collection, string key)
    {
        if (_byName.TryGetValue((collection, key, null), out var deletion))
        {
            Remove(deletion);
        }
    }

    /// <summary>Call it after the deletion is in the change log.</summary>
    internal void Deleted(string collection, string key, string rev, in ApplyContext context)
    {
        if (context.Rules.KeepsUnseenWrites)
        {
            var position = new ChangePosition(_sync.Last, 0);
            Add(new ChangeMark(collection, key, position, context.Time, rev, Conflict: null, IsCurrent: false));
        }
    }

    internal void Changed(Conflict conflict, bool isLogged, in ApplyContext context)
    {
        if (!context.Rules.KeepsUnseenWrites || conflict.Collection == SyncEntry.BlobCollection)
        {
            return;
        }

        _lastNumber++;
        var isCurrent = isLogged && conflict.IsCurrent;
        Add(new ChangeMark(conflict.Collection, conflict.Key, Head, context.Time, Rev: null, conflict.Id, isCurrent));
    }

    internal void Expire(HlcTimestamp now)
    {
        for (var i = 0; i < ExpireAtOnce && _tombstones.Count > 0; i++)
        {
            if (_tombstones.First.Value.At.AddMs(RegionSettings.KeepDeletionsMs) > now)
            {
                return;
            }

            EvictOldest();
        }
    }

    internal void Shorten(long bytes)
    {
        while (_tombstones.Bytes > bytes)
        {
            EvictOldest();
        }
    }

    internal IEnumerable<SnapshotRecord> Freeze() => SnapshotRecord.OfCounter(NumberTag, _lastNumber)
        .Concat(SnapshotRecord.Of(MarkTag, _marks.Freeze(), Write))
        .Concat(SnapshotRecord.Of(HorizonTag, _horizons.Freeze(), Write));

    internal bool Restore(byte tag, ref ByteReader reader)
    {
        switch (tag)
        {
            case NumberTag:
                _lastNumber = reader.VarInt();
                return true;
            case MarkTag:
                Add(ReadMark(ref reader));
                return true;
            case HorizonTag:
                var horizon = new Horizon(reader.String(), ReadPosition(ref reader));
                _horizons.Set(horizon.Collection, horizon);
                return true;
            default:
                return false;
        }
    }

    private static long SizeOf(ChangeMark mark) => StateSize.Of(mark.Key);

    private static CollectionChange Of(Document document) => new(new ChangePosition(document.Sequence, 0), document, Mark: null);

    private static void Write(ByteWriter writer, ChangePosition position) =>
        writer.VarInt(position.Sequence).VarInt(position.Number);

    private static void Write(ByteWriter writer, Horizon horizon) =>
        writer.String(horizon.Collection).Item(horizon.Position, Write);

    private static void Write(ByteWriter writer, ChangeMark mark) => writer
        .String(mark.Collection)
        .String(mark.Key)
        .Item(mark.Position, Write)
        .Time(mark.At)
        .OptionalString(mark.Rev)
        .OptionalString(mark.Conflict)
        .Bool(mark.IsCurrent);

    private static ChangePosition ReadPosition(ref ByteReader reader) => new(reader.VarInt(), reader.VarInt());

    private static ChangeMark ReadMark(ref ByteReader reader) => new(
        reader.String(), reader.String(), ReadPosition(ref reader), reader.Time(), reader.OptionalString(),
        reader.OptionalString(), reader.Bool());

    private IEnumerable<ChangeMark> MarksOf(string collection, ChangePosition from) =>
        _marks.From(new Place(collection, from)).Select(pair => pair.Value).TakeWhile(mark => mark.Collection == collection);

    private void Add(ChangeMark mark)
    {
        if (_byName.TryGetValue((mark.Collection, mark.Key, mark.Conflict), out var former))
        {
            Remove(former);
        }

        _marks.Set(new Place(mark.Collection, mark.Position), mark);
        _byName.Add((mark.Collection, mark.Key, mark.Conflict), mark);
        if (!mark.IsCurrent)
        {
            _tombstones.Set(mark.Position, mark);
        }

        if (_tombstones.Count > MaxTombstones)
        {
            EvictOldest();
        }
    }

    private void Remove(ChangeMark mark)
    {
        _marks.Remove(new Place(mark.Collection, mark.Position));
        _byName.Remove((mark.Collection, mark.Key, mark.Conflict));
        _tombstones.Remove(mark.Position);
    }

    private void EvictOldest()
    {
        var mark = _tombstones.First.Value;
        Remove(mark);
        if (_collectionExists(mark.Collection) && mark.Position.IsAfter(HorizonOf(mark.Collection)))
        {
            _horizons.Set(mark.Collection, new Horizon(mark.Collection, mark.Position));
        }
    }

    private sealed record Horizon(string Collection, ChangePosition Position);

    private readonly record struct Place(string Collection, ChangePosition Position) : IComparable<Place>
    {
        public int CompareTo(Place other)
        {
            var order = string.CompareOrdinal(Collection, other.Collection);
            return order != 0 ? order : Position.CompareTo(other.Position);
        }
    }
}
