using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using Quorate.Tendermint.Chain;
using Quorate.Tendermint.Founding;

namespace Quorate.Tendermint.Receipts;

/// <summary>What a relay submits to the other end of a link: receipts without the changes of members that the receiver has already followed.</summary>
/// <param name="Headers">Each with the members that committed it, of which the receiver keeps only the hash.</param>
/// <param name="Result">The statement with its place in the last header's results. A leaf holds only the digest of a long result.</param>
public sealed record ClusterLinkProof(IReadOnlyList<(SignedHeader Signed, ValidatorSet Members)> Headers, StatementProof? Result)
{
    /// <summary>Bounds the signatures that one command makes every member check.</summary>
    public const int MaxHeaders = 16;

    /// <summary>If the receiver is too many changes of members behind, the proof has only the next changes.</summary>
    /// <param name="genesis">That of the cluster which issued the receipt.</param>
    /// <param name="afterHeight">The receiver's <see cref="PeerTrust.Height"/>.</param>
    public static byte[] OfStatement(Genesis genesis, Receipt receipt, ClusterLinkResult.Statement statement, long afterHeight) =>
        Encode(HeadersOf(genesis, receipt, afterHeight), new(receipt.Result.Leaf, receipt.Result.Path, statement));

    /// <summary>As <see cref="OfStatement"/>, for two receipts whose headers have one height.</summary>
    public static byte[] OfConflict(Genesis genesis, Receipt first, Receipt second, long afterHeight) =>
        Encode([.. HeadersOf(genesis, first, afterHeight), HeadersOf(genesis, second, afterHeight)[^1]], result: null);

    /// <exception cref="FormatException">The bytes are corrupt.</exception>
    public static ClusterLinkProof Decode(ReadOnlyMemory<byte> data) => ChainCodec.Decode(data, (ref reader) => new ClusterLinkProof(
        reader.List(MaxHeaders, (ref each) => (SignedHeader.Read(ref each), ValidatorSet.Read(ref each))), reader.Optional(StatementProof.Read)));

    public byte[] Encode() => new ByteWriter()
        .List(Headers, (to, each) => to.Item(each.Signed, SignedHeader.Write).Item(each.Members, ValidatorSet.Write))
        .Optional(Result, StatementProof.Write).ToArray();

    private static byte[] Encode(List<(SignedHeader, ValidatorSet)> headers, StatementProof? result) =>
        new ClusterLinkProof([.. headers.Take(MaxHeaders)], headers.Count <= MaxHeaders ? result : null).Encode();

    private static List<(SignedHeader, ValidatorSet)> HeadersOf(Genesis genesis, Receipt receipt, long afterHeight)
    {
        var members = receipt.Changes.Select(change => change.Next).Prepend(genesis.Validators).ToList();
        var changes = receipt.Changes.Select(change => change.Announcement).Zip(members).Where(each => each.First.Header.Height > afterHeight);
        return [.. changes, (receipt.Result.Header, members[^1])];
    }
}

/// <param name="Leaf">An encoded <see cref="CommandLeaf"/>.</param>
public sealed record StatementProof(ReadOnlyMemory<byte> Leaf, IReadOnlyList<MerkleStep> Path, ClusterLinkResult.Statement Statement)
{
    private const int MaxDepth = 32;

    internal static void Write(ByteWriter writer, StatementProof it) => writer
        .Bytes(it.Leaf.Span).List(it.Path, (to, step) => to.Bool(step.IsLeft).Hash(step.Sibling)).Item(it.Statement, ClusterLinkResult.Statement.Write);

    internal static StatementProof Read(ref ByteReader reader) =>
        new(reader.Bytes(), reader.List(MaxDepth, (ref each) => new MerkleStep(each.Bool(), each.Hash())), ClusterLinkResult.Statement.Read(ref reader));
}
