using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>The voters and the leader of a cluster.</summary>
public sealed record QuorumEvidence
{
    /// <summary>The number of voters.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Voters { get; init; }

    /// <summary>The voters that could take over, and the leader. Absent if there is no leader to count them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? HealthyVoters { get; init; }

    /// <summary>Whether writes are certain to stop with the failure of some voter.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStopCertain { get; init; }

    /// <summary>Whether committed entries are not applied.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStalled { get; init; }

    /// <summary>The gateway whose own lack of contact is the problem.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Gateway { get; init; }

    /// <summary>The leader that this gateway does not reach.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Leader { get; init; }

    /// <summary>The address of the log backend that blocks writes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LogBackend { get; init; }

    /// <summary>A link between two followers that cannot carry an election.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LinkEnds? BrokenLink { get; init; }

    /// <summary>Whether that link is too slow, rather than down.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsLinkSlow { get; init; }

    /// <summary>The leaders that were lost within 10 minutes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? LeadersLost { get; init; }
}

/// <summary>The state of one node.</summary>
public sealed record NodeEvidence
{
    /// <summary>The node's state. The current values are <see cref="NodeConditions"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Condition { get; init; }

    /// <summary>Whether fault injection has stopped the node.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStopped { get; init; }

    /// <summary>The gateway that does not reach the node.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Gateway { get; init; }

    /// <summary>Whether the cluster of a partitioned node has no quorum.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksQuorum { get; init; }

    /// <summary>The organization that operates a member in Byzantine mode.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Organization { get; init; }

    /// <summary>The age of the oldest entry that the node lacks.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? LagSeconds { get; init; }

    /// <summary>The entries that the node lacks.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? LagEntries { get; init; }

    /// <summary>Whether <c>lagSeconds</c> is only a lower bound.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsLagAtLeast { get; init; }

    /// <summary>Whether the node is a voter, and the next failure of another can stop writes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool EndangersWrites { get; init; }

    /// <summary>The free space on the node's disk.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? FreeBytes { get; init; }

    /// <summary>The 99th percentile of the log's fsync, in milliseconds.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? FsyncP99Ms { get; init; }

    /// <summary>The milliseconds by which the node's clock is ahead of the majority's; negative if it is behind.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ClockAheadMs { get; init; }

    /// <summary>The chunks of blobs that are missing or corrupt.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Chunks { get; init; }
}

/// <summary>The replicated state and its log.</summary>
public sealed record ClusterEvidence
{
    /// <summary>The part of the quota that the state uses, from 0 to 1.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? QuotaShare { get; init; }

    /// <summary>The address of the log backend that cannot be trimmed. Absent in Byzantine mode.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LogBackend { get; init; }

    /// <summary>The whole hours since the last backup.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? BackupAgeHours { get; init; }

    /// <summary>The seconds by which the cluster's time is ahead of the gateway's clock.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? AheadSeconds { get; init; }

    /// <summary>Whether only the time of documents is ahead.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOfDocuments { get; init; }

    /// <summary>The log format of the cluster.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Format { get; init; }

    /// <summary>The format to which it cannot be raised.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? NewestFormat { get; init; }

    /// <summary>Whether the format is too old for writes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool RejectsWrites { get; init; }

    /// <summary>What blocks the new format, in one English sentence each.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Obstacles { get; init => field = ValueList.Of(value); }
}
