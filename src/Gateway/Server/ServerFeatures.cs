using Quorate.Gateway.Backups;
using Quorate.Gateway.Barriers;
using Quorate.Gateway.Blobs;
using Quorate.Gateway.Cache;
using Quorate.Gateway.Cluster;
using Quorate.Gateway.CollectionChanges;
using Quorate.Gateway.Counters;
using Quorate.Gateway.Documents;
using Quorate.Gateway.Elections;
using Quorate.Gateway.Events;
using Quorate.Gateway.FaultInjection;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Kv;
using Quorate.Gateway.Ledger;
using Quorate.Gateway.Limits;
using Quorate.Gateway.Live;
using Quorate.Gateway.Locks;
using Quorate.Gateway.Metrics;
using Quorate.Gateway.Procedures;
using Quorate.Gateway.Queues;
using Quorate.Gateway.Records;
using Quorate.Gateway.Regions;
using Quorate.Gateway.Replication;
using Quorate.Gateway.Sessions;
using Quorate.Gateway.Settings;
using Quorate.Gateway.State;
using Quorate.Gateway.Timeline;
using Quorate.Gateway.Transactions;
using Quorate.Gateway.Workflows;

namespace Quorate.Gateway;

/// <summary>The features of the server. A new feature is a folder of its own and a line here.</summary>
internal static class ServerFeatures
{
    public static WebApplicationBuilder AddFeatures(this WebApplicationBuilder builder, GatewayModule[] modules)
    {
        var faults = GatewayConfiguration.FaultInjectionEnabled(builder.Configuration);

        // A module with an archive replaces both registrations.
        builder.Services.AddSingleton<RecordReader, NoArchive>().AddSingleton<IRecordWriter, NoArchive>();
        builder.Services.Configure<LoggerFilterOptions>(LogBackendWatch.ShowRecoveries);
        Array.ForEach(modules, module => module.AddToProcess(builder));
        AddToRegion(builder.Services)
            .AddBlobs()
            .AddRegions()
            .AddSingleton(first => new RegionServices(
                first.GetRequiredService<RegionSet>(), first, region => RegionServiceProvider.Build(AddToRegion(ServicesOf(region, first)), first)))
            .AddHostedService(provider => provider.GetRequiredService<RegionServices>());
        Array.ForEach(modules, module => module.AddAcrossRegions(builder));
        return builder;

        IServiceCollection AddToRegion(IServiceCollection services)
        {
            services.AddRegionFeatures();
            Array.ForEach(modules, module => module.AddToRegion(services));
            return services.AddTimeline().AddSettings().AddFaultInjection(faults);
        }
    }

    /// <summary>What each region has for itself.</summary>
    private static void AddRegionFeatures(this IServiceCollection services) => services
        .AddSingleton<PinnedObjects>()
        .AddSingleton<UnreadableRecords>()
        .AddLiveFeed()
        .AddClusterViews()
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
        .AddCollectionChanges()
        .AddConflicts()
        .AddReplication();

    /// <param name="first">The services of the process. They supply every service that is not registered here.</param>
    private static ServiceCollection ServicesOf(Region region, IServiceProvider first)
    {
        var services = new ServiceCollection();
        services.AddSingleton(region);
        services.AddSingleton(region.Options);
        services.AddSingleton(region.Cluster);
        services.AddSingleton(first.GetRequiredService<BlobRegions>().Of(region));
        services.AddSingleton<BlobSource>(provider => new ClusterBlobSource(
            provider.GetRequiredService<RegionBlobs>(),
            first.GetRequiredService<ChunkBuffers>(),
            first.GetRequiredService<BlobTransfers>()));
        services.AddBlobTopic();
        services.AddSingleton(new CacheOptions());
        if (region.Embedded is { } nodes)
        {
            services.AddSingleton(nodes);
        }

        return services;
    }
}
