using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Receipts;

/// <summary>A header with the precommits that committed it.</summary>
public sealed record SignedHeader(Header Header, QuorumCertificate Commit)
{
    public static void Write(ByteWriter writer, SignedHeader it) => writer.Item(it.Header, Header.Write).Item(it.Commit, QuorumCertificate.Write);

    public static SignedHeader Read(ref ByteReader reader) => new(Header.Read(ref reader), QuorumCertificate.Read(ref reader));
}

/// <summary>Proof that one set of members handed over to the next.</summary>
/// <param name="Announcement">The last header of the old set. It contains the hash of <paramref name="Next"/>.</param>
public sealed record ValidatorChange(SignedHeader Announcement, ValidatorSet Next)
{
    public static void Write(ByteWriter writer, ValidatorChange it) => writer.Item(it.Announcement, SignedHeader.Write).Item(it.Next, ValidatorSet.Write);

    public static ValidatorChange Read(ref ByteReader reader) => new(SignedHeader.Read(ref reader), ValidatorSet.Read(ref reader));
}

/// <summary>Proof that a leaf is among the results of a block.</summary>
/// <param name="Leaf">An encoded <see cref="ResultLeaf"/>.</param>
/// <param name="Header">The header of the following block, which contains the root of those results.</param>
public sealed record ResultProof(ReadOnlyMemory<byte> Leaf, IReadOnlyList<MerkleStep> Path, SignedHeader Header)
{
    private const int MaxDepth = 32;

    /// <param name="leaves">All leaves of the block before <paramref name="next"/>.</param>
    public static ResultProof Create(IReadOnlyList<ReadOnlyMemory<byte>> leaves, int position, SignedHeader next) =>
        new(leaves[position], Merkle.Path([.. leaves.Select(leaf => Merkle.Leaf(leaf.Span))], position), next);

    public static void Write(ByteWriter writer, ResultProof it) =>
        writer.Bytes(it.Leaf.Span).List(it.Path, (to, step) => to.Bool(step.IsLeft).Hash(step.Sibling)).Item(it.Header, SignedHeader.Write);

    public static ResultProof Read(ref ByteReader reader) =>
        new(reader.Bytes(), reader.List(MaxDepth, (ref each) => new MerkleStep(each.Bool(), each.Hash())), SignedHeader.Read(ref reader));
}
