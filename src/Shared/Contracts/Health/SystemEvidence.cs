using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>The state of an attached system and its servers.</summary>
public sealed record SystemEvidence
{
    /// <summary>One of <see cref="FailureKinds"/>: why a request to the system fails.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? FailureKind { get; init; }

    /// <summary>One of <c>redis</c>, <c>kafka</c>, <c>etcd</c>, <c>unknown</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Kind { get; init; }

    /// <summary>The members that are not healthy.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? UnhealthyMembers { get; init; }

    /// <summary>The partitions, shards or logs that lack a leader or replicas.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? UnhealthyLeaders { get; init; }

    /// <summary>Those of them that have no leader.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Leaderless { get; init; }

    /// <summary>The members that do not respond to the gateway.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Unreachable { get; init => field = ValueList.Of(value); }

    /// <summary>Whether other members still have contact with those members.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HavePeerContact { get; init; }

    /// <summary>The members that are out of space.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Full { get; init => field = ValueList.Of(value); }

    /// <summary>
    /// The server or partition that rejects writes or evicts keys, or the Patroni cluster without a leader.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Server { get; init; }

    /// <summary>Why it rejects writes, in English.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Rejection { get; init; }

    /// <summary>Whether the rejection is only likely, because the servers do not respond.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUncertain { get; init; }

    /// <summary>The further members that reject writes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int OtherMembers { get; init; }

    /// <summary>The further partitions that reject writes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int OtherPartitions { get; init; }

    /// <summary>The keys that were evicted in the last 15 minutes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? EvictedKeys { get; init; }

    /// <summary>The type of a conflict, such as <c>two_primaries</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ConflictType { get; init; }

    /// <summary>The competing claims of a conflict.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Claims { get; init => field = ValueList.Of(value); }

    /// <summary>The objects that the gateway can no longer read, by type.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<UnreadableObjects>? UnreadableObjects { get; init => field = ValueList.Of(value); }

    /// <summary>What else it can no longer read, in English.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? UnreadableParts { get; init => field = ValueList.Of(value); }
}

/// <summary>The objects of one type that a gateway can no longer read.</summary>
/// <param name="Noun">The type in English, such as <c>queue</c>.</param>
public sealed record UnreadableObjects(string Noun, int Count)
{
    /// <summary>The names of the first three.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Names { get; init => field = ValueList.Of(value); }
}

/// <summary>The lag of a consumer group or a replica.</summary>
public sealed record LagEvidence
{
    /// <summary>One of <see cref="SystemStates"/>. Absent while the reader advances.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? State { get; init; }

    /// <summary>What it has not read, in <c>unit</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Behind { get; init; }

    /// <summary>One of <c>records</c>, <c>bytes</c>, <c>blocks</c>: the unit of the lag.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Unit { get; init; }

    /// <summary>The age of the oldest unread record, in whole seconds.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? BehindSeconds { get; init; }

    /// <summary>Whether <c>behind</c> or <c>behindSeconds</c> is only a lower bound.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAtLeast { get; init; }

    /// <summary>Whether records were deleted before the reader read them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasLostRecords { get; init; }

    /// <summary>An upper bound of those records.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Lost { get; init; }

    /// <summary>Whether some partitions have no committed offset, and count from their start.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksCommit { get; init; }

    /// <summary>Whether no partition has a committed offset. The lag is then an upper bound.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasNeverCommitted { get; init; }

    /// <summary>The first offset of an open transaction that blocks the group in <c>partition</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? OpenTransactionAt { get; init; }

    /// <summary>The partition of that transaction.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Partition { get; init; }

    /// <summary>The length of the reader's last pauses in seconds, if they were regular and this one is similar.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? RegularPauseSeconds { get; init; }
}

/// <summary>The jobs of a job queue.</summary>
public sealed record JobsEvidence
{
    /// <summary>The jobs that wait for a worker.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Ready { get; init; }

    /// <summary>The delayed jobs that are past their time.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Overdue { get; init; }

    /// <summary>The other tasks that Celery workers have received, but not started.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Reserved { get; init; }

    /// <summary>The failed jobs without retries left, except those with expected errors.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Failed { get; init; }

    /// <summary>The jobs that have failed with expected errors since those began to surge.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Surged { get; init; }

    /// <summary>The jobs that keep failing, and have retries left.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Failing { get; init; }

    /// <summary>The state in which those jobs wait, such as <c>delayed</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? FailingState { get; init; }

    /// <summary>Whether the queue is paused.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPaused { get; init; }

    /// <summary>The whole minutes for which the backlog has waited.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? WaitMinutes { get; init; }

    /// <summary>One of <see cref="JobWaitBases"/>: what <c>waitMinutes</c> measures.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? WaitBasis { get; init; }

    /// <summary>Whether <c>failed</c>, <c>failing</c> or <c>waitMinutes</c> is only a lower bound.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAtLeast { get; init; }

    /// <summary>One of <see cref="JobObstacles"/>: why the workers may not take the jobs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Obstacle { get; init; }
}

public static class JobWaitBases
{
    /// <summary>The age of the oldest ready job.</summary>
    public const string OldestReady = "oldest_ready";

    /// <summary>The time since the oldest overdue job was due.</summary>
    public const string OldestOverdue = "oldest_overdue";

    /// <summary>The time for which a worker has held a task without starting it.</summary>
    public const string OldestReserved = "oldest_reserved";

    /// <summary>The time for which the number of ready jobs has not decreased. The library records no times.</summary>
    public const string NoDecrease = "no_decrease";
}

public static class JobObstacles
{
    public const string WorkersUnknown = "workers_unknown";
    public const string WorkersQuiet = "workers_quiet";
    public const string RateLimited = "rate_limited";

    /// <summary>In RQ, only a worker with a scheduler moves overdue jobs.</summary>
    public const string NeedsScheduler = "needs_scheduler";

    /// <summary>Workers are registered, but none runs a job or has taken one lately.</summary>
    public const string NoJobTaken = "no_job_taken";

    /// <summary>Within the last 5 minutes, a long job has reported progress or has ended.</summary>
    public const string LongJobs = "long_jobs";

    /// <summary>The workers serve another queue first, and were working off its backlog within the last 5 minutes.</summary>
    public const string UrgentQueue = "urgent_queue";
}
