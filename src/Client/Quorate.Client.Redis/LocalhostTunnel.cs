using System.Net;
using System.Net.Sockets;
using Quorate.Contracts;
using StackExchange.Redis.Configuration;

namespace Quorate.Client;

/// <summary>Gives the Redis library the address at which <c>localhost</c> accepts connections.</summary>
/// <remarks>The server library compiles this file too.</remarks>
internal sealed class LocalhostTunnel : Tunnel
{
    /// <summary>The library's connect timeout does not cover this step.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1);

    public override async ValueTask<EndPoint?> GetSocketConnectEndpointAsync(
        EndPoint endpoint, CancellationToken cancellationToken)
    {
        if (endpoint is not DnsEndPoint name || !Dialer.IsLocalhost(name.Host))
        {
            return endpoint;
        }

        try
        {
            using var limit = new CancellationTokenSource(Limit);
            using var probe = await Dialer.ConnectAsync(name.Host, name.Port, limit.Token).ConfigureAwait(false);
            var isIPv6 = IPAddress.IPv6Loopback.Equals(((IPEndPoint)probe.RemoteEndPoint!).Address);
            return new IPEndPoint(isIPv6 ? IPAddress.IPv6Loopback : IPAddress.Loopback, name.Port);
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            // The library reports the failure of its own attempt.
            return endpoint;
        }
    }
}
