using System.Diagnostics;
using Quorate.Core.Clocks;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Node.Diagnostics;
using Quorate.Node.Storage;
using Quorate.Node.Transport;

namespace Quorate.Node.Hosting;

/// <summary>
/// One Raft group on one node, with its threads.
/// <code>
///   transport, links ──▶ inbox ──▶ engine ──▶ flusher (WAL, fsync) ──▶ inbox
///                                    │  └──▶ transport
///                                    └─────▶ applier (state, subscribers) ──▶ snapshotter
/// </code>
/// Whoever brings work to the inbox does it, <see cref="Work"/>, when no other thread has the turn: a message travels from the socket
/// through engine and applier to the next socket on one thread. The loop's own thread keeps the ticks and takes what the others
/// leave. None of this waits for the thread pool: a burst of requests must not delay a heartbeat.
/// </summary>
public sealed partial class RaftHost : IEngineWorld, IStateReader, IDisposable
{
    /// <summary>Proposals and reads that may wait in the inbox; beyond it they are refused.</summary>
    private const int MaxInbox = 65_536;

    private readonly Inbox<object> _inbox = new();

    // Of the proposals that wait there. As many may as may be uncommitted; once they are reached, more are refused.
    private long _inboxBytes;

    // Held while the engine runs. Nobody who holds it waits for another lock of this class, or for a thread.
    private readonly Lock _turn = new();
    private readonly RaftEngine _engine;
    private readonly Applier _applier;
    private readonly Flusher _flusher;
    private readonly Snapshotter _snapshotter;
    private readonly SnapshotStore _snapshots;
    private readonly WriteAheadLog _log;
    private readonly RaftHostOptions _options;
    private readonly ILogger _logger;
    private readonly Action<Message> _send;
    private readonly Action _flush;
    private readonly Func<IReadOnlyList<PeerCard>> _connected;
    private readonly LatencyWindow _fsync;
    private readonly RoundTrips _roundTrips = new(TimeProvider.System);
    private readonly DateTimeOffset _startedAt = DateTimeOffset.UtcNow;
    private readonly Thread _loop;

    // In ticks of a TimeSpan, by the boot clock.
    private readonly long _tick;
    private long _nextTick;

    private volatile bool _stopping;
    private long _statusAt;
    private long? _warnedAt;
    private volatile NodeStatus _status;
    private volatile string? _shutdown;
    private volatile Membership _membership;
    private volatile string _cluster = "";
    private volatile string? _failure;

    /// <param name="send">Hands a message to the transport; must not block.</param>
    /// <param name="flush">Lets the transport send what it was handed; must not block.</param>
    /// <param name="connected">What this node and the peers that are connected to it say of themselves.</param>
    /// <exception cref="StorageException">Log and snapshots do not fit together.</exception>
    public RaftHost(RaftHostOptions options, WriteAheadLog log, SnapshotStore snapshots, LatencyWindow fsync, Action<Message> send, Action flush, Func<IReadOnlyList<PeerCard>> connected, ILogger logger)
    {
        _options = options;
        _tick = options.Raft.TickMs * TimeSpan.TicksPerMillisecond;
        _log = log;
        _snapshots = snapshots;
        _fsync = fsync;
        _send = send;
        _flush = flush;
        _connected = connected;
        _logger = logger;
        var name = options.Raft.Id.Value;
        var isFounding = options.Founders.Count > 0 && log.Recovered.HasNoEntry;
        FormatLimits = new FormatLimits(options.HeldFormat, options.ClientGrace, isFounding, TimeProvider.System);
        var (restored, state) = Recovery.Restore(options, log, snapshots, logger);
        _engine = new RaftEngine(new RaftNode(options.Raft, restored, new RandomJitter()), this);
        FitLogToSnapshot(_engine.Node);
        _flusher = new Flusher(log, name, _inbox.Add, OnSettled, Fail);
        _snapshotter = new Snapshotter(snapshots, options.Snapshots, name, logger, () => log.HasRoom, () => SnapshotPolicy.IsSent(Status.Members), OnSnapshotTaken);
        _applier = new Applier(
            name,
            state,
            restored.Snapshot.Membership,
            _snapshotter,
            (wanted, cluster) => WantedChanged?.Invoke(wanted, cluster),
            Fail,
            StartupReplay.Of(restored.Entries),
            new RecentEntries(_snapshotter, log, options.Raft.CachedLogBytes));
        _loop = new Thread(Run) { Name = $"raft-{name}", IsBackground = true, Priority = ThreadPriority.AboveNormal };
        _membership = _engine.Node.Membership;
        _status = MakeStatus();
        NodeLog.Started(logger, name, restored.Entries.Count, restored.Snapshot.Index.Value, restored.HardState.Term.Value);
    }

    /// <summary>Whom this node follows, with the incarnation of its data directory; <see cref="Status"/> has the name.</summary>
    public NodeId LeaderId { get; private set; }

    /// <summary>As of the last round of the loop, at most a few milliseconds old while the node works.</summary>
    public NodeStatus Status => _status;

    /// <summary>Called on the loop's thread when role, term or leader changed, and when the node has failed.</summary>
    public event Action<NodeStatus>? StatusChanged;

    /// <summary>A peer said what no honest one can have said, told as the end of a sentence. Called with the engine's turn: must not block.</summary>
    public event Action<NodeId, string>? Disbelieved;

    /// <summary>How far the log is committed, as a leader last said; this node may not have that much. For probes only: it is not checked.</summary>
    internal LogIndex HeardCommit { get; private set; }

    /// <summary>Whether it votes, or is the learner that it is meant to stay.</summary>
    internal bool HasItsPlace => _options.Raft.Id is var self
        && (Membership.IsVoter(self) || (Membership.Contains(self) && Wanted.Any(node => node.Id == self.Name.Value && !node.Voter)));

    /// <summary>Returns what the transport receives from each peer.</summary>
    internal Func<IReadOnlyList<PeerContact>> ReadContacts { get; init; } = () => [];

    public bool HasRoom => _log.HasRoom;

    public LeaseTime? NextDue => _applier.NextDue;

    public IReadOnlyList<RegisteredNode> Wanted => _applier.Wanted;

    public long Capacity => _options.Capacity;

    public int Format => FormatLimits.Accepted(Fill.Format);

    public bool IsFounding => FormatLimits.IsFounding(Fill.Format);

    internal FormatLimits FormatLimits { get; }

    public StateFill Fill => _applier.Fill;

    public IReadOnlyList<PeerCard> Connected => _connected();

    /// <summary>The cluster that the data directory belongs to, for <see cref="NodeStatus.Cluster"/>.</summary>
    public ClusterId Cluster
    {
        get => new(_cluster);
        set => _cluster = value.Value ?? "";
    }

    /// <summary>The newest in the log, with the ids that Raft uses; <see cref="NodeStatus.Membership"/> has the names.</summary>
    public Membership Membership => _membership;

    /// <summary>The wanted members or the cluster's id changed, or are known after a start. Called on the applier's thread.</summary>
    public event Action<IReadOnlyList<RegisteredNode>, ClusterId>? WantedChanged;

    /// <summary>Called on the loop's thread.</summary>
    public event Action<Membership>? MembershipChanged;

    public void Start()
    {
        _flusher.Start();
        _applier.Start();
        _loop.Start();
    }

    /// <summary>A message from another node, for the next <see cref="Work"/>. Called by the transport.</summary>
    public void Receive(Message message)
    {
        HeardCommit = message switch { AppendRequest append => append.Commit, SnapshotChunk chunk => chunk.Meta.Index, _ => HeardCommit };
        _inbox.Add(message);
    }

    /// <summary>A long message from another node is arriving. Called by the transport.</summary>
    public void HearPartOfMessage(NodeId peer) => Post(node => node.HearPartOfMessage(peer));

    /// <summary>The connection to another node was lost. Called by the transport.</summary>
    public void ConnectionLost(NodeId peer) => Post(node => node.ConnectionLost(node.Leader.Name == peer ? node.Leader : peer));

    /// <summary>Ends the node's part in the cluster, which has gone on without it.</summary>
    public void GiveUp(string reason) => Post(_ => Fail(new StorageException(reason)));

    /// <summary>Queues a proposal for the next <see cref="Work"/>.</summary>
    public void Propose(Proposal proposal)
    {
        if (_failure is not null)
        {
            proposal.Sender.OnRefused(proposal.Number, ProposeStatus.NotLeader);
        }
        else if (_inbox.Count > MaxInbox || new ByteBound(_options.Raft.MaxUncommittedBytes).Refuses(proposal.Command.Length, Interlocked.Read(ref _inboxBytes)))
        {
            proposal.Sender.OnRefused(proposal.Number, ProposeStatus.Overloaded);
        }
        else
        {
            Interlocked.Add(ref _inboxBytes, proposal.Command.Length);
            _inbox.Add(proposal);
        }
    }

    /// <summary>Queues a read for the next <see cref="Work"/>.</summary>
    public void Read(ReadRequest request)
    {
        if (_failure is not null || _inbox.Count > MaxInbox)
        {
            request.Sender.OnReadIndex(request.Number, null);
        }
        else
        {
            _inbox.Add(request);
        }
    }

    /// <summary>Asks the Raft node something on its own thread.</summary>
    public Task<T> AskAsync<T>(Func<RaftNode, T> question)
    {
        var answer = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (_failure is { } failure)
        {
            answer.SetException(new InvalidOperationException(failure));
            return answer.Task;
        }

        Post(node => answer.TrySetResult(question(node)));
        return answer.Task;
    }

    /// <summary>Reads the state as applied by this node so far: perhaps old, never wrong.</summary>
    public T ReadState<T>(Func<ClusterState, T> query) => _applier.Read(query);

    public void Subscribe(ILogSubscriber subscriber, LogIndex after) => _applier.Subscribe(subscriber, after);

    public void Unsubscribe(ILogSubscriber subscriber) => _applier.Unsubscribe(subscriber);

    /// <summary>Completes a snapshot in progress, and takes another if that shortens the next start. The caller must bound the wait.</summary>
    internal async Task SnapshotBeforeStopAsync()
    {
        if (_failure is not null)
        {
            return;
        }

        _snapshotter.Expedite();
        await _snapshotter.Written;
        await _applier.BeginSnapshotAsync(() => _snapshotter.ShortensRestart);
        await _snapshotter.Written;
    }

    /// <summary>Begins no further round. Only <see cref="Dispose"/> may follow.</summary>
    internal void Halt()
    {
        _stopping = true;
        _inbox.Wake();
    }

    /// <summary>Stops the threads. What was not durable is lost, as in a crash; the log stays open.</summary>
    public void Dispose()
    {
        Halt();
        if (_loop.IsAlive)
        {
            _loop.Join();
        }

        // Another thread may still be at it.
        lock (_turn)
        {
        }

        _flusher.Dispose();
        _applier.Dispose();
        _snapshotter.Stop();
    }

    void IEngineWorld.Send(Message message)
    {
        if (message is not SnapshotChunk { Data.IsEmpty: true } chunk)
        {
            _roundTrips.OnSent(message);
            _send(message);
            return;
        }

        if (_snapshots.ReadChunk(chunk.Meta, chunk.Offset, _options.Raft.SnapshotChunkBytes) is { } part)
        {
            _send(chunk with { Data = part.Data, Done = part.Done });
        }
        else
        {
            _engine.Node.SnapshotUnavailable(chunk.To);
        }
    }

    IReadOnlyList<Entry>? IEngineWorld.ReadEntries(LogIndex first, LogIndex last) => _log.Read(first, last);

    SnapshotMeta? IEngineWorld.LatestSnapshot => _snapshots.Latest;

    void IEngineWorld.Save(SaveJob job) => _flusher.Post(job);

    void IEngineWorld.Apply(IReadOnlyList<Entry> entries) => _applier.Apply(entries);

    void IEngineWorld.Restore(SnapshotMeta snapshot)
    {
        using var reader = _snapshots.TryOpenLatest()
            ?? throw new StorageException($"snapshot {snapshot.Index} was received but cannot be read");
        WarnIfTooLarge(_snapshots.LatestBytes);
        _applier.Restore(StateSnapshot.Read(reader.Records()), reader.Meta);
        FitLogToSnapshot(_engine.Node);
        NodeLog.SnapshotRestored(_logger, _options.Raft.Id.Value, snapshot.Index.Value);
    }

    (long NextOffset, bool Complete) IEngineWorld.StoreChunk(SnapshotChunk chunk)
    {
        var progress = _snapshots.ReceiveChunk(chunk.Meta, chunk.Offset, chunk.Data.Span, chunk.Done);
        return (progress.NextOffset, progress.Installed);
    }

    /// <summary>A voter has the quota for it; a node that cannot become one says why, before it may run out of memory.</summary>
    private void WarnIfTooLarge(long stateBytes)
    {
        if (Capacity > 0 && stateBytes > Capacity && (_warnedAt is not { } last || Stopwatch.GetElapsedTime(last) > WarnAgain))
        {
            _warnedAt = Stopwatch.GetTimestamp();
            NodeLog.StateTooLarge(_logger, _options.Raft.Id.Value, stateBytes >> 20, Capacity >> 20);
        }
    }

    private void Post(Action<RaftNode> action) => _inbox.Post(action);

    private void OnSnapshotTaken(SnapshotMeta meta)
    {
        Post(node => node.Compact(meta, _options.Snapshots.KeepEntries, _options.Snapshots.KeepBytes));
        Post(FitLogToSnapshot);
        _flusher.CompactTo(_snapshots.CompactableIndex);
    }

    private void FitLogToSnapshot(RaftNode node) => node.ExtendedLogBytes = _options.Snapshots.LogBytes(_snapshots.LatestBytes);

    // The node stops serving and voting: what its disk or its state holds is not certain any more.
    private void Fail(Exception error)
    {
        if (_failure is not null)
        {
            return;
        }

        _failure = error.Message;
        NodeLog.Failed(_logger, _options.Raft.Id.Value, error is StorageException ? error.Message : error.ToString());
        _inbox.Wake();
        _status = _status with { Failure = error.Message, Role = RaftRole.Follower, Leader = NodeId.None };
        StatusChanged?.Invoke(_status);
    }

    /// <summary>The status with the figures that cost something to work out.</summary>
    public NodeStatus DetailedStatus()
    {
        var status = _status;
        return status with
        {
            Fsync = _fsync.Figures(),
            Failure = status.Failure ?? _shutdown,
            Observations = status.Observations! with { Contacts = ReadContacts() },
            Formats = FormatLimits.Report(),
        };
    }

    /// <summary>Reports to the connected gateways that the coming stop is orderly.</summary>
    internal void AnnounceShutdown()
    {
        _shutdown = NodeStatus.ShuttingDown;
        StatusChanged?.Invoke(_status);
    }

    private sealed class RandomJitter : IElectionJitter
    {
        public int Next(int min, int max) => Random.Shared.Next(min, max + 1);
    }
}

/// <summary>How a group runs on this node.</summary>
/// <param name="Founders">The voters a new cluster begins with; empty for a node that will be added to a running one.</param>
/// <param name="Capacity">The replicated state that it can hold, in bytes; 0: it names no limit.</param>
/// <param name="HeldFormat">See <see cref="NodeOptions.Format"/>.</param>
/// <param name="ClientGrace">See <see cref="NodeOptions.ClientGrace"/>; zero if the node serves no clients.</param>
public sealed record RaftHostOptions(
    RaftConfig Raft, IReadOnlyList<NodeId> Founders, SnapshotPolicy Snapshots, long Capacity = 0, int? HeldFormat = null,
    TimeSpan ClientGrace = default);
