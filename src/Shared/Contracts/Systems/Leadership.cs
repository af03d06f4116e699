using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>A period without a change of leader. It lasts until the next one, or until the last poll.</summary>
/// <param name="State">One of <c>ok</c>, <c>leaderless</c>, <c>unknown</c>.</param>
/// <param name="Leader">Null without a known leader, and for a topic with several partitions.</param>
public sealed record LeaderPeriod(DateTimeOffset From, string State, string? Leader)
{
    /// <summary>The periods that a gateway keeps for a row.</summary>
    internal const int MaxKept = 12;

    /// <summary>The partitions of a topic; absent for other rows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Partitions { get; init; }

    /// <summary>The partitions of a topic that had no leader; absent for other rows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Leaderless { get; init; }
}

/// <summary>The election or loss of a leader.</summary>
/// <param name="At">For an attached system, the time of the poll that found the change.</param>
/// <param name="Former">The previous leader; null if it is unknown, or if there were several.</param>
/// <param name="Cause">
/// One of <c>bootstrap</c>, <c>timeout</c>, <c>connection_lost</c>, <c>transfer</c>, <c>operator</c>,
/// <c>unreachable</c>: the cause of a Raft election, or that the previous leader was down. Null if it is unknown.
/// </param>
/// <param name="Partitions">The number of a topic's partitions that changed; 1 for other rows.</param>
public sealed record LeaderChange(DateTimeOffset At, string? Former, string? Cause, int Partitions);

/// <summary>The totals of a topic's partitions.</summary>
/// <param name="Leaders">The number of brokers that lead a partition.</param>
/// <param name="InSync">The number of in-sync replicas.</param>
public sealed record TopicLeadership(int Partitions, int Leaderless, int Leaders, int InSync);
