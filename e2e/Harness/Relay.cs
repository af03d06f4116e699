using System.Net;
using System.Net.Sockets;

namespace Quorate.EndToEnd.Harness;

/// <summary>
/// Forwards a loopback port to a server, and can drop or throttle the traffic. Neither end is notified: the connections
/// stay open, as they do behind a firewall. It has its own threads, so that a busy thread pool delays nothing.
/// </summary>
internal sealed class Relay : IDisposable
{
    private const int BufferBytes = 64 << 10;

    /// <summary>A throttled relay forwards in so many steps a second.</summary>
    private const int StepsPerSecond = 20;

    private readonly Socket _listener = NewSocket();
    private readonly ManualResetEventSlim _isOpen = new(initialState: true);
    private readonly int _target;
    private volatile int _bytesPerSecond;

    public Relay(int target)
    {
        _target = target;
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, Port));
        _listener.Listen();
        Run(Accept);
    }

    public int Port { get; } = FreePort.Next();

    public void Drop() => _isOpen.Reset();

    public void Throttle(int bytesPerSecond) => _bytesPerSecond = bytesPerSecond;

    public void Heal()
    {
        _bytesPerSecond = 0;
        _isOpen.Set();
    }

    /// <summary>The open connections end with their processes.</summary>
    public void Dispose()
    {
        Heal();
        _listener.Dispose();
    }

    private static Socket NewSocket() =>
        new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };

    /// <summary>Closes the sockets when the work ends.</summary>
    private static void Run(Action work, params Socket[] sockets) => new Thread(() =>
    {
        try
        {
            work();
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // One of the ends has closed its connection.
        }

        Array.ForEach(sockets, socket => socket.Dispose());
    }) { IsBackground = true }.Start();

    private void Accept()
    {
        while (true)
        {
            var client = _listener.Accept();
            var server = NewSocket();
            Run(() => Forward(client, server), client, server);
        }
    }

    private void Forward(Socket client, Socket server)
    {
        client.NoDelay = true;
        _isOpen.Wait();
        server.Connect(IPAddress.Loopback, _target);
        Run(() => Copy(server, client), client, server);
        Copy(client, server);
    }

    private void Copy(Socket from, Socket to)
    {
        var buffer = new byte[BufferBytes];
        while (true)
        {
            var rate = _bytesPerSecond;
            var step = rate == 0 ? BufferBytes : Math.Min(rate / StepsPerSecond, BufferBytes);
            var count = from.Receive(buffer.AsSpan(0, step));
            _isOpen.Wait();
            if (count == 0)
            {
                return;
            }

            to.Send(buffer.AsSpan(0, count));
            if (rate > 0)
            {
                Thread.Sleep(TimeSpan.FromSeconds((double)count / rate));
            }
        }
    }
}
