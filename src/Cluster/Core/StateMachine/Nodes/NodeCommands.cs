using Quorate.Core.Raft;

namespace Quorate.Core.StateMachine.Nodes;

/// <summary>
/// Wants a node in the cluster. The leader makes it so: it adds the node as a learner and, when it has caught up, as a voter, however
/// often leadership changes meanwhile. Registering a node again changes its address, and lets one that was removed return.
/// </summary>
/// <param name="Address">Where it listens, as <c>host:port</c>.</param>
/// <param name="Voter">Whether it is to become a voter; false: it stays a learner.</param>
/// <param name="IsFirstForm">Written by a version in which removed nodes could not return and an address could be given twice; it keeps that meaning.</param>
public sealed record NodeRegister(string Id, string Address, string Region, bool Voter, bool IsFirstForm = false) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Nodes.Apply(this, context);
}

/// <summary>Wants a node out of the cluster. The leader makes it so. It returns only when it is registered again.</summary>
public sealed record NodeRetire(string Id) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Nodes.Apply(this, context);
}

/// <summary>A node runs and has reached the leader: where it listens now, and with which data directory.</summary>
/// <param name="Incarnation">Of its <see cref="NodeId"/>; empty for the first directory under this name.</param>
/// <param name="Cluster">The id that the cluster gets when it has none yet.</param>
public sealed record NodeArrive(string Id, string Incarnation, string Address, string Region, DirectoryRun Run, ClusterId Cluster) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Nodes.Apply(this, context);
}

/// <summary>
/// The cluster goes on as another one, from what one node has: after a restore, or when a majority of the voters was lost. The other members
/// are wanted again, as newcomers.
/// </summary>
/// <param name="Members">Whom it had, by name.</param>
public sealed record ClusterRefound(ClusterId Cluster, IReadOnlyList<string> Members) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context)
    {
        var result = state.Nodes.Apply(this, context);
        state.RegionRecovery.Restored(context);
        return result;
    }
}

/// <summary>Asks every node for the hash of its state right after this entry, so that equal state can be shown.</summary>
public sealed record StateMark : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context)
    {
        context.Events.Add(new StateEvent.Marked(context.Index));
        return new CommandResult.StateMarked(context.Index);
    }

    internal override void Declare(Footprint footprint) => footprint.Alone();
}

/// <summary>One start of a data directory. A copy of the directory goes on counting from where it was taken, with other marks.</summary>
/// <param name="Count">From 1; 0 when it was never told.</param>
/// <param name="Mark">Drawn at the start.</param>
public readonly record struct DirectoryRun(long Count, uint Mark);
