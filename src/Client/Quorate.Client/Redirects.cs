using System.Net;

namespace Quorate.Client;

/// <summary>
/// Recognizes a request that a redirect kept from being executed. <see cref="HttpClient"/> follows a redirect by changing the request: it removes the
/// token, and after a 301, 302 or 303 it can replace the method with GET, whose success says nothing about a write.
/// </summary>
internal static class Redirects
{
    /// <param name="method">The method before the request was sent.</param>
    /// <param name="hadToken">Whether the request had an <c>Authorization</c> header before it was sent.</param>
    public static QuorateException? ErrorOf(HttpResponseMessage response, HttpMethod method, bool hadToken) => response switch
    {
        { RequestMessage: { } last } when last.Method != method => Error(302, last.RequestUri),
        { StatusCode: HttpStatusCode.Unauthorized, RequestMessage: { Headers.Authorization: null } last } when hadToken => Error(401, last.RequestUri),
        { StatusCode: >= HttpStatusCode.MultipleChoices and < HttpStatusCode.BadRequest, Headers.Location: { } next } => Error((int)response.StatusCode, next),
        _ => null,
    };

    /// <summary>For SignalR, which follows a redirect without the token and does not reveal the new address.</summary>
    public static async Task ThrowIfMovedAsync(Uri gateway, CancellationToken cancellation)
    {
        var sockets = new SocketsHttpHandler { AllowAutoRedirect = false, ConnectCallback = Dialer.ConnectAsync };
        using var http = new HttpClient(sockets);
        using var response = await http.GetAsync(Routes.At(gateway, Routes.Live), HttpCompletionOption.ResponseHeadersRead, cancellation);
        if (ErrorOf(response, HttpMethod.Get, hadToken: false) is { } error)
        {
            throw new HttpRequestException(error.Message.Replace(Routes.Live, "/", StringComparison.Ordinal), error);
        }
    }

    private static QuorateException Error(int status, Uri? address) => new(QuorateException.ProblemOf(
        status,
        "The request was redirected",
        $"The request was not executed: it was redirected to {address}. Use that address for the gateway.",
        QuorateException.Redirected));
}
