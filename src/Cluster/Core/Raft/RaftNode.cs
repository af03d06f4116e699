namespace Quorate.Core.Raft;

public enum RaftRole : byte
{
    Follower,
    PreCandidate,
    Candidate,
    Leader,
}

/// <summary>
/// Raft (Ongaro and Ousterhout 2014; Ongaro's dissertation) as a function from inputs to outputs. It never awaits, reads no
/// clock and draws no random number: messages, ticks and proposals go in, <see cref="TakeReady"/> says what to save, send and apply.
/// </summary>
/// <remarks>
/// Not thread-safe; one host loop owns it. The duties are in files of their own:
/// <list type="bullet">
/// <item>Admission: what is not believed.</item>
/// <item>Election: timeouts, pre-vote, votes, becoming leader, stepping down.</item>
/// <item>Patience: longer timeouts after observed pauses.</item>
/// <item>Replication: proposals, appends, windows, commit.</item>
/// <item>Reads: ReadIndex rounds and leases.</item>
/// <item>Membership: joint changes, learners.</item>
/// <item>Snapshots: compaction and chunked installation.</item>
/// <item>Transfer: handing leadership over.</item>
/// <item>RequestedElection: elections that an operator starts.</item>
/// <item>Clocks: the two times of an entry.</item>
/// </list>
/// </remarks>
public sealed partial class RaftNode
{
    private readonly RaftConfig _config;
    private readonly IElectionJitter _jitter;
    private readonly RaftLog _log;
    private readonly List<Message> _sendAtOnce = [];
    private readonly List<Message> _sendAfterSave = [];

    private HardState _handedHardState;
    private SnapshotMeta? _snapshotToSave;
    private LogIndex _handedCommit;

    public RaftNode(RaftConfig config, RestoredState restored, IElectionJitter jitter)
    {
        config.Validate();
        _config = config;
        _jitter = jitter;
        _log = new RaftLog(restored.Snapshot, restored.Entries);
        _lease = new LeaseClock((long)config.ElectionTicksMin * config.TickMs);
        _leaderless = new LeaderlessClock((long)config.ElectionTicksMax * config.TickMs);
        _patience = new Patience(
            (long)config.ElectionTicksMin * config.TickMs, (long)config.MaxGraceTicks * config.TickMs);
        _memberships.Add((restored.Snapshot.Index, restored.Snapshot.Membership));
        foreach (var entry in restored.Entries)
        {
            NoteMembership(entry);
        }

        Term = restored.HardState.Term;
        VotedFor = restored.HardState.VotedFor;
        _handedHardState = new HardState(Term, VotedFor, LogIndex.Zero);
        CommitIndex = _handedCommit = restored.Snapshot.Index;
        BecomeFollower(Term, NodeId.None);
        _ticksSinceLeader = -1;
    }

    public NodeId Id => _config.Id;

    public RaftRole Role { get; private set; }

    public Term Term { get; private set; }

    public NodeId VotedFor { get; private set; } = NodeId.None;

    /// <summary>Who leads the current term, as far as this node knows.</summary>
    public NodeId Leader { get; private set; } = NodeId.None;

    public LogIndex CommitIndex { get; private set; }

    public LogIndex LastIndex => _log.LastIndex;

    public SnapshotMeta Snapshot => _log.Snapshot;

    /// <summary>The entries up to here are not in memory; see <see cref="RaftConfig.CachedLogBytes"/>.</summary>
    public LogIndex EvictedIndex => _log.Evicted;

    /// <summary>The term of an entry of this node's log; null when it is compacted away or not there.</summary>
    public Term? TermAt(LogIndex index) => _log.TermAt(index);

    /// <summary>
    /// The time since a leader was last heard, by the stopwatch; zero on the leader, null if there never was one.
    /// </summary>
    public TimeSpan? SinceLeader => (Role, _ticksSinceLeader) switch
    {
        (RaftRole.Leader, _) => TimeSpan.Zero,
        (_, < 0) => null,
        _ => TimeSpan.FromMilliseconds(StopwatchMs - _leaderHeardAtMs),
    };

    /// <summary>What this node says of its machine to whoever leads; the host keeps it current.</summary>
    public MemberReport Report { get; set; }

    /// <summary>One unit of time has passed.</summary>
    public void Tick()
    {
        if (Role == RaftRole.Leader)
        {
            TickLeader();
        }
        else
        {
            TickFollower();
            TickRequestedElection();
        }
    }

    /// <summary>Takes a message from another node. Messages of other groups or to other nodes are a mistake of the host.</summary>
    /// <exception cref="ArgumentException">The message is not for this node.</exception>
    public void Step(Message message)
    {
        if (message.To != Id || message.Group != _config.Group)
        {
            throw new ArgumentException($"message for {message.To} in group {message.Group} reached {Id} in group {_config.Group}");
        }

        if (!AdmitTerm(message))
        {
            return;
        }

        switch (message)
        {
            case VoteRequest { PreVote: true, Force: true } request when Role == RaftRole.Leader:
                TransferLeadership(request.From);
                break;
            case VoteRequest vote:
                OnVoteRequest(vote);
                break;
            case VoteResponse vote:
                OnVoteResponse(vote);
                break;
            case AppendRequest append:
                OnAppendRequest(append);
                break;
            case AppendResponse append:
                OnAppendResponse(append);
                break;
            case HeartbeatRequest heartbeat:
                OnHeartbeatRequest(heartbeat);
                break;
            case HeartbeatResponse heartbeat:
                OnHeartbeatResponse(heartbeat);
                break;
            case SnapshotResponse snapshot:
                OnSnapshotResponse(snapshot);
                break;
            case TimeoutNow:
                OnTimeoutNow();
                break;
            case SnapshotChunk:
                throw new ArgumentException($"store the chunk first, then call {nameof(StepSnapshot)}");
            default:
                throw new System.Diagnostics.UnreachableException(message.GetType().Name);
        }
    }

    /// <summary>Whether <see cref="TakeReady"/> would answer anything.</summary>
    public bool HasReady =>
        _sendAtOnce.Count > 0
        || _sendAfterSave.Count > 0
        || _snapshotToSave is not null
        || _log.Handed < _log.LastIndex
        || _handedCommit < CommitIndex
        || _reads.Count > 0
        || _handedHardState.Term != Term
        || _handedHardState.VotedFor != VotedFor
        || (Role == RaftRole.Leader && (HasAppendsToSend() || ReadRoundDue));

    /// <summary>
    /// What there is to do since the last call, each thing handed out once. The host follows the order that <see cref="Ready"/> states.
    /// </summary>
    public Ready TakeReady()
    {
        if (Role == RaftRole.Leader)
        {
            StartReadRound();
            SendAppends();
        }

        if (Role == RaftRole.Leader && !TermIsDurable)
        {
            // Were this node to crash now, it could win the same term again with other entries in it.
            _sendAfterSave.AddRange(Take(_sendAtOnce));
        }

        var hardState = new HardState(Term, VotedFor, CommitIndex);
        var hardStateChanged = _handedHardState.Term != Term || _handedHardState.VotedFor != VotedFor;
        _handedHardState = hardState;
        var ready = new Ready
        {
            HardState = hardStateChanged ? hardState : null,
            Snapshot = _snapshotToSave,
            Entries = _log.TakeUnsaved(),
            SendAtOnce = Take(_sendAtOnce),
            SendAfterSave = Take(_sendAfterSave),
            Committed = TakeCommitted(),
            Reads = Take(_reads),
        };
        _snapshotToSave = null;
        _log.Evict(_handedCommit, _config.CachedLogBytes);
        return ready;
    }

    /// <summary>
    /// A save is durable up to an entry. Saves finish in the order they were taken; entries overwritten meanwhile do not count.
    /// </summary>
    public void Saved(LogIndex index, Term term)
    {
        _log.MarkSaved(index, term);
        if (Role == RaftRole.Leader)
        {
            AdvanceCommit();
        }
    }

    private Entry[] TakeCommitted()
    {
        var entries = _log.Range(_handedCommit.Next, LogIndex.Min(CommitIndex, _handedCommit + _config.MaxCommittedEntries));
        _handedCommit += entries.Length;
        return entries;
    }

    private static T[] Take<T>(List<T> list)
    {
        if (list.Count == 0)
        {
            return [];
        }

        var items = list.ToArray();
        list.Clear();
        return items;
    }
}
