namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>A bug that is injected into the protocol to verify the checks.</summary>
public enum Mutation
{
    None,

    /// <summary>Over half of the weight is a quorum.</summary>
    MajorityIsQuorum,

    /// <summary>A quorum counts members instead of weight.</summary>
    WeightsIgnored,

    /// <summary>A certificate may repeat a signer.</summary>
    SignerCountedTwice,

    /// <summary>A locked member prevotes for any valid block.</summary>
    LockIgnored,

    /// <summary>Prevotes from before a lock release it.</summary>
    OlderPrevotesUnlock,

    /// <summary>A repeated proposal needs no prevotes.</summary>
    JustificationNotChecked,

    /// <summary>A certificate of prevotes decides a block.</summary>
    PrevotesDecide,

    /// <summary>One vote moves a member to a later round.</summary>
    OneVoteSkipsRounds,

    /// <summary>Votes are not verified.</summary>
    VoteSignatureNotChecked,

    /// <summary>Records are not verified.</summary>
    RecordSignatureNotChecked,

    /// <summary>Votes are sent before they are durable.</summary>
    SendBeforeSave,

    /// <summary>The member's own votes are not restored.</summary>
    VotesLostInCrash,

    /// <summary>The lock is not restored.</summary>
    LockLostInCrash,

    /// <summary>Lost votes, proposals and records are not relayed.</summary>
    NothingRelayed,

    // Bugs in proof of stake.

    /// <summary>Weight is the whole bond.</summary>
    WeightNotCapped,

    /// <summary>Carried fees vanish.</summary>
    FeeRemainderDropped,

    /// <summary>Repeated evidence burns again.</summary>
    EvidenceCountsAgain,

    /// <summary>Signatures are not checked.</summary>
    EvidenceNotVerified,

    // Bugs in motions and shares.

    /// <summary>Idempotency keys are ignored.</summary>
    RetryVotesAgain,

    /// <summary>Motions do not lapse.</summary>
    MotionOutlivesTarget,

    /// <summary>Only the journal keeps ids.</summary>
    TransferIdsShared,

    /// <summary>A run's starter pays for signals.</summary>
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
