using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Quorate.Peers.Keys;
using Quorate.Peers.Wire;

namespace Quorate.Peers.Tests;

/// <summary>The rules of tls/tls.md in the libp2p specifications.</summary>
public sealed class CertificateTests
{
    /// <summary>The specification's test vector for an Ed25519 peer.</summary>
    private const string Vector =
        "308201b030820156a00302010202081ef0074922d196fd300a06082a8648ce3d040302301e311c301a06035504051313343337323333323535383639393632313939323020170d" +
        "3235303332303130333033305a180f32313235303232343131333033305a301e311c301a06035504051313343337323333323535383639393632313939323059301306072a8648" +
        "ce3d020106082a8648ce3d03010703420004799542bfc7bfb7506ecd6d78857796b30e4127c44716fc2caa40922cc578ec9367e5b748c748a3ae576786b9fddeca36f40f2cc883" +
        "b101e937511bff41ab5232a37c307a3078060a2b0601040183a25a0101046a3068042408011220970ec193ab5f6c556009767d5cdc0477d257807b41468a6f2007b40f03034fc7" +
        "0440db02949ac1e19fa61632baafa30d565eca7c12e84f0fc4341ade332b5ccbac60640fdc59213399d913e6c3c0f1111f92f66f04ee20cfe8f16cecfb7b5ee59205300a06082a" +
        "8648ce3d040302034800304502203d33964353d80f393415c993a6462d47c7dacc38147ee445953019786ea7b66d022100a693ade35c4edb786bdb0bd09f1cb0c9a5b0bc6b61a9" +
        "7b639b4e3334371e10aa";

    private readonly PeerKey _key = PeerKey.Generate();
    private readonly CertificateRequest _request = NewRequest();

    [Fact]
    public void SpecificationsCertificate_HasItsPeerId() =>
        Assert.Equal("12D3KooWKz2nHY8tmcX7ziGsF3gBoUZVvCXcmkvn86DaBsGktZfc", $"{PeerCertificate.Verify(Load(Vector))}");

    [Fact]
    public void OwnCertificate_AuthenticatesTheKey() => Assert.Equal(_key.Id, PeerCertificate.Verify(PeerCertificate.Create(_key)));

    [Fact]
    public void ChangedSelfSignature_IsRejected() => AssertRejected("self-signature", Load(Vector[..^2] + "ab"));

    [Fact]
    public void MissingExtension_IsRejected() => AssertRejected("no libp2p extension", Sign([]));

    [Fact]
    public void ExtensionOfAnotherCertificate_IsRejected() => AssertRejected("not signed by", Sign([PeerCertificate.Extension(_key, NewRequest().PublicKey)]));

    [Theory]
    [InlineData("0500", "malformed")]
    [InlineData("30080404080312000400", "not Ed25519")]
    public void UnusableExtension_IsRejected(string hex, string fault) =>
        AssertRejected(fault, Sign([new(PeerCertificate.ExtensionOid, Convert.FromHexString(hex), critical: false)]));

    [Theory]
    [InlineData(-3)]
    [InlineData(2)]
    public void CertificateOutsideItsValidity_IsRejected(int startsInDays) => AssertRejected("expired or not yet valid", Sign([OwnExtension()], startsInDays));

    [Fact]
    public void UnknownExtension_IsRejectedOnlyIfCritical()
    {
        Assert.Equal(_key.Id, PeerCertificate.Verify(Sign([OwnExtension(), new("1.2.3.4", [5, 0], critical: false)])));
        AssertRejected("unknown critical", Sign([OwnExtension(), new("1.2.3.4", [5, 0], critical: true)]));
    }

    private static CertificateRequest NewRequest() => new("O=test", ECDsa.Create(ECCurve.NamedCurves.nistP256), HashAlgorithmName.SHA256);

    private static X509Certificate2 Load(string hex) => X509CertificateLoader.LoadCertificate(Convert.FromHexString(hex));

    private static void AssertRejected(string fault, X509Certificate2 certificate) =>
        Assert.Contains(fault, Assert.Throws<AuthenticationException>(() => PeerCertificate.Verify(certificate)).Message, StringComparison.Ordinal);

    private X509Extension OwnExtension() => PeerCertificate.Extension(_key, _request.PublicKey);

    private X509Certificate2 Sign(X509Extension[] extensions, int startsInDays = -1)
    {
        _request.CertificateExtensions.Clear();
        Array.ForEach(extensions, _request.CertificateExtensions.Add);
        return _request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(startsInDays), DateTimeOffset.UtcNow.AddDays(startsInDays + 2));
    }
}
