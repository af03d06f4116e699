using Quorate.Gateway.Hosting;
using Quorate.Gateway.Metrics;
using Quorate.Gateway.Systems;

namespace Quorate.Gateway.Evaluation;

/// <summary>Adds trends to the rows of a response. The rules, the overview and the archive do not need them.</summary>
internal sealed class RowTrends(RegionSet regions, RegionServices services, TimeProvider time)
{
    /// <summary>The rows of a remote region arrive with their trends.</summary>
    public static SystemRow Remove(SystemRow row) => row switch
    {
        SystemQueue { Trend: not null } queue => queue with { Trend = null },
        SystemLag { Trend: not null } lag => lag with { Trend = null },
        _ => row,
    };

    public SystemRow Add(SystemRow row, bool hasHistory)
    {
        DateTimeOffset? until = hasHistory ? time.GetUtcNow() : null;
        if (row is SystemQueue queue)
        {
            var trend = SetOf(row)?.Of(row.Name, null, queue.Waiting ?? 0, until) ?? queue.Trend;
            return queue with { Trend = Reconcile(row, trend) };
        }

        if (row is SystemLag lag)
        {
            var trend = Reconcile(row, SetOf(row)?.Of(row.Name, lag.Reads, lag.Behind, until) ?? lag.Trend);
            var caughtUp = trend is null ? lag.CaughtUpInSeconds : trend.EmptyInSeconds;
            return lag with { Trend = trend, CaughtUpInSeconds = caughtUp };
        }

        return row;
    }

    private static RowTrend? Reconcile(SystemRow row, RowTrend? trend)
    {
        if (trend is null)
        {
            return null;
        }

        if (row.State == SystemStates.Unknown)
        {
            return RowTrend.Unknown with { History = trend.History };
        }

        // Retention, or progress in other partitions, can shrink a backlog that will never be consumed.
        var isStuck = row.State is SystemStates.Stopped or SystemStates.Stalled
            || row is SystemQueue { Jobs: { IsPaused: true } or { Workers: 0, Active: 0 } }
            || row.Problems?.Contains(ProblemKinds.ReaderStuck) == true;
        return isStuck ? trend with { EmptyInSeconds = null } : trend;
    }

    /// <summary>A link is listed under its target, which can be remote, but every region observes it.</summary>
    private TrendSet? SetOf(SystemRow row)
    {
        var isLink = row is SystemLag { System: SystemView.Own, Follower: null };
        var region = regions.Find(row.Region ?? regions.First.Id) ?? (isLink ? regions.First : null);
        if (region is null)
        {
            return null;
        }

        return row.System == SystemView.Own
            ? services.Of(region).GetRequiredService<TrendSet>()
            : services.Of(region).GetRequiredService<SystemSet>().Find(row.System)?.Trends.Set;
    }
}
