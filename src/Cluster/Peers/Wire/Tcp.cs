using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Quorate.Node.Transport;
using Quorate.Peers.Discovery;

namespace Quorate.Peers.Wire;

/// <summary>Binds and connects sockets for multiaddresses.</summary>
internal static class Tcp
{
    private const int MaxResolvedAddresses = 4;

    /// <summary>Returns the listener and the addresses at which it can be reached.</summary>
    public static (Socket Listener, Multiaddress[] Addresses) Listen(Multiaddress address)
    {
        var resolved = address.ResolveAsync(CancellationToken.None).GetAwaiter().GetResult();
        var ip = resolved.MinBy(each => each.AddressFamily) ?? throw new SocketException((int)SocketError.HostNotFound);
        var listener = new Socket(ip.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            listener.Bind(new IPEndPoint(ip, address.Port));
            listener.Listen();
            var port = ((IPEndPoint)listener.LocalEndPoint!).Port;
            var reachable = IsWildcard(ip) ? Interfaces(ip.AddressFamily).Select(each => Multiaddress.From(each, port)) : [address with { Port = port }];
            return (listener, [.. reachable]);
        }
        catch
        {
            listener.Dispose();
            throw;
        }
    }

    public static async Task<Socket> ConnectAsync(Multiaddress address, CancellationToken ct)
    {
        Exception failure = new IOException("The host has no address that may be dialed.");
        foreach (var ip in (await address.ResolveAsync(ct)).Where(IsDialable).Take(MaxResolvedAddresses))
        {
            try
            {
                return await ConnectRace.RunAsync(ip.ToString(), stop => AttemptAsync(ip, address.Port, stop), ct);
            }
            catch (Exception error) when (error is SocketException or OperationCanceledException)
            {
                ct.ThrowIfCancellationRequested();
                failure = error;
            }
        }

        throw failure;
    }

    public static bool IsDialable(Multiaddress address) => address.Port != 0 && (!IPAddress.TryParse(address.Host, out var ip) || IsDialable(ip));

    private static async Task<Socket> AttemptAsync(IPAddress ip, int port, CancellationToken ct)
    {
        var socket = new Socket(ip.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(ip, port, ct);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Members choose the addresses that this host dials. Link-local addresses, which include cloud metadata services, are never peers.</summary>
    private static bool IsDialable(IPAddress ip) => ip.IsIPv4MappedToIPv6
        ? IsDialable(ip.MapToIPv4())
        : !IsWildcard(ip) && !ip.IsIPv6LinkLocal && !ip.IsIPv6Multicast && ip.GetAddressBytes() is not ([169, 254, _, _] or [>= 224, _, _, _]);

    private static bool IsWildcard(IPAddress ip) => ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any);

    private static IEnumerable<IPAddress> Interfaces(AddressFamily family) => NetworkInterface.GetAllNetworkInterfaces()
        .Where(each => each.OperationalStatus != OperationalStatus.Down)
        .SelectMany(each => each.GetIPProperties().UnicastAddresses, (_, unicast) => unicast.Address)
        .Where(ip => ip.AddressFamily == family && IsDialable(ip) && !IPAddress.IsLoopback(ip))
        .DefaultIfEmpty(family == AddressFamily.InterNetwork ? IPAddress.Loopback : IPAddress.IPv6Loopback)
        .Take(AddressRecord.MaxAddresses);
}
