using System.Text.Json;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Cache = Api + "/cache";
    public const string CacheStats = Api + "/cache:stats";

    public static string CacheKey(string key) => $"{Cache}/{Segment(key)}";
}

/// <param name="Revision">Log index of the write; it replaces every earlier value of the key, in every layer.</param>
public sealed record PutCacheResponse(string Key, long Revision, DateTimeOffset? ExpiresAt);

/// <param name="Deleted">Whether the key existed.</param>
public sealed record DeleteCacheResponse(string Key, long Revision, bool Deleted);

/// <summary>A cached value.</summary>
/// <param name="Size">The size of the value in bytes.</param>
/// <param name="Layer">One of <see cref="CacheLayers"/>: the layer that served the value.</param>
public sealed record CacheView(
    string Key, JsonElement Value, long Revision, DateTimeOffset WrittenAt, DateTimeOffset? ExpiresAt, int Size, string Layer);

/// <summary>The layers of the cache, in the order in which a read asks them.</summary>
public static class CacheLayers
{
    /// <summary>The gateway's own memory.</summary>
    public const string Local = "local";

    /// <summary>The replicated state.</summary>
    public const string Cluster = "cluster";

    public const string Redis = "redis";
}
