using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Quorate.Peers.Keys;
using Quorate.Peers.Wire;

namespace Quorate.Peers.Tests;

/// <summary>Starts real hosts on loopback. Their timeouts are so long that only a test that shortens one can reach it.</summary>
public abstract class LoopbackTest : IAsyncLifetime
{
    protected const string Echo = "/test/echo";
    protected const int MaxEchoBytes = 4 << 20;

    protected static readonly TimeSpan Never = TimeSpan.FromHours(1);
    protected static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(100);
    protected static readonly PeerHostOptions Patient =
        new() { PingTimeout = Never, HandshakeTimeout = Never, UnadmittedTimeout = Never, DiscoveryInterval = Never };

    private readonly List<PeerHost> _hosts = [];
    private readonly ConcurrentQueue<string> _log = new();
    private readonly Lazy<CancellationTokenSource> _deadline = new(() => new(TimeSpan.FromSeconds(90)));

    /// <summary>Detects a hang. It starts when a test first uses it.</summary>
    protected CancellationToken Deadline => _deadline.Value.Token;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => host.DisposeAsync().AsTask()));
        _deadline.Value.Dispose();
    }

    protected static void AdmitEachOther(params PeerHost[] hosts) => Array.ForEach(hosts, host => host.Admit(hosts.Select(each => each.Id)));

    protected static PeerHostOptions Through(PeerHost bootstrap) => Patient with { BootstrapNodes = [bootstrap.Addresses[0] with { Peer = null }] };

    protected PeerHost Start(PeerHostOptions? options = null, PeerKey? key = null)
    {
        key ??= PeerKey.Generate();
        var host = new PeerHost(key, (options ?? Patient) with { Log = line => _log.Enqueue($"[{key.Id}] {line}") });
        _hosts.Add(host);
        host.Handle(Echo, async stream =>
        {
            while (await stream.ReadMessageAsync(MaxEchoBytes, CancellationToken.None) is { } message)
            {
                await stream.SendAsync(message, CancellationToken.None);
            }
        });
        host.Start();
        return host;
    }

    /// <summary>The listener never dials, because it has a connection by the time it learns the dialer's address.</summary>
    protected async Task<(PeerHost Listener, PeerConnection Connection)> ConnectPairAsync()
    {
        var (listener, dialer) = (Start(), Start());
        AdmitEachOther(listener, dialer);
        dialer.AddAddress(listener.Addresses[0]);
        await UntilMeshAsync(listener, dialer);
        return (listener, dialer.Find(listener.Id)!);
    }

    protected Task UntilMeshAsync(params PeerHost[] hosts) =>
        UntilAsync(() => hosts.All(host => hosts.All(other => other == host || host.Find(other.Id) is { Closed.IsCancellationRequested: false })));

    protected async Task UntilAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string text = "")
    {
        while (!condition())
        {
            Assert.False(Deadline.IsCancellationRequested, $"Never true: {text}\n{string.Join('\n', _log)}");
            await Task.Delay(5);
        }
    }

    protected bool HasLogged(string text) => _log.Any(line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>Discards input until the other side closes or resets the connection.</summary>
    protected async Task UntilClosedAsync(Stream stream) =>
        Assert.True(await Record.ExceptionAsync(() => stream.CopyToAsync(Stream.Null, Deadline)) is null or IOException, "The connection stayed open.");

    protected async Task<NetworkStream> ConnectAsync(PeerHost host) => new(await Tcp.ConnectAsync(host.Addresses[0], Deadline), ownsSocket: true);

    /// <summary>Completes the handshake, so that the test can write yamux frames itself.</summary>
    protected async Task<Stream> HandshakeAsync(PeerHost host, PeerKey key)
    {
        var (tls, _) = await TlsHandshake.For(key).RunAsync(await ConnectAsync(host), isDialer: true, host.Id, Deadline);
        await Multistream.ProposeAsync(tls.ReadAsync, tls.WriteAsync, YamuxSession.Protocol, Deadline);
        return tls;
    }

    /// <summary>A connection without a host behind it. It accepts no streams.</summary>
    protected async Task<PeerConnection> ConnectAsAsync(PeerHost host, PeerKey key)
    {
        var connection = new PeerConnection(host.Id, new System.Net.DnsEndPoint("localhost", 0), await HandshakeAsync(host, key), isDialer: true);
        _ = Task.Run(() => connection.Session.RunAsync(() => 0, _ => Task.CompletedTask));
        return connection;
    }
}
