using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Consensus;

/// <summary>What a member must remember after a crash: the last round in which it signed. It never signs in an earlier round or height again.</summary>
public sealed record SigningState
{
    private const byte Version = 1;

    internal SigningState(long height, int round) => (Height, Round) = (height, round);

    public long Height { get; }

    public int Round { get; }

    /// <summary>The member's own votes in this round.</summary>
    internal IReadOnlyList<Vote> Signed { get; init; } = [];

    internal int LockedRound { get; init; } = -1;

    internal Hash LockedBlock { get; init; }

    /// <summary>The block to propose again. If all members restarted with a lock but without a block, the height could never finish.</summary>
    internal CertifiedBlock? Valid { get; init; }

    /// <summary>The votes that led to this round. Members that restart in an earlier round may have no other way to follow.</summary>
    internal IReadOnlyList<Vote> RoundProof { get; init; } = [];

    public byte[] Encode() => new ByteWriter(1024 + (Valid is null ? 0 : MessageCodec.SizeOf(Valid)))
        .Byte(Version).VarInt(Height).VarInt(Round).List(Signed, Vote.Write).VarInt(LockedRound + 1).Hash(LockedBlock)
        .Optional(Valid, CertifiedBlock.Write).List(RoundProof, Vote.Write)
        .ToArray();

    /// <exception cref="FormatException">The bytes are corrupt, or a later version wrote them.</exception>
    public static SigningState Decode(ReadOnlyMemory<byte> data) => ChainCodec.Decode(data, (ref reader) => reader.Byte() != Version
        ? throw new FormatException("the signing state has an unknown version")
        : new SigningState(reader.Height(), reader.Round())
        {
            Signed = reader.List(VoteBook.Kinds, Vote.Read),
            LockedRound = reader.Round() - 1,
            LockedBlock = reader.Hash(),
            Valid = reader.Optional(CertifiedBlock.Read),
            RoundProof = reader.List(2 * ValidatorSet.MaxMembers, Vote.Read),
        });
}
