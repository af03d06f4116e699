namespace Quorate.Core.Raft;

/// <summary>Feeds <see cref="Patience"/>: a follower observes its leader, and a leader observes its voters.</summary>
public sealed partial class RaftNode
{
    private readonly Patience _patience;

    /// <summary>The term in which this node last heard from a leader other than itself.</summary>
    private Term _followedTerm;

    private int GraceTicks => (int)(_patience.GraceMs(StopwatchMs) / _config.TickMs);

    /// <summary>
    /// A long message from a peer is still arriving. Heartbeats wait behind it, so a follower counts its progress as a
    /// heartbeat of its leader.
    /// </summary>
    public void HearPartOfMessage(NodeId peer)
    {
        if (Role != RaftRole.Follower || Leader != peer)
        {
            return;
        }

        HearLeader(peer);

        // A response about no snapshot only shows that this node is active. After a heartbeat's response, the leader
        // would take the unacknowledged message for lost, and send it again.
        _sendAfterSave.Add(
            new SnapshotResponse(_config.Group, Id, peer, Term, LogIndex.Zero, NextOffset: 0, Installed: false));
    }

    private void ObserveLeaderGap()
    {
        // The silence before a new leader's first message is a failover, and not a pause.
        if (_followedTerm == Term)
        {
            _patience.Observe(StopwatchMs - _leaderHeardAtMs, StopwatchMs);
        }

        _followedTerm = Term;
    }

    private void HearMember(Progress progress)
    {
        if (progress.HeardAtMs is { } heardAtMs && Membership.IsVoter(progress.Id))
        {
            _patience.Observe(StopwatchMs - heardAtMs, StopwatchMs);
        }

        progress.HeardAtMs = StopwatchMs;
        progress.RecentlyActive = true;
    }
}
