using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Core.StateMachine.Cache;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Kv;

namespace Quorate.Server.Primitives.Cache;

internal static class CacheEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var cache = routes.MapGroup("")
            .WithTag("Cache", "A cache in three layers: gateway memory, the cluster and, optionally, Redis. Values can be evicted.")
            .Needs(AccessAreas.Cache);
        cache.MapOperation(HttpMethods.Get, Routes.CacheStats, GetCacheStats).NeedsPartOf(AccessAreas.Cache);
        cache.MapQuery(Routes.Cache + "/{key}", GetCached, CacheProblems.CacheMiss).AnswersWithETag();
        cache.MapCommand(HttpMethods.Put, Routes.Cache + "/{key}", PutCached, ApiProblems.RevisionMismatch).AnswersWithETag();
        cache.MapCommand(HttpMethods.Delete, Routes.Cache + "/{key}", DeleteCached, ApiProblems.RevisionMismatch);
    }

    /// <summary>Returns cache statistics: hits by layer and key prefix, the size of each layer, and the status of Redis.</summary>
    private static Ok<CacheStats> GetCacheStats(CacheService cache, HttpContext context) => TypedResults.Ok(context.Rights().Narrow(cache.Stats()));

    /// <summary>Reads a cached value from the first layer that has it: this gateway's memory, the cluster, or Redis.</summary>
    private static async Task<Results<CacheResult, ProblemResult>> GetCached(SegmentName key, FreshHeader fresh, CacheService cache, CancellationToken cancel) =>
        await cache.GetAsync(key.Value, fresh.Value, cancel) is { } hit ? new CacheResult(hit, cache.Calendar) : CacheProblems.Miss;

    /// <summary>
    /// Writes a cache value, optionally only if the key has an expected revision. The write goes to the cluster, which invalidates every gateway's in-memory
    /// copy, and then to Redis.
    /// </summary>
    private static Execute<PutCacheResponse> PutCached(
        SegmentName key, PutKeyBody body, Precondition precondition, CacheService cache, ClusterClient cluster,
        HttpContext context)
    {
        if (body.Value.Length > CacheTable.MaxValueBytes)
        {
            throw new RefusedRequestException(CacheProblems.TooLarge(body.Value.Length));
        }

        if (body.Session is not null)
        {
            throw new InvalidArgumentException("sessionId", "A cache key cannot be attached to a session.");
        }

        var (ttlMs, atMs) = body.Expiry.Resolve(cluster, context.Response);
        var put = new CachePut(key.Value, ttlMs, body.Value) { Expected = precondition.Expected, ExpiresAtMs = atMs };
        return Execute.By(
            async (_, headers, _) =>
                await (await cache.PutAsync(put, headers.Options, context.RequestAborted)).OrAgreedAsync(put, headers, context),
            (CommandResult.CacheWritten written, LeaseCalendar calendar) => new PutCacheResponse(key.Value, written.Revision, Times.Of(written.ExpiresAt, calendar)),
            written => KeyResult.ETag(written.Revision));
    }

    /// <summary>
    /// Deletes a cache key from every layer and every gateway. Deleting a missing key succeeds unless the request specifies an expected revision.
    /// </summary>
    private static Execute<DeleteCacheResponse> DeleteCached(SegmentName key, Precondition precondition, CacheService cache) => Execute.By(
        async (_, headers, context) =>
        {
            var delete = new CacheDelete(key.Value) { Expected = precondition.Expected };
            return await (await cache.DeleteAsync(delete, headers.Options, context.RequestAborted)).OrAgreedAsync(delete, headers, context);
        },
        (CommandResult.CacheDeleted deleted, LeaseCalendar _) => new DeleteCacheResponse(key.Value, deleted.Revision, deleted.Existed));
}
