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

    [Fact]
    public async Task Port_WithoutAServer_IsRefused()
    {
        var error = await Assert.ThrowsAsync<SocketException>(
            () => Dialer.ConnectAsync("localhost", FreePort.Next(), CancellationToken.None));

        Assert.Equal(SocketError.ConnectionRefused, error.SocketErrorCode);
    }

    private static Socket Listen(IPAddress address, int port)
    {
        var listener = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(address, port));
        listener.Listen();
        return listener;
    }
}
