namespace Quorate.Client;

public sealed partial class QuorateClient
{
    public Task<Page<CounterView>> ListCountersAsync(
        string? prefix = null, int? limit = null, string? cursor = null, string? search = null, string? sort = null, int? offset = null, CancellationToken cancellation = default) =>
        ListAsync<CounterView>(Routes.Counters, prefix, limit, cursor, cancellation, search, sort, offset);

    /// <summary>Reads a counter; one that does not exist has the value 0 and the revision 0.</summary>
    public Task<CounterView> GetCounterAsync(string name, CancellationToken cancellation = default) => GetAsync<CounterView>(Routes.Counter(name), cancellation);

    /// <summary>Adds to a counter.</summary>
    /// <param name="delta">May be negative.</param>
    /// <param name="min">What the counter must at least have afterwards.</param>
    /// <param name="max">What the counter may at most have afterwards.</param>
    /// <param name="idempotencyKey">A retry with the same key gets the first answer and adds nothing.</param>
    /// <exception cref="QuorateException">
    /// <c>out_of_bounds</c>, or <c>revision_mismatch</c> when it has another value than <paramref name="ifValue"/>; the problem's <c>current</c> holds the value that it has.
    /// </exception>
    public Task<CounterResponse> AddToCounterAsync(
        string name, long delta, long? min = null, long? max = null, long? ifValue = null, string? idempotencyKey = null, CancellationToken cancellation = default)
    {
        var request = Request(HttpMethod.Post, $"{Routes.Counter(name)}/add", new AddToCounterRequest(delta, min, max, ifValue));
        if (idempotencyKey is not null)
        {
            request.Headers.TryAddWithoutValidation(Headers.IdempotencyKey, idempotencyKey);
        }

        return SendAsync<CounterResponse>(request, cancellation);
    }

    internal Task<CounterResponse> AddToCounterWithReasonAsync(string name, long delta, string? reason) =>
        SendAsync<CounterResponse>(Request(HttpMethod.Post, $"{Routes.Counter(name)}/add", new AddToCounterRequest(delta), reason), CancellationToken.None);

    /// <exception cref="QuorateException"><c>revision_mismatch</c>; the problem's <c>current</c> holds the value that it has.</exception>
    public Task<CounterResponse> SetCounterAsync(
        string name, long value, long? ifValue = null, long? ifRevision = null, string? reason = null, CancellationToken cancellation = default)
    {
        var request = Request(HttpMethod.Put, Routes.Counter(name), new SetCounterRequest(value, ifValue), reason);
        AddIfMatch(request, ifRevision);
        return SendAsync<CounterResponse>(request, cancellation);
    }

    /// <exception cref="QuorateException"><c>revision_mismatch</c>.</exception>
    public Task<DeleteCounterResponse> DeleteCounterAsync(string name, long? ifRevision = null, string? reason = null, CancellationToken cancellation = default)
    {
        var request = Request(HttpMethod.Delete, Routes.Counter(name), reason: reason);
        AddIfMatch(request, ifRevision);
        return SendAsync<DeleteCounterResponse>(request, cancellation);
    }
}
