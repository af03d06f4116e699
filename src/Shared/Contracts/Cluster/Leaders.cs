using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>One term that had a leader.</summary>
/// <param name="To">When the next leader's term began; null for the current leader.</param>
/// <param name="Cause">One of <see cref="ElectionCauses"/>.</param>
/// <param name="Votes">The nodes that voted for the leader, itself included.</param>
/// <param name="LeaderlessMs">Milliseconds for which the winner knew of no leader before it won; for its first election after a start, the time that this gateway observed, or else null.</param>
/// <param name="Index">Log index of the entry with which the leader opened its term.</param>
public sealed record LeaderTerm(
    string Leader,
    long Term,
    DateTimeOffset From,
    DateTimeOffset? To,
    string Cause,
    IReadOnlyList<string> Votes,
    long? LeaderlessMs,
    long Index) : RegionalItem
{
    /// <summary>The parts of the term in which the leader is not known to have led, such as downtime of all nodes. Absent if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<TimeGap>? Unrecorded { get; init; }
}

public static class ElectionCauses
{
    public const string Bootstrap = "bootstrap";
    public const string Timeout = "timeout";
    public const string ConnectionLost = "connection_lost";
    public const string Transfer = "transfer";
    public const string Operator = "operator";
}

/// <summary>One node's local Raft status. Compare the nodes to find disagreements.</summary>
/// <param name="Reachable">Whether the node responded. If false, the values are the last ones that it reported.</param>
/// <param name="Role">One of <see cref="NodeRoles"/>.</param>
public sealed record NodeBelief(
    string Node,
    bool Reachable,
    string Role,
    string? Leader,
    long Term,
    string? VotedFor,
    long CommitIndex,
    long AppliedIndex,
    long LastIndex,
    IReadOnlyList<string> Voters,
    IReadOnlyList<string> Learners)
{
    /// <summary>Whether the node has not responded since this gateway started. The values are then empty or 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStatusUnknown { get; init; }
}

/// <param name="Target">The id of the voter that should become leader. Null: the leader chooses the most up-to-date voter.</param>
/// <example>{ "target": "n2" }</example>
public sealed record TransferLeadershipRequest(string? Target = null);

public sealed record TransferLeadershipResponse(string Leader, long Term);
