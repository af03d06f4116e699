using Quorate.Node.Replication.Regions;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Replication.Regions;

internal static class RegionFeature
{
    /// <summary>What the regions have to do with each other.</summary>
    public static IServiceCollection AddRegions(this IServiceCollection services) => services
        .AddSingleton<RegionLinkGate>()
        .AddSingleton(provider =>
        {
            var agents = ActivatorUtilities.CreateInstance<RegionAgents>(provider);
            agents.Meters = provider.GetService<System.Diagnostics.Metrics.IMeterFactory>();
            return agents;
        })
        .AddSingleton<RegionMonitor>()
        .AddHostedService<RegionSetup>()
        .AddHostedService(provider => provider.GetRequiredService<RegionAgents>())
        .AddMonitoringService<RegionWatch>()
        .AddHostedService<EqualVersionResolver>()
        .AddSingleton<IRegionApi, OwnApi>()
        .AddSingleton<RegionsElsewhere>()
        .AddSingleton<QuorumsElsewhere>()
        .AddMonitoringService<QuorumsElsewhere>()
        .AddSingleton<AllRegions>()
        .AddSingleton<RegionRouter>()
        .AddRoutes(RegionEndpoints.Map);

    /// <summary>What each region finds out by itself.</summary>
    public static IServiceCollection AddConflicts(this IServiceCollection services) => services
        .AddRoutes(ConflictEndpoints.Map)
        .AddResults(RegionProblems.Of)
        .AddInstruments<RegionMeter>()
        .AddSingleton(new NoticeSource(ConflictNotices.Tell));
}
