namespace Quorate.Gateway.Backends.Adapters.Observed;

/// <summary>
/// What one poll read of a consumer group or replica in one source. It contains no verdict. The members that
/// <see cref="SystemLag"/> also has mean the same.
/// </summary>
internal sealed record ReaderObservation(
    string Name, string Type, string Reads, string Unit, int? Members, IReadOnlyList<PartitionObservation> Parts)
{
    public const string Group = "group";

    /// <summary>The positions could not be read. They are the last known ones.</summary>
    public bool IsUnread { get; init; }

    /// <summary>Whether the server of a replica does not respond.</summary>
    public bool IsDown { get; init; }

    public IReadOnlyList<string>? Caveats { get; init; }

    public DateTimeOffset? ReadAt { get; init; }

    public DateTimeOffset? LastReadAt { get; init; }

    public long? Pending { get; init; }

    public int? ConsumerCount { get; init; }

    public IReadOnlyList<SystemConsumer>? Consumers { get; init; }

    public IReadOnlyList<SystemPendingEntry>? PendingEntries { get; init; }

    /// <summary>The id of its row without the system's name. Stored stalls have it as their key.</summary>
    public string Id => $"/{Name}/{Uri.EscapeDataString(Reads)}";

    public bool IsGroup => Type == Group;

    public long Behind => Parts.Sum(part => part.Behind);

    public bool IsCountCapped => Parts.Any(part => part.IsCountCapped);

    public bool HasLost => Parts.Any(part => part.Lost > 0);

    /// <summary>When a consumer of a stream last contacted the server; null for other readers.</summary>
    public DateTimeOffset? LastContactAt => Consumers?.Select(consumer => consumer.LastSeenAt).Append(LastReadAt).Max();

    /// <summary>Whether no consumer is known to be connected to this source.</summary>
    public bool LacksConsumers => Members is 0 or null || Caveats?.Contains(SystemCaveats.NotAssigned) == true;

    /// <summary>Whether a Kafka group has unread records, and no commit in any partition of the topic.</summary>
    public bool HasNeverCommitted => Behind > 0 && Parts.All(part => part.Cursor == PartitionObservation.NoCommit);

    public ReaderObservation AsUnread() => IsUnread ? this : this with { IsUnread = true };
}

/// <summary>
/// A reader's position in one partition. The members that <see cref="SystemPosition"/> also has mean the same.
/// </summary>
internal sealed record PartitionObservation(
    int Partition, long Position, long End, DateTimeOffset? NextAt = null, string? Cursor = null)
{
    /// <summary>The <see cref="Consumer"/> of all partitions of a group whose assignment is not known.</summary>
    public const string AnyConsumer = "*";

    /// <summary>The <see cref="Cursor"/> of a partition in which a Kafka group has not committed.</summary>
    public const string NoCommit = "none";

    public long? OpenTransactionAt { get; init; }

    public long? Lost { get; init; }

    public string? Caveat { get; init; }

    public bool IsCountCapped { get; init; }

    /// <summary>
    /// If the next record has no known time: that of a later record, which cannot have arrived before it.
    /// </summary>
    public DateTimeOffset? LaterAt { get; init; }

    /// <summary>The length of a Redis stream.</summary>
    public long Retained { get; init; }

    /// <summary>
    /// The member of a Kafka group that reads the partition. The partitions of one member take turns, also across
    /// topics. Null if no member has the partition, and for other readers.
    /// </summary>
    public string? Consumer { get; init; }

    public long Behind => Math.Max(End - Position, 0);

    /// <summary>The cursor of a Redis group is its last delivered id, a comma, and its pending entries.</summary>
    public string? Delivered => Cursor?.Split(',')[0];
}
