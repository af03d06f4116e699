using System.Diagnostics;
using System.Threading.RateLimiting;

namespace Quorate.Server.Platform.Permissions;

/// <summary>
/// A token bucket for each key, replenished when it is used. A <see cref="PartitionedRateLimiter"/> would wake an idle process ten times per second.
/// </summary>
/// <param name="tokens">The tokens of one key in one period.</param>
internal sealed class TokenBuckets<TKey>(int tokens, TimeSpan period)
    where TKey : notnull
{
    private readonly TokenBucketRateLimiterOptions _options =
        new() { TokenLimit = tokens, TokensPerPeriod = tokens, ReplenishmentPeriod = period, QueueLimit = 0, AutoReplenishment = false };

    private readonly Dictionary<TKey, TokenBucketRateLimiter> _buckets = [];
    private readonly Lock _gate = new();
    private long _sweptAt = Stopwatch.GetTimestamp();

    /// <summary>The number of buckets in memory.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _buckets.Count;
            }
        }
    }

    public RateLimitLease Acquire(TKey key)
    {
        lock (_gate)
        {
            if (Stopwatch.GetElapsedTime(_sweptAt) >= period)
            {
                RemoveFullBuckets();
            }

            if (!_buckets.TryGetValue(key, out var bucket))
            {
                _buckets[key] = bucket = new TokenBucketRateLimiter(_options);
            }

            bucket.TryReplenish();
            return bucket.AttemptAcquire();
        }
    }

    /// <summary>Whether a key has less than one whole token.</summary>
    public bool IsEmpty(TKey key)
    {
        lock (_gate)
        {
            return _buckets.TryGetValue(key, out var bucket) && TokensOf(bucket) == 0;
        }
    }

    private static long TokensOf(TokenBucketRateLimiter bucket)
    {
        bucket.TryReplenish();
        return bucket.GetStatistics()!.CurrentAvailablePermits;
    }

    /// <summary>A full bucket equals a new one. Only the keys of the last period remain.</summary>
    private void RemoveFullBuckets()
    {
        _sweptAt = Stopwatch.GetTimestamp();
        foreach (var (key, bucket) in _buckets)
        {
            if (TokensOf(bucket) == tokens)
            {
                _buckets.Remove(key);
                bucket.Dispose();
            }
        }
    }
}
