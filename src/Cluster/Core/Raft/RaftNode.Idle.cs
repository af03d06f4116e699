namespace Quorate.Core.Raft;

public sealed partial class RaftNode
{
    /// <summary>
    /// How many of the next ticks only advance counters, unless an input arrives first. The host may sleep through them, provided that it reports them
    /// before the next input.
    /// </summary>
    public int IdleTicks => CommitIndex < LastIndex ? 0 : Math.Max(0, (Role == RaftRole.Leader ? TicksUntilLeaderActs() : TicksUntilFollowerActs()) - 1);

    private int TicksUntilLeaderActs()
    {
        foreach (var progress in _progress.Values)
        {
            if (progress.State == ProgressState.Replicate && progress.CommitSent < LogIndex.Min(CommitIndex, progress.Match))
            {
                return 0;
            }
        }

        if (!TransferTarget.IsNone || _isRetiring)
        {
            return 0;
        }

        return Math.Min(_config.HeartbeatTicks - _heartbeatElapsed, _config.ElectionTicksMin - _electionElapsed);
    }

    /// <summary>Once a heartbeat is missing, every tick counts, so that the status shows the silence without delay.</summary>
    private int TicksUntilFollowerActs() =>
        Role != RaftRole.Follower || Leader.IsNone || _earlyCampaignIn > 0 || _requestedTicks > 0
        ? 0
        : (int)Math.Min((5 * _config.HeartbeatTicks / 2) - _ticksSinceLeader, _electionTimeout - _electionElapsed);
}
