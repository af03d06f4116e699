using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Cache;

internal static class CacheFeature
{
    private const int KeptSamples = 300;

    public static IServiceCollection AddCache(this IServiceCollection services) => services
        .AddSingleton(provider => new RedisStore(provider.GetRequiredService<CacheOptions>().Redis, provider.GetRequiredService<TimeProvider>()))
        .AddSingleton<CacheService>()
        .AddHostedService<CacheWatch>()
        .AddRoutes(CacheEndpoints.Map)
        .AddResults(CacheProblems.Of, (result, _) => OutcomeOf(result))
        .AddOperations<CacheOperations>()
        .AddTopic(provider => new RingTopic<CacheSample>(
            Topics.Cache, KeptSamples, samples => new CachePayload(provider.GetRequiredService<CacheService>().Stats(), samples)))
        .AddInstruments<CacheMeter>();

    private static Outcome? OutcomeOf(CommandResult result) => result switch
    {
        CommandResult.CacheWritten written => new("cache_written", new { written.Revision }),
        CommandResult.CacheDeleted deleted => new("cache_deleted", new { deleted.Revision, Deleted = deleted.Existed }),
        _ => null,
    };
}
