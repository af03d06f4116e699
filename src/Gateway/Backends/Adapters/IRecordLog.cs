namespace Quorate.Gateway.Backends.Adapters;

/// <summary>Writes and reads the records of topics. Calls can overlap. A map of offsets is keyed by partition, and holds the next offset to read.</summary>
internal interface IRecordLog
{
    /// <summary>As an offset: the oldest retained record.</summary>
    const long Oldest = -2;

    /// <returns>Null if the topic does not exist.</returns>
    Task<TopicLayout?> DescribeAsync(string topic);

    /// <summary>Returns after the system has acknowledged or rejected every record.</summary>
    Task<ProduceResult[]> ProduceAsync(string topic, RawRecord[] records);

    /// <param name="time">Null for the ends of the partitions.</param>
    Task<Dictionary<int, long>> OffsetsAsync(string topic, int[] partitions, DateTimeOffset? time);

    /// <summary>The oldest retained offsets. Omits partitions that cannot be read now.</summary>
    Task<Dictionary<int, long>> StartsAsync(string topic, int[] partitions) => Task.FromResult<Dictionary<int, long>>([]);

    /// <summary>The leader epochs of the last records before some offsets. Omits those that cannot be read now.</summary>
    Task<Dictionary<int, long>> EpochsAsync(string topic, Dictionary<int, long> offsets) =>
        Task.FromResult<Dictionary<int, long>>([]);

    /// <summary>The current ends of the partitions, and those of them at which an open transaction hides later records.</summary>
    async Task<(Dictionary<int, long> Ends, int[] Blocked)> StableEndsAsync(string topic, int[] partitions) =>
        (await OffsetsAsync(topic, partitions, time: null), []);

    /// <summary>Finds the offsets after the last records that are older than a time.</summary>
    async Task<FoundOffsets> BeforeAsync(string topic, Dictionary<int, long> ends, DateTimeOffset time) =>
        new(await OffsetsAsync(topic, [.. ends.Keys], time));

    Task<RecordBatch> FetchAsync(FetchRequest request);

    /// <summary>Finds the offsets at which the newest records begin. A partition that is left out has none of them.</summary>
    /// <param name="ends">The partitions to search. Records from these offsets on do not count.</param>
    Task<FoundOffsets> NewestAsync(string topic, Dictionary<int, long> ends, int count) =>
        throw new InvalidArgumentException("newest", "'newest' is not supported by this kind of system.");
}

/// <summary>The committed offsets of consumer groups.</summary>
internal interface IGroupOffsets
{
    Task<GroupMembership> MembershipAsync(string group);

    /// <summary>Whether the name belongs to a group that accepts no commits, such as a share group.</summary>
    Task<bool> IsOtherTypeAsync(string group);

    /// <returns><see cref="IRecordLog.Oldest"/> for a partition without a commit.</returns>
    Task<LogPosition> CommittedAsync(string group, string topic, int[] partitions);

    /// <summary>Commits without joining the group, so the system rejects the commit if the group has members.</summary>
    Task CommitAsync(string group, string topic, LogPosition position);
}

/// <param name="Unreached">Names the ranges that were not searched.</param>
/// <param name="Since">The time of the oldest of the newest records. Older records can lie between them.</param>
internal sealed record FoundOffsets(Dictionary<int, long> Offsets, string? Unreached = null, DateTimeOffset? Since = null);

/// <param name="Offline">The partitions without a leader.</param>
internal sealed record TopicLayout(int[] Partitions, int[] Offline)
{
    /// <summary>
    /// Changes when the topic is created again, or is on another cluster. Null if the system cannot identify its logs.
    /// </summary>
    public string? LogId { get; init; }

    public string? Warning => Offline.Length == 0 ? null : $"These partitions have no leader and cannot be read: {string.Join(", ", Offline)}.";
}

/// <param name="Partition">In a new record, -1 lets the key choose.</param>
/// <param name="Value">Null for a tombstone.</param>
internal sealed record RawRecord(int Partition, byte[]? Key, byte[]? Value, KeyValuePair<string, byte[]?>[] Headers, long Offset = 0, DateTimeOffset? At = null)
{
    /// <summary>The id of a stream entry, which is shown instead of the partition and offset.</summary>
    [System.Text.Json.Serialization.JsonIgnore]
    public string? Id { get; init; }

    /// <summary>The epoch of the leader that wrote the record; -1 if the system has none.</summary>
    /// <remarks>Not in JSON, because stored idempotency keys have a hash of the JSON that earlier releases wrote.</remarks>
    [System.Text.Json.Serialization.JsonIgnore]
    public int Epoch { get; init; } = -1;

    public int Size() => (Key?.Length ?? 0) + (Value?.Length ?? 0) + Headers.Sum(header => header.Key.Length + (header.Value?.Length ?? 0));
}

/// <param name="MaxBytes">The result ends with the record that reaches this size.</param>
/// <param name="WaitMs">How long to wait at the end of the partitions for a first record.</param>
internal sealed record FetchRequest(string Topic, Dictionary<int, long> From, int MaxRecords, int MaxBytes, int WaitMs)
{
    /// <summary>The <see cref="TopicLayout.LogId"/> that the offsets belong to.</summary>
    public string? LogId { get; init; }

    /// <summary>
    /// How long an open transaction must have stopped a partition before the warning names it. Null never names one.
    /// </summary>
    public int? BlockedMs { get; init; }

    /// <summary>Whether a batch that is not full also waits briefly for the partitions that have not responded yet.</summary>
    public bool AwaitsEveryPartition { get; init; }

    /// <summary>Whether the fetch ends at the ends of the partitions, without waiting for records in transit.</summary>
    public bool IsImmediate { get; init; }
}

/// <param name="Next">Has every requested partition. It also advances over transaction markers, aborted records and jumps.</param>
/// <param name="Warning">Set if the fetch ended before each partition had responded, or stopped at an open transaction.</param>
internal sealed record RecordBatch(
    List<RawRecord> Records, Dictionary<int, long> Next, List<OffsetJump> Jumps, string? Warning = null)
{
    /// <summary>Whether a limit or a slow broker may have kept a partition's records out of the batch.</summary>
    public bool IsPartial { get; init; }

    /// <summary>The leader epochs of <see cref="Next"/>. Only <see cref="Truncations"/> sets them.</summary>
    public Dictionary<int, long> Epochs { get; init; } = [];
}

/// <summary>An offset that the partition does not have, and the oldest offset that it has.</summary>
internal sealed record OffsetJump(int Partition, long From, long To)
{
    /// <summary>Whether a new leader has written other records up to <see cref="From"/>, so the partition is not shorter.</summary>
    public bool IsRewritten { get; init; }

    public MissedRecords ToView() => new($"{Partition}:{From}", $"{Partition}:{To}", To > From ? "deleted" : "truncated");
}

/// <summary>Whether consumers outside Quorate are members of a group.</summary>
internal enum GroupMembership
{
    /// <summary>It has none, or the system does not report them.</summary>
    None,

    /// <summary>
    /// They have left, and the group's commits expire by the time since then, however recent they are.
    /// </summary>
    Former,
    Current,
}
