using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;

namespace Quorate.Core.Sequencing;

public sealed partial class Sequencer
{
    /// <summary>Begins the log of a Byzantine cluster that continues from a backup. Lease time resumes where the backup ends.</summary>
    /// <param name="state">The backup's state. It becomes the initial state of the new cluster.</param>
    /// <exception cref="FormatException">The genesis does not fit the state.</exception>
    public static Sequencer Recover(GenesisState genesis, ClusterState state)
    {
        ConsortiumRecovery.Apply(state, genesis);
        return new()
        {
            _members = new(StringComparer.Ordinal),
            Slack = genesis.SlackMs,
            Format = genesis.Format,
            Index = state.AppliedIndex,
            Time = state.Time,
            Lease = state.Lease,
        };
    }
}
