using Quorate.Gateway.Hosting;
using Quorate.Gateway.Metrics;
using Quorate.Gateway.Systems;

namespace Quorate.Gateway.Evaluation;

/// <summary>Adds the history to the trends of a response. It is too large for the rows outside the page.</summary>
internal sealed class Sparklines(RegionSet regions, RegionServices services, TimeProvider time)
{
    public SystemRow Add(SystemRow row) => row switch
    {
        SystemQueue { HasDormantGroups: true, SlowestGroup: { } group, Trend: { } trend } log =>
            log with { Trend = Add(trend, row, group, log.Name) },
        SystemQueue { HasDormantGroups: false, Trend: { } trend } queue =>
            queue with { Trend = Add(trend, row, queue.Name, null) },
        SystemLag { Trend: { } trend } lag => lag with { Trend = Add(trend, row, lag.Name, lag.Reads) },
        _ => row,
    };

    /// <summary>The rows of a remote region arrive with their history.</summary>
    private RowTrend Add(RowTrend trend, SystemRow row, string name, string? source) =>
        trend with { History = SetOf(row)?.HistoryOf(name, source, time.GetUtcNow()) ?? trend.History };

    /// <summary>A link is listed under its target, which can be remote, but every region observes it.</summary>
    private TrendSet? SetOf(SystemRow row)
    {
        var region = regions.Find(row.Region ?? regions.First.Id) ?? (row.IsRegionLink ? regions.First : null);
        if (region is null)
        {
            return null;
        }

        return row.System == SystemView.Own
            ? services.Of(region).GetRequiredService<TrendSet>()
            : services.Of(region).GetRequiredService<SystemSet>().Find(row.System)?.Trends.Set;
    }
}
