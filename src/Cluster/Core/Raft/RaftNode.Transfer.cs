namespace Quorate.Core.Raft;

/// <summary>Leadership transfer: dissertation §3.10. Proposals pause, the target catches up, then it is told to stand at once.</summary>
public sealed partial class RaftNode
{
    private NodeId _transferTarget = NodeId.None;
    private int _transferElapsed;
    private bool _isRetiring;

    /// <summary>Whether leadership is being handed over right now, and to whom.</summary>
    public NodeId TransferTarget => _transferTarget;

    /// <summary>Hands leadership to a voter. Given up after an election timeout; then this node goes on leading.</summary>
    /// <param name="target">By name. None: the voter that has most of the log.</param>
    /// <returns>False when this node does not lead, or the target is no other voter.</returns>
    public bool TransferLeadership(NodeId target)
    {
        if (Role != RaftRole.Leader)
        {
            return false;
        }

        Progress? best = null;
        foreach (var progress in _progress.Values)
        {
            var eligible = Membership.Voters.Contains(progress.Id) && (target.IsNone ? progress.RecentlyActive : progress.Id.Name == target.Name);
            if (eligible && (best is null || progress.Match > best.Match))
            {
                best = progress;
            }
        }

        if (best is null)
        {
            return false;
        }

        _transferTarget = best.Id;
        _transferElapsed = 0;
        ContinueTransfer(best);
        return true;
    }

    /// <summary>
    /// Prepares an orderly stop. This node still votes, but it no longer stands. While it leads, it keeps trying to
    /// transfer leadership.
    /// </summary>
    public void Retire()
    {
        _isRetiring = true;
        _requestedTicks = 0;
        SeekSuccessor();
    }

    private void TickTransfer()
    {
        if (!_transferTarget.IsNone && ++_transferElapsed >= _config.ElectionTicksMax)
        {
            EndTransfer();
        }

        SeekSuccessor();
    }

    private void SeekSuccessor()
    {
        if (_isRetiring && _transferTarget.IsNone)
        {
            TransferLeadership(NodeId.None);
        }
    }

    /// <summary>The connection to a member has closed, so the member cannot take over until it answers again.</summary>
    private void AbandonTransferTo(NodeId peer)
    {
        if (!_isRetiring)
        {
            return;
        }

        foreach (var progress in _progress.Values)
        {
            if (progress.Id.Name == peer.Name)
            {
                progress.RecentlyActive = false;
            }
        }

        if (_transferTarget.Name == peer.Name)
        {
            EndTransfer();
        }
    }

    private void ContinueTransfer(Progress progress)
    {
        if (progress.Id == _transferTarget && progress.Match == _log.LastIndex)
        {
            _allowedForcedElection = true;
            _sendAtOnce.Add(new TimeoutNow(_config.Group, Id, progress.Id, Term));
        }
    }

    private void EndTransfer() => _transferTarget = NodeId.None;

    private void OnTimeoutNow()
    {
        if (Role != RaftRole.Leader && Membership.IsVoter(Id) && !_isRetiring)
        {
            StartElection(_requestedTicks > 0 ? ElectionCause.Operator : ElectionCause.Transfer, force: true);
        }
    }
}
