using System.Net;
using System.Net.Sockets;

namespace Quorate.Gateway.Tests.Hosting;

/// <summary>The IPv6 cases run only on a machine that has ::1.</summary>
public sealed class LocalhostTests
{
    public static TheoryData<string> Families()
    {
        try
        {
            Listen(IPAddress.IPv6Loopback, port: 0).Dispose();
            return ["127.0.0.1", "::1"];
        }
        catch (SocketException)
        {
            return ["127.0.0.1"];
        }
    }

    [Theory]
    [MemberData(nameof(Families))]
    public async Task Server_OnOneFamily_IsReached(string address)
    {
        var name = new DnsEndPoint("localhost", FreePort.Next());
        using var server = Listen(IPAddress.Parse(address), name.Port);
        using var blocking = new Socket(SocketType.Stream, ProtocolType.Tcp);

        Dialer.Connect(blocking, name);
        using var raced = await Dialer.ConnectAsync(name.Host, name.Port, CancellationToken.None);

        Assert.True(blocking.Connected);
        Assert.True(raced.Connected);
        Assert.Equal(server.LocalEndPoint, await new Client.LocalhostTunnel().GetSocketConnectEndpointAsync(name, default));
    }

    /// <summary>A listener with a full backlog does not respond, which stands for the slow refusal of Windows.</summary>
    [Theory]
    [MemberData(nameof(Families))]
    public async Task Server_BehindASilentFamily_IsReached(string address)
    {
        var port = FreePort.Next();
        using var server = Listen(IPAddress.Parse(address), port);
        using var silent = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using var filler = new TcpClient();
        if (address == "::1" && OperatingSystem.IsLinux())
        {
            silent.Bind(new IPEndPoint(IPAddress.Loopback, port));
            silent.Listen(backlog: 0);
            await filler.ConnectAsync(IPAddress.Loopback, port);
        }

        using var hang = new CancellationTokenSource(Eventually.Deadline);
        using var socket = await Dialer.ConnectAsync("localhost", port, hang.Token);

        Assert.EndsWith(address, ((IPEndPoint)socket.RemoteEndPoint!).Address.ToString());
    }

    [Theory]
    [MemberData(nameof(Families))]
    public async Task SharedState_ReachesAGatewayOnOneFamily(string address)
    {
        var request = await FirstRequestAsync(address, async (gateway, cancel) =>
        {
            await using var backend = new Client.ClusterSyncBackend(new() { GatewayUrl = gateway });
            await backend.GetAsync("key", cancel);
        });

        Assert.StartsWith("GET /api/v1/state", request[0]);
    }

    [Theory]
    [MemberData(nameof(Families))]
    public async Task LiveFeed_ReachesAGatewayOnOneFamily_WithItsToken(string address)
    {
        var request = await FirstRequestAsync(address, async (gateway, cancel) =>
        {
            var feed = new Client.LiveFeed(new() { GatewayUrl = () => gateway, AccessToken = () => "secret" });
            await feed.Subscribe([], cancellation: cancel).ToListAsync(cancel);
        });

        Assert.Contains("Upgrade: websocket", request);
        Assert.Contains("Authorization: Bearer secret", request);
    }

    [Theory]
    [MemberData(nameof(Families))]
    public async Task RedirectProbe_ReachesAGatewayOnOneFamily(string address) =>
        Assert.NotEmpty(await FirstRequestAsync(address, Client.Redirects.ThrowIfMovedAsync));

    [Fact]
    public async Task Port_WithoutAServer_IsRefused()
    {
        var error = await Assert.ThrowsAsync<SocketException>(
            () => Dialer.ConnectAsync("localhost", FreePort.Next(), CancellationToken.None));

        Assert.Equal(SocketError.ConnectionRefused, error.SocketErrorCode);
    }

    /// <returns>The request line and the headers.</returns>
    private static async Task<List<string>> FirstRequestAsync(string address, Func<Uri, CancellationToken, Task> send)
    {
        var port = FreePort.Next();
        using var server = Listen(IPAddress.Parse(address), port);
        using var stop = new CancellationTokenSource(Eventually.Deadline);
        var sending = send(new($"http://localhost:{port}"), stop.Token);
        using var reader = new StreamReader(new NetworkStream(await server.AcceptAsync(stop.Token), ownsSocket: true));
        List<string> lines = [];
        while (await reader.ReadLineAsync(stop.Token) is { Length: > 0 } line)
        {
            lines.Add(line);
        }

        await stop.CancelAsync();
        await sending.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return lines;
    }

    private static Socket Listen(IPAddress address, int port)
    {
        var listener = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(address, port));
        listener.Listen();
        return listener;
    }
}
