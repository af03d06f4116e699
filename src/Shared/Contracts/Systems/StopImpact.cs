using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>What the last observation proves about stopping one node or member.</summary>
/// <param name="Effect">The worst effect. The current effects are <see cref="StopEffects"/>.</param>
/// <param name="Partitions">The number of Kafka partitions with this effect; otherwise null.</param>
public sealed record StopImpact(string Effect, int? Partitions = null)
{
    /// <summary>Whether the election needs links between the other voters, which etcd does not report.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NeedsUnmeasuredLinks { get; init; }

    /// <summary>All Kafka partitions that then reject writes with acks=all; absent if none does.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Rejecting { get; init; }

    /// <summary>Whether <c>rejecting</c> is a lower bound, because some settings are unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAtLeast { get; init; }

    /// <summary>The rejecting partitions that lose their only in-sync replica; absent if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Offline { get; init; }

    /// <summary>The other rejecting partitions that are below min.insync.replicas; absent without any.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? BelowMinInSync { get; init; }

    /// <summary>The further partitions that need a new leader; absent without <c>rejecting</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Elections { get; init; }
}

public static class StopEffects
{
    public const string WritesContinue = "writes_continue";
    public const string Election = "election";

    /// <summary>Sentinel or Redis Cluster promotes a replica.</summary>
    public const string Failover = "failover";

    /// <summary>Writes continue, but too few sentinels or replicas remain for a failover.</summary>
    public const string NoFailover = "no_failover";

    /// <summary>Writes stop until a replica is promoted. An automatic failover is not proven.</summary>
    public const string NeedsPromotion = "needs_promotion";

    /// <summary>The log or partitions need a new leader. Whether they then accept writes is not proven.</summary>
    public const string NeedsLeader = "needs_leader";

    public const string WritesStop = "writes_stop";

    /// <summary>One of several Redis primaries has no automatic replacement.</summary>
    public const string ShardDown = "shard_down";

    /// <summary>Partitions lose their only in-sync replica.</summary>
    public const string Offline = "offline";

    public const string BelowMinInSync = "below_min_in_sync";

    /// <summary>The KRaft controllers lose their quorum.</summary>
    public const string NoController = "no_controller";
}
