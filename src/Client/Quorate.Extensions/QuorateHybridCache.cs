using System.Text.Json;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Logging;

namespace Quorate.Extensions;

/// <summary>The framework's HybridCache, which leaves old values in the memory of other replicas, with an event for each change that makes them forget.</summary>
/// <remarks>
/// An event can overtake a read that is under way, which would then put the old value into memory. So changes are counted, and a read during which the count moved keeps nothing.
/// A replica that may have missed events forgets everything.
/// </remarks>
internal sealed class QuorateHybridCache : HybridCache, IDisposable
{
    private const string Topic = "cache.invalidated";
    private const string EveryTag = "*";

    /// <summary>Keys share so many counts. Two that share one cost each other a miss at worst.</summary>
    private const int Counts = 4096;

    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(5);

    private readonly HybridCache _inner;
    private readonly QuorateCache _shared;
    private readonly HybridCacheEntryFlags _defaultFlags;
    private readonly QuorateClient _client;
    private readonly string _prefix;
    private readonly Guid _id = Guid.NewGuid();
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _open = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly int[] _keyChanges = new int[Counts];
    private readonly int[] _tagChanges = new int[Counts];

    public QuorateHybridCache(HybridCache inner, QuorateCache shared, HybridCacheOptions options, QuorateClient client, string prefix, ILogger logger)
    {
        (_inner, _shared, _defaultFlags, _client, _prefix) = (inner, shared, options.DefaultEntryOptions?.Flags ?? default, client, prefix);
        _ = Task.Delay(StartPatience, _stop.Token).ContinueWith(_ => _open.TrySetResult(), TaskScheduler.Default);
        _ = Task.Run(() => client.FollowAsync(
            $"{Routes.WatchEvents}?pattern={Topic}", HearAsync,
            new ErrorReporter("Receiving invalidations from other replicas", logger: logger), _stop.Token));
    }

    public override async ValueTask<T> GetOrCreateAsync<TState, T>(
        string key, TState state, Func<TState, CancellationToken, ValueTask<T>> factory, HybridCacheEntryOptions? options = null, IEnumerable<string>? tags = null, CancellationToken cancellationToken = default)
    {
        await _open.Task.WaitAsync(cancellationToken);
        await _shared.WildcardTagRead.WaitAsync(cancellationToken);
        string[] labels = [.. tags ?? []];
        var before = Changes(key, labels);
        try
        {
            return await _inner.GetOrCreateAsync(key, state, CreateAsync, With(HybridCacheEntryFlags.DisableDistributedCacheWrite), labels, cancellationToken);
        }
        finally
        {
            await DropIfChangedAsync(key, labels, before);
        }

        // The framework would store the value after it has returned it, and so undo a removal that follows at once.
        async ValueTask<T> CreateAsync(TState given, CancellationToken cancel)
        {
            var value = await factory(given, cancel);
            if (Changes(key, labels) == before)
            {
                await _inner.SetAsync(key, value, With(HybridCacheEntryFlags.DisableLocalCacheWrite), labels, cancel);
            }

            return value;
        }

        HybridCacheEntryOptions With(HybridCacheEntryFlags flag) => new()
        {
            Expiration = options?.Expiration,
            LocalCacheExpiration = options?.LocalCacheExpiration,
            Flags = (options?.Flags ?? _defaultFlags) | (_shared.IsAway() ? flag | HybridCacheEntryFlags.DisableDistributedCache : flag),
        };
    }

    public override async ValueTask SetAsync<T>(string key, T value, HybridCacheEntryOptions? options = null, IEnumerable<string>? tags = null, CancellationToken cancellationToken = default)
    {
        await _open.Task.WaitAsync(cancellationToken);
        Interlocked.Increment(ref _keyChanges[Place(key)]);
        var (before, isWritten) = (Changes(key, []), false);
        QuorateCache.Written.Value = () => isWritten = true;
        await _inner.SetAsync(key, value, options, tags, cancellationToken);
        await DropIfChangedAsync(key, [], before);
        if (!(options?.Flags ?? _defaultFlags).HasFlag(HybridCacheEntryFlags.DisableDistributedCacheWrite))
        {
            // Or the others would read the old value again.
            await (isWritten ? Task.CompletedTask : _shared.RemoveAsync(key, cancellationToken));
            await TellAsync(key, isTag: false);
        }
    }

    public override async ValueTask RemoveAsync(string key, CancellationToken cancellationToken = default)
    {
        await _inner.RemoveAsync(key, cancellationToken);
        await ForgetAsync(key, isTag: false);
        await TellAsync(key, isTag: false);
    }

    public override async ValueTask RemoveByTagAsync(string tag, CancellationToken cancellationToken = default)
    {
        Interlocked.Increment(ref _tagChanges[Place(tag)]);
        await _inner.RemoveByTagAsync(tag, cancellationToken);
        await TellAsync(tag, isTag: true);
    }

    public void Dispose() => _stop.Cancel();

    private static int Place(string name) => StringComparer.Ordinal.GetHashCode(name) & (Counts - 1);

    private long Changes(string key, string[] tags) => Volatile.Read(ref _keyChanges[Place(key)]) + tags.Append(EveryTag).Sum(tag => (long)Volatile.Read(ref _tagChanges[Place(tag)]));

    /// <summary>The caller cannot cancel this: the change has been made.</summary>
    private Task<PublishEventResponse> TellAsync(string name, bool isTag) => Calls.InTimeAsync(
        cancel => _client.PublishEventAsync(Topic, JsonSerializer.SerializeToElement(new Invalidation(_id, _prefix, name, isTag), StoredJson.Default.Invalidation), cancellation: cancel));

    private async Task HearAsync(LiveMessage message)
    {
        if (message.Kind == LiveKinds.Snapshot && !_open.TrySetResult())
        {
            await ForgetAsync(EveryTag, isTag: true);
        }

        foreach (var item in message.Kind == LiveKinds.Delta ? message.Payload.Deserialize(StoredJson.Default.BusPayload)!.Events : [])
        {
            if (item.Payload.Deserialize(StoredJson.Default.Invalidation) is { } change && change.Prefix == _prefix && change.Replica != _id)
            {
                await ForgetAsync(change.Name, change.IsTag);
            }
        }
    }

    private async ValueTask ForgetAsync(string name, bool isTag)
    {
        Interlocked.Increment(ref (isTag ? _tagChanges : _keyChanges)[Place(name)]);
        QuorateCache.IsMuted.Value = true;
        await (isTag ? _inner.RemoveByTagAsync(name) : _inner.RemoveAsync(name));
    }

    private async ValueTask DropIfChangedAsync(string key, string[] tags, long before)
    {
        if (Changes(key, tags) != before)
        {
            QuorateCache.IsMuted.Value = true;
            await _inner.RemoveAsync(key);
        }
    }

    internal sealed record Invalidation(Guid Replica, string Prefix, string Name, bool IsTag);
}
