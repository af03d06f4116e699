using Quorate.Server.Platform.Live;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Kv;

internal static class KvFeature
{
    public static IServiceCollection AddKv(this IServiceCollection services) => services
        .AddRoutes(KvEndpoints.Map)
        .AddResults(KvProblems.Of, KvViews.OutcomeOf)
        .AddOperations<KvOperations>()
        .AddTopic<KvTopic>()
        .AddTopicFamily<KvWatches>()
        .AddSingleton<IStateFollower>(provider => provider.GetRequiredService<KvWatches>());
}
