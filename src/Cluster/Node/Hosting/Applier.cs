using Quorate.Core.Clocks;
using Quorate.Core.StateMachine.Audit;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Node.Diagnostics;

namespace Quorate.Node.Hosting;

/// <summary>
/// Applies committed entries to the replicated state, passes them on to subscribers, and takes snapshots: on the thread that found them
/// committed while they are few, on a thread of its own when they are many.
/// </summary>
internal sealed partial class Applier : IDisposable
{
    /// <summary>Entries at once, and pieces of work, that the thread of somebody else may be kept busy with.</summary>
    private const int FewEntries = 256;
    private const int FewPieces = 64;

    private static readonly TimeSpan IdleWait = TimeSpan.FromSeconds(1);

    private readonly Inbox<Action> _work = new();
    private readonly RecentEntries _recent;
    private readonly List<ILogSubscriber> _subscribers = [];
    private readonly List<StateEvent> _events = [];
    private readonly Lock _turn = new();
    private readonly Lock _gate = new();
    private readonly string _name;
    private readonly Action<Exception> _failed;
    private readonly ISnapshotTaker _snapshotter;
    private readonly Action<IReadOnlyList<RegisteredNode>, ClusterId> _wantedChanged;
    private readonly StateMarks _marks = new();
    private volatile IReadOnlyList<RegisteredNode> _wanted;

    private Thread? _thread;
    private volatile bool _stopping;
    private ClusterState _state;
    private Membership _membership;
    private StartupReplay? _replay;
    private long _appliedIndex;
    private long _appliedTerm;
    private long _nextDue;
    private long _stateBytes;
    private long _quota;
    private int _format = 1;

    // Large batches and reads from disk that are queued or in progress. Until they are done, only the applier's own thread works.
    private int _slowPieces;

    /// <param name="wantedChanged">Called on the applier's thread when the wanted members changed.</param>
    public Applier(
        string name,
        ClusterState state,
        Membership membership,
        ISnapshotTaker snapshotter,
        Action<IReadOnlyList<RegisteredNode>, ClusterId> wantedChanged,
        Action<Exception> failed,
        StartupReplay? replay = null,
        RecentEntries? recent = null)
    {
        _replay = replay;
        _wantedChanged = wantedChanged;
        _name = name;
        _state = state;
        _membership = membership;
        _snapshotter = snapshotter;
        _recent = recent ?? new RecentEntries(snapshotter);
        _failed = failed;
        _wanted = [.. state.Nodes.All()];
        Publish();
    }

    public LogIndex AppliedIndex => new(Volatile.Read(ref _appliedIndex));

    public LeaseTime? NextDue => Volatile.Read(ref _nextDue) is > 0 and var due ? new LeaseTime(due) : null;

    public StateFill Fill => new(
        Term: new(Volatile.Read(ref _appliedTerm)), Bytes: Volatile.Read(ref _stateBytes), Quota: Volatile.Read(ref _quota), Format: Volatile.Read(ref _format));

    public int QueueLength => _work.Count;

    /// <summary>The members that the state wants beyond the founders.</summary>
    public IReadOnlyList<RegisteredNode> Wanted => _wanted;

    public StateHashAt? Mark => _marks.Latest;

    private bool MayWorkInline => !_stopping && Volatile.Read(ref _slowPieces) == 0;

    public void Start()
    {
        _thread = new Thread(Run) { Name = $"apply-{_name}", IsBackground = true };
        _thread.Start();
    }

    /// <summary>Reads the state as it is now; short, because applying waits meanwhile.</summary>
    public T Read<T>(Func<ClusterState, T> query)
    {
        lock (_gate)
        {
            return query(_state);
        }
    }

    /// <summary>Queues entries. Few are left for the caller's next <see cref="Work"/>.</summary>
    public void Apply(IReadOnlyList<Entry> entries)
    {
        if (entries.Count <= FewEntries)
        {
            _work.Add(() => ApplyEntries(entries));
            return;
        }

        PostSlow(() => ApplyEntries(entries));
    }

    /// <summary>Begins a snapshot after the queued work, if a condition holds then. The task never completes if the applier stops first.</summary>
    public Task BeginSnapshotAsync(Func<bool> condition)
    {
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _work.Post(() =>
        {
            if (condition())
            {
                _snapshotter.Take(Freeze(), _membership);
            }

            begun.SetResult();
        });
        return begun.Task;
    }

    /// <summary>Queues something that has to come after what is queued already. Left for the caller's next <see cref="Work"/>.</summary>
    public void Add(Action work) => _work.Add(work);

    /// <summary>Leaves what is queued to the applier's own thread.</summary>
    public void WorkSoon()
    {
        if (!_work.IsEmpty)
        {
            _work.Wake();
        }
    }

    /// <summary>Does what is queued, unless another thread is at it; what takes long is left to the applier's own thread.</summary>
    public void Work()
    {
        for (var pieces = 0; !_work.IsEmpty && MayWorkInline && !_turn.IsHeldByCurrentThread && _turn.TryEnter();)
        {
            try
            {
                while (pieces++ < FewPieces && MayWorkInline && TryRunNext())
                {
                }
            }
            catch (Exception error)
            {
                // The state may contain half an entry, and must not reach a snapshot.
                _stopping = true;
                _failed(error);
                return;
            }
            finally
            {
                _turn.Exit();
            }

            if (pieces > FewPieces)
            {
                _work.Wake();
                return;
            }

            Interlocked.MemoryBarrier();
        }
    }

    public void Restore(ClusterState state, SnapshotMeta meta) => _work.Post(() =>
    {
        lock (_gate)
        {
            _state = state;
        }

        _membership = meta.Membership;
        SetWanted();
        _recent.Clear();
        Publish();
        var frozen = Freeze();
        _subscribers.ForEach(subscriber => subscriber.OnState(frozen));
        EndReplayIfOver();
    });

    public void Dispose()
    {
        _stopping = true;
        _work.Wake();
        _thread?.Join();

        // Another thread may still be at it.
        lock (_turn)
        {
        }
    }

    /// <summary>Does the oldest piece of work. False when there is none. The simulation calls this in place of the thread.</summary>
    internal bool TryRunNext()
    {
        if (!_work.TryTake(out var work))
        {
            return false;
        }

        work();
        return true;
    }

    private void Run()
    {
        try
        {
            _wantedChanged(_wanted, Read(state => state.Nodes.Cluster));
            while (!_stopping)
            {
                WorkOnOwnThread();
                _work.Wait(IdleWait);
            }
        }
        catch (Exception error)
        {
            // A state machine that cannot apply a committed entry must not serve anybody.
            _failed(error);
        }
    }

    private void WorkOnOwnThread()
    {
        lock (_turn)
        {
            try
            {
                while (!_stopping && TryRunNext())
                {
                }

                // Also without another entry: none comes while the node is idle or its log is full.
                if (!_stopping)
                {
                    TakeSnapshotIfDue([]);
                }
            }
            catch
            {
                _stopping = true;
                throw;
            }
        }
    }

    private void ApplyEntries(IReadOnlyList<Entry> entries)
    {
        lock (_gate)
        {
            _state.TellsWhoActs = NodeTraces.AreWanted;
            _state.Kv.EmitsChanges = false;
            foreach (var entry in entries)
            {
                _state.Apply(entry, _events, out _);
                OnApplied();
            }

            // It would pass over what it does not understand, and hold another state than the others.
            if (_state.Formats.Version > FormatTable.Newest)
            {
                throw new NotSupportedException(
                    $"The log format is {_state.Formats.Version}, but this node supports only up to {FormatTable.Newest}. Upgrade it.");
            }
        }

        _recent.Add(entries);
        Publish();
        foreach (var subscriber in _subscribers)
        {
            subscriber.OnEntries(entries);
        }

        EndReplayIfOver();
        TakeSnapshotIfDue(entries);
    }

    /// <summary>Keeps work from the threads that call <see cref="Work"/>, which flush the log and receive heartbeat responses.</summary>
    private void PostSlow(Action work)
    {
        Interlocked.Increment(ref _slowPieces);
        _work.Post(() =>
        {
            work();
            Interlocked.Decrement(ref _slowPieces);
        });
    }

    private void EndReplayIfOver()
    {
        if (_replay is not { } replay || !replay.IsOver(_state))
        {
            return;
        }

        _replay = null;
        lock (_gate)
        {
            _state.Kv.Trim();
        }

        StartupReplay.ReleaseMemory();
        foreach (var subscriber in replay.Waiting)
        {
            subscriber.OnState(Freeze());
            _subscribers.Add(subscriber);
        }
    }

    private void TakeSnapshotIfDue(IReadOnlyList<Entry> applied)
    {
        if (_snapshotter.IsDue(applied))
        {
            _snapshotter.Take(Freeze(), _membership);
        }
    }

    // With the gate held, after each entry: the applier's own interest in what it changed.
    private void OnApplied()
    {
        foreach (var change in _events)
        {
            switch (change)
            {
                case StateEvent.MembershipChanged changed:
                    _membership = changed.Membership;
                    break;
                case StateEvent.NodesChanged:
                    SetWanted();
                    break;
                case CommandAudited traced when traced.Context.Trace.Length > NodeTraces.TraceDigits:
                    NodeTraces.Applied(_name, traced, DateTimeOffset.FromUnixTimeMilliseconds(_state.Time.UnixMs));
                    break;
                case StateEvent.Marked:
                    _marks.Take(_state.Freeze());
                    break;
            }
        }

        _events.Clear();
    }

    private void SetWanted()
    {
        _wanted = [.. _state.Nodes.All()];
        _wantedChanged(_wanted, _state.Nodes.Cluster);
    }

    private FrozenState Freeze()
    {
        lock (_gate)
        {
            return _state.Freeze();
        }
    }

    private void Publish()
    {
        Volatile.Write(ref _appliedIndex, _state.AppliedIndex.Value);
        Volatile.Write(ref _nextDue, _state.NextDue?.Value ?? 0);
        Volatile.Write(ref _stateBytes, _state.Bytes);
        Volatile.Write(ref _quota, _state.Quota.Bytes);
        Volatile.Write(ref _format, _state.Formats.Version);

        // Written last and read first, so that no term is seen with a format from before it.
        Volatile.Write(ref _appliedTerm, _state.AppliedTerm.Value);
    }
}
