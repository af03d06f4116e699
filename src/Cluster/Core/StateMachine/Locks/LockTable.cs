namespace Quorate.Core.StateMachine.Locks;

/// <summary>
/// Locks and semaphores: exclusive, shared or by permits, one or several at once, reentrant by owner, fair, fenced, bounded by a TTL
/// or a session, with exact deadlock detection and a flight recorder.
/// </summary>
public sealed partial class LockTable : StateTable
{
    /// <summary>Requests that may wait for one lock.</summary>
    public const int MaxWaiters = 12_000;

    /// <summary>Past deadlocks that are remembered.</summary>
    public const int KeptDeadlocks = 100;

    /// <summary>Locks whose history is kept: the ones that changed last.</summary>
    public const int KeptHistories = 2048;

    private const int MaxWaitersBeforeFormat7 = 1024;

    /// <summary>The waiters of a lock whose edges are all listed. A queue of n has about n²/2 edges.</summary>
    private const int FullyListedWaiters = 32;

    private readonly CowTree<string, LockState> _locks = new(
        StringComparer.Ordinal, state => StateSize.Of(state.Name) + (StateSize.Item * (state.Holds.Count + state.Waits.Count)));
    private readonly CowTree<long, LockWaitAll> _together = new(Comparer<long>.Default, waits => StateSize.Item * (1 + waits.Parts.Count));
    private readonly CowTree<long, Deadlock> _deadlocks = new(Comparer<long>.Default, deadlock => StateSize.Item * (1 + deadlock.Cycle.Count));
    private readonly LockRecorder _recorder = new();
    private readonly WaitForGraph _graph;

    // The last lock that a command read or wrote. One acquisition looks its lock up about ten times.
    private (string? Name, LockState? State) _recent;

    public LockTable() => _graph = new WaitForGraph(Get, WaitingOn, _holding.Of);

    public int Count => _locks.Count;

    /// <summary>Requests waiting, over all locks; one for several locks counts in each.</summary>
    public int Waiters => _waiting.Count;

    /// <summary>What locks, deadlocks and histories count for; see <see cref="StateSize"/>.</summary>
    internal override long Size => _locks.Bytes + _together.Bytes + _deadlocks.Bytes + _recorder.Size;

    internal override LeaseTime? NextDue => _expiry.NextDue;

    public LockState? Get(string name) => name == _recent.Name ? _recent.State : _locks.TryGet(name, out var state) ? state : null;

    /// <summary>What happened to a lock lately; null when nothing did, or too many others have changed since.</summary>
    public LockHistory? History(string name) => _recorder.Get(name);

    /// <summary>The first name with a prefix among the locks that have a history; null if there is none.</summary>
    public string? FirstRecent(string prefix) => _recorder.First(prefix);

    /// <summary>Locks by name with a prefix, from <paramref name="from"/> (excluded) on. The table must not change meanwhile.</summary>
    public IEnumerable<LockState> Range(string prefix, string? from = null) => _locks.Range(prefix, from).Where(state => !state.IsIdle);

    /// <summary>Oldest first.</summary>
    public IEnumerable<Deadlock> Deadlocks() => _deadlocks.All().Select(pair => pair.Value);

    /// <summary>
    /// The edges of the wait-for graph, by waiting owner, with the time since when it waits. Far back in a queue, a waiter has only two edges:
    /// to the first holder and to the nearest request that blocks it.
    /// </summary>
    public IEnumerable<(CycleStep Edge, HlcTimestamp Since)> WaitEdges()
    {
        foreach (var (owner, name) in _waiting)
        {
            var state = Get(name)!;
            var position = state.PositionOf(owner);
            foreach (var edge in WaitForGraph.Edges(state, position, nearestOnly: position >= FullyListedWaiters))
            {
                yield return (edge, state.Waits[position].Since);
            }
        }
    }

    /// <summary>Until when a request waits, and what it would be answered if it gave up now; null when it does not wait.</summary>
    public (LeaseTime Until, CommandResult Refusal)? Waiting(ILockRequest request, long ticket) =>
        Get(request.AnyLock) is { } state && state.WaitOf(request.Owner) is { } wait && wait.Ticket == ticket
            ? (wait.Until, NotGranted(wait, state))
            : null;

    /// <summary>By how much a lock that is asked for would let the table grow.</summary>
    internal long Growth(string name, string owner) => Get(name)?.HoldOf(owner) is null ? StateSize.Of(name) : 0;

    internal override StateFormat? Format => LockFormat.Declare;

    internal override IEnumerable<SnapshotRecord> Freeze() => _locks.Freeze().All()
        .Select(pair => new SnapshotRecord(pair.Value.Permits == 0 ? LockFormat.LockTag : LockFormat.SemaphoreTag, writer => LockFormat.Write(writer, pair.Value)))
        .Concat(SnapshotRecord.Of(LockFormat.LockWaitAllTag, _together.Freeze(), LockFormat.Write))
        .Concat(SnapshotRecord.Of(LockFormat.DeadlockWithModesTag, _deadlocks.Freeze(), LockFormat.Write))
        .Concat(SnapshotRecord.Of(LockFormat.LockHistoryTag, _recorder.Freeze(), LockFormat.Write));

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        switch (tag)
        {
            case LockFormat.LockTag or LockFormat.SemaphoreTag:
                var state = LockFormat.ReadState(ref reader, semaphore: tag == LockFormat.SemaphoreTag);
                Put(state);
                IndexAll(state);
                return true;
            case LockFormat.LockWaitAllTag:
                var waits = LockFormat.ReadWaitAll(ref reader);
                _together.Set(waits.Ticket, waits);
                return true;
            case LockFormat.LockHistoryTag:
                _recorder.Insert(LockFormat.ReadHistory(ref reader));
                return true;
            case LockFormat.DeadlockTag or LockFormat.DeadlockWithModesTag:
                var deadlock = LockFormat.ReadDeadlock(ref reader, modes: tag == LockFormat.DeadlockWithModesTag);
                _deadlocks.Set(deadlock.Index, deadlock);
                return true;
            default:
                return false;
        }
    }
}
