using System.Net;
using System.Net.Sockets;

namespace Quorate.Testing;

/// <summary>
/// Forwards a loopback port to a server. While it is stopped, the port refuses connections, as that of a dead server does.
/// It has its own threads, because its callers may block the whole thread pool.
/// </summary>
internal sealed class StoppablePort(IPEndPoint server) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly HashSet<Socket> _sockets = [];
    private Socket? _listener;

    public int Port { get; } = FreePort.Next();

    public void Start()
    {
        lock (_gate)
        {
            if (_listener is not null)
            {
                return;
            }

            var listener = NewSocket();
            listener.Bind(new IPEndPoint(IPAddress.Loopback, Port));
            listener.Listen();
            _listener = listener;
            _sockets.Add(listener);
            Run(() => Accept(listener), listener);
        }
    }

    public void Stop()
    {
        lock (_gate)
        {
            _listener = null;
            Close([.. _sockets]);
        }
    }

    public void Dispose() => Stop();

    private static Socket NewSocket() => new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };

    private static void Copy(Socket from, Socket to)
    {
        var buffer = new byte[64 << 10];
        for (var count = from.Receive(buffer); count > 0; count = from.Receive(buffer))
        {
            to.Send(buffer.AsSpan(0, count));
        }
    }

    private void Accept(Socket listener)
    {
        while (true)
        {
            var client = listener.Accept();
            lock (_gate)
            {
                if (_listener != listener)
                {
                    client.Dispose();
                    return;
                }

                var upstream = NewSocket();
                _sockets.UnionWith([client, upstream]);
                Run(() => Forward(client, upstream), client, upstream);
            }
        }
    }

    private void Forward(Socket client, Socket upstream)
    {
        client.NoDelay = true;
        upstream.Connect(server);
        Run(() => Copy(upstream, client), client, upstream);
        Copy(client, upstream);
    }

    /// <summary>Closes the sockets when the work ends.</summary>
    private void Run(Action work, params Socket[] sockets) => new Thread(() =>
    {
        try
        {
            work();
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // A peer or Stop has closed a socket.
        }

        Close(sockets);
    }) { IsBackground = true }.Start();

    private void Close(Socket[] sockets)
    {
        lock (_gate)
        {
            foreach (var socket in sockets)
            {
                _sockets.Remove(socket);
                socket.Dispose();
            }
        }
    }
}
