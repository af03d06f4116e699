using Quorate.Server.Platform.Live;

namespace Quorate.Server.Replication.CollectionChanges;

internal static class ChangeFeature
{
    public static IServiceCollection AddCollectionChanges(this IServiceCollection services) => services
        .AddSingleton<CollectionWatchers>()
        .AddSingleton<IStateFollower>(provider => provider.GetRequiredService<CollectionWatchers>())
        .AddSingleton<ChangeReader>()
        .AddSingleton<IDocumentChanges>(provider => provider.GetRequiredService<ChangeReader>())
        .AddRoutes(ChangeEndpoints.Map);
}
