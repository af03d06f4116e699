using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Core.Regions;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Regions;
using Quorate.Gateway.Tests.Regions;
using Quorate.Node.Replication.Regions;
using Quorate.Node.Transport;

namespace Quorate.Gateway.Tests.Compatibility;

/// <summary>Certificates as operators made them for <c>Regions:Tls:Certificate</c>: they name a host, and no role.</summary>
public sealed class DeprecatedRegionTlsTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-old-tls-").FullName;
    private readonly X509Certificate2 _ca = CreateCa();

    [Theory]
    [InlineData("CN=us.example", "127.0.0.1", true)]
    [InlineData("CN=us.example", "127.0.0.2", false)]
    [InlineData("CN=us, OU=region", "127.0.0.1", true)]
    [InlineData("CN=ap, OU=region", "127.0.0.1", false)]
    [InlineData("CN=us, OU=node", "127.0.0.1", false)]
    public async Task OldKeys_AcceptCertificatesWithoutARole_ForTheHostThatWasDialled(string client, string serverHost, bool connects) =>
        Assert.Equal(connects, await ConnectsAsync(FromOldKeys(Issue("CN=eu.example", serverHost, _ca)), FromOldKeys(Issue(client, "127.0.0.1", _ca))));

    [Fact]
    public async Task CertificateWithoutARole_IsRejectedFromAnotherCa_AndWithTheCurrentKey()
    {
        using var other = CreateCa();
        var (server, client) = (Issue("CN=eu.example", "127.0.0.1", _ca), Issue("CN=us.example", "127.0.0.1", _ca));

        Assert.False(await ConnectsAsync(FromOldKeys(server), FromOldKeys(Issue("CN=us.example", "127.0.0.1", other))));
        Assert.False(await ConnectsAsync(Read($"Regions:Tls={server} Regions:Tls:Key={server}/tls.key"), FromOldKeys(client)));
    }

    public void Dispose()
    {
        _ca.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private static TlsFiles FromOldKeys(string directory) =>
        Read($"Regions:Tls:Certificate={directory}/tls.crt Regions:Tls:Key={directory}/tls.key Regions:Tls:Authority={directory}/ca.crt");

    private static TlsFiles Read(string settings)
    {
        const string Region = "Regions:Self=eu Regions:Coordinator=eu Regions:Listen=0.0.0.0:7100 Regions:Peers=us=https://us.example Regions:Secret=12345678";
        var errors = new List<string>();
        var options = RegionsConfiguration.Read(DeprecatedSettingsTests.Sources(Region, settings), errors);
        Assert.Empty(errors);
        return options.Tls!;
    }

    private static async Task<bool> ConnectsAsync(TlsFiles server, TlsFiles client)
    {
        using var coordinator = new RegionCoordinator(new MemoryRegion("eu"), new RegionLinkGate(), TimeProvider.System);
        await using var listener = await RegionLinkListener.StartAsync(
            new RegionListenerOptions(new IPEndPoint(IPAddress.Loopback, 0), Tls: server), coordinator, NullLoggerFactory.Instance, default);
        using var link = new HttpRegionLink(new HttpRegionLinkOptions { Coordinator = () => listener.Address, Region = "eu", Tls = client });
        try
        {
            await link.HelloAsync(new HelloRequest("us", 1, 0), default);
            return true;
        }
        catch (RegionLinkException)
        {
            return false;
        }
    }

    private static X509Certificate2 CreateCa()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={Guid.NewGuid():N}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }

    /// <returns>A directory with the certificate, its key, and the CA that this test trusts.</returns>
    private string Issue(string subject, string host, X509Certificate2 issuer)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (request, names) = (new CertificateRequest(subject, key, HashAlgorithmName.SHA256), new SubjectAlternativeNameBuilder());
        names.AddIpAddress(IPAddress.Parse(host));
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.Create(issuer, issuer.NotBefore, issuer.NotAfter, Guid.NewGuid().ToByteArray());
        var directory = Directory.CreateDirectory(Path.Combine(_directory, Guid.NewGuid().ToString("N"))).FullName;
        File.WriteAllText(Path.Combine(directory, "tls.crt"), certificate.ExportCertificatePem());
        File.WriteAllText(Path.Combine(directory, "tls.key"), key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(Path.Combine(directory, "ca.crt"), _ca.ExportCertificatePem());
        return directory;
    }
}
