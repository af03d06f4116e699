namespace Quorate.Tendermint.Chain;

public enum VoteKind : byte
{
    /// <summary>The proposer's signature on its block. As a vote, it makes two proposals in one round ordinary <see cref="Evidence"/>.</summary>
    Proposal,
    Prevote,
    Precommit,
}

/// <summary>A signed statement about a block. An honest member signs at most one of each kind in a round.</summary>
/// <param name="Block">Zero is a vote for nil.</param>
public sealed record Vote(VoteKind Kind, long Height, int Round, Hash Block, PublicKey Signer) : IMessage
{
    /// <summary>In a repeated proposal, the round in which a quorum prevoted for the block. Otherwise -1.</summary>
    public int ValidRound { get; init; } = -1;

    public ReadOnlyMemory<byte> Signature { get; init; }

    public Vote Sign(Hash cluster, ISigner signer) => this with { Signature = signer.Sign(ToSign(cluster)) };

    public bool IsSigned(Hash cluster, IVerifier verifier) => verifier.Verify(Signer, ToSign(cluster), Signature.Span);

    /// <summary>Whether one key voted for two different blocks in the same step. This does not check the signatures.</summary>
    public bool ConflictsWith(Vote other) => IsSameStep(other) && Block != other.Block;

    public static void Write(ByteWriter writer, Vote it) => it.WriteContent(writer).Key(it.Signer).Bytes(it.Signature.Span);

    public static Vote Read(ref ByteReader reader)
    {
        var (kind, height, round, block) = (reader.OneOf<VoteKind>(), reader.Height(), reader.Round(), reader.Hash());
        var validRound = (int)reader.Number(0, kind == VoteKind.Proposal ? round : 0, "valid round") - 1;
        return new Vote(kind, height, round, block, reader.Key()) { ValidRound = validRound, Signature = reader.Signature() };
    }

    internal bool IsCopyOf(Vote other) =>
        IsSameStep(other) && Block == other.Block && ValidRound == other.ValidRound && Signature.Span.SequenceEqual(other.Signature.Span);

    private bool IsSameStep(Vote other) => Kind == other.Kind && Height == other.Height && Round == other.Round && Signer == other.Signer;

    private ReadOnlySpan<byte> ToSign(Hash cluster) => WriteContent(ChainCodec.ToSign("quorate/vote/1"u8, cluster)).WrittenSpan;

    private ByteWriter WriteContent(ByteWriter writer) => writer.Byte((byte)Kind).VarInt(Height).VarInt(Round).Hash(Block).VarInt(ValidRound + 1);
}

/// <summary>Proof of double signing. Checking it needs only the cluster id.</summary>
public sealed record Evidence(Vote First, Vote Second) : IMessage
{
    public PublicKey Signer => First.Signer;

    public bool IsValid(Hash cluster, IVerifier verifier) =>
        First.ConflictsWith(Second) && First.IsSigned(cluster, verifier) && Second.IsSigned(cluster, verifier);

    public static void Write(ByteWriter writer, Evidence it) => writer.Item(it.First, Vote.Write).Item(it.Second, Vote.Write);

    public static Evidence Read(ref ByteReader reader) => new(Vote.Read(ref reader), Vote.Read(ref reader));
}
