using Quorate.Gateway.Cluster;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Live;
using Quorate.Gateway.Metrics;
using Quorate.Gateway.Regions;

namespace Quorate.Gateway.Replication;

internal static class ReplicationFeature
{
    private const int KeptSamples = 300;

    public static IServiceCollection AddReplication(this IServiceCollection services) => services
        .AddSingleton<EmbeddedFollowers>()
        .AddHostedService(provider => provider.GetRequiredService<EmbeddedFollowers>())
        .AddSingleton<SyncMonitor>()
        .AddMonitoringService<LagSampler>()
        .AddRoutes(SyncEndpoints.Map)
        .AddResults(SyncProblems.Of, SyncProblems.OutcomeOf)
        .AddTopic(provider =>
        {
            var (sync, regions) = (provider.GetRequiredService<SyncMonitor>(), provider.GetRequiredService<RegionMonitor>());
            var topology = provider.GetRequiredService<ITopologySource>();
            return new RingTopic<SyncSample>(Topics.Lag, KeptSamples, samples => new LagPayload(
                sync.Status(), [.. samples.Where(sample => sample != LagSampler.Tick)], regions.IsOn ? regions.Current : null)
            {
                Nodes = NodeRows.LagOf(topology.Current),
            });
        })
        .AddInstruments<SyncMeter>();
}
