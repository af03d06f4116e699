using Quorate.Node.Hosting;

namespace Quorate.Node.Health;

/// <summary>One measurement of what a late node lacks.</summary>
/// <param name="LeaderBytes">What the leader has appended since its start; null if it reports no observations.</param>
/// <param name="OwnBytes">The same for the late node.</param>
internal readonly record struct Backlog(TimeSpan At, long Entries, Term Term, long? LeaderBytes, long? OwnBytes)
{
    /// <summary>The two nodes report at different moments, so equal rates can appear to differ by a little.</summary>
    private const double MinSpeedup = 1.1;

    public static Backlog Of(ReplicationLag lag, NodeStatus node, NodeStatus leader, TimeSpan now) => new(
        now, lag.Entries ?? 0, leader.Term, leader.Observations?.AppendedBytes, node.Observations?.AppendedBytes);

    /// <summary>While a node works off a few large entries, the small ones behind them grow in number.</summary>
    public bool HasShrunkSince(Backlog older)
    {
        var written = LeaderBytes - older.LeaderBytes;
        var received = OwnBytes - older.OwnBytes;
        return Entries < older.Entries || (Term == older.Term && received > written * MinSpeedup);
    }
}
