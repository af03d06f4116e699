using Quorate.Peers.Discovery;
using Quorate.Peers.Wire;

namespace Quorate.Peers;

public sealed record PeerHostOptions
{
    /// <summary>Port 0 selects a free port.</summary>
    public Multiaddress Listen { get; init; } = Multiaddress.Parse("127.0.0.1:0");

    /// <summary>The addresses that peers dial, at most 8. The default is <see cref="Listen"/>, or the interfaces' addresses for a wildcard.</summary>
    public IReadOnlyList<Multiaddress> Advertise { get; init; } = [];

    /// <summary>The host stays connected to these addresses and learns other addresses from them, whether or not it admits their keys.</summary>
    public IReadOnlyList<Multiaddress> BootstrapNodes { get; init; } = [];

    public TimeSpan DiscoveryInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The cluster's id. Address records are signed for it, and hosts of different networks do not report each other as connected.</summary>
    public string Network { get; init; } = "";

    /// <summary>The file that keeps address records across restarts.</summary>
    public string? AddressFile { get; init; }

    public TimeSpan PingInterval { get; init; } = TimeSpan.FromSeconds(1);

    public TimeSpan PingTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Limits a dial with its handshake, the negotiation of an inbound stream, and an exchange of address records.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long an inbound connection of an unadmitted key stays open. The key may be about to be admitted.</summary>
    public TimeSpan UnadmittedTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Receives one line when a peer connects or disconnects, or when an error changes. Unadmitted keys cause no lines.</summary>
    public Action<string>? Log { get; init; }

    internal void Validate()
    {
        var longest = TimeSpan.FromDays(1);
        foreach (var (name, value) in (ReadOnlySpan<(string, TimeSpan)>)
        [
            (nameof(DiscoveryInterval), DiscoveryInterval), (nameof(PingInterval), PingInterval), (nameof(PingTimeout), PingTimeout),
            (nameof(HandshakeTimeout), HandshakeTimeout), (nameof(UnadmittedTimeout), UnadmittedTimeout),
        ])
        {
            Require(value > TimeSpan.Zero && value <= longest, $"{name} must be positive and at most 1 day.");
        }

        Require(Advertise.Count <= AddressRecord.MaxAddresses, $"{nameof(Advertise)} may list at most {AddressRecord.MaxAddresses} addresses.");
        Require(Advertise.All(Tcp.IsDialable), $"{nameof(Advertise)} must not contain port 0, or a wildcard, link-local or multicast address.");
        Require(BootstrapNodes.All(Tcp.IsDialable), $"{nameof(BootstrapNodes)} must not contain port 0, or a wildcard, link-local or multicast address.");
    }

    private static void Require(bool condition, string message)
    {
        if (!condition)
        {
            throw new ArgumentException(message);
        }
    }
}
