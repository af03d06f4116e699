namespace Quorate.Core.StateMachine;

/// <summary>A part of the replicated state, and what <see cref="ClusterState"/> asks of each. What a table does not say holds for one in which nothing ends by itself.</summary>
public abstract class StateTable
{
    /// <summary>The bytes of what is said about it; null when that stands with another table.</summary>
    internal virtual StateFormat? Format => null;

    /// <summary>What everything in it counts for; see <see cref="StateSize"/>.</summary>
    internal virtual long Size => 0;

    /// <summary>When something in it ends next by itself; null: nothing does. Somebody writes an entry of the log then, if nobody else does.</summary>
    internal virtual LeaseTime? NextDue => null;

    /// <summary>What policies and grants call the names in it; null if it has none.</summary>
    internal virtual string? Area => null;

    /// <summary>What an item counts for in its member's share of the quota; null if the item does not exist. See <see cref="Footprint"/>.</summary>
    internal virtual long? Measure(StateItem item) => null;

    /// <summary>Writes the version of an item, which may not exist. A motion lapses when these bytes change, so omit what a renewal changes.</summary>
    /// <returns>Null if no motion depends on items of this kind.</returns>
    internal virtual ByteWriter? WriteVersion(StateItem item, ByteWriter writer) => null;

    /// <summary>
    /// Comes before an entry that is dated before its predecessor. Stamps that order writes must still grow.
    /// </summary>
    /// <param name="latest">The time of the predecessor.</param>
    /// <param name="now">The time of the entry.</param>
    internal virtual void TurnTimeBack(HlcTimestamp latest, HlcTimestamp now)
    {
    }

    /// <summary>Ends what has ended by now; comes before every entry.</summary>
    internal virtual void ExpireDue(in ApplyContext context)
    {
    }

    /// <summary>Ends what was bound to a session that is over.</summary>
    internal virtual void EndSession(long session, in ApplyContext context)
    {
    }

    /// <summary>The table as records of a snapshot, always in the same order. It is as it was now, though they are enumerated later and elsewhere while the table changes.</summary>
    internal abstract IEnumerable<SnapshotRecord> Freeze();

    /// <summary>Takes in a record of this or an earlier version.</summary>
    /// <returns>False: it belongs to another table.</returns>
    /// <exception cref="FormatException">The record is damaged.</exception>
    internal abstract bool Restore(byte tag, ref ByteReader reader);

    /// <summary>Every table has all its records.</summary>
    internal virtual void Restored()
    {
    }
}

/// <summary>A record of a snapshot, to be written when its turn comes.</summary>
/// <param name="Tag">Says what it holds, and so which table takes it in. Part of the format: never reuse one.</param>
internal readonly record struct SnapshotRecord(byte Tag, Action<ByteWriter> Write)
{
    /// <summary>None as long as nothing was counted: a state that does not use a table has the bytes that it had before there was one.</summary>
    public static IEnumerable<SnapshotRecord> OfCounter(byte tag, long count) => count == 0 ? [] : [new(tag, writer => writer.VarInt(count))];

    /// <summary>One record for each value, in the order of the keys.</summary>
    public static IEnumerable<SnapshotRecord> Of<TKey, TValue>(byte tag, CowTree<TKey, TValue>.Frozen items, Action<ByteWriter, TValue> write) =>
        items.All().Select(pair => new SnapshotRecord(tag, writer => write(writer, pair.Value)));
}
