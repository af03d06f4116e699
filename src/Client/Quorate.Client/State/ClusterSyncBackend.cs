using System.Text.Json;

namespace Quorate.Client;

/// <summary>
/// Shared state in the replicated state of a cluster, through the API of a gateway: values are its shared state (<c>/api/v1/state</c>),
/// messages its events, locks its locks, so that everything can be seen in the console.
/// </summary>
public sealed class ClusterSyncBackend : ISyncBackend
{
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(5);

    private readonly IReadOnlyList<Uri> _gateways;
    private readonly TimeSpan _timeout;
    private readonly HttpClient _http;
    private readonly QuorateClient _client;

    /// <summary>For one gateway. <see cref="Connect"/> fails over between several.</summary>
    public ClusterSyncBackend(ClusterSyncOptions options)
        : this(
            new HttpClient(new SocketsHttpHandler { ConnectCallback = Dialer.ConnectAsync })
            {
                BaseAddress = options.GatewayUrl,
                Timeout = Timeout.InfiniteTimeSpan,
            },
            [options.GatewayUrl], http => new(http, options.AccessToken), options.Timeout)
    {
    }

    private ClusterSyncBackend(
        HttpClient http, IReadOnlyList<Uri> gateways, Func<HttpClient, QuorateClient> create, TimeSpan timeout)
    {
        _http = http;
        _gateways = gateways;
        _timeout = timeout;
        _client = create(http);
    }

    public string Name => StateBackends.Cluster;

    internal QuorateClient Client => _client;

    /// <summary>Takes the arguments of <c>AddQuorate</c>. Requests and subscriptions fail over between the gateways.</summary>
    /// <param name="connection">See <see cref="QuorateConnection.Parse"/>.</param>
    /// <exception cref="FormatException">The connection string is not valid.</exception>
    /// <exception cref="ArgumentException">An option is not valid.</exception>
    public static ClusterSyncBackend Connect(string connection, Action<QuorateOptions>? configure = null)
    {
        QuorateConnection.Parse(connection);
        var options = new QuorateOptions { Connection = connection };
        configure?.Invoke(options);
        if (options.Errors() is [_, ..] errors)
        {
            throw new ArgumentException(string.Join(' ', errors), nameof(configure));
        }

        // The limit leaves the retries time to end, so that the caller gets their error and not a timeout.
        var parsed = QuorateConnection.Parse(options.Connection!);
        var timeout = options.RetryFor + (parsed.Gateways.Count * AttemptTimeout);
        return new ClusterSyncBackend(parsed.CreateHttpClient(options), parsed.Gateways, options.CreateClient, timeout);
    }

    public Task<SyncValue?> GetAsync(string key, CancellationToken cancellation = default) => AskAsync(
        async cancel =>
        {
            var state = await _client.GetStateAsync(key, cancel);
            return new SyncValue(state.Value, state.Version);
        },
        ErrorCodes.KeyNotFound,
        cancellation);

    public async Task<long> SetAsync(string key, JsonElement value, CancellationToken cancellation = default) =>
        (await AskAsync(cancel => _client.PutStateAsync(key, value, cancellation: cancel), refusal: null, cancellation))!.Version;

    public async Task<long?> CompareAndSetAsync(string key, long expected, JsonElement value, CancellationToken cancellation = default) =>
        (await AskAsync(cancel => _client.PutStateAsync(key, value, expected, cancellation: cancel), ErrorCodes.RevisionMismatch, cancellation))?.Version;

    public Task PublishAsync(string topic, JsonElement message, CancellationToken cancellation = default) =>
        AskAsync(cancel => _client.PublishEventAsync(ClusterSubscription.EventTopic(topic), message, cancellation: cancel), refusal: null, cancellation);

    public async Task<ISyncSubscription> SubscribeAsync(string topic, CancellationToken cancellation = default)
    {
        // Events are numbered and kept for a while: reading on from the newest one misses none, however long connecting takes.
        var statistics = await AskAsync(_client.GetEventStatisticsAsync, refusal: null, cancellation);
        return new ClusterSubscription(_gateways, _client.TokenAsync, topic, statistics!.LastId, statistics.Cluster);
    }

    /// <remarks>Each request has an owner of its own, because the cluster's locks are reentrant by owner.</remarks>
    public async Task<SyncLock?> TryAcquireLockAsync(string name, string owner, TimeSpan ttl, CancellationToken cancellation = default)
    {
        var request = new AcquireLockRequest($"{owner}/{Guid.NewGuid():N}", TtlMs: Milliseconds(ttl));
        var granted = await AskAsync(cancel => _client.AcquireLockAsync(name, request, cancel), ErrorCodes.LockHeld, cancellation);
        return granted is null ? null : new SyncLock(name, granted.Owner, granted.FencingToken);
    }

    public async Task<bool> RenewLockAsync(SyncLock held, TimeSpan ttl, CancellationToken cancellation = default)
    {
        var request = new RenewLockRequest(held.Owner, held.Token, Milliseconds(ttl));
        return await AskAsync(cancel => _client.RenewLockAsync(held.Name, request, cancel), ErrorCodes.StaleToken, cancellation) is not null;
    }

    public async Task<bool> ReleaseLockAsync(SyncLock held, CancellationToken cancellation = default)
    {
        var request = new ReleaseLockRequest(held.Owner, held.Token);
        return await AskAsync(cancel => _client.ReleaseLockAsync(held.Name, request, cancel), ErrorCodes.StaleToken, cancellation) is not null;
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return ValueTask.CompletedTask;
    }

    private static long Milliseconds(TimeSpan ttl) => Math.Max(1, (long)ttl.TotalMilliseconds);

    /// <param name="refusal">The error code that is an expected answer, not a failure of the backend.</param>
    /// <returns>Null for the refusal.</returns>
    private async Task<T?> AskAsync<T>(Func<CancellationToken, Task<T>> ask, string? refusal, CancellationToken cancellation)
        where T : class
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        patience.CancelAfter(_timeout);
        try
        {
            return await ask(patience.Token);
        }
        catch (QuorateException refused) when (refused.Code == refusal)
        {
            return null;
        }
        catch (OperationCanceledException error) when (!cancellation.IsCancellationRequested)
        {
            throw new SyncBackendException(Name, $"no response within {_timeout.TotalSeconds} s", error);
        }
        catch (Exception error) when (error is QuorateException or HttpRequestException or IOException)
        {
            throw new SyncBackendException(Name, error.Message, error);
        }
    }
}
