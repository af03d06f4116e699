namespace Quorate.Core.Raft;

/// <summary>Log replication: Raft §5.3, with pipelined appends and the fast backtracking sketched at its end.</summary>
public sealed partial class RaftNode
{
    /// <summary>Evicted entries are read on the thread that also sends heartbeats, so the window for them is only this many full appends.</summary>
    private const int MaxEvictedAppends = 4;

    // Sorted, so that messages leave in the same order on every run.
    private readonly SortedList<NodeId, Progress> _progress = [];

    private int _heartbeatElapsed;
    private long _uncommittedBytes;

    /// <summary>What this leader knows about the other members; empty elsewhere.</summary>
    public IEnumerable<MemberProgress> Members
    {
        get
        {
            foreach (var progress in _progress.Values)
            {
                yield return new MemberProgress(
                    Id: progress.Id,
                    State: progress.State,
                    Match: progress.Match,
                    Next: progress.Next,
                    InflightAppends: progress.InflightAppends,
                    RecentlyActive: progress.RecentlyActive || progress.WasActive,
                    Report: progress.Report,
                    ClockAheadMs: _clocks.AheadMs(progress.Id));
            }
        }
    }

    private void BeginReplication()
    {
        _progress.Clear();
        _heartbeatElapsed = 0;
        _uncommittedBytes = 0;
        SyncProgress();
    }

    private void EndReplication()
    {
        _progress.Clear();
        _uncommittedBytes = 0;
    }

    private void TickLeader()
    {
        _electionElapsed++;
        _heartbeatElapsed++;
        NoteLeader(Lease);
        TickTransfer();
        TickLease();
        if (_electionElapsed >= _config.ElectionTicksMin + GraceTicks)
        {
            _electionElapsed = 0;
            if (!QuorumWasActive())
            {
                // Check-quorum: a leader cut off from the majority must not go on believing.
                StepDown();
                return;
            }
        }

        var beat = _heartbeatElapsed >= _config.HeartbeatTicks;
        _heartbeatElapsed = beat ? 0 : _heartbeatElapsed;
        if (beat)
        {
            _clocks.Settle(Membership);
            SendHeartbeats();
        }

        foreach (var progress in _progress.Values)
        {
            if (progress.SnapshotWait >= 0)
            {
                progress.SnapshotWait++;
            }

            // The news of a commit travels with the next append; when none comes, by itself, at most a tick later.
            if (progress.State == ProgressState.Replicate && progress.CommitSent < LogIndex.Min(CommitIndex, progress.Match))
            {
                SendEmptyAppend(progress);
            }
        }
    }

    private bool QuorumWasActive()
    {
        var active = Membership.HasQuorum(node => node == Id || (_progress.TryGetValue(node, out var p) && p.RecentlyActive));
        foreach (var progress in _progress.Values)
        {
            progress.WasActive = progress.RecentlyActive;
            progress.RecentlyActive = false;
        }

        return active;
    }

    private void SendHeartbeats()
    {
        NoteRoundSent();
        foreach (var progress in _progress.Values)
        {
            var commit = LogIndex.Min(CommitIndex, progress.Match);
            progress.CommitSent = LogIndex.Max(progress.CommitSent, commit);
            _sendAtOnce.Add(new HeartbeatRequest(_config.Group, Id, progress.Id, Term, commit, _readRound, Lease));
        }
    }

    private bool HasAppendsToSend()
    {
        foreach (var progress in _progress.Values)
        {
            if (CanSend(progress))
            {
                return true;
            }
        }

        return false;
    }

    private bool CanSend(Progress progress) => progress.State switch
    {
        ProgressState.Probe => !progress.ProbeSent,
        ProgressState.Replicate => progress.Next <= _log.LastIndex && !WindowFull(progress),
        ProgressState.Snapshot => progress.SnapshotWait < 0,
        _ => throw new System.Diagnostics.UnreachableException(),
    };

    private bool WindowFull(Progress progress) =>
        progress.InflightAppends >= _config.MaxInflightAppends
        || progress.InflightBytes >= _config.MaxInflightBytes
        || (progress.Next <= _log.Evicted && progress.InflightBytes >= (long)MaxEvictedAppends * _config.MaxAppendBytes);

    private void SendAppends()
    {
        foreach (var progress in _progress.Values)
        {
            while (CanSend(progress))
            {
                if (progress.State == ProgressState.Snapshot || progress.Next <= _log.Snapshot.Index)
                {
                    SendSnapshotChunk(progress);
                    break;
                }

                var last = progress.Next <= _log.LastIndex
                    ? _log.EndOfBatch(progress.Next, _config.MaxAppendEntries, _config.MaxAppendBytes)
                    : progress.Next.Previous;
                SendAppend(progress, last);
            }
        }
    }

    private void SendEmptyAppend(Progress progress) => SendAppend(progress, progress.Next.Previous);

    private void SendAppend(Progress progress, LogIndex last)
    {
        var previous = progress.Next.Previous;
        if (_log.TermAt(previous) is not { } previousTerm)
        {
            SendSnapshotChunk(progress);
            return;
        }

        var lastEvicted = LogIndex.Max(previous, LogIndex.Min(last, _log.Evicted));
        _sendAtOnce.Add(new AppendRequest(_config.Group, Id, progress.Id, Term, previous, previousTerm, CommitIndex, _log.Range(lastEvicted.Next, last))
        {
            EvictedCount = (int)(lastEvicted - previous),
        });
        progress.CommitSent = CommitIndex;
        if (progress.State == ProgressState.Probe)
        {
            progress.ProbeSent = true;
        }
        else if (last > previous)
        {
            progress.Sent(last, (int)_log.BytesOf(previous.Next, last));
        }
    }

    private void OnAppendRequest(AppendRequest request)
    {
        HearLeader(request.From);
        if (request.PreviousIndex < CommitIndex)
        {
            // Everything committed is known to match: answer with that, and let the leader skip it.
            if (request.PreviousIndex + request.Entries.Count <= CommitIndex)
            {
                Accept(request.From, CommitIndex);
                return;
            }
        }
        else if (!_log.Matches(request.PreviousIndex, request.PreviousTerm))
        {
            var hint = _log.LastNotAfter(LogIndex.Min(request.PreviousIndex, _log.LastIndex), request.PreviousTerm);
            _sendAfterSave.Add(new AppendResponse(
                _config.Group, Id, request.From, Term, Accepted: false, request.PreviousIndex, hint, _log.TermAt(hint) ?? Term.Zero));
            return;
        }

        foreach (var entry in request.Entries)
        {
            if (entry.Index <= CommitIndex || _log.Matches(entry.Index, entry.Term))
            {
                continue;
            }

            // Only a real conflict may shorten the log: an old append must not undo a newer one.
            if (entry.Index <= _log.LastIndex)
            {
                TruncateFrom(entry.Index);
            }
            else if (IsLogFull(entry.Data.Length))
            {
                // As if it had been lost: the leader repeats it, no more than one append with each heartbeat.
                CommitTo(LogIndex.Min(request.Commit, request.PreviousIndex));
                return;
            }

            _log.Append(entry);
            NoteMembership(entry);
        }

        // The log may have just received the first entry of this term.
        NoteLeader(lease: null);
        var match = LogIndex.Max(CommitIndex, request.PreviousIndex + request.Entries.Count);
        if (_config.Rules.Keep(match, _log.LastIndex) is var kept && kept < _log.LastIndex)
        {
            TruncateFrom(kept.Next);
        }

        CommitTo(LogIndex.Min(request.Commit, match));
        Accept(request.From, match);
    }

    private void Accept(NodeId leader, LogIndex match) => _sendAfterSave.Add(new AppendResponse(
        _config.Group, Id, leader, Term, Accepted: true, match, LogIndex.Zero, Term.Zero));

    private void TruncateFrom(LogIndex from)
    {
        if (from <= CommitIndex)
        {
            throw new InvalidOperationException($"{Id} was asked to truncate committed entry {from}; the commit index is {CommitIndex}");
        }

        _log.Truncate(from);
        ForgetMemberships(from);
    }

    private void OnAppendResponse(AppendResponse response)
    {
        if (Role != RaftRole.Leader || !_progress.TryGetValue(response.From, out var progress))
        {
            return;
        }

        HearMember(progress);
        if (response.Accepted)
        {
            if (progress.Acknowledge(response.Index))
            {
                AdvanceCommit();
                ContinueTransfer(progress);
            }

            return;
        }

        var rejectedIsCurrent = progress.State switch
        {
            ProgressState.Probe => response.Index == progress.Next.Previous,
            ProgressState.Replicate => response.Index > progress.Match,
            _ => false,
        };
        if (rejectedIsCurrent)
        {
            var common = _log.LastNotAfter(response.HintIndex, response.HintTerm);
            progress.Probe(LogIndex.Min(response.Index, common.Next));
        }
    }

    private void OnHeartbeatRequest(HeartbeatRequest request)
    {
        HearLeader(request.From, request.Lease);
        _lease.Hear(Term, request.Lease);
        CommitTo(LogIndex.Min(request.Commit, _log.LastIndex));
        _sendAfterSave.Add(new HeartbeatResponse(_config.Group, Id, request.From, Term, request.ReadRound, Report));
    }

    private void OnHeartbeatResponse(HeartbeatResponse response)
    {
        if (Role != RaftRole.Leader || !_progress.TryGetValue(response.From, out var progress))
        {
            return;
        }

        HearMember(progress);
        progress.Report = response.Report;
        HearClock(response.From, response.Report);
        ConfirmRound(progress, response.ReadRound);
        switch (progress.State)
        {
            case ProgressState.Probe:
                progress.ProbeSent = false;
                break;
            case ProgressState.Replicate when progress.Match < _log.LastIndex && progress.Next > progress.Match.Next:
                // Answers are outstanding; if the appends were lost, this one is rejected and the probe begins.
                SendEmptyAppend(progress);
                break;
            case ProgressState.Snapshot when progress.SnapshotWait >= _config.ElectionTicksMin:
                progress.SnapshotWait = -1;
                break;
        }
    }

    private void AdvanceCommit()
    {
        var reached = Membership.QuorumIndex(node =>
            node == Id ? _log.Saved : _progress.TryGetValue(node, out var progress) ? progress.Match : LogIndex.Zero);

        if (reached > CommitIndex && _config.Rules.IsCommitted(_log.TermAt(reached), Term))
        {
            CommitTo(reached);
        }
    }

    private void CommitTo(LogIndex index)
    {
        if (index <= CommitIndex)
        {
            return;
        }

        var before = CommitIndex;
        CommitIndex = index;
        if (Role == RaftRole.Leader)
        {
            for (var i = before.Next; i <= index; i = i.Next)
            {
                // What earlier terms left was never counted.
                _uncommittedBytes -= _log[i].Term == Term ? _log[i].Size : 0;
            }

            ReleaseEarlyReads();
        }

        OnMembershipCommitted();
    }
}

/// <summary>What a leader knows about one other member.</summary>
/// <param name="Match">The last entry known to be durable there and the same.</param>
/// <param name="RecentlyActive">Whether it answered within the last one or two election timeouts.</param>
/// <param name="Report">What it last said of its machine.</param>
/// <param name="ClockAheadMs">How far its wall clock is ahead of a majority's, negative when it is behind; null when it is not known.</param>
public readonly record struct MemberProgress(
    NodeId Id, ProgressState State, LogIndex Match, LogIndex Next, int InflightAppends, bool RecentlyActive, MemberReport Report = default, long? ClockAheadMs = null);
