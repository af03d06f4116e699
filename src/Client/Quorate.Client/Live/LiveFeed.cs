using System.Globalization;
using System.Net.WebSockets;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;

namespace Quorate.Client;

/// <summary>The live hub over one WebSocket at a time, reconnecting for ever.</summary>
public sealed class LiveFeed(LiveFeedOptions options, TimeProvider time) : ILiveFeed
{
    private readonly Lock _gate = new();
    private CancellationTokenSource? _wait;

    public LiveFeed(LiveFeedOptions options)
        : this(options, TimeProvider.System)
    {
    }

    public FeedStatus Status { get; private set; } = new(FeedState.Connecting, time.GetUtcNow());

    public event Action<FeedStatus>? StatusChanged;

    /// <summary>
    /// Receives the exceptions of <see cref="StatusChanged"/> handlers, and connection failures while that event has no
    /// handler.
    /// </summary>
    internal ErrorReporter Errors { get; init; } = new("Following the live feed");

    public async IAsyncEnumerable<LiveMessage> Subscribe(
        string[] topics,
        IDictionary<string, long>? resumeFrom = null,
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        var versions = new Dictionary<string, long>(resumeFrom ?? new Dictionary<string, long>());
        var snapshots = new KeySnapshots();
        for (var attempt = 0; ; attempt++)
        {
            await using var messages = Stream(topics, versions, snapshots, cancellation).GetAsyncEnumerator(cancellation);
            while (await TryMoveNextAsync(messages, cancellation))
            {
                attempt = 0;
                messages.Current.RecordIn(versions);
                yield return messages.Current;
            }

            await WaitAsync(options.Delay.For(attempt, Random.Shared.NextDouble()), cancellation);
        }
    }

    /// <summary>
    /// Follows one of the six views over the hub. It yields all rows at first and after each change, and reconnects as
    /// <see cref="Subscribe"/> does. <see cref="Status"/> has the error of a filter that the gateway rejects.
    /// </summary>
    /// <typeparam name="TRow">Selects the view, such as <see cref="SystemQueue"/>.</typeparam>
    public IAsyncEnumerable<LiveView<TRow>> SubscribeToView<TRow>(ViewFilter? filter = null, CancellationToken cancellation = default)
        where TRow : SystemRow
    {
        filter ??= new();
        var topic = filter.AppendTo(Topics.SystemRows + SystemFacets.Of(typeof(TRow)));
        var messages = Subscribe([QuorateClient.WithQuery(topic, ("region", filter.Region))], cancellation: cancellation);
        return LiveView<TRow>.FollowAsync(messages, cancellation);
    }

    public void RetryNow()
    {
        lock (_gate)
        {
            _wait?.Cancel();
        }
    }

    private async IAsyncEnumerable<LiveMessage> Stream(
        string[] topics, Dictionary<string, long> versions, KeySnapshots snapshots,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var gateway = options.GatewayUrl();
        var region = options.Region();
        await using var connection = await ConnectAsync(gateway, region, cancellation);
        SetStatus(new FeedStatus(FeedState.Connected, time.GetUtcNow()));
        object?[] arguments = [topics, versions.Count == 0 ? null : versions];
        await foreach (var message in connection.StreamAsyncCore<LiveMessage>("Subscribe", arguments, cancellation))
        {
            yield return await snapshots.CompleteAsync(message, ListPageAsync);
        }

        async Task<Page<KeyView>> ListPageAsync(string prefix, string? cursor)
        {
            using var http = new HttpClient(new SocketsHttpHandler { ConnectCallback = Dialer.ConnectAsync });
            http.BaseAddress = gateway;
            var client = new QuorateClient(http, await options.TokenAsync(cancellation)).In(region);
            return await client.ListKeysAsync(prefix, Answers.PageSize, cursor, cancellation: cancellation);
        }
    }

    /// <summary>A WebSocket without negotiation is a single request, so it needs no session affinity at a proxy.</summary>
    private async Task<HubConnection> ConnectAsync(Uri gateway, string? region, CancellationToken cancellation)
    {
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limited.CancelAfter(options.ConnectTimeout);
        try
        {
            try
            {
                return await StartAsync(Build(gateway, region, negotiates: false), limited.Token);
            }
            catch (WebSocketException) when (region is not null)
            {
                // Another region may be behind a link that carries requests and no sockets.
                return await StartAsync(Build(gateway, region, negotiates: true), limited.Token);
            }
        }
        catch (Exception error) when (error is WebSocketException { WebSocketErrorCode: WebSocketError.NotAWebSocket }
            or HttpRequestException { StatusCode: not null })
        {
            await Redirects.ThrowIfMovedAsync(gateway, limited.Token);
            throw;
        }
    }

    private static async Task<HubConnection> StartAsync(HubConnection connection, CancellationToken cancellation)
    {
        try
        {
            await connection.StartAsync(cancellation);
            return connection;
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    /// <summary>Any failure but the caller's cancellation ends this connection, and the next attempt follows.</summary>
    /// <remarks>A payload that does not parse counts too: a newer gateway must not end the feed of an older client.</remarks>
    private async ValueTask<bool> TryMoveNextAsync(IAsyncEnumerator<LiveMessage> messages, CancellationToken cancellation)
    {
        try
        {
            if (await messages.MoveNextAsync())
            {
                return true;
            }

            Lost("The gateway ended the subscription.");
        }
        catch (Exception exception) when (!cancellation.IsCancellationRequested)
        {
            Lost(exception.Message);
        }

        return false;
    }

    private void Lost(string error)
    {
        var since = Status.State == FeedState.Reconnecting ? Status.Since : time.GetUtcNow();
        SetStatus(new FeedStatus(FeedState.Reconnecting, since, null, error));
        if (StatusChanged is null)
        {
            Errors.Report(new HttpRequestException(error));
        }
    }

    private async Task WaitAsync(TimeSpan delay, CancellationToken cancellation)
    {
        using var wait = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        lock (_gate)
        {
            _wait = wait;
        }

        SetStatus(Status with { NextRetryAt = time.GetUtcNow() + delay });
        try
        {
            await Task.Delay(delay, time, wait.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // RetryNow: go on at once.
        }
        finally
        {
            lock (_gate)
            {
                _wait = null;
            }
        }

        SetStatus(Status with { NextRetryAt = null });
    }

    private void SetStatus(FeedStatus status)
    {
        Status = status;
        Errors.Raise(StatusChanged, status);
    }

    private HubConnection Build(Uri gateway, string? region, bool negotiates)
    {
        var ways = negotiates ? HttpTransportType.WebSockets | HttpTransportType.LongPolling : HttpTransportType.WebSockets;
        var hub = QuorateClient.WithQuery(
            Routes.Hub,
            ("region", region),
            ("maxWaiters", options.MaxWaiters?.ToString(CultureInfo.InvariantCulture)),
            ("maxHolders", options.MaxHolders?.ToString(CultureInfo.InvariantCulture)));
        return new HubConnectionBuilder()
            .WithUrl(Routes.At(gateway, hub), ways, http =>
            {
                http.SkipNegotiation = !negotiates;
                http.AccessTokenProvider = () => options.TokenAsync(CancellationToken.None).AsTask();
                LocalhostTransports.Configure(http, gateway);
            })
            .AddJsonProtocol(json => json.PayloadSerializerOptions = ClientJson.Contract)
            .Build();
    }
}
