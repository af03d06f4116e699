using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;

namespace Quorate.Client;

public sealed partial class QuorateClient
{
    private TokenProvider? _tokens;

    /// <summary>A client that obtains its token for each request, so that the token can change without a restart.</summary>
    /// <remarks>
    /// A request that is rejected with an outdated token is sent again with the new one. Consumers, workers, watches and
    /// leader services report a rejected token, and wait for its replacement.
    /// </remarks>
    public QuorateClient WithToken(TokenProvider provider) => Copy(copy => copy._tokens = provider);

    /// <summary>The token that a request would have now.</summary>
    internal async ValueTask<string?> TokenAsync(CancellationToken cancellation)
    {
        if (_tokens is null)
        {
            return accessToken;
        }

        try
        {
            return (await _tokens(cancellation))?.Trim();
        }
        catch (Exception error) when (!cancellation.IsCancellationRequested)
        {
            // An identity provider has outages too, which the background loops must outlast.
            throw new HttpRequestException($"The token could not be obtained: {error.Message}", error);
        }
    }

    private static void Authorize(HttpRequestMessage request, string? token)
    {
        if (token is not null)
        {
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        }
    }

    /// <summary>Sends a request that has its token. The token can be replaced while the request is on its way or waits.</summary>
    private async Task<HttpResponseMessage> SendAuthorizedAsync(HttpRequestMessage request, CancellationToken cancellation)
    {
        var route = request.RequestUri;
        var method = request.Method;
        var sent = request.Headers.Authorization?.Parameter;
        var canRepeat = _tokens is not null && request.Content is null or JsonContent or ByteArrayContent;
        var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
        if (response.StatusCode != HttpStatusCode.Unauthorized || !canRepeat)
        {
            return response;
        }

        var token = await TokenAsync(cancellation);
        if (token == sent)
        {
            return response;
        }

        // The copy keeps the idempotency key, because an earlier attempt may have been applied.
        response.Dispose();
        var again = new HttpRequestMessage(method, route) { Content = request.Content };
        foreach (var (name, values) in request.Headers.NonValidated)
        {
            again.Headers.TryAddWithoutValidation(name, values);
        }

        Authorize(again, token);
        return await http.SendAsync(again, HttpCompletionOption.ResponseHeadersRead, cancellation);
    }
}
