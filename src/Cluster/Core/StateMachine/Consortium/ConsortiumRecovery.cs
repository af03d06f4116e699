using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Core.StateMachine.Quotas;

namespace Quorate.Core.StateMachine.Consortium;

/// <summary>Turns the backup of a Byzantine cluster into the initial state of a new one. Every member computes this, so the result must never change.</summary>
internal static class ConsortiumRecovery
{
    /// <summary>No cluster commits as many entries in a millisecond.</summary>
    private const long EntriesPerMs = 100;

    /// <summary>Allows for clocks that differ by an hour.</summary>
    private const long MarginMs = 3_600_000;

    /// <exception cref="FormatException">The genesis does not fit the state.</exception>
    public static void Apply(ClusterState state, GenesisState genesis)
    {
        if (Mismatch(state, genesis) is { } problem)
        {
            throw new FormatException(problem);
        }

        // Revisions and fencing tokens continue above those that the old cluster can have issued after the backup.
        state.PassOver((Math.Max(genesis.CreatedAtMs - state.Time.UnixMs, 0) + MarginMs) * EntriesPerMs);
        var (table, former) = (state.Consortium, state.Consortium.Roster.Members.Select(member => member.Name).ToList());
        var context = new ApplyContext(state.AppliedIndex.Value, state.Time, state.Lease, state.Lease, Reason: null, table.Gate.Events, state.Formats.Version);
        foreach (var name in former)
        {
            // Votes and reports were given among other members.
            table.Votes.Remove(name, context);
            table.Marks.Remove(name);
            table.StateOf(name)!.Diverged = (0, []);
        }

        foreach (var member in genesis.Members)
        {
            table.Replace(member.Name, member, context);
        }

        foreach (var name in former.Where(name => genesis.Members.All(member => member.Name != name)))
        {
            table.Replace(name, null, context);
        }

        table.Stake?.RestartHeights();
        state.Carry(new ClusterRefound(new ClusterId(genesis.ClusterId), []), context);
        state.Carry(new QuotaSet(genesis.QuotaBytes), context);
        state.Carry(new FormatRaise(genesis.Format), context);
        table.Gate.EndEntry([]);
    }

    private static string? Mismatch(ClusterState state, GenesisState genesis)
    {
        var stake = state.Consortium.Stake;
        return !state.Consortium.IsFounded ? "The backup is not from a cluster in Byzantine mode."
            : genesis.Format < state.Formats.Version ? $"'format' must be at least {state.Formats.Version}, as in the backup."
            : genesis.Stake?.Periods != stake?.Periods ? "'stake' must be as in the backup."
            : genesis.Stake?.Members.FirstOrDefault(each => each.Bonded != Math.Max(stake!.Get(each.Member)?.Bonded ?? 0, 1)) is { } other
                ? $"The 'stake' of {other.Member} must be its bond in the backup, or 1 if it has none."
            : genesis.Members.FirstOrDefault(each => stake?.Admits(each) == false) is { } refused
                ? $"A key of {refused.Name} was slashed, or belonged to another member."
            : null;
    }
}
