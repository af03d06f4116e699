using Quorate.Engines.Connections;

namespace Quorate.Gateway.Backends.Etcd;

/// <summary>Derives the condition of each etcd member from its own status, and from the leader's earlier index.</summary>
internal sealed class EtcdProgress
{
    /// <summary>A member is late if it lacks an entry that the leader committed this long ago.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1);

    private Poll? _older;
    private Poll? _newer;

    /// <returns>One of <see cref="NodeConditions"/> for each member; null if its status is denied.</returns>
    public Dictionary<EtcdMember, string?> Observe(EtcdMember[] members, EtcdMember? leader, DateTimeOffset now)
    {
        var commit = leader?.Status?.RaftIndex ?? 0;

        // A restored cluster has lower indexes.
        if (commit < _newer?.Commit && leader is not null)
        {
            _older = null;
            _newer = null;
        }

        if (leader is not null && !(now - _newer?.At < Limit))
        {
            _older = _newer;
            _newer = new(now, commit, members.ToDictionary(each => each.Member.ID, each => LagOf(each, commit)));
        }

        return members.ToDictionary(member => member, member => ConditionOf(member, leader, commit));
    }

    private static long? LagOf(EtcdMember member, ulong commit) => (long)commit - (long?)member.Status?.RaftAppliedIndex;

    private string? ConditionOf(EtcdMember member, EtcdMember? leader, ulong commit)
    {
        // etcd does not report whether its other members still reach this one.
        if (!member.IsReachable)
        {
            return NodeConditions.NotReachable;
        }

        if (member.Status is not { } status)
        {
            return null;
        }

        if (status.Leader == 0)
        {
            return leader is null ? NodeConditions.NoQuorum : NodeConditions.Partitioned;
        }

        if (leader is null || _older is null || status.RaftAppliedIndex >= _older.Commit)
        {
            return NodeConditions.Healthy;
        }

        var isGaining = !(LagOf(member, commit) >= _older.Lags.GetValueOrDefault(member.Member.ID));
        return isGaining ? NodeConditions.CatchingUp : NodeConditions.Behind;
    }

    private sealed record Poll(DateTimeOffset At, ulong Commit, Dictionary<ulong, long?> Lags);
}
