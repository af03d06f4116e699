namespace Quorate.Core.Raft;

/// <summary>
/// Measures on one node's stopwatch how long the last term of its log has had no leader. The next term records that.
/// </summary>
/// <remarks>
/// A message shows only that its sender led when it was sent. After a partition or a pause, the former leader's last
/// messages can arrive late, and would erase the whole outage. So after a silence, only the progress of the leader's
/// lease time counts, until the contact has lasted longer than a leader without a quorum can.
/// </remarks>
/// <param name="timeoutMs">The longest election timeout.</param>
internal sealed class LeaderlessClock(long timeoutMs)
{
    private Term _term;
    private LeaseTime? _lease;
    private long? _ledAtMs;
    private long _heardAtMs;
    private long? _resumedAtMs;

    /// <returns>-1 if this node has known no leader since it started.</returns>
    public long ElapsedMs(long nowMs) => _ledAtMs is { } ledAtMs ? nowMs - ledAtMs : -1;

    /// <summary>The leader of the log's last term has shown that it leads. That can be this node.</summary>
    /// <param name="lease">The leader's lease time, if the message has it.</param>
    public void Hear(Term term, LeaseTime? lease, long nowMs)
    {
        if (term != _term)
        {
            _term = term;
            _lease = null;
            _resumedAtMs = null;
        }
        else if (nowMs - _heardAtMs > timeoutMs)
        {
            _resumedAtMs = nowMs;
        }
        else if (nowMs - _resumedAtMs > 2 * timeoutMs)
        {
            _resumedAtMs = null;
        }

        if (_resumedAtMs is null)
        {
            _ledAtMs = nowMs;
        }
        else if (lease?.Ms - _lease?.Ms is > 0 and { } progressMs)
        {
            _ledAtMs = Math.Min(nowMs, _ledAtMs!.Value + progressMs);
        }

        _heardAtMs = nowMs;
        _lease = lease ?? _lease;
    }
}
