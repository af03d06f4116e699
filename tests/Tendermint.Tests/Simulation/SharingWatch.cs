using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Counters;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Workflows;

namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>Checks that a vote is for one change to one state, and that no member spends another's resources.</summary>
internal sealed class SharingWatch(World world)
{
    private readonly Dictionary<string, long> _usage = [];
    private readonly HashSet<string> _paid = [];
    private long _releaseRevision;

    public void Applied(Entry entry, CommandResult result, ClusterState state)
    {
        CheckVotes(result as ConsortiumResult.Voted, state);
        CheckPayment((result as ConsortiumResult.Voted)?.Outcome ?? result, state);
        CheckCharges(entry, result, state);
    }

    private void CheckVotes(ConsortiumResult.Voted? voted, ClusterState state)
    {
        if (state.Kv.Get(SharingClient.Release) is { Revision: var revision } && revision != _releaseRevision)
        {
            SimulationFailure.Unless(
                voted?.Id > _releaseRevision, Invariant.VoteIsForOneChange, $"motion {voted?.Id} overwrote the later revision {_releaseRevision}");
            _releaseRevision = revision;
            world.Count("agreed writes");
        }

        if (voted?.Outcome is CounterResult.Counted counted)
        {
            SimulationFailure.Unless(counted.Value == 1, Invariant.VoteIsForOneChange, $"motion {voted.Id} repeated an addition");
            world.Count("retries of an agreed write", counted.Revision < state.AppliedIndex.Value ? 1 : 0);
        }
    }

    private void CheckPayment(CommandResult result, ClusterState state)
    {
        if (result is LedgerResult.Transferred { Transfer.Id: var id } paid && id.StartsWith(SharingClient.PaymentPrefix, StringComparison.Ordinal))
        {
            SimulationFailure.Unless(paid.Replayed || _paid.Add(id), Invariant.ResourcesAreOwn, $"transfer {id} was paid twice");
            world.Count("retries of a payment that left the journal", state.Ledger.Journal.Get(id) is null ? 1 : 0);
        }
    }

    /// <summary>A member's charge rises only with its own command, or with a motion that it voted for.</summary>
    private void CheckCharges(Entry entry, CommandResult result, ClusterState state)
    {
        var voters = result is ConsortiumResult.Voted voted ? state.Consortium.GetMotion(voted.Id)?.Agreed : null;
        foreach (var member in world.Honest.Select(process => process.Member))
        {
            var growth = state.Consortium.UsageOf(member) - _usage.GetValueOrDefault(member);
            SimulationFailure.Unless(
                growth <= 0 || member == entry.Signer || voters?.Contains(member) == true, Invariant.ResourcesAreOwn,
                $"entry {entry.Index} of {entry.Signer} charged {growth} bytes to {member}");
            _usage[member] = state.Consortium.UsageOf(member);
        }

        if (result is WorkflowResult.Accepted(_, var run, _, true) && run != entry.Signer)
        {
            world.Count("signals to another member's run");
        }
    }
}
