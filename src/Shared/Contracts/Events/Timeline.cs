using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Timeline = Api + "/timeline";
}

/// <summary>The timeline entries that match a query.</summary>
/// <param name="Items">The matching entries, newest first.</param>
/// <param name="NextCursor">An opaque value to pass as <c>cursor</c> for the next page. Null on the last page.</param>
/// <param name="Total">Entries that match, on all pages.</param>
/// <param name="Worries">The number of matching entries with severity warning or higher.</param>
/// <param name="Stretches">A histogram of the matching entries: at least two equal time buckets, oldest first. Empty if nothing matches.</param>
/// <param name="Kinds">The kinds of object in the whole timeline, regardless of the filter.</param>
public sealed record TimelineView(
    IReadOnlyList<EventView> Items, string? NextCursor, long Total, long Worries, IReadOnlyList<TimelineStretch> Stretches, IReadOnlyList<string> Kinds)
{
    /// <summary>
    /// The periods between <c>from</c> and <c>to</c> with corrupt entries, which can be missing. Absent if there are none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<TimeGap>? Gaps { get; init; }
}

/// <param name="At">The start of the time bucket.</param>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>: the highest severity in the bucket.</param>
public sealed record TimelineStretch(DateTimeOffset At, long Entries, string Severity);
