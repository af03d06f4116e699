using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Consensus;

/// <summary>The decisions on which the guarantees rest. The simulation replaces them with injected bugs, one at a time, and must detect each.</summary>
internal class SafetyRules
{
    public static readonly SafetyRules Right = new();

    /// <summary>A vote that is sent before it is durable can be contradicted after a crash.</summary>
    public virtual bool SavesBeforeSending => true;

    /// <summary>The proof assumes gossip: what one honest member has received, every honest member eventually receives.</summary>
    public virtual bool Relays => true;

    public virtual bool IsQuorum(ValidatorSet validators, long weight, int voters) => validators.IsQuorum(weight);

    /// <summary>A signer counts once.</summary>
    public virtual long WeightOf(QuorumCertificate certificate, ValidatorSet validators) => certificate.WeightIn(validators);

    /// <summary>Lines 23 and 29: only a quorum of prevotes that is at least as recent as the lock releases it.</summary>
    public virtual bool Unlocks(int lockedRound, int validRound) => lockedRound <= validRound;

    /// <summary>Line 28: the valid round of a proposal needs proof.</summary>
    public virtual bool IsJustified(bool hasPrevotes) => hasPrevotes;

    /// <summary>Line 49: only precommits decide.</summary>
    public virtual bool Decides(VoteKind kind) => kind == VoteKind.Precommit;

    /// <summary>Line 55: faulty members alone cannot move a member to a later round.</summary>
    public virtual bool SkipsRound(ValidatorSet validators, long weight) => validators.IncludesHonest(weight);

    public virtual bool IsSigned(Vote vote, Hash cluster, IVerifier verifier) => vote.IsSigned(cluster, verifier);

    /// <summary>A proposer cannot submit a record in the name of another member.</summary>
    public virtual bool IsSigned(SignedRecord record, Hash cluster, IVerifier verifier) => record.IsSigned(cluster, verifier);

    /// <summary>A restart keeps both the signed votes and the lock.</summary>
    public virtual SigningState? Restored(SigningState? saved) => saved;
}
