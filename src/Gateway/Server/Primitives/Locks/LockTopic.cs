using Quorate.Core.StateMachine.Locks;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Primitives.Locks;

/// <summary>The locks that somebody holds or waits for.</summary>
internal sealed class LockTopic(ClusterClient cluster) : KeyedTopic<LockState, LockView>(Topics.Locks, cluster)
{
    protected override string? KeyOf(StateEvent change) => (change as StateEvent.LockChanged)?.Name;

    protected override IEnumerable<LockState> All(ClusterState state, string prefix) => state.Locks.Range(prefix);

    protected override LockState? Find(ClusterState state, string key) => state.Locks.Get(key) is { IsIdle: false } found ? found : null;

    protected override LockView ViewOf(LockState item, ClusterState state) => LockViews.Of(item, state.Calendar);

    private protected override LockView BoundedViewOf(LockState item, ClusterState state, ListLimits limits) => LockViews.Bounded(item, state.Calendar, limits);

    protected override object Payload(IReadOnlyList<LockView> items, IReadOnlyList<string> gone, long? total, ClusterState state) => new LocksPayload(items, gone, total ?? state.Locks.Count);

    /// <summary>What operators are told.</summary>
    public static Notice? Tell(StateEvent item) => item switch
    {
        StateEvent.DeadlockFound { Deadlock: var deadlock } => new(
            "system.lock.deadlock",
            Notice.Warning,
            deadlock.Lock,
            CodedMessage.Of(
                "lock.deadlock",
                ("victim", deadlock.Victim),
                ("lock", deadlock.Lock),
                ("cycle", string.Join(", ", deadlock.Cycle.Select(step => $"{step.Owner} → {step.HeldBy} ({step.Lock})")))),
            deadlock.Victim),
        StateEvent.LockForced forced when string.Join(", ", forced.Holds.Select(hold => hold.Owner)) is var holders => new(
            "system.lock.forced",
            Notice.Warning,
            forced.Name,
            CodedMessage.Of("lock.forced", ("lock", forced.Name), ("holders", holders), ("reason", forced.Reason)),
            holders),
        _ => null,
    };
}
