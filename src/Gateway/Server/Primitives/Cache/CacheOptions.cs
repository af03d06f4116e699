using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Server.Primitives.Cache;

/// <summary>Settings of the cache: the section <c>Cache</c>, and <c>ConnectionStrings:Redis</c>.</summary>
internal sealed record CacheOptions
{
    /// <summary>Bytes of the gateway's own layer, <c>Cache:LocalBytes</c>.</summary>
    public long LocalBytes { get; init; } = GatewaySettings.CacheLocalBytes.Preset!.Value;

    /// <summary>How old an answer from the gateway's own layer may be, <c>Cache:StalenessMs</c>.</summary>
    public TimeSpan Staleness { get; init; } = TimeSpan.FromMilliseconds(GatewaySettings.CacheStalenessMs.Preset!.Value);

    public RedisStoreOptions Redis { get; init; } = new();

    /// <param name="errors">Gets everything that is wrong, each with its key.</param>
    public static CacheOptions Read(IConfiguration configuration, List<string> errors)
    {
        var redis = GatewaySettings.Redis.Text(configuration);
        if (!string.IsNullOrEmpty(redis) && RedisStoreOptions.Problem(redis) is { } problem)
        {
            errors.Add($"ConnectionStrings:Redis must be host:port[,option=value…]: {problem}.");
        }

        return new CacheOptions
        {
            LocalBytes = GatewaySettings.CacheLocalBytes.Read(configuration, errors),
            Staleness = TimeSpan.FromMilliseconds(GatewaySettings.CacheStalenessMs.Read(configuration, errors)),
            Redis = new() { ConnectionString = redis, Timeout = TimeSpan.FromMilliseconds(GatewaySettings.RedisTimeoutMs.Read(configuration, errors)) },
        };
    }
}
