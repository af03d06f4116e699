using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Quorate.Peers.Keys;
using Quorate.Peers.Wire;

namespace Quorate.Peers.Tests;

public sealed class HandshakeTests : LoopbackTest
{
    private const string Header = "\u0013/multistream/1.0.0\n";

    [LinuxTheory(Needs.Tls13)]
    [InlineData("\u0004GET\n")]
    [InlineData("\u00ff\u00ff\u00ff\u00ff\u000f")]
    [InlineData("\u0080\u0080\u0080\u0080\u0080\u0080")]
    [InlineData(Header + "\0")]
    [InlineData(Header + "\u0002x\n\u0002x\n\u0002x\n\u0002x\n\u0002x\n\u0002x\n\u0002x\n\u0002x\n")]
    [InlineData(Header + "\u000b/tls/1.0.0\nThis is not a TLS record.")]
    public async Task MalformedOpening_ClosesTheSocket(string opening)
    {
        await using var socket = await ConnectAsync(Start());
        await socket.WriteAsync(Encoding.Latin1.GetBytes(opening));
        await UntilClosedAsync(socket);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task SilentSocket_IsClosedAfterTheTimeout() => await UntilClosedAsync(await ConnectAsync(Start(Patient with { HandshakeTimeout = Soon })));

    [LinuxFact(Needs.Tls13)]
    public async Task SilentSockets_AreLimited_AndDoNotLockOutAMember()
    {
        var (host, member) = (Start(), Start());
        var sockets = new List<Stream>();
        while (sockets.Count <= PeerHost.MaxInboundHandshakes)
        {
            sockets.Add(await ConnectAsync(host));
        }

        await UntilClosedAsync(sockets[0]);
        AdmitEachOther(host, member);
        member.AddAddress(host.Addresses[0]);
        await UntilMeshAsync(host, member);
        sockets.ForEach(socket => socket.Dispose());
    }

    [LinuxFact(Needs.Tls13)]
    public async Task AddressOfAnotherKey_IsRejected_AndTheErrorNamesBothKeys()
    {
        var (host, other, expected) = (Start(), Start(), PeerKey.Generate().Id);
        host.Admit([expected, other.Id]);
        host.AddAddress(other.Addresses[0] with { Peer = expected });

        await UntilAsync(() => host.LastError(expected) is not null);
        Assert.Contains($"The peer is {other.Id}, not {expected}", host.LastError(expected), StringComparison.Ordinal);
        Assert.Null(host.AnyConnection(other.Id));
    }

    [LinuxTheory(Needs.Tls13)]
    [InlineData(SslProtocols.Tls13, 1, true)]
    [InlineData(SslProtocols.Tls12, 1, false)]
    [InlineData(SslProtocols.Tls13, 0, false)]
    [InlineData(SslProtocols.Tls13, 2, false)]
    public async Task Listener_RequiresTls13AndExactlyOneCertificate(SslProtocols version, int certificates, bool isAccepted)
    {
        await using var socket = await ConnectAsync(Start());
        await Multistream.ProposeAsync(socket.ReadAsync, socket.WriteAsync, "/tls/1.0.0", Deadline);
        await using var tls = new SslStream(socket, leaveInnerStreamOpen: true, (_, certificate, _, _) => certificate is not null);
        var options = new SslClientAuthenticationOptions { TargetHost = "", EnabledSslProtocols = version, ClientCertificateContext = Chain(certificates) };

        var error = await Record.ExceptionAsync(async () =>
        {
            await tls.AuthenticateAsClientAsync(options, Deadline);
            await Multistream.ProposeAsync(tls.ReadAsync, tls.WriteAsync, YamuxSession.Protocol, Deadline);
        });

        Assert.True(isAccepted ? error is null : error is IOException or AuthenticationException, $"{error}");
    }

    [LinuxFact(Needs.Tls13)]
    public async Task UnadmittedKey_CanOnlyPingAndIdentify()
    {
        var connection = await ConnectAsAsync(Start(), PeerKey.Generate());

        await connection.PingAsync(Deadline);
        Assert.Equal([Identify.Protocol, PeerConnection.PingProtocol], (await connection.IdentifyAsync(Deadline)).Protocols.Order(StringComparer.Ordinal));
        await Assert.ThrowsAsync<IOException>(() => connection.OpenAsync(Echo, Deadline));
        await Assert.ThrowsAsync<IOException>(() => connection.OpenAsync(PeerHost.DiscoveryProtocol, Deadline));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task UnadmittedKey_IsDisconnectedAfterTheTimeout() =>
        await UntilClosedAsync(await HandshakeAsync(Start(Patient with { UnadmittedTimeout = Soon }), PeerKey.Generate()));

    [LinuxFact(Needs.Tls13)]
    public async Task UnadmittedKeys_AreLimited_AndDoNotDisplaceAMember()
    {
        var (host, member) = await ConnectPairAsync();
        var connections = new List<PeerConnection>();
        while (connections.Count <= PeerHost.MaxUnadmittedConnections)
        {
            connections.Add(await ConnectAsAsync(host, PeerKey.Generate()));
        }

        await UntilAsync(() => connections.Count(connection => connection.Closed.IsCancellationRequested) == 1);
        await member.PingAsync(Deadline);
    }

    /// <summary>One key signs both certificates, so the leaf is valid alone and its length is the chain's only fault.</summary>
    private static SslStreamCertificateContext? Chain(int length)
    {
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (signer, from, to) = (X509SignatureGenerator.CreateForECDsa(key), DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var leaf = new CertificateRequest("O=leaf", key, HashAlgorithmName.SHA256);
        leaf.CertificateExtensions.Add(PeerCertificate.Extension(PeerKey.Generate(), leaf.PublicKey));
        var issuer = new CertificateRequest("O=issuer", key, HashAlgorithmName.SHA256);
        issuer.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        var certificate = leaf.Create(issuer.SubjectName, signer, from, to, [1]).CopyWithPrivateKey(key);
        X509Certificate2Collection others = length == 2 ? [issuer.Create(new("O=root"), signer, from, to, [2])] : [];
        return length == 0 ? null : SslStreamCertificateContext.Create(certificate, others, offline: true);
    }
}
