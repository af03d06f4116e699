using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>The lag of a consumer group or replica.</summary>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
/// <param name="Reads">The source that the group or replica reads from.</param>
/// <param name="Unit">One of <c>records</c>, <c>bytes</c>, <c>blocks</c>.</param>
/// <param name="Members">The number of consumers or, for a replica, whether it is connected; null if unknown.</param>
public sealed record SystemLag(string Name, string Type, string State, string Reads, string Unit, int? Members, IReadOnlyList<SystemPosition> Parts) : SystemRow(Name, Type, State)
{
    public override string Id => $"{base.Id}/{Uri.EscapeDataString(Reads)}";

    public long Behind => Parts.Sum(part => Math.Max(part.End - part.Position, 0));

    /// <summary>Whether <see cref="Behind"/> is only a lower bound.</summary>
    internal bool IsCountCapped => Parts.Any(part => part.IsCountCapped);

    /// <summary>The sum of <c>lost</c> over all partitions; absent if nothing was lost.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Lost => Parts.Sum(part => part.Lost) is > 0 and var lost ? lost : null;

    /// <summary>The age of the oldest unread record in seconds.</summary>
    public double BehindSeconds { get; init; }

    /// <summary>
    /// Whether <c>behindSeconds</c> is only a lower bound, as when an unread record has no timestamp and predates this
    /// gateway's observations. A lower bound of 0 means that the age is unknown.
    /// </summary>
    public bool IsAtLeast { get; init; }

    /// <summary>Estimated seconds until the slowest partition has caught up; null if one is not catching up.</summary>
    public double? CaughtUpInSeconds { get; init; }

    /// <summary>The offsets that a Kafka group committed per second in the last minute; absent if it is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? ReadsPerSecond { get; init; }

    /// <summary>When a Kafka group was last polled; otherwise absent. Many groups are polled in turns, so it can precede the last poll.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ReadAt { get; init; }

    /// <summary>When the group or replica last read from its source; absent if it is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? LastReadAt { get; init; }

    /// <summary>When this gateway last saw a commit or another advance of the reader; absent if it has seen none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? AdvancedAt { get; init; }

    /// <summary>Since when a partition with unread records has not been seen to advance; absent without unread records.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? StillSince { get; init; }

    /// <summary>The number of entries that were delivered but not acknowledged; absent if the system does not track them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Pending { get; init; }

    /// <summary>The number of registered consumers, including idle ones; absent if it is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ConsumerCount { get; init; }

    /// <summary>Up to 100 consumers, those with the most pending entries first; absent if they are unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SystemConsumer>? Consumers { get; init; }

    /// <summary>The oldest pending entries; absent if they are unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SystemPendingEntry>? PendingEntries { get; init; }

    /// <summary>The details of a Quorate read replica; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FollowerView? Follower { get; init; }

    /// <summary>The details of a follower or learner of Quorate's Raft cluster; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NodeView? Node { get; init; }

    /// <summary>The trend of <c>behind</c>. Archived rows have none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RowTrend? Trend { get; init; }
}

/// <summary>A consumer in a group.</summary>
/// <param name="Pending">The number of entries that the consumer has received but not acknowledged.</param>
/// <param name="LastSeenAt">When the consumer last contacted the server; null if unknown.</param>
/// <param name="LastReadAt">When the consumer last received an entry; null if unknown.</param>
public sealed record SystemConsumer(string Name, long Pending, DateTimeOffset? LastSeenAt, DateTimeOffset? LastReadAt = null);

/// <summary>An entry that was delivered to a consumer but not acknowledged.</summary>
/// <param name="DeliveredAt">The time of the last delivery.</param>
/// <param name="Deliveries">The number of deliveries.</param>
public sealed record SystemPendingEntry(string Id, string Consumer, DateTimeOffset DeliveredAt, long Deliveries);

/// <summary>A reader's position in one partition.</summary>
/// <param name="NextAt">The timestamp of the next record to read; null if unknown.</param>
/// <param name="Cursor">The position that the reader itself recorded. Unlike it, <c>position</c> also advances when unread records are deleted.</param>
public sealed record SystemPosition(int Partition, long Position, long End, DateTimeOffset? NextAt = null, string? Cursor = null)
{
    /// <summary>The first offset of an open Kafka transaction that blocks a <c>read_committed</c> consumer at this position; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? OpenTransactionAt { get; init; }

    /// <summary>An upper bound of the records that were deleted before the reader read them; absent if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Lost { get; init; }

    /// <summary>Why the position is uncertain; otherwise absent. The current reasons are <see cref="SystemCaveats"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Caveat { get; init; }

    /// <summary>Whether only some unread records were counted, so that the true position is further behind.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsCountCapped { get; init; }
}
