using System.Net.Http.Headers;
using System.Net.Security;
using Quorate.Core.Regions;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Node.Transport;

namespace Quorate.Node.Replication.Regions;

/// <summary>A link to the coordinator, or to the content of another region, over HTTP/2: one connection, on which a question that waits holds up no other.</summary>
public sealed class HttpRegionLink : IRegionLink, IRegionChunks, IRegionApi, IDisposable
{
    /// <summary>An answer that is longer is none: a batch has its bound, and one document too.</summary>
    private const long MaxAnswerBytes = 64 << 20;

    private readonly HttpRegionLinkOptions _options;
    private readonly HttpClient _http;

    public HttpRegionLink(HttpRegionLinkOptions options)
    {
        _options = options;
        var handler = new SocketsHttpHandler
        {
            ConnectTimeout = TimeSpan.FromSeconds(2),
            KeepAlivePingDelay = TimeSpan.FromSeconds(5),
            KeepAlivePingTimeout = TimeSpan.FromSeconds(5),
            UseProxy = false,
            ConnectCallback = ConnectAsync,
        };
        _http = new HttpClient(handler)
        {
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Timeout = Timeout.InfiniteTimeSpan,
            MaxResponseContentBufferSize = MaxAnswerBytes,
        };
    }

    public Task<HelloAnswer> HelloAsync(HelloRequest request, CancellationToken cancel) =>
        AskAsync<HelloAnswer>(RegionRoutes.Hello, request, TimeSpan.Zero, cancel);

    public Task<PushAnswer> PushAsync(PushRequest request, CancellationToken cancel) =>
        AskAsync<PushAnswer>(RegionRoutes.Push, request, TimeSpan.Zero, cancel);

    public Task<PullAnswer> PullAsync(PullRequest request, CancellationToken cancel) =>
        AskAsync<PullAnswer>(RegionRoutes.Pull, request, TimeSpan.FromMilliseconds(request.WaitMs), cancel);

    public Task<CopyAnswer> CopyAsync(CopyRequest request, CancellationToken cancel) =>
        AskAsync<CopyAnswer>(RegionRoutes.Copy, request, TimeSpan.Zero, cancel);

    public Task<ChunkAnswer> ChunkAsync(ChunkRequest request, CancellationToken cancel) =>
        AskAsync<ChunkAnswer>(RegionRoutes.Chunk, request, TimeSpan.Zero, cancel);

    public Task<ApiAnswer> AnswerAsync(ApiRequest request, TimeSpan wait, CancellationToken cancel) => AskAsync<ApiAnswer>(RegionRoutes.Api, request, wait, cancel);

    public void Dispose() => _http.Dispose();

    /// <summary>The handler has one set of TLS options for all connections, but each is to have the certificates and authorities of its time.</summary>
    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancel)
    {
        var plain = await Dialing.ConnectAsync(context, cancel).ConfigureAwait(false);
        IDisposable made = plain;
        try
        {
            if (_options.Tls is not { } tls || context.InitialRequestMessage.RequestUri!.Scheme != Uri.UriSchemeHttps)
            {
                return plain;
            }

            var encrypted = new SslStream(plain);
            made = encrypted;
            var ssl = tls.ForClient(
                name => name.Role == CertificateName.Region && (_options.Region is null || name.Id == _options.Region));
            ssl.ApplicationProtocols = [SslApplicationProtocol.Http2];
            await encrypted.AuthenticateAsClientAsync(ssl, cancel).ConfigureAwait(false);
            return encrypted;
        }
        catch
        {
            made.Dispose();
            throw;
        }
    }

    private async Task<T> AskAsync<T>(string path, RegionMessage question, TimeSpan wait, CancellationToken cancel)
        where T : RegionMessage
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(wait + _options.Patience);
        var coordinator = _options.Coordinator();
        try
        {
            return await AskAsync(new Uri(coordinator, path), RegionFrame.Seal(question), limit.Token).ConfigureAwait(false) switch
            {
                T answer => answer,
                RefusedAnswer refused => throw new RegionLinkException(refused.Code, refused.Detail),
                var other => throw new RegionLinkException(RefusalCodes.Malformed, $"{coordinator} responded with {other.GetType().Name}."),
            };
        }
        catch (OperationCanceledException error) when (!cancel.IsCancellationRequested)
        {
            throw new RegionLinkException(RefusalCodes.Unavailable, $"{coordinator} does not respond.", error);
        }
        catch (Exception error) when (error is HttpRequestException or IOException)
        {
            throw new RegionLinkException(RefusalCodes.Unavailable, $"{coordinator} cannot be reached: {error.Message}", error);
        }
    }

    private async Task<RegionMessage> AskAsync(Uri address, byte[] frame, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, address)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(frame) { Headers = { ContentType = new MediaTypeHeaderValue(RegionFrame.ContentType) } },
        };
        var proof = _options.Secret is { } secret ? RegionFrame.ProveRequest(secret, address.AbsolutePath, frame) : null;
        if (proof is not null)
        {
            request.Headers.Add(RegionFrame.ProofHeader, proof);
        }

        using var response = await _http.SendAsync(request, cancel).ConfigureAwait(false);
        if (response.Content.Headers.ContentType?.MediaType != RegionFrame.ContentType)
        {
            throw new RegionLinkException(RefusalCodes.Unavailable, $"{address} returned status {(int)response.StatusCode}, so it is not a region listener.");
        }

        var body = await response.Content.ReadAsByteArrayAsync(cancel).ConfigureAwait(false);
        var answer = RegionFrame.Open(body);
        CheckAnswer(address, answer, body, proof, response);
        return answer;
    }

    private void CheckAnswer(Uri address, RegionMessage answer, byte[] body, string? proof, HttpResponseMessage response)
    {
        // So much a listener says to strangers, and this side may be one to it. It is believed anyhow: nothing follows from it but another attempt.
        if (_options.Secret is not { } secret || answer is RefusedAnswer { Code: RefusalCodes.WrongSecret or RefusalCodes.TooLarge or RefusalCodes.WrongChecksum })
        {
            return;
        }

        var given = response.Headers.TryGetValues(RegionFrame.ProofHeader, out var values) ? values.FirstOrDefault() : null;
        if (!RegionFrame.IsAnswer(secret, proof!, body, given))
        {
            throw new RegionLinkException(RefusalCodes.WrongSecret, $"{address} does not have the same region secret.");
        }
    }
}
