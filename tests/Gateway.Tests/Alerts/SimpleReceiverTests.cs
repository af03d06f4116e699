using System.Net;
using System.Net.Sockets;
using Quorate.Gateway.Operations.Notifications;

namespace Quorate.Gateway.Tests.Alerts;

public sealed class SimpleReceiverTests
{
    /// <summary>
    /// Python's <c>http.server</c> answers one request on each connection, and does not announce that.
    /// </summary>
    [Fact]
    public async Task EachRequest_HasItsOwnConnection()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = HttpDelivery.CreateClient(trust: null);
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));

        using var first = await ExchangeAsync();
        using var second = await ExchangeAsync();

        Assert.NotEqual(first.Client.RemoteEndPoint, second.Client.RemoteEndPoint);

        async Task<TcpClient> ExchangeAsync()
        {
            var sending = client.GetAsync($"http://{listener.LocalEndpoint}/", limit.Token);
            var connection = await listener.AcceptTcpClientAsync(limit.Token);
            await connection.GetStream().ReadAtLeastAsync(new byte[1024], 1, cancellationToken: limit.Token);
            await connection.GetStream().WriteAsync("HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray(), limit.Token);
            (await sending).Dispose();
            return connection;
        }
    }
}
