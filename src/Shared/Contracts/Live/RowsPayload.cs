namespace Quorate.Contracts;

/// <summary>
/// A message of one of the six views. To apply a delta, drop the rows that it removes or contains. Then insert each of
/// its items at its position, in order.
/// </summary>
/// <param name="Items">All rows in order (snapshot), or those that are new, changed or moved (delta).</param>
/// <param name="Positions">For each item of a delta, its index in the new list, in ascending order. Empty in a snapshot.</param>
/// <param name="Removed">The rows that have left the list. Empty in a snapshot.</param>
/// <param name="Total">The number of rows that match the filters and that the caller may read.</param>
/// <param name="IsTruncated">Whether the list omits matching rows because of <c>limit</c> or <c>offset</c>.</param>
/// <param name="Missing">The regions and systems whose rows are absent or out of date. Complete in every message.</param>
public sealed record RowsPayload<TRow>(
    IReadOnlyList<TRow> Items,
    IReadOnlyList<int> Positions,
    IReadOnlyList<RowIdentity> Removed,
    long Total,
    bool IsTruncated,
    IReadOnlyList<MissingRegion> Missing)
    where TRow : SystemRow;

/// <summary>Identifies a row of a view.</summary>
/// <param name="Id">The row's <c>id</c>.</param>
/// <param name="Region">The row's <c>region</c>; null if there is only one region.</param>
public sealed record RowIdentity(string Id, string? Region);
