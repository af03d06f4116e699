namespace Quorate.Core.Raft;

/// <summary>What an entry carries. The values are part of the log's format.</summary>
public enum EntryKind : byte
{
    /// <summary>The first entry of a leader's term; its data is a <see cref="TermStart"/>.</summary>
    TermStart = 1,

    /// <summary>A command for the state machine.</summary>
    Command = 2,

    /// <summary>A change of <see cref="Membership"/>.</summary>
    Membership = 3,

    /// <summary>Nothing but the time it carries: the leader proposes one when something is due to expire and no traffic comes.</summary>
    Clock = 4,
}

/// <summary>One entry of the log. Its two times are the only clocks the state machine knows.</summary>
/// <param name="Time">Stamped by the leader; strictly increasing along the log.</param>
/// <param name="Data">Owned by the entry: never a slice of a buffer that is used again.</param>
public sealed record Entry(Term Term, LogIndex Index, HlcTimestamp Time, EntryKind Kind, ReadOnlyMemory<byte> Data)
{
    /// <summary>
    /// Stamped by the leader, in whole milliseconds; never goes back along the log. Null in an entry of a version that had one time only:
    /// <see cref="Time"/> is both.
    /// </summary>
    public LeaseTime? OwnLease { get; init; }

    /// <summary>By how many milliseconds lease time may be ahead where no single leader stamps it: whatever ends, ends so much later. Never stored.</summary>
    public short SlackMs { get; init; }

    /// <summary>In a Byzantine cluster, the member whose record became this entry; otherwise null. Never stored.</summary>
    public string? Signer { get; init; }

    public LeaseTime Lease => OwnLease ?? new LeaseTime(Time.Value);

    /// <summary>Bytes that this entry counts for in limits on batches and memory: its data and a fixed share for the header.</summary>
    public int Size => Data.Length + HeaderSize;

    internal const int HeaderSize = 32;
}

/// <summary>What must survive a restart besides the log (Raft figure 2): the current term and whom this node voted for in it.</summary>
/// <param name="Commit">
/// Where the commit index stood, for people who look at a log. Recovery does not use it: after a crash the entries it counts may be
/// ones that the lost part of the same save was about to replace.
/// </param>
public readonly record struct HardState(Term Term, NodeId VotedFor, LogIndex Commit);

/// <summary>Where a snapshot stands in the log.</summary>
/// <param name="Index">The last entry whose effect it contains.</param>
/// <param name="Time">The time of that entry.</param>
/// <param name="Lease">Its lease time.</param>
public sealed record SnapshotMeta(LogIndex Index, Term Term, HlcTimestamp Time, LeaseTime Lease, Membership Membership);
