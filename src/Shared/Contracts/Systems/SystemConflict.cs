using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>Competing claims to something exclusive, such as a lock or the primary role.</summary>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
public sealed record SystemConflict(string Name, string Type, string State, IReadOnlyList<string> Claims) : SystemRow(Name, Type, State)
{
    /// <summary>The id of a document conflict; absent for attached systems.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ConflictId { get; init; }

    /// <summary>The collection of a document conflict, with which its name begins; absent for attached systems.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Collection { get; init; }

    /// <summary>When a document conflict was detected; absent for attached systems.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? DetectedAt { get; init; }

    /// <summary>
    /// One of <see cref="ConflictStatuses"/>: what became of a document conflict that needs no decision. Only the
    /// overview lists those. Absent for other rows.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Status { get; init; }
}
