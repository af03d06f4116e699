namespace Quorate.Server.Cluster.Nodes;

/// <summary>
/// Detects that committed entries are not applied. Heartbeats continue meanwhile, so the quorum shows nothing of it.
/// The mirror receives an entry only after the leader has applied it, so its progress covers both.
/// </summary>
internal sealed class ApplyStall
{
    /// <summary>Far longer than any command takes, and than the default timeout of a write.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    private (long Applied, TimeSpan Since)? _waiting;

    /// <summary>The topology of a cluster that accepts no write, whatever its nodes report.</summary>
    public static Topology Mark(Topology topology) => topology with
    {
        IsStalled = true,
        HasQuorum = false,
        Leader = null,
        LeaderSince = null,
        HealthyVoters = 0,
        FaultTolerance = 0,
        Nodes = [.. topology.Nodes.Select(node => node with { CanTakeOver = false, IfStopped = null })],
        Partitions = [new PartitionView(0, null)],
    };

    /// <summary>The topology while it cannot be read, because an entry that is being applied locks the state.</summary>
    /// <param name="last">The last reading. It no longer shows that anything is healthy.</param>
    /// <param name="isEmbedded">Whether a node runs in this process, and so applies the same entry.</param>
    public static Topology Outdated(Topology last, Func<string, bool> isEmbedded)
    {
        var stalled = Mark(last);
        return stalled with
        {
            At = DateTimeOffset.UtcNow,
            LeaderlessSince = last.LeaderlessSince ?? last.At,
            Nodes = [.. stalled.Nodes.Select(node => Unconfirmed(node, isEmbedded(node.Id), last.At))],
            Links = [.. last.Links.Select(link => new LinkView(link.From, link.To, LinkStates.Unmeasured, null))],
        };
    }

    /// <param name="committed">
    /// The leader's commit index; null without a leader, and while the mirror is loading.
    /// </param>
    /// <param name="now">By a monotonic clock.</param>
    /// <returns>Whether the mirror has waited for one committed entry for <see cref="Limit"/>.</returns>
    public bool Observe(long applied, long? committed, TimeSpan now)
    {
        if (committed is null || applied >= committed)
        {
            _waiting = null;
        }
        else if (_waiting?.Applied != applied)
        {
            _waiting = (applied, now);
        }

        return now - _waiting?.Since >= Limit;
    }

    private static NodeView Unconfirmed(NodeView node, bool isEmbedded, DateTimeOffset since)
    {
        if (node.Condition != NodeConditions.Healthy)
        {
            return node;
        }

        var condition = isEmbedded ? NodeConditions.Behind : NodeConditions.NotReachable;
        return node with { Condition = condition, ConditionSince = since };
    }
}
