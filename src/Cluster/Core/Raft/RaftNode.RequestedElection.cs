namespace Quorate.Core.Raft;

/// <summary>
/// Elections that an operator requests. Under writes, a follower always lacks the newest entries, so it would lose an
/// immediate election. It first asks the leader to pause proposals and send it the rest of the log, as in a transfer.
/// </summary>
/// <remarks>
/// The request is a pre-vote with <see cref="VoteRequest.Force"/>, which only the leader receives. A leader of 0.9.0
/// answers it as an ordinary pre-vote, and stays in office.
/// </remarks>
public sealed partial class RaftNode
{
    /// <summary>A leader that misses this many heartbeats appends nothing that a candidate could lack.</summary>
    private const int SilentHeartbeats = 3;

    /// <summary>The ticks for which this node still waits for the leader; 0 if no election is requested.</summary>
    private int _requestedTicks;

    private bool IsLeaderSilent => Leader.IsNone || _ticksSinceLeader >= SilentHeartbeats * _config.HeartbeatTicks;

    /// <summary>Makes this node the next leader, if it can catch up within the longest election timeout.</summary>
    /// <returns>False if this node leads, has no vote, or is stopping.</returns>
    public bool RequestElection()
    {
        if (Role == RaftRole.Leader || !Membership.IsVoter(Id) || _isRetiring)
        {
            return false;
        }

        _requestedTicks = _config.ElectionTicksMax;
        if (!Leader.IsNone)
        {
            _sendAtOnce.Add(new VoteRequest(
                _config.Group, Id, Leader, Term.Next, _log.LastIndex, _log.LastTerm, PreVote: true, Force: true));
        }

        CampaignIfLeaderIsSilent();
        return true;
    }

    private void TickRequestedElection()
    {
        if (_requestedTicks > 0)
        {
            _requestedTicks--;
            CampaignIfLeaderIsSilent();
        }
    }

    private void CampaignIfLeaderIsSilent()
    {
        if (IsLeaderSilent)
        {
            Campaign();
        }
    }
}
