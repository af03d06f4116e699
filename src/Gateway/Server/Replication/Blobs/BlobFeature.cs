using Quorate.Core.StateMachine.Blobs;
using Quorate.Node.Replication.Regions;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Replication.Blobs;

internal static class BlobFeature
{
    public static IServiceCollection AddBlobs(this IServiceCollection services) => services
        .AddSingleton<ChunkBuffers>()
        .AddSingleton<BlobTransfers>()
        .AddSingleton<BlobRegions>()
        .AddSingleton(provider => provider.GetRequiredService<BlobRegions>().First)
        .AddSingleton<BlobSource, ClusterBlobSource>()
        .AddSingleton<IRegionChunks>(provider => new LocalRegionChunks(
            provider.GetRequiredService<BlobRegions>().First,
            provider.GetRequiredService<RegionsOptions>(),
            provider.GetRequiredService<RegionLinkGate>(),
            provider.GetRequiredService<ChunkBuffers>()))
        .AddSingleton<BlobArrivals>()
        .AddSingleton<BlobMonitor>()
        .AddHostedService(provider => provider.GetRequiredService<BlobArrivals>())
        .AddMonitoringService<BlobMonitor>()
        .AddRoutes(BlobEndpoints.Map)
        .AddRoutes(ChunkEndpoints.Map)
        .AddResults(BlobProblems.Of, (result, _) => OutcomeOf(result))
        .AddBlobTopic()
        .AddInstruments<BlobMeter>();

    /// <summary>Each region has its own topic, which the process's one monitor fills.</summary>
    public static IServiceCollection AddBlobTopic(this IServiceCollection services) =>
        services.AddTopic(_ => new ValueTopic<BlobStatus>(Topics.Blobs, new BlobStatus(DateTimeOffset.UnixEpoch, 0, 0, [], [])));

    private static Outcome? OutcomeOf(CommandResult result) => result switch
    {
        BlobResult.Deleted deleted => new("blob_deleted", new { deleted.Size }),
        BlobResult.UploadAborted => new("upload_aborted", new { }),
        _ => null,
    };
}
