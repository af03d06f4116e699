using Microsoft.AspNetCore.Http.Features;

namespace Quorate.Server.Platform.Api.Guards;

/// <summary>
/// Bounds the bytes of request bodies that are held at once: many large bodies that come together are refused as overload instead of
/// being held in memory. What counts is what has arrived and is not read yet, so that neither a client that announces much and sends little nor
/// a request that waits takes room from others; a body that comes too slowly is given up. Small bodies find room when large ones have filled theirs, and
/// the smallest, renewals of leases among them, always. A body over the limit of its endpoint is refused here as well, when so much of it was read: the
/// server would close the connection while the client still sends, who then sees that and not the answer.
/// </summary>
internal sealed class BodyBudget(RequestDelegate next, ClusterClient cluster, TimeProvider time)
{
    /// <summary>Bytes of bodies that are held. A body that fits into none of it alone is taken when no other is.</summary>
    public const long MaxBytes = 64L << 20;

    /// <summary>What is left of it to small bodies.</summary>
    private const long ForSmall = 8L << 20;

    /// <summary>A larger body is not even read while writes are refused anyway.</summary>
    private const long Large = 32 << 10;

    /// <summary>So much of each body does not count: its connection takes more.</summary>
    private const long Free = 4 << 10;

    /// <summary>So much of a body that is refused the server still takes in, and drops, before it closes the connection.</summary>
    private const long MaxDropped = 64L << 20;

    private long _bytes;

    public Task InvokeAsync(HttpContext context)
    {
        // A blob of any size takes the memory of a few chunks, which have a bound of their own.
        if (!context.Request.Path.StartsWithSegments("/api") || context.Request.Path.StartsWithSegments(Contracts.Routes.Blobs))
        {
            return next(context);
        }

        var limit = TakeOverLimit(context);
        var announced = context.Request.ContentLength;
        if (announced > Large && (cluster.IsOverloaded || (announced <= limit && !HasRoomFor(announced.Value))))
        {
            throw new OverloadedException();
        }

        return (announced is null || announced > Math.Min(Free, limit)) && context.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody == true
            ? CountAsync(context, limit)
            : next(context);
    }

    private async Task CountAsync(HttpContext context, long limit)
    {
        using var share = new Share(this, limit);
        context.Features.Set<IRequestBodyPipeFeature>(new CountedBody(context.Request.BodyReader, share.Hold, time));
        await next(context);
    }

    private bool HasRoomFor(long bytes) => Interlocked.Read(ref _bytes) is var held && (held == 0 || held + bytes <= MaxBytes - ForSmall);

    /// <summary>The limit of the endpoint, from now on held here and no longer by the server.</summary>
    private static long TakeOverLimit(HttpContext context)
    {
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is not { IsReadOnly: false, MaxRequestBodySize: { } limit } feature)
        {
            return long.MaxValue;
        }

        feature.MaxRequestBodySize = limit + MaxDropped;
        return limit;
    }

    /// <summary>What one request holds of the budget.</summary>
    /// <param name="limit">The most that its body may have.</param>
    private sealed class Share(BodyBudget budget, long limit) : IDisposable
    {
        private long _held;

        /// <param name="arrived">Bytes of the body that have come.</param>
        /// <param name="held">Those that are not read yet.</param>
        /// <exception cref="BadHttpRequestException">The body is larger than its endpoint takes.</exception>
        /// <exception cref="OverloadedException">Others hold too much.</exception>
        public void Hold(long arrived, long held)
        {
            if (arrived > limit)
            {
                throw new BadHttpRequestException("The body is too large.", StatusCodes.Status413PayloadTooLarge);
            }

            var more = Math.Max(0, held - Free) - _held;
            _held += more;
            var total = Interlocked.Add(ref budget._bytes, more);
            if (more > 0 && total != _held && total > (arrived > Large ? MaxBytes - ForSmall : MaxBytes))
            {
                throw new OverloadedException();
            }
        }

        public void Dispose() => Interlocked.Add(ref budget._bytes, -_held);
    }
}
