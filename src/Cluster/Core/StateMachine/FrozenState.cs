using System.Buffers.Binary;
using System.Security.Cryptography;
using Quorate.Core.Raft;

namespace Quorate.Core.StateMachine;

/// <summary>The state as it was after one entry: what a snapshot is written from, and the state hash taken over.</summary>
public sealed class FrozenState
{
    internal const int DigestBytes = 8;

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

    /// <summary>A short hash of each table, in the order of the tables. It shows where two states with different hashes differ.</summary>
    public byte[] TableDigests()
    {
        var (digests, writer) = (new byte[_tables.Length * DigestBytes], new ByteWriter());
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        for (var i = 0; i < _tables.Length; i++)
        {
            foreach (var (tag, write) in _tables[i])
            {
                writer.Clear();
                write(writer.Byte(tag));
                hash.AppendData(writer.WrittenSpan);
            }

            hash.GetHashAndReset().AsSpan(0, DigestBytes).CopyTo(digests.AsSpan(i * DigestBytes));
        }

        return digests;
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
