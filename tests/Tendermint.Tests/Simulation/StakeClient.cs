using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Ledger;

namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>Bonds, unbonds, pays fees and submits evidence. A faulty member also buys all the weight that it can, and forges evidence.</summary>
internal sealed class StakeClient(World world, SimProcess self)
{
    private readonly HashSet<PublicKey> _reported = [];

    /// <summary>Every honest process submits each proof, so most submissions are repetitions.</summary>
    public IEnumerable<Command> Reports(TendermintNode node) => node.Evidence.Where(each => self.IsHonest && _reported.Add(each.Signer)).Select(SlashOf);

    public Command NextCommand(ClusterState state, long height)
    {
        var (bonded, account) = (state.Consortium.Stake!.Get(self.Member)?.Bonded ?? 0, StakeAccounts.Of(self.Member));
        return world.Random.Next(4) switch
        {
            0 or 1 when !self.IsHonest && state.Ledger.Get(account)!.Balance > Scenario.WhaleCredit / 2 => new StakeBond(Scenario.WhaleCredit / 4),
            0 when self.IsHonest => new StakeBond(world.Random.Next(1, 100)),
            1 when bonded > Scenario.LeastHonestBond || !self.IsHonest => new StakeUnbond(world.Random.Next(1, 20)),
            2 when !self.IsHonest => Framing(height),
            _ => new LedgerTransfer($"fee{world.Random.Next()}", account, StakeAccounts.Fees, world.Random.Next(1, 10), TtlMs: null, Memo: null),
        };
    }

    private static StakeSlash SlashOf(Evidence evidence) => new(new ByteWriter().Item(evidence, Evidence.Write).ToArray());

    private StakeSlash Framing(long height)
    {
        var vote = new Vote(VoteKind.Prevote, height, 0, default, world.Pick([.. world.Honest]).Key) { Signature = new byte[sizeof(ulong)] };
        return SlashOf(new Evidence(vote, vote with { Block = World.Cluster }));
    }
}
