using System.Buffers.Binary;
using System.Security.Cryptography;
using Quorate.Core.Raft;

namespace Quorate.Core.StateMachine;

/// <summary>The state as it was after one entry: what a snapshot is written from, and the state hash taken over.</summary>
public sealed class FrozenState
{
    private readonly IEnumerable<SnapshotRecord>[] _tables;

    internal FrozenState(ClusterState state)
    {
        (AppliedIndex, AppliedTerm, Time, Lease) = (state.AppliedIndex, state.AppliedTerm, state.Time, state.Lease);
        _tables = new IEnumerable<SnapshotRecord>[state.Tables.Length];
        for (var i = 0; i < _tables.Length; i++)
        {
            _tables[i] = state.Tables[i].Freeze();
        }
    }

    public LogIndex AppliedIndex { get; }

    public Term AppliedTerm { get; }

    public HlcTimestamp Time { get; }

    public LeaseTime Lease { get; }

    /// <summary>Where a snapshot of this state stands in the log.</summary>
    public SnapshotMeta MetaWith(Membership membership) => new(AppliedIndex, AppliedTerm, Time, Lease, membership);

    /// <summary>
    /// The state as records, always in the same order: a tag that says what it holds, and an item each. A record is valid until the next is asked for.
    /// </summary>
    public IEnumerable<ReadOnlyMemory<byte>> Records()
    {
        var writer = new ByteWriter();
        IEnumerable<SnapshotRecord>[] parts = [[new(StateSnapshot.HeaderTag, WriteHeader)], .. _tables, [new(StateSnapshot.EndTag, _ => { })]];
        foreach (var part in parts)
        {
            foreach (var (tag, write) in part)
            {
                writer.Clear();
                write(writer.Byte(tag));
                yield return writer.WrittenMemory;
            }
        }
    }

    /// <summary>SHA-256 over <see cref="Records"/>, each with its length before it, as lower-case hexadecimal: equal on nodes that applied the same entries.</summary>
    public string Hash()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> length = stackalloc byte[4];
        foreach (var record in Records())
        {
            BinaryPrimitives.WriteInt32LittleEndian(length, record.Length);
            hash.AppendData(length);
            hash.AppendData(record.Span);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private void WriteHeader(ByteWriter writer)
    {
        writer.VarInt(StateSnapshot.Version).VarInt(AppliedIndex.Value).VarInt(AppliedTerm.Value).Time(Time);
        if (Lease.Value != Time.Value)
        {
            writer.Lease(Lease);
        }
    }
}
