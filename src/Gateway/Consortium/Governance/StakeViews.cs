using Quorate.Core.StateMachine.Consortium;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>Converts the state of proof of stake to the API's view.</summary>
internal static class StakeViews
{
    /// <param name="mayRead">Whether the view may contain the balance of a ledger account.</param>
    /// <returns>Null without proof of stake, and before the genesis has been applied.</returns>
    public static StakeView? Of(ClusterState state, IConsortium consortium, Func<string, bool> mayRead) => state.Consortium.Stake is not { } book ? null : Of(
        book.Periods,
        book.Stakers,
        state.Consortium.Roster,
        consortium,
        [
            .. from it in book.Slashings
               select new SlashingView(it.Member, consortium.PeerIdOf(it.Keys[0]), it.Height, it.Burned, it.Reporter, it.Index, Times.Of(it.At)),
        ],
        account => mayRead(account) ? state.Ledger.Get(account)?.Available : null);

    /// <returns>Null without proof of stake.</returns>
    public static StakeView? Of(GenesisState genesis, IConsortium consortium) => genesis.Stake is not { } found ? null : Of(
        found.Periods, found.Members.Select(it => new Staker(it.Member, it.Bonded, [], [])), new Roster(genesis.Members), consortium, [], _ => null);

    private static StakeView Of(
        StakePeriods periods, IEnumerable<Staker> stakers, Roster roster, IConsortium consortium, SlashingView[] slashings, Func<string, long?> available)
    {
        var calendar = consortium.Cluster.Calendar;
        MemberStakeView[] members =
        [
            .. from staker in stakers
               let weight = roster.Get(staker.Name)?.Weight ?? 0
               where weight > 0 || staker.Unbondings.Count > 0
               let account = StakeAccounts.Of(staker.Name)
               let unbondings = staker.Unbondings.Select(it => new UnbondingView(it.Amount, Times.Of(it.ReleaseAt, calendar))).ToArray()
               select new MemberStakeView(staker.Name, staker.Bonded, weight, staker.Unbonding, unbondings, staker.Fees, account)
               {
                   Available = available(account),
               },
        ];
        var cap = Array.Find(members, member => member.Weight < member.Stake)?.Weight;
        return new(periods.EvidenceMs, periods.UnbondingMs, StakeAccounts.Fees, cap, members, slashings);
    }
}
