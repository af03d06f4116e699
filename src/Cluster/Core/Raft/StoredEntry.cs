namespace Quorate.Core.Raft;

/// <summary>
/// An <see cref="Entry"/> of a Raft log as a value, for collections that keep many entries for long. The garbage collector would copy an object for each entry
/// twice, while all threads are paused.
/// </summary>
public readonly struct StoredEntry(Entry entry, ReadOnlyMemory<byte> data)
{
    private readonly EntryKind _kind = entry.Kind;
    private readonly bool _hasOwnLease = entry.OwnLease is not null;

    public Term Term { get; } = entry.Term;

    public LogIndex Index { get; } = entry.Index;

    public HlcTimestamp Time { get; } = entry.Time;

    public LeaseTime Lease { get; } = entry.Lease;

    /// <summary>As <see cref="Entry.Size"/>.</summary>
    public int Size => data.Length + Entry.HeaderSize;

    public Entry ToEntry() => new(Term, Index, Time, _kind, data) { OwnLease = _hasOwnLease ? Lease : null };
}
