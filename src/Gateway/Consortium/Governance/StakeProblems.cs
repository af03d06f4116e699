using Quorate.Core.StateMachine.Consortium;
using static System.FormattableString;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>The errors of proof of stake.</summary>
internal static class StakeProblems
{
    public static readonly ProblemKind Needed = new(ErrorCodes.NeedsStake, Status409Conflict, "The operation requires proof of stake");
    public static readonly ProblemKind EvidenceRejected = new(
        ErrorCodes.EvidenceRejected, Status409Conflict, "The evidence does not count", ("reason", typeof(string)));

    public static ProblemResult NotEnabled =>
        new(Needed, "This cluster has fixed weights, because it was not bootstrapped with proof of stake (Consensus:Algorithm=PoS). Nothing was changed.");

    public static ProblemResult NotEvidence => new(
        ApiProblems.InvalidArgument, $"'proof' must be two conflicting votes in Base64, as in 'evidence' of GET {Routes.Consortium}.") { Field = "proof" };

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result is StakeResult.Refused it ? Of(it.Reason, it.Limit) : null;

    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        StakeResult.Changed changed => new("stake_changed", new { changed.Member, Stake = changed.Bonded }),
        StakeResult.Slashed slashed => new("member_slashed", new { slashed.Member, slashed.Burned }),
        _ => null,
    };

    private static ProblemResult Of(StakeRefusal reason, long limit) => reason switch
    {
        StakeRefusal.NotEnabled => NotEnabled,
        StakeRefusal.InsufficientCredit => Insufficient(Invariant($"The member's account has {limit} available, so no more can be bonded."), limit),
        StakeRefusal.InsufficientBond => Insufficient(Invariant($"The member has bonded {limit}, so no more can be unbonded."), limit),
        StakeRefusal.BondTooLarge =>
            new(ApiProblems.LimitReached, Invariant($"A bond is limited to {StakeBond.MaxBonded}, so at most {limit} can be added.")) { Field = "amount" },
        StakeRefusal.TooManyChanges => new(
            ApiProblems.Overloaded,
            Invariant($"A member may change its bond {StakeBook.ChangeBurst} times, and then once every {StakeBook.ChangeIntervalMs / 3_600_000} hours."))
        {
            RetryAfterMs = int.CreateSaturating(limit),
        },
        StakeRefusal.InvalidSignature => Rejected("invalid_signature", "The votes are forged, or were signed for another cluster."),
        StakeRefusal.EvidenceExpired => Rejected("expired", "The votes are older than the evidence period."),
        StakeRefusal.UnknownSigner => Rejected("unknown_signer", "The key has not been a voting key during the evidence period."),
        StakeRefusal.AlreadySlashed => Rejected("already_slashed", "The signer has already been slashed."),
        _ => NotEvidence,
    };

    private static ProblemResult Insufficient(string detail, long available) =>
        new ProblemResult(ApiProblems.InsufficientFunds, detail) { Field = "amount" }.With("available", available);

    private static ProblemResult Rejected(string reason, string detail) =>
        new ProblemResult(EvidenceRejected, $"{detail} Nothing was changed.") { Field = "proof" }.With("reason", reason);
}
