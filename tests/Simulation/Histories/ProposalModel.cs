using System.Numerics;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Simulation.Checking;

namespace Quorate.Simulation.Histories;

/// <param name="Voter">0 to 2.</param>
/// <param name="Status">What it was told; null: nothing.</param>
internal readonly record struct VoteOperation(int Voter, bool Agrees, ProposalStatus? Status = null);

/// <summary>A proposal that two of three decide, and that does not expire. The state has a bit for each voter.</summary>
internal sealed class ProposalModel : IModel<(uint Yes, uint No), VoteOperation>
{
    public (uint Yes, uint No) Initial => default;

    public bool TryStep((uint Yes, uint No) state, VoteOperation vote, out (uint Yes, uint No) next)
    {
        var counted = StatusOf(state) == ProposalStatus.Pending ? (1u << vote.Voter) & ~(state.Yes | state.No) : 0;
        next = vote.Agrees ? (state.Yes | counted, state.No) : (state.Yes, state.No | counted);
        return vote.Status is null || vote.Status == StatusOf(next);
    }

    private static ProposalStatus StatusOf((uint Yes, uint No) state) =>
        BitOperations.PopCount(state.Yes) >= 2 ? ProposalStatus.Committed : BitOperations.PopCount(state.No) >= 2 ? ProposalStatus.Rejected : ProposalStatus.Pending;
}
