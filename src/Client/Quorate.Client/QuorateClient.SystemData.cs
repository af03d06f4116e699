using System.Runtime.CompilerServices;

namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>Reads a string key of an attached Redis.</summary>
    /// <param name="encoding">With <c>text</c> or <c>base64</c>, a JSON value keeps its exact bytes.</param>
    /// <returns>Null if the key does not exist.</returns>
    public async Task<SystemValue?> GetSystemValueAsync(string system, string key, string? encoding = null, CancellationToken cancellation = default)
    {
        try
        {
            return await GetAsync<SystemValue>(WithQuery(Routes.OfSystem(system, "values", key), ("encoding", encoding)), cancellation);
        }
        catch (QuorateException error) when (error.Code == ErrorCodes.KeyNotFound)
        {
            return null;
        }
    }

    /// <summary>Writes a string key of an attached Redis.</summary>
    /// <param name="idempotencyKey">A later call with the same key and request returns the first response, and does not write.</param>
    /// <exception cref="QuorateException"><c>action_refused</c> if the key has another type, or belongs to a job library.</exception>
    public Task<SystemValueWritten> SetSystemValueAsync(
        string system, string key, SetSystemValueRequest request, string? idempotencyKey = null, string? reason = null,
        CancellationToken cancellation = default) =>
        WriteToSystemAsync<SystemValueWritten>(HttpMethod.Put, Routes.OfSystem(system, "values", key), request, idempotencyKey, reason, cancellation);

    /// <summary>Deletes a string key of an attached Redis.</summary>
    public Task<DeletedResponse> DeleteSystemValueAsync(
        string system, string key, string? idempotencyKey = null, string? reason = null, CancellationToken cancellation = default) =>
        WriteToSystemAsync<DeletedResponse>(HttpMethod.Delete, Routes.OfSystem(system, "values", key), null, idempotencyKey, reason, cancellation);

    /// <summary>Writes a string key of an attached Redis only if it has the expected value (compare-and-swap).</summary>
    /// <exception cref="QuorateException"><c>value_mismatch</c> if the key has another value.</exception>
    public Task<SystemValueWritten> SwapSystemValueAsync(
        string system, string key, SwapSystemValueRequest request, string? idempotencyKey = null, string? reason = null,
        CancellationToken cancellation = default) =>
        WriteToSystemAsync<SystemValueWritten>(HttpMethod.Post, Routes.OfSystem(system, "values", key, "cas"), request, idempotencyKey, reason, cancellation);

    /// <summary>Publishes a message to the current subscribers of a channel in an attached Redis.</summary>
    public Task<PublishToChannelResponse> PublishToChannelAsync(
        string system, string channel, PublishToChannelRequest request, string? idempotencyKey = null, string? reason = null,
        CancellationToken cancellation = default) => WriteToSystemAsync<PublishToChannelResponse>(
            HttpMethod.Post, Routes.OfSystem(system, "channels", channel), request, idempotencyKey, reason, cancellation);

    /// <summary>Streams the messages of a channel in an attached Redis. After an outage, it subscribes again and reports the interruption.</summary>
    /// <param name="encoding">With <c>text</c> or <c>base64</c>, a JSON message keeps its exact bytes.</param>
    public async IAsyncEnumerable<SystemChannelEvent> SubscribeToChannelAsync(
        string system, string channel, string? encoding = null, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        var route = WithQuery(Routes.OfSystem(system, "channels", channel, "subscribe"), ("encoding", encoding));
        var isFirst = true;
        await foreach (var each in ReadEventsAsync<SystemChannelEvent, string>(route, (same, _) => same, same => same, cancellation))
        {
            // Only the first event of a connection can be empty.
            yield return !isFirst && each is { Messages.Count: 0, Missed: 0 } ? each with { IsInterrupted = true } : each;
            isFirst = false;
        }
    }

    /// <summary>Acquires a lock in an attached Redis, without waiting. A failover of Redis can grant the lock twice.</summary>
    /// <exception cref="QuorateException"><c>lock_held</c> if the key exists.</exception>
    public Task<SystemLockGrant> AcquireSystemLockAsync(
        string system, string name, AcquireSystemLockRequest request, string? idempotencyKey = null, string? reason = null,
        CancellationToken cancellation = default) =>
        WriteToSystemAsync<SystemLockGrant>(HttpMethod.Post, Routes.OfSystem(system, "locks", name, "acquire"), request, idempotencyKey, reason, cancellation);

    /// <summary>Extends a lock in an attached Redis.</summary>
    /// <exception cref="QuorateException"><c>stale_token</c> if the lock has expired or was released.</exception>
    public Task<SystemLockGrant> RenewSystemLockAsync(
        string system, string name, RenewSystemLockRequest request, string? reason = null, CancellationToken cancellation = default) =>
        WriteToSystemAsync<SystemLockGrant>(HttpMethod.Post, Routes.OfSystem(system, "locks", name, "renew"), request, null, reason, cancellation);

    /// <summary>Releases a lock in an attached Redis.</summary>
    /// <exception cref="QuorateException"><c>stale_token</c> if the lock has expired or was released.</exception>
    public Task<SystemLockReleased> ReleaseSystemLockAsync(
        string system, string name, ReleaseSystemLockRequest request, string? idempotencyKey = null, string? reason = null,
        CancellationToken cancellation = default) => WriteToSystemAsync<SystemLockReleased>(
            HttpMethod.Post, Routes.OfSystem(system, "locks", name, "release"), request, idempotencyKey, reason, cancellation);

    private Task<T> WriteToSystemAsync<T>(HttpMethod method, string path, object? body, string? idempotencyKey, string? reason, CancellationToken cancellation)
    {
        var request = Request(method, path, body, reason);
        if (idempotencyKey is not null)
        {
            request.Headers.Add(Headers.IdempotencyKey, idempotencyKey);
        }

        return SendAsync<T>(request, cancellation);
    }
}
