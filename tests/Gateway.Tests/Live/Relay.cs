using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Quorate.Gateway.Tests.Live;

/// <summary>A port in front of a gateway, whose connections can be cut.</summary>
internal sealed class Relay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentBag<TcpClient> _connections = [];
    private readonly Uri _gateway;
    private volatile bool _isCut;
    private long _allowance = long.MaxValue;

    public Relay(Uri gateway)
    {
        _gateway = gateway;
        _listener.Start();
        _ = AcceptAsync();
    }

    public Uri Address => new($"http://{_listener.LocalEndpoint}");

    /// <summary>While it is set, nothing is read or passed on, as if the client's process were stopped.</summary>
    public bool IsFrozen { get; set; }

    /// <summary>Closes every connection, and each that comes until <see cref="Heal"/>.</summary>
    public void Cut()
    {
        _isCut = true;
        foreach (var connection in _connections)
        {
            connection.Dispose();
        }
    }

    /// <summary>Passes this many more bytes, and then closes each connection that sends any, until <see cref="Heal"/>.</summary>
    public void CutAfter(long bytes) => Volatile.Write(ref _allowance, bytes);

    public void Heal()
    {
        CutAfter(long.MaxValue);
        _isCut = false;
    }

    public void Dispose()
    {
        _listener.Dispose();
        Cut();
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            TcpClient client;
            try
            {
                client = await _listener.AcceptTcpClientAsync();
            }
            catch (Exception error) when (error is SocketException or ObjectDisposedException)
            {
                return;
            }

            if (_isCut)
            {
                client.Dispose();
                continue;
            }

            var server = new TcpClient();
            if (await Record.ExceptionAsync(() => server.ConnectAsync(_gateway.Host, _gateway.Port)) is not null)
            {
                // The gateway is down.
                server.Dispose();
                client.Dispose();
                continue;
            }

            _connections.Add(client);
            _connections.Add(server);
            _ = PassAsync(client, server);
            _ = PassAsync(server, client);
        }
    }

    private async Task PassAsync(TcpClient from, TcpClient to)
    {
        try
        {
            var buffer = new byte[64 << 10];
            while (await from.GetStream().ReadAsync(buffer) is > 0 and var read && Interlocked.Add(ref _allowance, -read) >= 0)
            {
                await ThawedAsync();
                await to.GetStream().WriteAsync(buffer.AsMemory(0, read));
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException or InvalidOperationException)
        {
            // Cut.
        }

        await ThawedAsync();
        from.Dispose();
        to.Dispose();
    }

    private async Task ThawedAsync()
    {
        while (IsFrozen && !_isCut)
        {
            await Task.Delay(20);
        }
    }
}
