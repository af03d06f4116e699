using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>The messages of a queue.</summary>
public sealed record QueueEvidence
{
    /// <summary>The messages that wait for a consumer.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Ready { get; init; }

    /// <summary>The dead letters.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Dead { get; init; }

    /// <summary>The id of the message that has been in flight for too long.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Message { get; init; }

    /// <summary>When that message was delivered.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? DeliveredAt { get; init; }

    /// <summary>The whole percent of its nearer limit that the queue has reached.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? PercentOfLimit { get; init; }

    /// <summary>Whether it has reached that limit.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsFull { get; init; }
}

/// <summary>The holders and waiters of a lock.</summary>
public sealed record LockEvidence
{
    /// <summary>The number of waiters.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Waiters { get; init; }

    /// <summary>The first 10 holders.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Holders { get; init => field = ValueList.Of(value); }

    /// <summary>The number of all holders.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? HolderCount { get; init; }
}

/// <summary>The state of replication between regions, or to a read replica.</summary>
public sealed record ReplicationEvidence
{
    /// <summary>The changes that are not sent, or not received.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Changes { get; init; }

    /// <summary>The region that made those changes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? From { get; init; }

    /// <summary>The deletions that the guard holds.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Deletions { get; init; }

    /// <summary>The documents that have a conflict.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Conflicts { get; init; }
}

/// <summary>The state of an object that an application uses.</summary>
public sealed record ApplicationEvidence
{
    /// <summary>The ready tasks of a task queue.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Tasks { get; init; }

    /// <summary>The first 10 steps of those tasks, if the queue has workers that handle only other steps.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Steps { get; init; }

    /// <summary>The workflow runs that have failed, or whose compensation has.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Runs { get; init; }

    /// <summary>The leader that an election has lost.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LastLeader { get; init; }

    /// <summary>The available amount of a ledger account.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Available { get; init; }

    /// <summary>The requests that wait for approval.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Requests { get; init; }

    /// <summary>The account of the first of those requests.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? FirstRequester { get; init; }

    /// <summary>The reason for break-glass access.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Reason { get; init; }
}

/// <summary>The state of a gateway, or of something that it depends on.</summary>
public sealed record GatewayEvidence
{
    /// <summary>When the certificate expires.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The whole seconds for which the gateway stalled.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? StalledSeconds { get; init; }

    /// <summary>Whether the saved view of the channel does not exist.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksView { get; init; }
}

/// <summary>The comparison of a custom rule.</summary>
/// <param name="Value">The value of the series, or the rate of a counter.</param>
/// <param name="Comparison">The rule's operator, such as <c>&gt;</c>.</param>
/// <param name="Limit">The rule's threshold.</param>
public sealed record SeriesEvidence(double Value, string Comparison, double Limit)
{
    /// <summary>Whether the value is only a lower bound.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAtLeast { get; init; }
}
