using Quorate.Core.Codec;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Consortium.ClusterLinks;

namespace Quorate.Core.Tests.Consortium;

/// <summary>Stands for a linked cluster whose members sign anything. A proof is an encoded statement.</summary>
internal sealed class StubPeerVerifier : IChainVerifier
{
    public string Cluster => "x";

    public DoubleVote? VerifyEvidence(ReadOnlyMemory<byte> evidence) => null;

    public PeerGenesis? ReadGenesis(string json) => new("peer", "peer", "members", Format: 7, UnbondingMs: null);

    public PeerProof? VerifyPeerProof(ReadOnlyMemory<byte> proof, out int signatures)
    {
        signatures = 1;
        try
        {
            var reader = new ByteReader(proof);
            return new([new("peer", Height: 1, "hash", "members", "members")], ClusterLinkResult.Statement.Read(ref reader), long.MaxValue);
        }
        catch (FormatException)
        {
            return null;
        }
    }
}
