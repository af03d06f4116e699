namespace Quorate.Gateway.Systems;

/// <summary>
/// Describes the backlog of a topic or stream by its groups, because it also retains the messages that all of them have
/// consumed.
/// </summary>
internal static class LogBacklog
{
    /// <summary>Adds the age of the backlog, and takes its trend from the group that matters most.</summary>
    /// <param name="groups">With their trends.</param>
    public static SystemQueue Of(SystemQueue log, IReadOnlyList<SystemLag> groups)
    {
        if (groups.Count == 0)
        {
            return log with { OldestUnreadAt = log.OldestAt };
        }

        if (log.Backlog is null)
        {
            log = log with { ActiveBacklog = groups.Max(group => group.Behind), IsAtLeast = true };
        }

        return Follow(log, groups);
    }

    /// <summary>Describes a topic or stream that also has dormant groups by its other groups.</summary>
    public static SystemQueue OfActive(SystemQueue log, IReadOnlyList<SystemLag> active)
    {
        log = log with
        {
            ActiveBacklog = active.Select(group => group.Behind).Append(0).Max(),
            IsAtLeast = active.Any(group => group.IsCountCapped),
            HasDormantGroups = true,
        };
        var arrivals = log.Trend?.InPerSecond;
        if (active.Count > 0)
        {
            return Follow(log, active);
        }

        return log with { OldestUnreadAt = null, SlowestGroup = null, Trend = new(0, null, arrivals, null) };
    }

    private static SystemQueue Follow(SystemQueue log, IReadOnlyList<SystemLag> groups)
    {
        var arrivals = groups.Where(group => group.Behind > 0).Select(group => group.UnreadSince).ToList();
        log = log with { OldestUnreadAt = arrivals.Contains(null) ? null : arrivals.Min() };

        // The backlog grows while one group's does, and it ends with that of the last group.
        var slowest = groups.MaxBy(Urgency)!;
        var trend = slowest.Trend ?? RowTrend.Unknown;
        trend = trend with { InPerSecond = trend.InPerSecond ?? log.Trend?.InPerSecond };
        return log with { Trend = trend, SlowestGroup = slowest.Name };
    }

    private static (int Rank, double Size) Urgency(SystemLag group) => group switch
    {
        { Trend.GrowthPerSecond: > 0 } => (4, group.Trend.GrowthPerSecond.Value),
        { State: SystemStates.Stopped or SystemStates.Stalled or SystemStates.Slow } => (3, group.Behind),
        { State: SystemStates.CatchingUp, Trend: null or { GrowthPerSecond: null } } => (3, group.Behind),
        { Trend.GrowthPerSecond: < 0 } => (2, group.Trend.EmptyInSeconds ?? double.MaxValue),
        { Trend: null or { GrowthPerSecond: null } } => (1, group.Behind),
        _ => (0, 0),
    };
}
