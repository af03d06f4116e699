using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Quorate.Peers.Keys;

namespace Quorate.Peers.Wire;

/// <summary>Negotiates and performs libp2p's TLS 1.3 handshake, in which both sides prove their keys.</summary>
internal sealed class TlsHandshake(SslStreamCertificateContext own)
{
    private const string Protocol = "/tls/1.0.0";

    public static TlsHandshake For(PeerKey key)
    {
        var certificate = PeerCertificate.Create(key);

        // An explicit trust list avoids loading the system's root certificates.
        return new(SslStreamCertificateContext.Create(certificate, null, offline: true, SslCertificateTrust.CreateForX509Collection([certificate])));
    }

    /// <param name="expected">The handshake fails if the peer has another key. A dialer has not sent its own certificate by then.</param>
    public async Task<(SslStream Stream, PeerId Peer)> RunAsync(Stream transport, bool isDialer, PeerId? expected, CancellationToken ct)
    {
        PeerId? peer = null;
        var tls = new SslStream(transport, leaveInnerStreamOpen: false, (_, certificate, chain, _) =>
        {
            peer = Authenticate(certificate as X509Certificate2, chain);
            return expected is null || peer == expected ? true : throw new AuthenticationException($"The peer is {peer}, not {expected}.");
        });
        var policy = new X509ChainPolicy
        {
            DisableCertificateDownloads = true,
            RevocationMode = X509RevocationMode.NoCheck,
            TrustMode = X509ChainTrustMode.CustomRootTrust,
        };
        try
        {
            if (isDialer)
            {
                await Multistream.ProposeAsync(transport.ReadAsync, transport.WriteAsync, Protocol, ct);
                await tls.AuthenticateAsClientAsync(DialerOptions(policy), ct);
            }
            else
            {
                await Multistream.AcceptAsync(transport.ReadAsync, transport.WriteAsync, protocol => protocol == Protocol, ct);
                await tls.AuthenticateAsServerAsync(ListenerOptions(policy), ct);
            }

            return (tls, peer ?? throw new AuthenticationException("The peer was not authenticated."));
        }
        catch
        {
            await tls.DisposeAsync();
            throw;
        }
    }

    private static PeerId Authenticate(X509Certificate2? certificate, X509Chain? chain) =>
        certificate is null || chain is null || chain.ChainPolicy.ExtraStore.Any(other => !other.RawDataMemory.Span.SequenceEqual(certificate.RawData))
            ? throw new AuthenticationException("The peer must send exactly one certificate.")
            : PeerCertificate.Verify(certificate);

    private SslClientAuthenticationOptions DialerOptions(X509ChainPolicy policy) => new()
    {
        TargetHost = "", // The specification forbids a server name.
        ClientCertificateContext = own,
        EnabledSslProtocols = SslProtocols.Tls13,
        ApplicationProtocols = [new("libp2p")],
        AllowTlsResume = false,
        CertificateChainPolicy = policy,
    };

    private SslServerAuthenticationOptions ListenerOptions(X509ChainPolicy policy) => new()
    {
        ServerCertificateContext = own,
        ClientCertificateRequired = true,
        EnabledSslProtocols = SslProtocols.Tls13,
        ApplicationProtocols = [new("libp2p")],
        AllowTlsResume = false,
        CertificateChainPolicy = policy,
    };
}
