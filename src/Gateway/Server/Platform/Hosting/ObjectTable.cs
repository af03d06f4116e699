using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Queues;

namespace Quorate.Server.Platform.Hosting;

/// <summary>How to read and follow one kind of named objects in the mirror.</summary>
/// <param name="ChangedBy">The name that an event concerns; null for an event about another kind.</param>
/// <param name="After">The objects after a name, in ordinal order; all of them for null.</param>
internal sealed record ObjectTable<TItem>(
    Func<StateEvent, string?> ChangedBy,
    Func<ClusterState, string, TItem?> Find,
    Func<ClusterState, string?, IEnumerable<TItem>> After,
    Func<TItem, string> NameOf)
    where TItem : class;

internal static class ObjectTables
{
    public static readonly ObjectTable<MessageQueue> Queues = new(
        change => (change as StateEvent.QueueChanged)?.Name,
        (state, name) => state.Queues.Get(name),
        (state, after) => state.Queues.Range("", after),
        queue => queue.Name);

    /// <summary>The locks that are held or awaited.</summary>
    public static readonly ObjectTable<LockState> Locks = new(
        change => (change as StateEvent.LockChanged)?.Name,
        (state, name) => state.Locks.Get(name) is { IsIdle: false } found ? found : null,
        (state, after) => state.Locks.Range("", after),
        item => item.Name);

    public static readonly ObjectTable<ElectionState> Elections = new(
        change => (change as StateEvent.ElectionChanged)?.Name,
        (state, name) => state.Elections.Get(name),
        (state, after) => state.Elections.Range("", after),
        election => election.Name);

    /// <summary>Follows the conflicts, by their ids.</summary>
    public static StateChanges ChangesOfConflicts(ClusterClient cluster) =>
        new(cluster, change => (change as StateEvent.ConflictChanged)?.Id);
}
