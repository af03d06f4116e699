using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Replication.Regions;

namespace Quorate.Server.Replication.ReadReplicas;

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
            return new RingTopic<SyncSample>(Topics.Lag, KeptSamples, samples => new LagPayload(
                sync.Status(), [.. samples.Where(sample => sample != LagSampler.Tick)], regions.IsOn ? regions.Current : null));
        })
        .AddInstruments<SyncMeter>();
}
