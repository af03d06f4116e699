using Quorate.Core.StateMachine.Consortium.ClusterLinks;

namespace Quorate.Core.StateMachine.Consortium;

/// <summary>Checks signatures while a command is applied. Every member must get the same result for the same bytes, and no bytes make it throw.</summary>
public interface IChainVerifier
{
    /// <summary>What one signature check counts for in a member's budget of work; see <see cref="Footprint.Work"/>.</summary>
    const int SignatureWork = 64 << 10;

    /// <summary>The hash of this cluster's genesis, in lower-case hexadecimal.</summary>
    string Cluster { get; }

    /// <returns>Null unless the bytes are two votes of one key for different blocks in the same step.</returns>
    DoubleVote? VerifyEvidence(ReadOnlyMemory<byte> evidence);

    /// <returns>Null if the text is not a genesis file.</returns>
    PeerGenesis? ReadGenesis(string json);

    /// <summary>Checks the signatures and hashes of another cluster's proof. The link decides whether it trusts the signers.</summary>
    /// <param name="signatures">An upper bound of the signatures that were checked.</param>
    /// <returns>Null if the proof is corrupt, or a signature or hash in it is wrong.</returns>
    PeerProof? VerifyPeerProof(ReadOnlyMemory<byte> proof, out int signatures);
}

/// <param name="Key">The signer, as in <see cref="ConsortiumMember.VotingKey"/>.</param>
/// <param name="IsSigned">Whether both signatures are valid for this cluster.</param>
public sealed record DoubleVote(string Key, long Height, bool IsSigned);
