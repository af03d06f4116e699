using System.Net.WebSockets;
using Microsoft.AspNetCore.Http.Connections.Client;

namespace Quorate.Client;

/// <summary>Makes SignalR reach <c>localhost</c> through <see cref="Dialer"/>.</summary>
internal static class LocalhostTransports
{
    public static void Configure(HttpConnectionOptions options, Uri gateway)
    {
        if (Dialer.IsLocalhost(gateway.Host))
        {
            options.HttpMessageHandlerFactory = _ => CreateHandler();
            options.WebSocketFactory = ConnectAsync;
        }
    }

    private static SocketsHttpHandler CreateHandler() => new() { ConnectCallback = Dialer.ConnectAsync };

    /// <summary>SignalR's WebSockets bypass its HTTP handler, and only its own factory sends the token.</summary>
    private static async ValueTask<WebSocket> ConnectAsync(WebSocketConnectionContext context, CancellationToken cancel)
    {
        var token = await context.Options.AccessTokenProvider!().ConfigureAwait(false);
        using var invoker = new HttpMessageInvoker(CreateHandler());
        var socket = new ClientWebSocket();
        try
        {
            if (!string.IsNullOrWhiteSpace(token))
            {
                socket.Options.SetRequestHeader("Authorization", $"Bearer {token}");
            }

            await socket.ConnectAsync(context.Uri, invoker, cancel).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
