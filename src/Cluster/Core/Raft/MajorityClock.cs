namespace Quorate.Core.Raft;

/// <summary>
/// What the wall clocks of the members show, as far as they said. No single node may
/// push the time of entries: it keeps within a budget of what a majority's clocks show.
/// </summary>
internal sealed class MajorityClock
{
    /// <summary>Earlier than any clock: who said nothing does not help to push time on.</summary>
    private const long Unknown = long.MinValue / 2;

    // Each wall clock minus this node's stopwatch, which goes on between two answers.
    private readonly SortedList<NodeId, long> _offsets = [];

    // The latest that a majority's clocks have reached; null as long as no majority has said anything.
    private long? _reached;

    public bool IsKnown => _reached is not null;

    public void Hear(NodeId node, long wallMs, long stopwatchMs)
    {
        if (wallMs > 0)
        {
            _offsets[node] = wallMs - stopwatchMs;
        }
    }

    /// <summary>Works the limits out anew, from what was heard until now.</summary>
    public void Settle(Membership membership)
    {
        var reached = membership.QuorumValue(node => _offsets.GetValueOrDefault(node, Unknown));
        _reached = reached == Unknown ? null : reached;
    }

    /// <summary>What a wall clock shows, brought within the limits.</summary>
    public long Within(long wallMs, long stopwatchMs) =>
        _reached is { } reached ? Math.Clamp(wallMs, reached + stopwatchMs - RaftConfig.ClockBudgetMs, reached + stopwatchMs + RaftConfig.ClockBudgetMs) : wallMs;

    /// <summary>How far a member's clock is ahead of the majority's; null when either is not known.</summary>
    public long? AheadMs(NodeId node) => _reached is { } reached && _offsets.TryGetValue(node, out var offset) ? offset - reached : null;
}
