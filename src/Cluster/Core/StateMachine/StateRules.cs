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

    /// <summary>Whether a motion ends when its target changes.</summary>
    public virtual bool LapsesMotions => true;

    /// <summary>Whether each member's transfer ids are kept apart from the shared journal.</summary>
    public virtual bool RetainsTransfers => true;

    /// <summary>Whether a member is charged for what it adds to another member's item.</summary>
    public virtual bool ChargesSender => true;

    public virtual long[] WeightsOf(IReadOnlyList<long> bonds) => StakeWeights.Of(bonds);

    public virtual CommandResult Apply(Command command, ClusterState state, in ApplyContext context) => command.Apply(state, context);
}
