using System.Text.Json;
using Microsoft.Extensions.Caching.Distributed;

namespace Quorate.Extensions;

/// <summary>Quorate's cache as an <see cref="IDistributedCache"/>. A read sees every write that was acknowledged before it, at whichever gateway.</summary>
internal sealed class QuorateCache(QuorateClient client, string prefix) : IDistributedCache
{
    /// <summary>While this is set, writes are left out: a HybridCache has no other way to forget something in its memory alone.</summary>
    public static readonly AsyncLocal<bool> IsMuted = new();

    /// <summary>Is told of a write that succeeded: a HybridCache keeps to itself what it left out, and what failed.</summary>
    public static readonly AsyncLocal<Action?> Written = new();

    /// <summary>The key under which HybridCache stores the time of the last removal of all entries.</summary>
    private const string WildcardTagKey = "__MSFT_HCT__*";

    private static readonly TimeSpan LongestLife = TimeSpan.FromDays(365);

    private volatile bool _isAway;
    private Task _lookingForIt = Task.CompletedTask;

    /// <summary>HybridCache starts this read when it is created, and does not wait for it before it accepts entries. Never fails.</summary>
    public Task WildcardTagRead { get; private set; } = Task.CompletedTask;

    /// <summary>Whether the last call met an outage. Then this begins to find out whether it is over.</summary>
    public bool IsAway()
    {
        if (_isAway && _lookingForIt.IsCompleted)
        {
            _lookingForIt = Task.WhenAll(Task.WhenAny(GetAsync(nameof(IsAway))), Task.Delay(Calls.Pause));
        }

        return _isAway;
    }

    public byte[]? Get(string key) => Calls.Block(() => GetAsync(key));

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) => Calls.Block(() => SetAsync(key, value, options));

    public void Refresh(string key) => Get(key);

    public void Remove(string key) => Calls.Block(() => RemoveAsync(key));

    public Task<byte[]?> GetAsync(string key, CancellationToken token = default)
    {
        var read = CallAsync(cancel => ReadAsync(Calls.Name(key, prefix), cancel), token);
        if (key != WildcardTagKey)
        {
            return read;
        }

        // A pool thread runs the caller's continuations inline, so HybridCache has stored the result before WildcardTagRead completes.
        var delivered = new TaskCompletionSource<Task<byte[]?>>();
        WildcardTagRead = read.ContinueWith(delivered.SetResult, TaskScheduler.Default);
        return delivered.Task.Unwrap();
    }

    public Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        ArgumentNullException.ThrowIfNull(options);
        var now = DateTimeOffset.UtcNow;
        var life = options.AbsoluteExpirationRelativeToNow ?? options.AbsoluteExpiration - now;
        if (life <= TimeSpan.Zero)
        {
            throw new ArgumentOutOfRangeException(nameof(options), options.AbsoluteExpiration, "The absolute expiration must be in the future.");
        }

        var entry = new Entry(value, options.SlidingExpiration, now + (life > LongestLife ? LongestLife : life));
        return WriteAsync(cancel => client.PutCachedAsync(Calls.Name(key, prefix), JsonSerializer.SerializeToElement(entry, StoredJson.Default.Entry), entry.TtlMs(), cancellation: cancel), token);
    }

    public Task RefreshAsync(string key, CancellationToken token = default) => GetAsync(key, token);

    public Task RemoveAsync(string key, CancellationToken token = default) => WriteAsync(cancel => client.DeleteCachedAsync(Calls.Name(key, prefix), cancellation: cancel), token);

    private async Task WriteAsync<T>(Func<CancellationToken, Task<T>> write, CancellationToken token)
    {
        if (!IsMuted.Value)
        {
            await CallAsync(write, token);
            Written.Value?.Invoke();
        }
    }

    private async Task<T> CallAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken token)
    {
        try
        {
            var answer = await Calls.InTimeAsync(call, token);
            _isAway = false;
            return answer;
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            _isAway = Calls.IsOutage(error);
            throw;
        }
    }

    private async Task<byte[]?> ReadAsync(string name, CancellationToken cancellation)
    {
        var read = await client.GetCachedAsync(name, fresh: true, cancellation).OrNullAsync();
        var entry = read?.Value.Deserialize(StoredJson.Default.Entry);
        if (entry is not { Sliding: not null })
        {
            return entry?.Data;
        }

        if (entry.Until <= DateTimeOffset.UtcNow)
        {
            return null;
        }

        try
        {
            await client.ProlongCachedAsync(read!, entry.TtlMs()!.Value, cancellation);
        }
        catch (QuorateException refused) when (refused.Code == ErrorCodes.RevisionMismatch)
        {
            // Somebody wrote, prolonged or removed it meanwhile, and that stands.
        }

        return entry.Data;
    }

    /// <param name="Until">When it ends, however often it is read.</param>
    internal sealed record Entry(byte[] Data, TimeSpan? Sliding, DateTimeOffset? Until)
    {
        public long? TtlMs() => new[] { Sliding, Until - DateTimeOffset.UtcNow }.Min() is { } left ? (long)Math.Clamp(left.TotalMilliseconds, 1, LongestLife.TotalMilliseconds) : null;
    }
}
