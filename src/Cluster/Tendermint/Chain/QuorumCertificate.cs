namespace Quorate.Tendermint.Chain;

public readonly record struct VoteSignature(PublicKey Signer, ReadOnlyMemory<byte> Signature);

/// <summary>Votes of one kind and round for one block. Precommits of a quorum commit the block. Prevotes of a quorum justify proposing it again.</summary>
public sealed record QuorumCertificate(VoteKind Kind, long Height, int Round, Hash Block, IReadOnlyList<VoteSignature> Signatures)
{
    public IEnumerable<Vote> Votes => Signatures.Select(each => new Vote(Kind, Height, Round, Block, each.Signer) { Signature = each.Signature });

    /// <summary>Whether this proves that a quorum of <paramref name="validators"/> committed the header. The caller must already trust that set.</summary>
    public bool Commits(Header header, ValidatorSet validators, IVerifier verifier) =>
        Kind == VoteKind.Precommit && Height == header.Height && Block == header.ComputeHash() && header.Validators == validators.Hash
        && validators.IsQuorum(WeightIn(validators)) && Votes.All(vote => vote.IsSigned(header.Cluster, verifier));

    public static void Write(ByteWriter writer, QuorumCertificate it) => writer
        .Byte((byte)it.Kind).VarInt(it.Height).VarInt(it.Round).Hash(it.Block)
        .List(it.Signatures, (to, each) => to.Key(each.Signer).Bytes(each.Signature.Span));

    public static QuorumCertificate Read(ref ByteReader reader) => new(
        reader.OneOf<VoteKind>(), reader.Height(), reader.Round(), reader.Hash(),
        reader.List(ValidatorSet.MaxMembers, (ref each) => new VoteSignature(each.Key(), each.Signature())));

    /// <summary>The weight of the signers, or 0 if a signer is repeated or does not vote. This does not check the signatures.</summary>
    internal long WeightIn(ValidatorSet validators)
    {
        Span<bool> counted = stackalloc bool[ValidatorSet.MaxMembers];
        var weight = 0L;
        foreach (var each in Signatures)
        {
            var index = validators.IndexOf(each.Signer);
            if (index < 0 || counted[index])
            {
                return 0;
            }

            counted[index] = true;
            weight += validators.Members[index].Weight;
        }

        return weight;
    }
}

/// <summary>A block with the votes of a quorum. The certificate of a decided block holds precommits.</summary>
public sealed record CertifiedBlock(Block Block, QuorumCertificate Certificate) : IMessage
{
    public static void Write(ByteWriter writer, CertifiedBlock it) => writer.Item(it.Block, Block.Write).Item(it.Certificate, QuorumCertificate.Write);

    public static CertifiedBlock Read(ref ByteReader reader) => new(Block.Read(ref reader), QuorumCertificate.Read(ref reader));
}
