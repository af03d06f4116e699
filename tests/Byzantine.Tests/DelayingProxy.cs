using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Quorate.Byzantine.Tests;

/// <summary>Forwards loopback connections to one port, delays both directions, and counts the bytes.</summary>
internal sealed class DelayingProxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private long _bytes;

    public DelayingProxy()
    {
        _listener.Start();
        _ = AcceptAsync();
    }

    public int Target { get; } = Testing.FreePort.Next();

    public string Address => $"{_listener.LocalEndpoint}";

    public int RoundTripMs { get; set; }

    public long Bytes => Interlocked.Read(ref _bytes);

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ServeAsync(await _listener.AcceptTcpClientAsync());
        }
    }

    private async Task ServeAsync(TcpClient accepted)
    {
        using TcpClient caller = accepted, target = new();
        caller.NoDelay = target.NoDelay = true;
        await target.ConnectAsync(IPAddress.Loopback, Target);
        await Task.WhenAny(ForwardAsync(caller.GetStream(), target.GetStream()), ForwardAsync(target.GetStream(), caller.GetStream()));
    }

    private async Task ForwardAsync(Stream from, Stream to)
    {
        var (inFlight, buffer) = (Channel.CreateUnbounded<(Task Arrival, byte[] Data)>(), new byte[64 << 10]);
        _ = DeliverAsync();
        while (await from.ReadAsync(buffer) is > 0 and var count)
        {
            Interlocked.Add(ref _bytes, count);
            inFlight.Writer.TryWrite((Task.Delay(RoundTripMs / 2), buffer[..count]));
        }

        async Task DeliverAsync()
        {
            await foreach (var (arrival, data) in inFlight.Reader.ReadAllAsync())
            {
                await arrival;
                await to.WriteAsync(data);
            }
        }
    }
}
