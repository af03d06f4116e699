using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>One page of a list.</summary>
/// <param name="Items">At most <c>limit</c> items (default 100, at most 1000), in the list's own order.</param>
/// <param name="NextCursor">An opaque value to pass as <c>cursor</c> for the next page. Null on the last page.</param>
/// <param name="Total">The number of items on all pages. Null for lists that are not searchable, and when a list is continued by name.</param>
public sealed record Page<T>(IReadOnlyList<T> Items, string? NextCursor, long? Total = null)
{
    /// <summary>In a list across all regions: the regions that did not respond, whose items are missing. Absent if all responded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<MissingRegion>? Missing { get; init; }

    /// <summary>In the audit log: where the available records end. Absent before that page, and if no record after <c>from</c> can be missing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AuditEnd? End { get; init; }

    /// <summary>
    /// In the audit log and in lists from the archive: periods with corrupt or evicted records, which are missing
    /// whatever the other filters. They can reach beyond this page. Absent if none was found.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<TimeGap>? Gaps { get; init; }

    /// <summary>
    /// In the list of retained events: an opaque value that names the cluster, and how far the page has searched.
    /// Send it as <c>after</c> to continue later.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Position { get; init; }
}

/// <summary>What can be shown beside that of other regions.</summary>
public abstract record RegionalItem
{
    /// <summary>The item's region, in a list across all regions; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Region { get; init; }
}

/// <param name="Detail">Why the region's items are missing.</param>
public sealed record MissingRegion(string Region, string Detail)
{
    /// <summary>In the lists of systems: the system whose rows are missing or out of date, or <c>quorate</c> for the region's cluster.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? System { get; init; }

    /// <summary>In the lists of systems: why the rows are unknown. The current reasons are <see cref="UnknownReasons"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Reason { get; init; }
}
