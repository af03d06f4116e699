using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using Quorate.Tendermint.Founding;
using Quorate.Tendermint.Receipts;

namespace Quorate.Tendermint.Chain;

/// <summary>The genesis files and the <see cref="ClusterLinkProof"/>s of other clusters.</summary>
public sealed partial class ChainVerifier
{
    public PeerGenesis? ReadGenesis(string json)
    {
        try
        {
            var peer = Genesis.Parse(json);
            return new(peer.Hash.ToString(), peer.Name, peer.Validators.Hash.ToString(), peer.Format, peer.Stake?.UnbondingMs);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    public PeerProof? VerifyPeerProof(ReadOnlyMemory<byte> proof, out int signatures)
    {
        signatures = 0;
        try
        {
            var (headers, result) = ClusterLinkProof.Decode(proof);
            signatures = headers.Sum(each => each.Signed.Commit.Signatures.Count);
            if (headers.Count == 0 || !headers.All(each => each.Signed.Commit.Commits(each.Signed.Header, each.Members, _verifier)))
            {
                return null;
            }

            PeerHeader[] committed = [.. headers.Select(each => each.Signed.Header).Select(it =>
                new PeerHeader(it.Cluster.ToString(), it.Height, it.ComputeHash().ToString(), it.Validators.ToString(), it.NextValidators.ToString()))];
            return result is null ? new(committed, null, 0)
                : Merkle.RootOf(result.Leaf.Span, result.Path) == headers[^1].Signed.Header.Results && TimeOf(result) is { } unixMs
                    ? new(committed, result.Statement, unixMs)
                : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>Returns null unless the leaf records the statement. The signers are not trusted yet, so the leaf's outcome is compared, not decoded.</summary>
    private static long? TimeOf(StatementProof result)
    {
        var reader = new ByteReader(result.Leaf);
        var (_, _, unixMs, _, _) = (reader.Byte(), reader.VarInt(), reader.VarInt(), reader.Bytes(), reader.Hash());
        var outcome = new ByteWriter();
        LeafOutcome.Write(outcome, result.Statement);
        return ResultLeaf.IdOf(result.Leaf.Span) is { Ticket: null } && result.Leaf.Span[reader.Position..].SequenceEqual(outcome.WrittenSpan) ? unixMs : null;
    }
}
