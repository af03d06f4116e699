using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Cluster.Nodes;

internal static class ClusterFeature
{
    private const int KeptSamples = 300;

    public static IServiceCollection AddClusterViews(this IServiceCollection services) => services
        .AddSingleton<ClusterMonitor>()
        .AddSingleton<ITopologySource>(provider => provider.GetRequiredService<ClusterMonitor>())
        .AddMonitoringService<ClusterMonitor>()
        .AddSingleton<MemoryExhaustion>()
        .AddHostedService(provider => provider.GetRequiredService<MemoryExhaustion>())
        .AddSingleton<Members>()
        .AddSingleton<Leadership>()
        .AddSingleton<ConsistencyCheck>()
        .AddSingleton<LeaderObservations>()
        .AddMonitoringService<LeaderObservations>()
        .AddMonitoringService<MetricsSampler>()
        .AddMonitoringService<DiskWatch>()
        .AddMonitoringService<LogBackendWatch>()
        .AddHostedService<ClusterGrowth>()
        .AddRoutes(ClusterEndpoints.Map)
        .AddRoutes(MemberEndpoints.Map)
        .AddRoutes(HealthEndpoints.Map)
        .AddResults(ClusterProblems.Of)
        .AddTopic(provider => new ValueTopic<Topology>(Topics.Topology, provider.GetRequiredService<ITopologySource>().Current))
        .AddTopic(provider => new LeadersTopic(provider.GetRequiredService<ClusterClient>())
        {
            Observations = provider.GetRequiredService<LeaderObservations>(),
        })
        .AddTopic(_ => new RingTopic<MetricsSample>(Topics.Metrics, KeptSamples, samples => new MetricsPayload(samples), MetricsSample.Thin))
        .AddNotices(ClusterNotices.Of)
        .AddInstruments<ClusterMeter>();
}
