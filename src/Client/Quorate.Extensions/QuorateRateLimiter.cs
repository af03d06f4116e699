using System.Diagnostics;
using System.Threading.RateLimiting;

namespace Quorate.Extensions;

/// <summary>A sliding window that all replicas share. Prefer <c>AcquireAsync</c>: <c>AttemptAcquire</c> blocks its thread while it asks.</summary>
/// <param name="key">Whose permits, such as a user: each key has all that the limit allows. Null: all callers share them.</param>
public sealed class QuorateRateLimiter(QuorateClient client, QuorateRateLimit limit, string? key = null) : RateLimiter
{
    private static readonly Answer Granted = new(isAcquired: true);
    private static readonly Answer Refused = new(isAcquired: false);

    private readonly QuorateRateLimit _limit = limit.Validated();
    private readonly string? _key = key is null ? null : Calls.Name(key);
    private readonly CancellationTokenSource _disposed = new();
    private bool _neverBlocks, _isDeclared;
    private long _asking, _granted, _refused, _freeAtMs;
    private long _remaining = limit.Permits;
    private long _usedAt = Stopwatch.GetTimestamp();

    internal static RateLimitLease Refusal => Refused;

    public override TimeSpan? IdleDuration => Volatile.Read(ref _asking) > 0 ? null : Stopwatch.GetElapsedTime(_usedAt);

    /// <summary>
    /// For the policies of ASP.NET Core's middleware, which tries <c>AttemptAcquire</c> before <c>AcquireAsync</c>. Here the former refuses without asking, so that no request blocks a thread.
    /// </summary>
    public static RateLimitPartition<string> Partition(QuorateClient client, QuorateRateLimit limit, string? key = null) =>
        new(key is null ? limit.Name : $"{limit.Name}\0{key}", _ => new QuorateRateLimiter(client, limit, key) { _neverBlocks = true });

    /// <summary>Of this limiter; the available permits are as last heard.</summary>
    public override RateLimiterStatistics GetStatistics() =>
        new() { CurrentAvailablePermits = _remaining, CurrentQueuedCount = _asking, TotalSuccessfulLeases = _granted, TotalFailedLeases = _refused };

    protected override RateLimitLease AttemptAcquireCore(int permitCount) => _neverBlocks ? Refused : Calls.Block(() => DecideAsync(permitCount, TimeSpan.Zero, CancellationToken.None));

    protected override ValueTask<RateLimitLease> AcquireAsyncCore(int permitCount, CancellationToken cancellationToken) => new(DecideAsync(permitCount, _limit.Wait, cancellationToken));

    protected override void Dispose(bool disposing) => _disposed.Cancel();

    private async Task<RateLimitLease> DecideAsync(int permitCount, TimeSpan wait, CancellationToken cancellation)
    {
        ObjectDisposedException.ThrowIf(_disposed.IsCancellationRequested, this);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(permitCount, _limit.Permits);
        if (permitCount == 0)
        {
            // Asks whether any are left, which is answered as last heard.
            return Environment.TickCount64 >= _freeAtMs ? Granted : Refused;
        }

        Answer answer;
        using var wanted = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _disposed.Token);
        Interlocked.Add(ref _asking, permitCount);
        try
        {
            var taken = await Calls.InTimeAsync(cancel => TakeAsync(new(permitCount, (long)wait.TotalMilliseconds, _key), cancel), wanted.Token, wait + _limit.Timeout);
            (answer, _remaining, _freeAtMs) = (Granted, taken.Remaining, Environment.TickCount64 + taken.RetryAfterMs);
        }
        catch (QuorateException refused) when (refused.Code == ErrorCodes.RateLimited)
        {
            var afterMs = refused.Problem.Extensions?.TryGetValue("retryAfterMs", out var told) == true ? told.GetInt64() : 0;
            answer = new(isAcquired: false, MetadataName.RetryAfter.Name, TimeSpan.FromMilliseconds(afterMs));
            _remaining = Math.Min(_remaining, permitCount - 1);
            _freeAtMs = _remaining == 0 ? Environment.TickCount64 + afterMs : 0;
        }
        catch (OperationCanceledException) when (_disposed.IsCancellationRequested)
        {
            answer = Refused;
        }
        catch (Exception error) when (Calls.IsOutage(error))
        {
            answer = new(_limit.AllowWhenUnavailable, MetadataName.ReasonPhrase.Name, error.Message);
        }
        finally
        {
            _usedAt = Stopwatch.GetTimestamp();
            Interlocked.Add(ref _asking, -permitCount);
        }

        Interlocked.Increment(ref answer.IsAcquired ? ref _granted : ref _refused);
        return answer;
    }

    private async Task<AcquirePermitsResponse> TakeAsync(AcquirePermitsRequest request, CancellationToken cancellation)
    {
        if (_isDeclared && await client.AcquirePermitsAsync(_limit.Name, request, cancellation).OrNullAsync() is { } taken)
        {
            return taken;
        }

        // Read first: there is a limiter for each key, and each would write to the log.
        var wanted = new PutLimitRequest(_limit.Permits, (long)_limit.Window.TotalMilliseconds);
        if (await client.GetLimitAsync(_limit.Name, cancellation).OrNullAsync() is not { } found || wanted != new PutLimitRequest(found.Permits, found.WindowMs))
        {
            await client.PutLimitAsync(_limit.Name, wanted, cancellation: cancellation);
        }

        _isDeclared = true;
        return await client.AcquirePermitsAsync(_limit.Name, request, cancellation);
    }

    private sealed class Answer(bool isAcquired, string? name = null, object? value = null) : RateLimitLease
    {
        public override bool IsAcquired => isAcquired;

        public override IEnumerable<string> MetadataNames => name is null ? [] : [name];

        public override bool TryGetMetadata(string metadataName, out object? metadata) => (metadata = metadataName == name ? value : null) is not null;
    }
}
