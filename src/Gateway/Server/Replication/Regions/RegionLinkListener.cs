using System.Diagnostics.Metrics;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Quorate.Core.Regions;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Node.Replication.Regions;
using Quorate.Node.Transport;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Replication.Regions;

/// <summary>How the coordinator's gateway listens for the other regions.</summary>
/// <param name="Address">Port 0: one that is free.</param>
/// <param name="Secret">What both ends know. Null: none, which only loopback may do without.</param>
public sealed record RegionListenerOptions(IPEndPoint Address, ClusterSecret? Secret = null, TlsFiles? Tls = null)
{
    /// <summary>The gateway's meters, so that its scrape includes this listener's requests and connections.</summary>
    internal IMeterFactory? Meters { get; init; }
}

/// <summary>
/// Listens for the other regions on a port of its own, HTTP/2 only: they hand over changes, ask for those of others and for the content of blobs, and pass
/// on what this region's gateway is asked elsewhere. A request that is refused is answered with the reason.
/// </summary>
public sealed partial class RegionLinkListener : IAsyncDisposable
{
    /// <summary>A batch has 4 MiB, or one document with a settlement that holds several.</summary>
    private const long MaxBodyBytes = 64 << 20;

    private const long UsualBodyBytes = 1 << 20;

    /// <summary>What a message may have until somebody who knows the secret has sent one over the connection. Every session of an agent begins with a short one.</summary>
    private const long MaxBodyBytesOfStrangers = 16 << 10;

    /// <summary>From the connection to the first message with a proof, TLS included.</summary>
    private static readonly TimeSpan HandshakeLimit = TimeSpan.FromSeconds(10);

    /// <summary>Each region has one or two.</summary>
    private const int MaxConnections = 4 * RegionSettings.MaxRegions;

    private readonly RegionCoordinator _coordinator;
    private readonly IRegionChunks? _chunks;
    private readonly IRegionApi? _api;
    private readonly ClusterSecret? _secret;
    private readonly WebApplication _app;
    private readonly ILogger _logger;
    private long _refused;

    private RegionLinkListener(RegionListenerOptions options, RegionCoordinator coordinator, IRegionChunks? chunks, IRegionApi? api, ILoggerFactory loggers)
    {
        (_coordinator, _chunks, _api, _secret) = (coordinator, chunks, api, options.Secret);
        _logger = loggers.CreateLogger("Quorate.Regions.Listener");

        // It listens where it is told: nothing of the process's own configuration may add another address, or one without the secret.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers);
        builder.Services.AddRoutingCore();
        if (options.Meters is { } meters)
        {
            builder.Services.AddSingleton(meters);
        }

        var connections = new BoundedConnections { Most = MaxConnections };
        builder.WebHost.UseKestrelCore();
        connections.AddTo(builder.Services);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = MaxBodyBytes;
            kestrel.Listen(options.Address, listen =>
            {
                connections.Bound(listen);
                listen.Use(next => async connection =>
                {
                    SilentConnections.Watch(connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket);
                    var sender = new Sender { IsKnown = _secret is null };
                    connection.Features.Set(sender);
                    await using var deadline = new Timer(_ => sender.EndIfUnknown(connection), null, HandshakeLimit, Timeout.InfiniteTimeSpan);
                    await next(connection);
                });
                listen.Protocols = HttpProtocols.Http2;
                if (options.Tls is { } tls)
                {
                    listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => ValueTask.FromResult(tls.ForServer(name => name.Role == CertificateName.Region)) });
                }
            });
        });
        _app = builder.Build();
        foreach (var path in (string[])[RegionRoutes.Hello, RegionRoutes.Push, RegionRoutes.Pull, RegionRoutes.Copy, RegionRoutes.Chunk, RegionRoutes.Api])
        {
            _app.MapPost(path, AnswerAsync);
        }
    }

    /// <summary>Where it listens.</summary>
    public Uri Address { get; private set; } = new("http://localhost");

    /// <summary>Messages that were refused before the cluster saw them: strangers, damage, links that are cut.</summary>
    public long Refused => Interlocked.Read(ref _refused);

    /// <param name="chunks">The content of blobs in this region; null: nobody is given any.</param>
    /// <param name="api">This region's gateway; null: nobody reaches it from elsewhere.</param>
    /// <exception cref="StartupException">The port is taken, or a TLS file cannot be used.</exception>
    public static async Task<RegionLinkListener> StartAsync(
        RegionListenerOptions options, RegionCoordinator coordinator, ILoggerFactory loggers, CancellationToken cancel, IRegionChunks? chunks = null, IRegionApi? api = null)
    {
        try
        {
            var listener = new RegionLinkListener(options, coordinator, chunks, api, loggers);
            await listener._app.StartAsync(cancel);
            var address = listener._app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.First();
            listener.Address = new Uri(address);
            return listener;
        }
        catch (Exception error) when (error is IOException or TransportException or System.Net.Sockets.SocketException)
        {
            throw new StartupException($"Cannot listen for regions on {options.Address}: {error.Message}");
        }
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private async Task AnswerAsync(HttpContext http)
    {
        var proof = http.Request.Headers[RegionFrame.ProofHeader].FirstOrDefault();
        RegionMessage answer;
        byte[]? key = null;
        try
        {
            var sender = http.Features.GetRequiredFeature<Sender>();
            var asked = await ReadAsync(http, sender);
            var question = RegionFrame.Open(asked);
            key = _secret is null ? null : RegionFrame.KeyOf(_secret, http.Request.Path, asked.Span, proof)
                ?? throw new RegionLinkException(RefusalCodes.WrongSecret, "This region has a different region secret.");
            if (http.Connection.ClientCertificate is { } shown && CertificateName.Of(shown) is var name
                && question is RegionQuestion { Region: var claimed } && name.Id != claimed)
            {
                throw new RegionLinkException(RefusalCodes.UnknownRegion, $"The certificate identifies {name}, but the message claims to be from '{claimed}'.");
            }

            sender.IsKnown = true;
            BoundedConnections.Keep(http);
            answer = await AnswerAsync(http.Request.Path, question, http.RequestAborted);
        }
        catch (RegionLinkException error)
        {
            Interlocked.Increment(ref _refused);
            RefusedMessage(_logger, http.Request.Path, http.Connection.RemoteIpAddress, error.Code, error.Message);
            answer = new RefusedAnswer(error.Code, error.Message);
            http.Response.StatusCode = StatusOf(error.Code);
        }
        catch (Exception error) when (error is OperationCanceledException or ConnectionAbortedException or IOException && http.RequestAborted.IsCancellationRequested)
        {
            return;
        }

        var frame = RegionFrame.Seal(answer);
        if (key is not null)
        {
            http.Response.Headers[RegionFrame.ProofHeader] = RegionFrame.ProveAnswer(key, proof!, frame);
        }

        http.Response.ContentType = RegionFrame.ContentType;
        http.Response.ContentLength = frame.Length;
        await http.Response.Body.WriteAsync(frame, http.RequestAborted);
    }

    private async Task<RegionMessage> AnswerAsync(string path, RegionMessage question, CancellationToken cancel) =>
        (path, question) switch
        {
            (RegionRoutes.Hello, HelloRequest hello) => await _coordinator.HelloAsync(hello, cancel),
            (RegionRoutes.Push, PushRequest push) => await _coordinator.PushAsync(push, cancel),
            (RegionRoutes.Pull, PullRequest pull) => await _coordinator.PullAsync(pull, cancel),
            (RegionRoutes.Copy, CopyRequest copy) => await _coordinator.CopyAsync(copy, cancel),
            (RegionRoutes.Chunk, ChunkRequest chunk) when _chunks is not null => await _chunks.ChunkAsync(chunk, cancel),
            (RegionRoutes.Api, ApiRequest request) when _api is not null => await _api.AnswerAsync(request, TimeSpan.Zero, cancel),
            _ => throw new RegionLinkException(RefusalCodes.Malformed, $"{question.GetType().Name} is not supported at {path}."),
        };

    private static async Task<ReadOnlyMemory<byte>> ReadAsync(HttpContext http, Sender sender)
    {
        var most = sender.IsKnown ? MaxBodyBytes : MaxBodyBytesOfStrangers;
        try
        {
            http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = most;

            // What is said of the length is believed up to what a batch usually has.
            using var body = new MemoryStream((int)Math.Min(http.Request.ContentLength ?? 0, Math.Min(most, UsualBodyBytes)));
            await http.Request.Body.CopyToAsync(body, http.RequestAborted);
            return body.GetBuffer().AsMemory(0, (int)body.Length);
        }
        catch (Microsoft.AspNetCore.Http.BadHttpRequestException error) when (error.StatusCode == StatusCodes.Status413PayloadTooLarge)
        {
            throw new RegionLinkException(RefusalCodes.TooLarge,
                $"A message can have at most {most} bytes{(sender.IsKnown ? "" : " until a shorter one has authenticated the connection")}.", error);
        }
    }

    private static int StatusOf(string code) => code switch
    {
        RefusalCodes.WrongSecret => StatusCodes.Status401Unauthorized,
        RefusalCodes.UnknownRegion or RefusalCodes.Cut => StatusCodes.Status403Forbidden,
        RefusalCodes.TooLarge => StatusCodes.Status413PayloadTooLarge,
        RefusalCodes.WrongChecksum or RefusalCodes.Malformed => StatusCodes.Status400BadRequest,
        RefusalCodes.CopyRequired => StatusCodes.Status410Gone,
        RefusalCodes.Unavailable or RefusalCodes.NotCoordinator => StatusCodes.Status503ServiceUnavailable,
        _ => StatusCodes.Status409Conflict,
    };

    /// <summary>Who is at the other end of a connection.</summary>
    private sealed class Sender
    {
        private volatile bool _isKnown;

        /// <summary>It has shown that it knows the secret, or there is none.</summary>
        public bool IsKnown
        {
            get => _isKnown;
            set => _isKnown = value;
        }

        public void EndIfUnknown(ConnectionContext connection)
        {
            if (!IsKnown)
            {
                connection.Abort();
            }
        }
    }

    [LoggerMessage(3210, LogLevel.Warning, "Rejected {Path} from {Address} ({Code}): {Problem}")]
    private static partial void RefusedMessage(ILogger logger, string path, IPAddress? address, string code, string problem);
}
