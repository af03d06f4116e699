using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;

namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>Keeps its own books of bonds from the commands, and compares the ledger with them after each entry.</summary>
internal sealed class StakeWatch(World world, StakeFound genesis)
{
    private readonly Dictionary<string, long> _bonds = genesis.Members.ToDictionary(each => each.Member, each => each.Bonded);
    private readonly List<(string Member, long Amount, long UntilMs)> _unbondings = [];
    private readonly HashSet<string> _slashed = [];
    private long _burned;
    private long _unbonding;

    public void Applied(Entry entry, CommandResult result, ClusterState state)
    {
        if (state.Consortium.Stake is not { } stake)
        {
            return;
        }

        _unbondings.RemoveAll(each => each.UntilMs <= entry.Lease.Ms);
        if (result is StakeResult.Changed changed)
        {
            var command = CommandCodec.Decode(entry.Data, out _).Command;
            world.Count(command is StakeBond ? "bonds" : "unbondings");
            Change(entry, entry.Signer!, (command as StakeBond)?.Amount ?? -((StakeUnbond)command).Amount);
            world.Count("capped bonds", changed.Weight < changed.Bonded ? 1 : 0);
        }
        else if (result is StakeResult.Slashed slashed)
        {
            CheckSlashing(slashed, state);
        }
        else if (result is StakeResult.Refused refused)
        {
            world.Count($"stake commands refused as {refused.Reason}");
        }

        foreach (var (removed, bond) in _bonds.Where(each => each.Value > 0 && state.Consortium.Roster.Get(each.Key) is null).ToList())
        {
            Change(entry, removed, -bond);
        }

        CheckCredit(state, stake);
    }

    private static void Conserves(bool condition, string detail) => SimulationFailure.Unless(condition, Invariant.CreditIsConserved, detail);

    private void Change(Entry entry, string member, long amount)
    {
        _bonds[member] = _bonds.GetValueOrDefault(member) + amount;
        if (amount < 0)
        {
            _unbondings.Add((member, -amount, entry.Lease.Ms + genesis.Periods.UnbondingMs));
        }
    }

    private void CheckSlashing(StakeResult.Slashed slashed, ClusterState state)
    {
        var member = slashed.Member;
        world.Count("slashings");
        SimulationFailure.Unless(world.Honest.All(process => process.Member != member), Invariant.HonestAreNotSlashed, member);
        SimulationFailure.Unless(_slashed.Add(member), Invariant.SlashedOnce, $"{member} was slashed again");
        var isPunished = state.Consortium.Roster.Get(member) is null
            && slashed.Burned >= _bonds[member] + _unbondings.Where(each => each.Member == member).Sum(each => each.Amount);
        SimulationFailure.Unless(isPunished, Invariant.SlashedOnce, $"{member} kept its seat or a part of its stake");
        _unbondings.RemoveAll(each => each.Member == member);
        (_bonds[member], _burned, _unbonding) = (0, _burned + slashed.Burned, 0);
    }

    private void CheckCredit(ClusterState state, StakeBook stake)
    {
        var issued = genesis.Members.Sum(each => each.Bonded + each.Credit);
        var held = state.Ledger.Range("").Where(account => !account.IsIssuer).Sum(account => account.Balance);
        Conserves(held == issued && Balance(StakeAccounts.Genesis) == -issued, $"{held} of {issued} units exist");
        Conserves(Balance(StakeAccounts.Bonded) == _bonds.Values.Sum(), "the bonded credit differs from the commands");
        Conserves(stake.Stakers.All(each => each.Bonded == _bonds.GetValueOrDefault(each.Name)), "a bond differs from the commands");
        Conserves(Balance(StakeAccounts.Burned) == _burned, "the burned credit differs from the slashings");
        Conserves(Balance(StakeAccounts.Fees) < state.Consortium.Roster.Members.Count, "whole units of fees were not paid out");
        var unbonding = Balance(StakeAccounts.Unbonding);
        Conserves(unbonding == stake.Stakers.Sum(each => each.Unbonding), "the unbonding credit differs from its entries");
        Conserves(unbonding >= _unbondings.Sum(each => each.Amount), "unbonding credit was released early");
        world.Count("unbondings released", unbonding < _unbonding ? 1 : 0);
        _unbonding = unbonding;

        long Balance(string account) => state.Ledger.Get(account)!.Balance;
    }
}
