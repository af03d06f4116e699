using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Quorate.Peers.Keys;
using Quorate.Peers.Wire;

namespace Quorate.Peers;

/// <summary>A TCP address, optionally with the peer that is expected there: <c>/ip4/192.0.2.1/tcp/4001/p2p/12D3KooW…</c>.</summary>
public sealed record Multiaddress
{
    private const int MaxHostLength = 253;

    private readonly string _protocol;

    private Multiaddress(string protocol, string host, int port) => (_protocol, Host, Port) = (protocol, host, port);

    public string Host { get; }

    public int Port { get; internal init; }

    public PeerId? Peer { get; init; }

    /// <summary>Accepts <c>ip4</c>, <c>ip6</c>, <c>dns</c>, <c>dns4</c> and <c>dns6</c> multiaddresses, and <c>host:port</c>.</summary>
    public static Multiaddress Parse(string text) => TryParse(text, out var address) ? address : throw new FormatException(
        $"'{text}' is not a peer address. Write host:port, or /ip4/ADDRESS/tcp/PORT (also ip6 or dns), optionally followed by /p2p/PEER_ID.");

    public static bool TryParse(string? text, [NotNullWhen(true)] out Multiaddress? address)
    {
        address = text?.Split('/') switch
        {
            ["", var protocol, var host, "tcp", var port] => Create(protocol, host, port),
            ["", var protocol, var host, "tcp", var port, "p2p", var id] when PeerId.TryParse(id, out var peer) =>
                Create(protocol, host, port) is { } plain ? plain with { Peer = peer } : null,
            [var pair] when pair.LastIndexOf(':') is > 0 and var colon => pair[..colon] is ['[', .. var host, ']']
                ? Create("ip6", host, pair[(colon + 1)..])
                : Create("ip4", pair[..colon], pair[(colon + 1)..]) ?? Create("dns", pair[..colon], pair[(colon + 1)..]),
            _ => null,
        };
        return address is not null;
    }

    public override string ToString() => $"/{_protocol}/{Host}/tcp/{Port}{(Peer is null ? "" : $"/p2p/{Peer}")}";

    internal static Multiaddress From(IPAddress ip, int port)
    {
        ip = ip.IsIPv4MappedToIPv6 ? ip.MapToIPv4() : new IPAddress(ip.GetAddressBytes());
        return new(ip.AddressFamily == AddressFamily.InterNetwork ? "ip4" : "ip6", ip.ToString(), port);
    }

    internal Task<IPAddress[]> ResolveAsync(CancellationToken ct) => _protocol switch
    {
        "ip4" or "ip6" => Task.FromResult<IPAddress[]>([IPAddress.Parse(Host)]),
        "dns4" => Dns.GetHostAddressesAsync(Host, AddressFamily.InterNetwork, ct),
        "dns6" => Dns.GetHostAddressesAsync(Host, AddressFamily.InterNetworkV6, ct),

        // A resolver may return only the address family on which the peer does not listen.
        _ when Host == "localhost" => Task.FromResult<IPAddress[]>([IPAddress.Loopback, IPAddress.IPv6Loopback]),
        _ => Dns.GetHostAddressesAsync(Host, ct),
    };

    /// <summary>The binary form, without the peer. The numbers are those of the multicodec table.</summary>
    internal byte[] ToBytes()
    {
        byte code = _protocol switch { "ip4" => 4, "ip6" => 41, "dns" => 53, "dns4" => 54, _ => 55 };
        var host = code < 53 ? IPAddress.Parse(Host).GetAddressBytes() : Framing.Prefixed(Encoding.ASCII.GetBytes(Host));
        return [code, .. host, 6, (byte)(Port >> 8), (byte)Port];
    }

    private static Multiaddress? Create(string protocol, string host, string port)
    {
        // IPAddress also accepts "1.2.3" and "0x7f.1". Those are neither addresses nor names here.
        var ip = IPAddress.TryParse(host, out var parsed) ? parsed : null;
        var canonical = protocol switch
        {
            "ip4" when ip?.AddressFamily == AddressFamily.InterNetwork && ip.ToString() == host => host,
            "ip6" when ip?.AddressFamily == AddressFamily.InterNetworkV6 && host.AsSpan().IndexOfAny('%', '[') < 0 => ip.ToString(),
            "dns" or "dns4" or "dns6" when ip is null && IsName(host) => host.ToLowerInvariant(),
            _ => null,
        };
        return canonical is not null && ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new(protocol, canonical, number)
            : null;
    }

    private static bool IsName(string host) =>
        host.Length <= MaxHostLength && Ascii.IsValid(host) && host.Any(char.IsAsciiLetter) && Uri.CheckHostName(host) == UriHostNameType.Dns;
}
