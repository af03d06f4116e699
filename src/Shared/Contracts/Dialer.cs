using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace Quorate.Contracts;

/// <summary>
/// Opens TCP connections. <c>localhost</c> reaches a server that listens on only one address family, even though a
/// resolver may return only the other one, and Windows takes about 2 s to report a refusal.
/// </summary>
internal static class Dialer
{
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(200);

    public static bool IsLocalhost(string host) => host.Equals("localhost", StringComparison.OrdinalIgnoreCase);

    /// <summary>Both loopback addresses. The resolver's choice comes first, except that Windows prefers IPv4.</summary>
    public static IPAddress[] Loopbacks()
    {
        if (!OperatingSystem.IsWindows() && IPAddress.IPv6Loopback.Equals(Dns.GetHostAddresses("localhost")[0]))
        {
            return [IPAddress.IPv6Loopback, IPAddress.Loopback];
        }

        return [IPAddress.Loopback, IPAddress.IPv6Loopback];
    }

    /// <summary>Tries the addresses in turn, so the caller's deadline must exceed one refusal.</summary>
    public static void Connect(Socket socket, EndPoint address)
    {
        if (address is not DnsEndPoint name || !IsLocalhost(name.Host))
        {
            socket.Connect(address);
            return;
        }

        try
        {
            socket.Connect(Loopbacks(), name.Port);
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.AddressNotAvailable)
        {
            // IPv6 is disabled, and its error has replaced the refusal of the first attempt.
            throw new SocketException((int)SocketError.ConnectionRefused);
        }
    }

    /// <summary>For <see cref="SocketsHttpHandler.ConnectCallback"/>.</summary>
    public static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancel)
    {
        var server = context.DnsEndPoint;
        var socket = await ConnectAsync(server.Host, server.Port, cancel).ConfigureAwait(false);
        return new NetworkStream(socket, ownsSocket: true);
    }

    public static async Task<Socket> ConnectAsync(string host, int port, CancellationToken cancel)
    {
        if (!IsLocalhost(host) || !Socket.OSSupportsIPv6)
        {
            return await AttemptAsync(host, port, cancel).ConfigureAwait(false);
        }

        var loopbacks = Loopbacks();
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var first = AttemptAsync(loopbacks[0].ToString(), port, race.Token);
        await EndOf(first.WaitAsync(HeadStart, cancel));
        if (first.IsCompletedSuccessfully)
        {
            return first.Result;
        }

        var second = AttemptAsync(loopbacks[1].ToString(), port, race.Token);
        var earlier = await Task.WhenAny(first, second).ConfigureAwait(false);
        if (earlier.IsCompletedSuccessfully)
        {
            await race.CancelAsync().ConfigureAwait(false);
        }

        await EndOf(Task.WhenAll(first, second));
        if (second.IsCompletedSuccessfully)
        {
            if (!first.IsCompletedSuccessfully)
            {
                return second.Result;
            }

            second.Result.Dispose();
        }

        // If both have failed, IPv4 has the relevant error, because IPv6 may be disabled.
        var reportsFirst = first.IsCompletedSuccessfully || loopbacks[0].Equals(IPAddress.Loopback);
        return await (reportsFirst ? first : second).ConfigureAwait(false);
    }

    private static ConfiguredTaskAwaitable EndOf(Task task) =>
        task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static async Task<Socket> AttemptAsync(string host, int port, CancellationToken cancel)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(host, port, cancel).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
