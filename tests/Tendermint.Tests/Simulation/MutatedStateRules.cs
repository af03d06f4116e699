using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;

namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>The rules of the state machine with one injected bug.</summary>
internal sealed class MutatedStateRules(Mutation mutation) : StateRules
{
    public override bool AppliesOnce => mutation != Mutation.RetryVotesAgain;

    public override bool LapsesMotions => mutation != Mutation.MotionOutlivesTarget;

    public override bool RetainsTransfers => mutation != Mutation.TransferIdsShared;

    public override bool ChargesSender => mutation != Mutation.ReceiverCharged;

    public override long[] WeightsOf(IReadOnlyList<long> bonds) =>
        mutation == Mutation.WeightNotCapped ? [.. bonds.Select(bond => Math.Max(bond, 1))] : base.WeightsOf(bonds);

    public override CommandResult Apply(Command command, ClusterState state, in ApplyContext context)
    {
        var result = base.Apply(command, state, context);
        switch (mutation, result)
        {
            case (Mutation.FeeRemainderDropped, StakeResult.Changed) when state.Ledger.Get(StakeAccounts.Fees) is { } fees:
                state.Ledger.Store(fees with { Balance = 0 }, fees);
                return result;
            case (Mutation.EvidenceCountsAgain, StakeResult.Refused { Reason: StakeRefusal.AlreadySlashed }):
                var earlier = state.Consortium.Stake!.Slashings[^1];
                state.Ledger.Post(StakeAccounts.Bonded, StakeAccounts.Burned, earlier.Burned, memo: null, context);
                return new StakeResult.Slashed(earlier.Member, earlier.Burned);
            default:
                return result;
        }
    }
}

/// <summary>The verifier of <see cref="Mutation.EvidenceNotVerified"/>.</summary>
internal sealed class FakeAcceptingVerifier : IVerifier
{
    public bool Verify(PublicKey key, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) => true;
}
