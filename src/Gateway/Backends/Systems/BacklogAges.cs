namespace Quorate.Gateway.Systems;

/// <summary>
/// Dates the backlog of topics and streams, which also retain the messages that all groups have consumed.
/// </summary>
internal static class BacklogAges
{
    /// <param name="readers">The evaluated readers of the same system.</param>
    public static IEnumerable<SystemRow> AddTo(IEnumerable<SystemRow> rows, IEnumerable<SystemLag> readers)
    {
        var groups = readers.Where(reader => reader.Type == "group").ToLookup(reader => reader.Reads);
        return rows.Select(
            row => row is SystemQueue { Type: "topic" or "stream" } log ? Date(log, groups[log.Name]) : row);
    }

    private static SystemQueue Date(SystemQueue log, IEnumerable<SystemLag> groups)
    {
        if (log.Backlog is null || !groups.Any())
        {
            return log with { OldestUnreadAt = log.OldestAt };
        }

        var arrivals = groups.Where(group => group.Behind > 0).Select(group => group.UnreadSince).ToList();
        return log with { OldestUnreadAt = arrivals.Contains(null) ? null : arrivals.Min() };
    }
}
