using Quorate.Core.StateMachine.Consortium;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Ledger;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>Proof of stake: bonding, unbonding and evidence.</summary>
internal static class StakeEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var group = routes.MapGroup("").WithTags(ConsortiumEndpoints.Tag).Needs(AccessAreas.Cluster, byName: false);
        group.MapQuery(Routes.Stake, GetStake, ConsortiumRoutes.Needed, StakeProblems.Needed);

        var writes = group.MapGroup("").Needs(AccessAreas.Members, AccessLevels.Manage, byName: false).CatchesUp();
        writes.MapCommand(
            HttpMethods.Post, Routes.StakeBond, BondStake, StakeProblems.Needed, ApiProblems.InsufficientFunds, ApiProblems.LimitReached, QuorumGuard.Unsafe);
        writes.MapCommand(HttpMethods.Post, Routes.StakeUnbond, UnbondStake, StakeProblems.Needed, ApiProblems.InsufficientFunds, QuorumGuard.Unsafe);
        writes.MapCommand(HttpMethods.Post, Routes.StakeEvidence, SubmitEvidence, StakeProblems.Needed, StakeProblems.EvidenceRejected);
    }

    /// <summary>Returns each member's bond, weight, unbonding credit and fees, and all slashings. Requires <c>Consensus:Algorithm=PoS</c>.</summary>
    private static Query<StakeView> GetStake(HttpContext context)
    {
        var (consortium, rights) = (context.Consortium(), context.Rights());
        return Query.Of(state => StakeViews.Of(state, consortium, account => rights.Reads(AccessAreas.Ledger, account)), StakeProblems.NotEnabled);
    }

    /// <summary>
    /// Moves credit from a member's ledger account into its bond, which raises its voting weight up to the cap. The caller also needs <c>write</c> access to
    /// that account.
    /// </summary>
    private static Execute<BondResponse> BondStake(BondRequest request, HttpContext context)
    {
        context.Rights().Require(AccessAreas.Ledger, AccessLevels.Write, StakeAccounts.Of(request.Member ?? context.Consortium().View.Member ?? ""));
        return Change(request, amount => new StakeBond(amount), context);
    }

    /// <summary>Lowers a member's bond and weight. The credit can be burned until it returns to the member's account after the unbonding period.</summary>
    private static Execute<BondResponse> UnbondStake(BondRequest request, HttpContext context) => Change(request, amount => new StakeUnbond(amount), context);

    /// <summary>
    /// Submits two conflicting signed votes. The cluster burns the signer's bonded and unbonding credit, and removes the signer. Members also submit the
    /// evidence that they observe automatically.
    /// </summary>
    private static Execute<EvidenceResponse> SubmitEvidence(EvidenceRequest request, HttpContext context)
    {
        var (reporter, evidence) = (ActingMember.Of(context.Consortium(), request.Member), new byte[StakeSlash.MaxEvidenceBytes]);
        return Convert.TryFromBase64String(request.Proof ?? "", evidence, out var length) && length > 0
            ? reporter.Executes(
                new StakeSlash(evidence.AsMemory(0, length)), (StakeResult.Slashed done, LeaseCalendar _) => new EvidenceResponse(done.Member, done.Burned))
            : throw new RefusedRequestException(StakeProblems.NotEvidence);
    }

    private static Execute<BondResponse> Change(BondRequest request, Func<long, StakeCommand> command, HttpContext context)
    {
        var member = ActingMember.Of(context.Consortium(), request.Member);
        var change = command(LedgerRequests.OptionalAmount("amount", request.Amount)!.Value);
        return member.Executes(
            change,
            (StakeResult.Changed done, LeaseCalendar _) => new BondResponse(done.Member, done.Bonded, done.Weight, done.Unbonding),
            guarded: request.Force is true ? null : change);
    }
}
