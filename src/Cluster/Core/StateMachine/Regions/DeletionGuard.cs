using Quorate.Core.StateMachine.Formats;

namespace Quorate.Core.StateMachine.Regions;

/// <summary>How many documents of a collection other regions have deleted within a minute, and what of it waits for an operator.</summary>
/// <param name="WindowAt">When the minute began.</param>
/// <param name="Documents">What the collection held then.</param>
/// <param name="Deleted">Deletions let through since.</param>
/// <param name="Since">When the guard began to hold deletions; null: it holds none.</param>
/// <param name="Held">Deletions that wait.</param>
public sealed record DeletionGuard(string Collection, LeaseTime WindowAt, long Documents, long Deleted, HlcTimestamp? Since = null, long Held = 0);

/// <summary>
/// Holds deletions that other regions send when there are too many of them: a script gone wrong in one region shall not empty all of them. An
/// operator lets them through or refuses them.
/// </summary>
public sealed class DeletionGuardTable
{
    private const long WindowMs = 60_000;

    private readonly CowTree<string, DeletionGuard> _guards = new(StringComparer.Ordinal);
    private readonly CowTree<HeldKey, ChangeEvent> _held = new(Comparer<HeldKey>.Default, change => change.Cost);

    /// <summary>Deletions that wait, of all collections.</summary>
    public int Held => _held.Count;

    /// <summary>What they count for; see <see cref="ChangeEvent.Cost"/>.</summary>
    internal long Size => _held.Bytes;

    /// <summary>Guards that hold deletions.</summary>
    public IEnumerable<DeletionGuard> Active => _guards.All().Select(pair => pair.Value).Where(guard => guard.Since is not null);

    public DeletionGuard? Get(string collection) => _guards.TryGet(collection, out var guard) ? guard : null;

    /// <summary>What waits in a collection; the drop of the collection itself comes first. The table must not change meanwhile.</summary>
    public IEnumerable<ChangeEvent> HeldOf(string collection) =>
        _held.From(new HeldKey(collection, "", HlcTimestamp.Zero, "", "")).TakeWhile(pair => pair.Key.Collection == collection)
            .Select(pair => pair.Value);

    /// <summary>Counts deletions that another region asks for. True: they wait, and the change is kept for the operator.</summary>
    /// <param name="documents">What the collection holds.</param>
    /// <param name="count">Documents that the change would delete.</param>
    internal bool Holds(ChangeEvent change, long documents, long count, RegionSettings settings, in ApplyContext context)
    {
        if (settings.DeletionGuardShare >= 1)
        {
            return false;
        }

        var guard = Get(change.Collection);
        if (guard is null || (guard.Since is null && context.Over >= guard.WindowAt.AddMs(WindowMs)))
        {
            guard = new DeletionGuard(change.Collection, context.Lease, documents, 0);
        }

        var allowed = Math.Max(settings.DeletionGuardMinimum, (long)(settings.DeletionGuardShare * guard.Documents));
        if (guard.Since is null && guard.Deleted + count <= allowed)
        {
            _guards.Set(guard.Collection, guard with { Deleted = guard.Deleted + count });
            return false;
        }

        var key = HeldKey.Of(change);
        var added = 1;
        if (_held.Count > 0 && FindEqual(key, context.Rules) is { } equal)
        {
            _held.Remove(equal);
            added = 0;
        }

        _held.Set(key, change);
        _guards.Set(guard.Collection, guard with { Since = guard.Since ?? context.Time, Held = guard.Held + added });
        return true;
    }

    /// <summary>Takes what waits out, at most so many; the guard lets go with the last.</summary>
    internal IReadOnlyList<ChangeEvent> Take(string collection, int max)
    {
        if (Get(collection) is not { } guard)
        {
            return [];
        }

        var taken = HeldOf(collection).Take(max).ToList();
        taken.ForEach(change => _held.Remove(HeldKey.Of(change)));
        if (taken.Count == guard.Held)
        {
            _guards.Remove(collection);
        }
        else
        {
            _guards.Set(collection, guard with { Held = guard.Held - taken.Count });
        }

        return taken;
    }

    internal IEnumerable<SnapshotRecord> Freeze() => SnapshotRecord.Of(RegionFormat.DeletionGuardTag, _guards.Freeze(), RegionFormat.Write)
        .Concat(SnapshotRecord.Of(RegionFormat.HeldDeletionTag, _held.Freeze(), ChangeFormat.Write));

    internal void Restore(DeletionGuard guard) => _guards.Set(guard.Collection, guard);

    internal void Restore(ChangeEvent held) => _held.Set(HeldKey.Of(held), held);

    /// <summary>Deletions that survive a drop share its time. From log format 9 on, their revisions tell them apart.</summary>
    private HeldKey? FindEqual(HeldKey key, LogRules rules)
    {
        var from = rules.KeepsUnseenWrites ? key : key with { Rev = "" };
        var next = _held.From(from).Select(pair => pair.Key).FirstOrDefault();
        var isEqual = rules.KeepsUnseenWrites ? next == key : next with { Rev = "" } == from;
        return isEqual ? next : null;
    }
}

/// <summary>A deletion that waits. Several may be for the same document: regions that did not know of each other.</summary>
/// <param name="Key">Empty for the drop of the collection.</param>
internal readonly record struct HeldKey(string Collection, string Key, HlcTimestamp At, string Origin, string Rev) : IComparable<HeldKey>
{
    public static HeldKey Of(ChangeEvent change) =>
        new(change.Collection, change.Key ?? "", change.At, change.Origin, change.Version?.Rev ?? "");

    public int CompareTo(HeldKey other) =>
        string.CompareOrdinal(Collection, other.Collection) is var collection and not 0 ? collection
        : string.CompareOrdinal(Key, other.Key) is var key and not 0 ? key
        : At != other.At ? At.CompareTo(other.At)
        : Origin != other.Origin ? string.CompareOrdinal(Origin, other.Origin)
        : string.CompareOrdinal(Rev, other.Rev);
}
