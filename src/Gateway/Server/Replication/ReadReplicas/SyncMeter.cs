using System.Diagnostics.Metrics;
using Quorate.Core.StateMachine.Replication;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Replication.Regions;

namespace Quorate.Server.Replication.ReadReplicas;

/// <summary>The instruments of replication. Names and labels are fixed.</summary>
internal sealed class SyncMeter(SyncMonitor sync, RegionSet regions, RegionMonitor monitor) : IInstruments
{
    private static readonly SyncOperation[] Types = Enum.GetValues<SyncOperation>();

    public void Register(GatedMeter meter)
    {
        meter.CreateObservableCounter(
            "sync_events_total",
            () => regions.Served.SelectMany(region => Types.Select(operation => new Measurement<long>(
                region.Changes.Seen(operation), Label(region.Id), new KeyValuePair<string, object?>("type", operation.ToString())))),
            description: "Document and blob changes committed in a region since this gateway started.");
        meter.CreateObservableGauge(
            "sync_queue_size",
            () => monitor.IsOn
                ? Regions(monitor, region => region.QueueSize)
                : [new Measurement<double>(Slowest(sync, follower => follower.LagOperations), Label(sync.Region))],
            description: "Changes in a region's outbox. With one region: changes that the slowest read replica lacks.");
        meter.CreateObservableGauge<double>(
            "sync_lag_seconds",
            TimeLags,
            description: "Age of the oldest change that a region lacks. With one region: that a read replica lacks. "
                + "While one lag is unknown, it is a lower bound, or absent.");
        meter.CreateObservableCounter(
            "sync_failures_total",
            () => monitor.IsOn
                ? Regions(monitor, region => region.Failures + (region.Id == sync.Region ? sync.Failures : 0))
                : [new Measurement<double>(sync.Failures + regions.First.Refused, Label(sync.Region))],
            description: "Failed or rejected region exchanges, changes, uploads and read-replica pulls.");
        meter.CreateObservableGauge(
            "quorate_follower_lag_operations", () => Each(sync, follower => new(follower.LagOperations)),
            description: "Changes that a read replica lacks.");
        meter.CreateObservableGauge(
            "quorate_follower_lag_seconds", () => Each(sync, follower => follower.TimeLag),
            description: "Age of the oldest change that a read replica lacks. Absent unless measured.");
        meter.CreateObservableCounter("quorate_sync_sent_total", () => sync.Sent, description: "Changes that this gateway sent to read replicas.");
    }

    private static KeyValuePair<string, object?> Label(string region) => new("region", region);

    private static IEnumerable<Measurement<double>> Regions(RegionMonitor monitor, Func<RegionView, double> value) =>
        monitor.Current.Regions.Where(region => region.Local).Select(region => new Measurement<double>(value(region), Label(region.Id)));

    private static T Slowest<T>(SyncMonitor sync, Func<FollowerView, T> value) =>
        sync.Status().Followers.Select(value).DefaultIfEmpty().Max()!;

    private static IEnumerable<Measurement<double>> Each(SyncMonitor sync, Func<FollowerView, Estimate> value) =>
        sync.Status().Followers.Select(
            follower => value(follower).ToMeasurement(new KeyValuePair<string, object?>("follower", follower.Id)));

    private IEnumerable<Measurement<double>> TimeLags()
    {
        if (!monitor.IsOn)
        {
            var slowest = Estimate.Max(sync.Status().Followers.Select(each => each.TimeLag));
            return [slowest.ToExportedMeasurement(exportsBound: true, Label(sync.Region))];
        }

        var view = monitor.Current;
        var lags = view.Links.ToLookup(link => link.To, link => link.TimeLag);
        return view.Regions.Where(region => region.Local)
            .Select(
                region => Estimate.Max(lags[region.Id]).ToExportedMeasurement(exportsBound: true, Label(region.Id)));
    }
}
