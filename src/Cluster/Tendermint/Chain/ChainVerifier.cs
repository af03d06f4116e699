using Quorate.Core.StateMachine.Consortium;

namespace Quorate.Tendermint.Chain;

/// <summary>Verifies proofs for the state machine, which knows neither their encoding nor the signature algorithm.</summary>
/// <param name="cluster">The hash of the genesis.</param>
public sealed partial class ChainVerifier(Hash cluster, IVerifier verifier) : IChainVerifier
{
    private readonly Hash _cluster = cluster;
    private readonly IVerifier _verifier = verifier;

    public string Cluster { get; } = cluster.ToString();

    public DoubleVote? VerifyEvidence(ReadOnlyMemory<byte> evidence)
    {
        try
        {
            var votes = ChainCodec.Decode(evidence, Evidence.Read);
            return votes.First.ConflictsWith(votes.Second) ? new(votes.Signer.ToString(), votes.First.Height, votes.IsValid(_cluster, _verifier)) : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }
}
