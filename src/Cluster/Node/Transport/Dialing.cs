using System.Net.Sockets;
using Quorate.Contracts;

namespace Quorate.Node.Transport;

/// <summary>Opens the connections between nodes, gateways, regions and read replicas.</summary>
internal static class Dialing
{
    /// <summary>For <see cref="SocketsHttpHandler.ConnectCallback"/>.</summary>
    public static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancel)
    {
        var server = context.DnsEndPoint;
        var socket = await ConnectRace
            .RunAsync(server.Host, stop => Dialer.ConnectAsync(server.Host, server.Port, stop), cancel)
            .ConfigureAwait(false);
        return new NetworkStream(socket, ownsSocket: true);
    }

    /// <summary>Returns a blocking socket whose reads and writes also have <paramref name="timeout"/>.</summary>
    /// <exception cref="SocketException">The connection was refused, or timed out.</exception>
    public static Socket Connect(EndPoint address, TimeSpan timeout, CancellationToken cancel = default)
    {
        var connect = Resolve(address);
        var host = address is DnsEndPoint name ? name.Host : ((IPEndPoint)address).Address.ToString();
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(timeout);
        try
        {
            return ConnectRace.RunAsync(host, AttemptAsync, deadline.Token).GetAwaiter().GetResult();
        }
        catch (Exception) when (deadline.IsCancellationRequested)
        {
            cancel.ThrowIfCancellationRequested();
            throw new SocketException((int)SocketError.TimedOut);
        }

        // After one asynchronous call, .NET on Unix passes every wait of that socket through its event thread.
        Task<Socket> AttemptAsync(CancellationToken stop) => Task.Factory.StartNew(
            () => Attempt(connect, timeout, stop), stop, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>A lookup cannot be cancelled, so all attempts share one.</summary>
    private static Action<Socket> Resolve(EndPoint address)
    {
        if (address is not DnsEndPoint name || Dialer.IsLocalhost(name.Host))
        {
            return socket => Dialer.Connect(socket, address);
        }

        var addresses = Dns.GetHostAddresses(name.Host);
        return socket => socket.Connect(addresses, name.Port);
    }

    private static Socket Attempt(Action<Socket> connect, TimeSpan timeout, CancellationToken stop)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            using var abort = stop.Register(socket.Dispose);
            connect(socket);
            socket.SendTimeout = socket.ReceiveTimeout = (int)timeout.TotalMilliseconds;
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
