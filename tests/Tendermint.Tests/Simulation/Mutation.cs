namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>A bug that is injected into the protocol to verify the checks. docs/internals/simulation.md describes each.</summary>
public enum Mutation
{
    None,
    MajorityIsQuorum,
    WeightsIgnored,
    SignerCountedTwice,
    LockIgnored,
    OlderPrevotesUnlock,
    JustificationNotChecked,
    PrevotesDecide,
    OneVoteSkipsRounds,
    VoteSignatureNotChecked,
    RecordSignatureNotChecked,
    SendBeforeSave,
    VotesLostInCrash,
    LockLostInCrash,
    NothingRelayed,

    // Bugs in proof of stake.
    WeightNotCapped,
    FeeRemainderDropped,
    EvidenceCountsAgain,
    EvidenceNotVerified,

    // Bugs in motions and shares.
    RetryVotesAgain,
    MotionOutlivesTarget,
    TransferIdsShared,
    ReceiverCharged,
}

internal sealed class MutatedRules(Mutation mutation) : SafetyRules
{
    public override bool SavesBeforeSending => mutation != Mutation.SendBeforeSave;

    public override bool Relays => mutation != Mutation.NothingRelayed;

    public override bool IsQuorum(ValidatorSet validators, long weight, int voters) => mutation switch
    {
        Mutation.MajorityIsQuorum => weight * 2 > validators.TotalWeight,
        Mutation.WeightsIgnored => weight > 0 && voters * 3 > validators.Members.Count * 2,
        _ => base.IsQuorum(validators, weight, voters),
    };

    public override long WeightOf(QuorumCertificate certificate, ValidatorSet validators) => mutation == Mutation.SignerCountedTwice
        ? certificate.Signatures.Sum(each => validators.MemberOf(each.Signer)?.Weight ?? 0)
        : base.WeightOf(certificate, validators);

    public override bool Unlocks(int lockedRound, int validRound) =>
        mutation == Mutation.LockIgnored || (mutation == Mutation.OlderPrevotesUnlock && validRound >= 0) || base.Unlocks(lockedRound, validRound);

    public override bool IsJustified(bool hasPrevotes) => mutation == Mutation.JustificationNotChecked || base.IsJustified(hasPrevotes);

    public override bool Decides(VoteKind kind) => mutation == Mutation.PrevotesDecide || base.Decides(kind);

    public override bool SkipsRound(ValidatorSet validators, long weight) => mutation == Mutation.OneVoteSkipsRounds || base.SkipsRound(validators, weight);

    public override bool IsSigned(Vote vote, Hash cluster, IVerifier verifier) =>
        mutation == Mutation.VoteSignatureNotChecked || base.IsSigned(vote, cluster, verifier);

    public override bool IsSigned(SignedRecord record, Hash cluster, IVerifier verifier) =>
        mutation == Mutation.RecordSignatureNotChecked || base.IsSigned(record, cluster, verifier);

    public override SigningState? Restored(SigningState? saved) => saved is null ? null : mutation switch
    {
        Mutation.VotesLostInCrash => saved with { Signed = [] },
        Mutation.LockLostInCrash => saved with { LockedRound = -1, LockedBlock = default },
        _ => base.Restored(saved),
    };
}
