using Quorate.Core.Clocks;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Core.StateMachine.Quotas;
using Quorate.Node.Transport;

namespace Quorate.Node.Hosting;

/// <summary>What the engine needs of the world. Implemented over disk, sockets and threads by <see cref="RaftHost"/>.</summary>
public interface IEngineWorld
{
    /// <summary>Sends without waiting. May lose messages: Raft repeats what matters.</summary>
    void Send(Message message);

    /// <summary>Queues a save; when it and all before it are durable, <see cref="RaftEngine.OnSaved"/> is to be called with it.</summary>
    void Save(SaveJob job);

    /// <summary>Queues committed entries for the state machine, in order.</summary>
    void Apply(IReadOnlyList<Entry> entries);

    /// <summary>Queues the replacement of the state by a snapshot that the store holds, before any later <see cref="Apply"/>.</summary>
    void Restore(SnapshotMeta snapshot);

    /// <summary>Stores a chunk of a snapshot from the leader. Answers how far the snapshot has come.</summary>
    (long NextOffset, bool Complete) StoreChunk(SnapshotChunk chunk);

    /// <summary>Reads durable entries that Raft has evicted. Needed only if <see cref="RaftConfig.CachedLogBytes"/> is set.</summary>
    /// <returns>Null if they were compacted, or cannot be read for now.</returns>
    IReadOnlyList<Entry>? ReadEntries(LogIndex first, LogIndex last) => null;

    /// <summary>The newest snapshot that the store holds; null if there is none.</summary>
    SnapshotMeta? LatestSnapshot => null;

    /// <summary>Whether the disk has room for more than votes.</summary>
    bool HasRoom { get; }

    /// <summary>When the state machine has something to expire.</summary>
    LeaseTime? NextDue { get; }

    /// <summary>The members that the state machine wants beyond the founders.</summary>
    IReadOnlyList<RegisteredNode> Wanted { get; }

    /// <summary>What this node and those that are connected to it say of themselves.</summary>
    IReadOnlyList<PeerCard> Connected { get; }

    /// <summary>The replicated state that this node can hold, in bytes; 0 when it names no limit.</summary>
    long Capacity => 0;

    /// <summary>The newest log format that this node accepts; see <see cref="FormatLimits"/>.</summary>
    int Format => FormatTable.Newest;

    /// <summary>Whether this process has founded the cluster, whose log has no format yet.</summary>
    bool IsFounding => false;

    /// <summary>What the replicated state counts for, and the quota that it is held to.</summary>
    StateFill Fill => new(Bytes: 0, Quota: 0, Format: 1);
}

/// <param name="Bytes">See <see cref="Core.StateMachine.ClusterState.Bytes"/>.</param>
/// <param name="Quota">0: there is none.</param>
/// <param name="Format">The version of the log's format that the cluster writes.</param>
/// <param name="Term">Of the last entry applied; the rest is at least as new.</param>
public readonly record struct StateFill(long Bytes, long Quota, int Format, Term Term = default);

/// <summary>
/// The only place where save-before-send lives: feeds one <see cref="RaftNode"/> and carries out what it answers, in the order
/// that <see cref="Ready"/> demands. Single-threaded and without threads of its own, so that the simulator runs this very code.
/// </summary>
public sealed class RaftEngine(RaftNode node, IEngineWorld world)
{
    /// <summary>
    /// Lease time that may be lost when every node stops at once: while anything is to end, the log is told at least so often what it is.
    /// </summary>
    public const long UntoldLeaseMs = 10_000;

    /// <summary>A disk that completes no save for this long counts as failed: the node then no longer answers heartbeats.</summary>
    internal const long MaxDiskStallMs = 5000;

    private readonly Dictionary<long, ReadRequest> _reads = [];
    private long _nextRead;
    private int _savesOutstanding;
    private int _hardStatesOutstanding;
    private long _tickedAtUs;
    private long _diskProgressAtUs;
    private LogIndex _clockEntry;
    private LogIndex _arrivalEntry;
    private (long Bytes, Term Term) _quotaProposed;
    private (int Version, Term Term) _formatProposed;

    public RaftNode Node => node;

    /// <returns>Why the message was not believed, see <see cref="RaftNode.Objection"/>: whoever sent it is not to be heard any more. Null when all is well.</returns>
    public string? OnMessage(Message message)
    {
        if (node.Objection(message) is { } objection)
        {
            return objection;
        }

        if (message is SnapshotChunk chunk)
        {
            var (nextOffset, complete) = chunk.Term < node.Term ? (0L, false) : world.StoreChunk(chunk);
            node.StepSnapshot(chunk, nextOffset, complete);
        }
        else
        {
            node.Step(message);
        }

        return null;
    }

    /// <param name="unixMs">The wall clock, in milliseconds since 1970-01-01 UTC.</param>
    /// <param name="stopwatchUs">See <see cref="RaftNode.ObserveTime"/>.</param>
    public void OnTick(long unixMs, long stopwatchUs)
    {
        _tickedAtUs = stopwatchUs;
        _diskProgressAtUs = _savesOutstanding == 0 ? stopwatchUs : _diskProgressAtUs;
        node.ObserveTime(unixMs, stopwatchUs);
        node.Report = new MemberReport(unixMs, world.HasRoom, world.Capacity, world.Format - 1);
        node.CanTurnTimeBack = LogRules.Of(world.Fill.Format).SurvivesWrongClocks;
        node.Tick();
        KeepQuota();
        KeepFormat();
        KeepMembers();
        if (!world.HasRoom)
        {
            RoomKeeper.HandOver(node);
        }

        // One clock entry at a time, and only when no other entry will carry the time anyway.
        if (node.Role == RaftRole.Leader
            && (node.TurnsTimeBack || IsLeaseTimeDue())
            && node.CommitIndex >= _clockEntry
            && node.CommitIndex == node.LastIndex)
        {
            var proposed = node.ProposeClock();
            _clockEntry = proposed.Status == ProposeStatus.Accepted ? proposed.First : _clockEntry;
        }
    }

    private bool IsLeaseTimeDue() =>
        world.NextDue is { } due && (due < node.Lease || node.LastLease.AddMs(UntoldLeaseMs) < node.Lease);

    private void KeepMembers()
    {
        // A new leader may still be applying its log. Its state then lists members that were replaced or removed since.
        var state = world.Fill;
        if (node.Role != RaftRole.Leader || state.Term != node.Term)
        {
            return;
        }

        MembershipKeeper.Reconcile(node, world.Wanted, state.Bytes, state.Format);
        if (node.CommitIndex >= _arrivalEntry && MembershipKeeper.Unrecorded(node, world.Wanted, world.Connected) is { } arrival)
        {
            _arrivalEntry = node.Propose(CommandCodec.Encode(new CommandEnvelope(default, arrival))).First;
        }
    }

    private void KeepQuota()
    {
        if (QuotaKeeper.Wanted(node, world.Capacity, world.Fill.Quota) is { } quota
            && _quotaProposed != (quota, node.Term)
            && node.Propose(CommandCodec.Encode(new CommandEnvelope(default, new QuotaSet(quota))), node.Term).Status == ProposeStatus.Accepted)
        {
            _quotaProposed = (quota, node.Term);
        }
    }

    private void KeepFormat()
    {
        if (FormatKeeper.Wanted(node, world.Fill, node.Report.Format, world.IsFounding) is { } format
            && _formatProposed != (format, node.Term)
            && node.Propose(CommandCodec.Encode(new CommandEnvelope(default, new FormatRaise(format))), node.Term).Status == ProposeStatus.Accepted)
        {
            _formatProposed = (format, node.Term);
        }
    }

    public void OnProposal(Proposal proposal)
    {
        var status = world.HasRoom ? node.Propose(proposal.Command, proposal.Term).Status
            : node.Role == RaftRole.Leader && !RoomKeeper.HandOver(node) ? ProposeStatus.DiskFull
            : ProposeStatus.Transferring;
        if (status != ProposeStatus.Accepted)
        {
            proposal.Sender.OnRefused(proposal.Number, status);
        }
    }

    /// <param name="ticksLate">Ticks that are due and not reported yet, at this very moment.</param>
    public void OnRead(ReadRequest request, long ticksLate)
    {
        _reads[++_nextRead] = request;
        node.ReadIndex(_nextRead, ticksLate);
    }

    public void OnSaved(SaveJob job)
    {
        _savesOutstanding--;
        _hardStatesOutstanding -= job.HardState is null ? 0 : 1;
        _diskProgressAtUs = _tickedAtUs;
        Send(job.SendWhenDurable);

        if (job.Last is { } last)
        {
            node.Saved(last.Index, last.Term);
        }
    }

    /// <summary>Carries out everything the node wants done. To be called after each batch of inputs.</summary>
    public void Drain()
    {
        while (node.HasReady)
        {
            Carry(node.TakeReady());
        }
    }

    /// <summary>
    /// A heartbeat response confirms only the term. Once the term is durable, the response need not wait for the fsync of entries, which would make a slow
    /// disk look like a partition to the leader.
    /// </summary>
    /// <returns>The messages that must still wait.</returns>
    private IReadOnlyList<Message> SendHeartbeatResponses(IReadOnlyList<Message> messages)
    {
        var isDiskUsable = world.HasRoom && _tickedAtUs - _diskProgressAtUs < MaxDiskStallMs * 1000;
        if (_hardStatesOutstanding > 0 || !isDiskUsable || !messages.Any(message => message is HeartbeatResponse))
        {
            return messages;
        }

        var rest = new List<Message>();
        foreach (var message in messages)
        {
            if (message is HeartbeatResponse)
            {
                world.Send(message);
            }
            else
            {
                rest.Add(message);
            }
        }

        return rest;
    }

    private void Send(IReadOnlyList<Message> messages)
    {
        for (var i = 0; i < messages.Count; i++)
        {
            if (messages[i] is AppendRequest { EvictedCount: > 0 } append)
            {
                SendWithEvicted(append);
            }
            else
            {
                world.Send(messages[i]);
            }
        }
    }

    /// <summary>An append whose entries cannot be read is dropped like a lost message, and Raft repeats it.</summary>
    private void SendWithEvicted(AppendRequest append)
    {
        var last = append.PreviousIndex + append.EvictedCount;

        // If the term of the last entry matches, so do all entries before it (Raft §5.3).
        if (world.ReadEntries(append.PreviousIndex.Next, last) is { } evicted && evicted[^1].Term == node.TermAt(last))
        {
            world.Send(append with { Entries = [.. evicted, .. append.Entries], EvictedCount = 0 });
        }
        else if (world.LatestSnapshot is { } snapshot && snapshot.Index > append.PreviousIndex)
        {
            // Raft keeps some entries before a snapshot, which the disk may have deleted. The follower then needs the snapshot.
            node.Compact(snapshot);
        }
    }

    private void Carry(Ready ready)
    {
        Send(ready.SendAtOnce);
        _hardStatesOutstanding += ready.HardState is null ? 0 : 1;
        var afterSave = ready.MustSave || _savesOutstanding > 0 ? SendHeartbeatResponses(ready.SendAfterSave) : ready.SendAfterSave;
        if (ready.MustSave || (afterSave.Count > 0 && _savesOutstanding > 0))
        {
            _savesOutstanding++;
            world.Save(new SaveJob(ready.HardState, ready.Snapshot, ready.Entries, afterSave));
        }
        else
        {
            Send(afterSave);
        }

        if (ready.Snapshot is { } snapshot)
        {
            world.Restore(snapshot);
        }

        if (ready.Committed.Count > 0)
        {
            world.Apply(ready.Committed);
        }

        foreach (var read in ready.Reads)
        {
            if (_reads.Remove(read.RequestId, out var request))
            {
                request.Sender.OnReadIndex(request.Number, read.Index);
            }
        }
    }
}
