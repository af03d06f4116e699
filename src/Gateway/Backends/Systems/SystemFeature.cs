using Quorate.Gateway.Backends.Own;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>The Redis, Kafka and etcd beside the cluster: over the API, live, and as metrics, which also takes them to the archive.</summary>
internal static class SystemFeature
{
    public static IServiceCollection AddSystems(this IServiceCollection services) => services
        .AddSingleton<RaftTimeline>()
        .AddSingleton<OwnCluster>()
        .AddMonitoringService<OwnTrendSampler>()
        .AddSingleton<SystemSet>()
        .AddSingleton<IPayloadPolicies>(provider => provider.GetRequiredService<SystemSet>())
        .AddHostedService(provider => provider.GetRequiredService<SystemSet>())
        .AddSingleton<SharedOperations>()
        .AddRoutes(SystemCatchUp.ApplyTo)
        .AddRoutes(SystemEndpoints.Map)
        .AddRoutes(TopicEndpoints.Map)
        .AddRoutes(SystemUseEndpoints.Map)
        .AddRoutes(JobEndpoints.Map)
        .AddRoutes(JobExportEndpoints.Map)
        .AddRoutes(JobSystemEndpoints.Map)
        .AddTopic(_ => new ValueTopic<Page<SystemView>>(Topics.Systems, new([], null)))
        .AddInstruments<JobMeter>()
        .AddInstruments<KafkaMeter>()
        .AddInstruments<SystemMeter>();
}
