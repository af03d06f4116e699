using Quorate.Gateway.Alerts;
using Quorate.Gateway.Anchoring;
using Quorate.Gateway.Archive;
using Quorate.Gateway.Backups;
using Quorate.Gateway.Barriers;
using Quorate.Gateway.Blobs;
using Quorate.Gateway.Cache;
using Quorate.Gateway.Cluster;
using Quorate.Gateway.Consortium;
using Quorate.Gateway.Counters;
using Quorate.Gateway.Demo;
using Quorate.Gateway.Documents;
using Quorate.Gateway.Elections;
using Quorate.Gateway.Evaluation;
using Quorate.Gateway.Events;
using Quorate.Gateway.FaultInjection;
using Quorate.Gateway.Health;
using Quorate.Gateway.History;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Kv;
using Quorate.Gateway.Ledger;
using Quorate.Gateway.Limits;
using Quorate.Gateway.Live;
using Quorate.Gateway.Locks;
using Quorate.Gateway.Notifications;
using Quorate.Gateway.Overview;
using Quorate.Gateway.Procedures;
using Quorate.Gateway.Queues;
using Quorate.Gateway.Regions;
using Quorate.Gateway.Replication;
using Quorate.Gateway.Sessions;
using Quorate.Gateway.Settings;
using Quorate.Gateway.State;
using Quorate.Gateway.Systems;
using Quorate.Gateway.Timeline;
using Quorate.Gateway.Transactions;
using Quorate.Gateway.Workflows;

namespace Quorate.Gateway;

/// <summary>Everything that the gateway offers. A new feature is a folder of its own and a line here.</summary>
public static class GatewayFeatures
{
    /// <summary>Registers the features with their routes, problems, live topics and instruments. Call it after <c>AddCluster</c>.</summary>
    public static WebApplicationBuilder AddFeatures(this WebApplicationBuilder builder)
    {
        var faults = GatewayConfiguration.FaultInjectionEnabled(builder.Configuration);
        builder.Services
            .AddArchive(ArchiveOptions.Read(builder.Configuration))
            .AddNotifications(AlertChannels.Read(builder.Configuration))
            .AddRegionFeatures(faults)
            .AddBlobs()
            .AddRegions()
            .AddEvaluation()
            .AddSingleton(first => new RegionServices(first.GetRequiredService<RegionSet>(), first, region => CreateServices(region, first, faults)))
            .AddHostedService(provider => provider.GetRequiredService<RegionServices>())
            .AddOverview();
        if (GatewaySettings.DemoEnabled.Read(builder.Configuration))
        {
            builder.Services.AddHostedService<DemoWorkload>();
        }

        return builder;
    }

    /// <summary>What each region has for itself.</summary>
    private static IServiceCollection AddRegionFeatures(this IServiceCollection services, bool faults) => services
        .AddLiveFeed()
        .AddClusterViews()
        .AddConsortium()
        .AddAnchorProofs()
        .AddBackups()
        .AddKv()
        .AddCache()
        .AddCounters()
        .AddTransactions()
        .AddLocks()
        .AddQueues()
        .AddElections()
        .AddLimits()
        .AddLedger()
        .AddBarriers()
        .AddWorkflows()
        .AddProcedures()
        .AddState()
        .AddEvents()
        .AddSessions()
        .AddDocuments()
        .AddConflicts()
        .AddReplication()
        .AddSystems()
        .AddHealth()
        .AddRegionEvaluation()
        .AddAlerts()
        .AddTimeline()
        .AddHistory()
        .AddOverviewTopic()
        .AddSettings()
        .AddFaultInjection(faults);

    /// <param name="first">The services of the process. They supply every service that is not registered here.</param>
    private static ServiceProvider CreateServices(Region region, IServiceProvider first, bool faults)
    {
        var services = new ServiceCollection();
        services.AddSingleton(region);
        services.AddSingleton(region.Options);
        services.AddSingleton(region.Cluster);
        services.AddSingleton(first.GetRequiredService<BlobRegions>().Of(region));
        services.AddBlobTopic();
        services.AddSingleton(new CacheOptions());
        if (region.Embedded is { } nodes)
        {
            services.AddSingleton(nodes);
        }

        return RegionServiceProvider.Build(services.AddRegionFeatures(faults), first);
    }
}
