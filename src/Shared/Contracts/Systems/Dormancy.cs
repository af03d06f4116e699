using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>The dormant problems of one object. They raise no alert, and do not count in its severity.</summary>
/// <param name="Since">The latest time at which there can have been any activity behind them.</param>
/// <param name="Problems">The kinds of those problems.</param>
public sealed record RowDormancy(DateTimeOffset Since, IReadOnlyList<string> Problems)
{
    /// <summary>
    /// True if the object itself is not dormant, because it is in use or has another problem. Absent otherwise.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsActive { get; init; }
}

/// <summary>The dormant objects and problems of one list.</summary>
/// <param name="Rows">The number of dormant objects, which <c>dormant=true</c> lists.</param>
/// <param name="Kinds">The number of those objects with each kind of problem.</param>
/// <param name="Problems">The number of dormant problems, including those of active objects.</param>
/// <param name="Since">The latest <c>since</c> of the dormant objects; null if there are none.</param>
public sealed record DormantSummary(
    int Rows, IReadOnlyDictionary<string, int> Kinds, int Problems, DateTimeOffset? Since);
