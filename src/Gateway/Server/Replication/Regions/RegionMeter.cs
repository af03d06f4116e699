using System.Diagnostics.Metrics;
using Quorate.Node.Replication;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Replication.Regions;

/// <summary>The instruments of regions, nothing of which is measured while there is only one. Names and labels are fixed.</summary>
internal sealed class RegionMeter(RegionMonitor regions) : IInstruments
{
    public void Register(GatedMeter meter)
    {
        meter.CreateObservableCounter(
            "conflicts_total",
            () => regions.Found().Select(item => new Measurement<long>(item.Count, Label("region", item.Region), Label("strategy", ConflictStrategyNames.Of(item.Strategy)))),
            description: "Conflicts detected since the region was created, by conflict strategy.");
        meter.CreateObservableGauge(
            "sync_lag_part_seconds", () => regions.Current.Links.SelectMany(Parts),
            description: "Recent replication delay between two regions, by part: queue, network or apply.");
        Link(
            "sync_link_lag_operations", OperationsOf,
            "Changes of the sending region that the receiving region lacks.");
        Link(
            "sync_link_lag_seconds", link => link.TimeLag,
            "Age of the oldest change that the receiving region lacks. Absent unless measured.");
        Link(
            "sync_link_up", UpOf,
            "1 while changes flow from one region to the other.");
        Link(
            "sync_link_events_per_second", link => new(link.EventsPerSecond),
            "Rate at which the receiving region applied changes over 10 seconds.");
        CatchUp(
            "sync_catch_up_operations", work => work.Operations, "Changes that a region lacks from all other regions.");
        CatchUp(
            "sync_catch_up_bytes", work =>
                work.Bytes, "Size of the changes that a region lacks from all other regions.");
        CatchUp(
            "sync_catch_up_seconds",
            work => work.Seconds,
            "Estimated time to catch up at the last minute's rate. Absent without progress.");
        Region("sync_conflicts_open", region => region.Local ? region.Conflicts : null, "Unresolved conflicts.");
        Region("sync_deletions_held", region => region.Local ? region.Held : null, "Deletions from other regions that the deletion guard holds.");
        Region(
            "sync_clock_offset_seconds", region => region.Local ? region.ClockOffsetMs / 1000.0 : null,
            "Offset of a region's hybrid clock from this process's clock.");

        void Link(string name, Func<RegionLinkView, Estimate> value, string description) => meter.CreateObservableGauge(
            name,
            () => regions.Current.Links.Select(
                link => value(link).ToMeasurement(Label("from", link.From), Label("to", link.To))),
            description: description);

        void CatchUp(string name, Func<CatchUpView, double?> value, string description) => meter.CreateObservableGauge(
            name, () => CatchUpOf(regions.Current, value), description: description);

        void Region(string name, Func<RegionView, double?> value, string description) => meter.CreateObservableGauge(
            name,
            () => regions.Current.Regions.Where(region => value(region) is not null).Select(region => new Measurement<double>(value(region)!.Value, Label("region", region.Id))),
            description: description);
    }

    /// <summary>A region with a disconnected link is not known to lack nothing.</summary>
    private static IEnumerable<Measurement<double>> CatchUpOf(RegionsView view, Func<CatchUpView, double?> value)
    {
        foreach (var region in view.Regions)
        {
            var estimate = Estimate.Of(value(region.CatchUp));
            if (region.CatchUp.Operations == 0 && view.Links.Any(link => link.To == region.Id && link.IsAtLeast))
            {
                estimate = Estimate.Unknown;
            }

            yield return estimate.ToMeasurement(Label("region", region.Id));
        }
    }

    private static Estimate UpOf(RegionLinkView link)
    {
        if (link.IsUnconfirmed)
        {
            return Estimate.Unknown;
        }

        return new(link.State is RegionLinkStates.Up or RegionLinkStates.Behind ? 1 : 0);
    }

    private static Estimate OperationsOf(RegionLinkView link) =>
        link is { IsAtLeast: true, LagOperations: 0 } ? Estimate.Unknown : new(link.LagOperations);

    private static IEnumerable<Measurement<double>> Parts(RegionLinkView link) => link.Lag is { } lag
        ? [Part(link, "queue", lag.QueueMs), Part(link, "network", lag.NetworkMs), Part(link, "apply", lag.ApplyMs)]
        : [];

    private static Measurement<double> Part(RegionLinkView link, string part, double milliseconds) =>
        new(milliseconds / 1000, Label("from", link.From), Label("to", link.To), Label("part", part));

    private static KeyValuePair<string, object?> Label(string name, string value) => new(name, value);
}
