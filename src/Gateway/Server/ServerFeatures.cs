using Quorate.Server.Cluster.FaultInjection;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Cluster.Settings;
using Quorate.Server.Cluster.Timeline;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Records;
using Quorate.Server.Primitives.Barriers;
using Quorate.Server.Primitives.Cache;
using Quorate.Server.Primitives.Counters;
using Quorate.Server.Primitives.Elections;
using Quorate.Server.Primitives.Events;
using Quorate.Server.Primitives.Kv;
using Quorate.Server.Primitives.Ledger;
using Quorate.Server.Primitives.Limits;
using Quorate.Server.Primitives.Locks;
using Quorate.Server.Primitives.Procedures;
using Quorate.Server.Primitives.Queues;
using Quorate.Server.Primitives.Sessions;
using Quorate.Server.Primitives.State;
using Quorate.Server.Primitives.Transactions;
using Quorate.Server.Primitives.Workflows;
using Quorate.Server.Replication.Backups;
using Quorate.Server.Replication.Blobs;
using Quorate.Server.Replication.CollectionChanges;
using Quorate.Server.Replication.Documents;
using Quorate.Server.Replication.ReadReplicas;
using Quorate.Server.Replication.Regions;

namespace Quorate.Server;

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
