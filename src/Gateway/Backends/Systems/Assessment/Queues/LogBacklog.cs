using Quorate.Gateway.Backends.Systems.Assessment.Readers;

namespace Quorate.Gateway.Backends.Systems.Assessment.Queues;

/// <summary>
/// Describes the backlog of a topic or stream by its groups, because it also retains the messages that all of them have
/// consumed.
/// </summary>
internal static class LogBacklog
{
    /// <summary>Adds the age of the backlog, and takes its trend from the group that matters most.</summary>
    public static SystemQueue Of(SystemQueue log, IReadOnlyList<ReaderAssessment> groups)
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
    public static SystemQueue OfActive(SystemQueue log, IReadOnlyList<ReaderAssessment> active)
    {
        log = log with
        {
            ActiveBacklog = active.Select(group => group.Behind).Append(0).Max(),
            IsAtLeast = active.Any(group => group.Reader.IsCountCapped),
        };
        if (active.Count > 0)
        {
            return Follow(log, active);
        }

        return log with { OldestUnreadAt = null, Trend = new(0, null, log.Trend?.InPerSecond, null) };
    }

    /// <summary>The backlog grows while one group's does, and it ends with that of the last group.</summary>
    /// <returns>The group whose trend the topic or stream has; null without groups.</returns>
    public static ReaderAssessment? Slowest(IReadOnlyList<ReaderAssessment> groups) => groups.MaxBy(Urgency);

    private static SystemQueue Follow(SystemQueue log, IReadOnlyList<ReaderAssessment> groups)
    {
        var arrivals = groups.Where(group => group.Behind > 0).Select(group => group.UnreadSince).ToList();
        var trend = Slowest(groups)!.Trend ?? RowTrend.Unknown;
        return log with
        {
            OldestUnreadAt = arrivals.Contains(null) ? null : arrivals.Min(),
            Trend = trend with { InPerSecond = trend.InPerSecond ?? log.Trend?.InPerSecond },
        };
    }

    private static (int Rank, double Size) Urgency(ReaderAssessment group) => group switch
    {
        { Trend.GrowthPerSecond: > 0 } => (4, group.Trend.GrowthPerSecond.Value),
        { State: SystemStates.Stopped or SystemStates.Stalled or SystemStates.Slow or SystemStates.Behind } => (3, group.Behind),
        { State: SystemStates.CatchingUp, Trend: null or { GrowthPerSecond: null } } => (3, group.Behind),
        { Trend.GrowthPerSecond: < 0 } => (2, group.Trend.EmptyInSeconds ?? double.MaxValue),
        { Trend: null or { GrowthPerSecond: null } } => (1, group.Behind),
        _ => (0, 0),
    };
}
