using Quorate.Core.StateMachine.Consortium;

namespace Quorate.Core.StateMachine;

/// <summary>
/// Where the guarantees of the state machine are decided: every command that is carried out passes here, and so does every write that may be a repetition. The simulation
/// replaces the rules by wrong ones, one at a time, and must notice each.
/// </summary>
internal class StateRules
{
    public static readonly StateRules Right = new();

    /// <summary>Whether a numbered write that comes again gets its first answer, and is not applied again (dissertation §6.3).</summary>
    public virtual bool AppliesOnce => true;

    public virtual long[] WeightsOf(IReadOnlyList<long> bonds) => StakeWeights.Of(bonds);

    public virtual CommandResult Apply(Command command, ClusterState state, in ApplyContext context) => command.Apply(state, context);
}
