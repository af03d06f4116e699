using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment.Queues;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>Adds the history of a trend, which only the rows of a response have.</summary>
internal sealed class Sparklines(RegionSet regions, RegionServices services, TimeProvider time)
{
    public SystemRow Add(SystemRow row) => row switch
    {
        SystemQueue { Trend: { } trend } queue => queue with { Trend = Add(trend, row) },
        SystemLag { Trend: { } trend } lag => lag with { Trend = Add(trend, row) },
        _ => row,
    };

    /// <summary>The rows of a remote region arrive with their history.</summary>
    private RowTrend Add(RowTrend trend, SystemRow row) =>
        trend with { History = TrackOf(row)?.History(time.GetUtcNow()) ?? trend.History };

    private TrendTrack? TrackOf(SystemRow row)
    {
        // A link is listed under its target, which can be remote, but every region observes it.
        var region = regions.Find(row.Region ?? regions.First.Id) ?? (row.IsRegionLink ? regions.First : null);
        if (region is null)
        {
            return null;
        }

        var local = services.Of(region);
        var source = (row as SystemLag)?.Reads;
        if (row.System == SystemView.Own)
        {
            return local.GetRequiredService<TrendSet>().TrackOf(row.Name, source);
        }

        if (local.GetRequiredService<SystemSet>().Find(row.System) is not { } watch)
        {
            return null;
        }

        // The own track of a topic or stream includes the backlog of its dormant groups.
        if (local.GetRequiredService<RegionEvaluator>().Dormancy.ActiveGroupsOf(row, watch.Picture) is { } active)
        {
            return LogBacklog.Slowest(active) is { } group ? watch.Tracker.Memory.TrackOf(group.Reader.Name, row.Name) : null;
        }

        return watch.Tracker.Memory.TrackOf(row.Name, source);
    }
}
