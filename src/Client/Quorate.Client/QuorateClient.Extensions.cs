namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>Gives a value of the cache a new time to live.</summary>
    /// <exception cref="QuorateException"><c>revision_mismatch</c>: it was written or removed since it was read.</exception>
    internal Task ProlongCachedAsync(CacheView read, long ttlMs, CancellationToken cancellation)
    {
        var request = Request(HttpMethod.Put, Routes.CacheKey(read.Key), new PutKeyRequest(read.Value, ttlMs));
        AddIfMatch(request, read.Revision);
        return SendAsync(request, cancellation);
    }

    /// <summary>Returns once a gateway says that a quorum confirms its leader. It needs no permission.</summary>
    internal Task RequireReadyAsync(CancellationToken cancellation) => SendAsync(Request(HttpMethod.Get, Routes.Ready), cancellation);
}
