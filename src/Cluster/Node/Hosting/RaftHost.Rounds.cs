using System.Diagnostics;
using Quorate.Contracts;
using Quorate.Node.Diagnostics;

namespace Quorate.Node.Hosting;

public sealed partial class RaftHost
{
    /// <summary>Inputs handled before the outputs are carried out.</summary>
    private const int MaxInputs = 2048;

    /// <summary>Ticks made up for after a pause. More would count heartbeats as missed that lie unread in the inbox.</summary>
    private const int MaxTicksAtOnce = 2;

    private static readonly TimeSpan StatusAge = TimeSpan.FromMilliseconds(10);

    /// <summary>What does not change by itself is said this seldom.</summary>
    private static readonly TimeSpan WarnAgain = TimeSpan.FromMinutes(10);

    private (Membership? Of, Membership Names) _named;

    /// <summary>
    /// Handles what is in the inbox on the caller's thread, unless another thread is at it. One round: when more has come meanwhile it
    /// is left to the loop's thread, so that nobody else's is kept for long. Does not wait for disk or network.
    /// </summary>
    public void Work()
    {
        if (_inbox.IsEmpty || _turn.IsHeldByCurrentThread)
        {
            return;
        }

        // Who has the turn looks at the inbox again after giving it back, so that nothing is left there.
        if (_turn.TryEnter())
        {
            try
            {
                Round();
            }
            catch (Exception error)
            {
                Fail(error);
            }
            finally
            {
                _turn.Exit();
            }

            // On a follower, the caller is the thread that reads the leader's heartbeats. The loop wakes the applier instead.
            if (_status.Role == RaftRole.Leader)
            {
                _applier.Work();
            }

            Interlocked.MemoryBarrier();
            if (!_inbox.IsEmpty)
            {
                _inbox.Wake();
            }
        }
    }

    /// <summary>Does something once the engine's round is over, after what it applied; at once when there is none.</summary>
    public void AfterRound(Action action)
    {
        if (_turn.IsHeldByCurrentThread)
        {
            _applier.Add(action);
            if (_status.Role != RaftRole.Leader)
            {
                _applier.WorkSoon();
            }
        }
        else
        {
            action();
        }
    }

    // With more to save the flusher's thread has better things to do.
    private void OnSettled(bool moreToSave)
    {
        if (moreToSave)
        {
            _inbox.Wake();
        }
        else
        {
            Work();
        }
    }

    private static long NowUs => BootClock.Now.Ticks / TimeSpan.TicksPerMicrosecond;

    private void Run()
    {
        _nextTick = BootClock.Now.Ticks + _tick;
        try
        {
            while (!_stopping && _failure is null)
            {
                lock (_turn)
                {
                    Round();
                }

                // This thread sends the heartbeats, and applying can take arbitrarily long.
                _applier.WorkSoon();
                if (_inbox.IsEmpty)
                {
                    _inbox.Wait(new TimeSpan(_loopWakesAt) - BootClock.Now);
                }
            }
        }
        catch (Exception error)
        {
            Fail(error);
        }
    }

    // Only with the turn.
    private void Round()
    {
        if (_stopping || _failure is not null)
        {
            return;
        }

        _engine.Node.ObserveTime(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), NowUs);
        PassIdleTicks();
        TakeInputs();
        PassTicks();
        _engine.Drain();
        _flush();
        PublishStatus();
        PlanIdleTicks();
    }

    // Ticks keep to the clock, also when each comes a little late: a lease is counted in them.
    private void PassTicks()
    {
        var late = TicksLate();
        for (var i = 0; i < Math.Min(late, MaxTicksAtOnce); i++)
        {
            _engine.OnTick(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), NowUs);
        }

        if (late > MaxTicksAtOnce)
        {
            _engine.Node.TicksSkipped(late - MaxTicksAtOnce);
        }

        _nextTick += late * _tick;
    }

    private long TicksLate()
    {
        var late = BootClock.Now.Ticks - _nextTick;
        return late < 0 ? 0 : late / _tick + 1;
    }

    private void TakeInputs()
    {
        for (var i = 0; i < MaxInputs && _inbox.TryTake(out var input); i++)
        {
            switch (input)
            {
                case Message message:
                    _roundTrips.OnReceived(message);
                    if (_engine.OnMessage(message) is { } objection)
                    {
                        Disbelieved?.Invoke(message.From, objection);
                    }

                    break;
                case Proposal proposal:
                    Interlocked.Add(ref _inboxBytes, -proposal.Command.Length);
                    _engine.Node.ObserveStopwatch(NowUs);
                    _engine.OnProposal(proposal);
                    break;
                case SaveJob saved:
                    _engine.OnSaved(saved);
                    break;
                case ReadRequest read:
                    _engine.OnRead(read, TicksLate());
                    break;
                case Action<RaftNode> action:
                    action(_engine.Node);
                    break;
                default:
                    throw new UnreachableException(input.GetType().Name);
            }
        }
    }

    private void PublishStatus()
    {
        var node = _engine.Node;
        if (_membership != node.Membership)
        {
            _membership = node.Membership;
            MembershipChanged?.Invoke(_membership);
        }

        LeaderId = node.Leader;
        var changed = node.Role != _status.Role || node.Term != _status.Term || node.Leader.Name != _status.Leader;
        if (_failure is not null || (!changed && Stopwatch.GetElapsedTime(_statusAt) < StatusAge))
        {
            return;
        }

        WarnIfTooLarge(Fill.Bytes);
        var status = MakeStatus();
        _status = status;
        _statusAt = Stopwatch.GetTimestamp();
        if (changed)
        {
            NodeLog.RoleChanged(_logger, status.Id.Value, status.Role.ToString(), status.Term.Value, status.Leader.IsNone ? "none" : status.Leader.Value);
            StatusChanged?.Invoke(status);
        }
    }

    /// <summary>By name. Of two data directories of one node the one that takes the other's place counts.</summary>
    internal static List<MemberProgress> Named(IEnumerable<MemberProgress> members)
    {
        var named = new List<MemberProgress>();
        foreach (var member in members)
        {
            var (name, at) = (member.Id.Name, 0);
            while (at < named.Count && named[at].Id != name)
            {
                at++;
            }

            if (at == named.Count)
            {
                named.Add(member);
            }

            named[at] = member with { Id = name };
        }

        return named;
    }

    internal static List<PeerRoundTrip> Named(RoundTrips trips) => [.. trips.Current().Select(trip => trip with { Peer = trip.Peer.Name })];

    private NodeStatus MakeStatus()
    {
        var node = _engine.Node;
        return new NodeStatus(
            Id: node.Id.Name,
            Role: node.Role,
            Term: node.Term,
            Leader: node.Leader.Name,
            VotedFor: node.VotedFor.Name,
            CommitIndex: node.CommitIndex,
            AppliedIndex: _applier.AppliedIndex,
            LastIndex: node.LastIndex,
            SnapshotIndex: _snapshots.Latest?.Index ?? node.Snapshot.Index,
            Membership: _named.Of == node.Membership ? _named.Names : (_named = (node.Membership, node.Membership.Named())).Names,
            SinceLeader: node.SinceLeader,
            Members: node.Role == RaftRole.Leader ? Named(CurrentMembers(node)) : [],
            RoundTrips: node.Role == RaftRole.Leader ? Named(_roundTrips) : [],
            StartedAt: _startedAt,
            Fsync: default,
            InboxLength: _inbox.Count,
            SaveQueueLength: _flusher.QueueLength,
            ApplyQueueLength: _applier.QueueLength,
            HasRoom: _log.HasRoom,
            Failure: _failure,
            Mark: _applier.Mark,
            Disk: _log.Space,
            ClockAheadMs: node.ClockAheadMs,
            Cluster: Cluster)
        {
            Observations = NodeObservations.Of(node, _options.Raft, _snapshots.LengthOf),
        };
    }

    internal static IEnumerable<MemberProgress> CurrentMembers(RaftNode node) =>
        node.Members.Where(member => !NodeObservations.IsReplaced(node.Membership, member.Id));
}
