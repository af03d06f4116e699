using System.Formats.Asn1;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Quorate.Node.Transport;
using Quorate.Peers.Keys;

namespace Quorate.Peers.Wire;

/// <summary>The self-signed certificate of libp2p's TLS handshake. An extension binds its temporary key to the peer's Ed25519 key.</summary>
internal static class PeerCertificate
{
    public const string ExtensionOid = "1.3.6.1.4.1.53594.1.1";

    /// <summary>Key usage, basic constraints and extended key usage may also be critical.</summary>
    private static readonly string[] KnownExtensions = [ExtensionOid, "2.5.29.15", "2.5.29.19", "2.5.29.37"];

    public static X509Certificate2 Create(PeerKey key)
    {
        using var temporary = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("O=libp2p", temporary, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(Extension(key, request.PublicKey));

        // The validity is so long that no clock error and no uptime can disconnect a member.
        using var signed = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(2000));
        return Certificates.Load(signed.ExportCertificatePem(), temporary.ExportPkcs8PrivateKeyPem());
    }

    public static X509Extension Extension(PeerKey key, PublicKey certificateKey)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteOctetString(key.Id.ToProtobuf());
            writer.WriteOctetString(key.Sign(SignedBytes(certificateKey)));
        }

        return new(ExtensionOid, writer.Encode(), critical: false);
    }

    /// <summary>Returns the peer that the certificate authenticates.</summary>
    /// <exception cref="AuthenticationException">The certificate violates the specification, or uses keys other than ECDSA and Ed25519.</exception>
    public static PeerId Verify(X509Certificate2 certificate)
    {
        try
        {
            Require(certificate.NotBefore <= DateTime.Now && DateTime.Now <= certificate.NotAfter, "is expired or not yet valid");
            Require(certificate.Extensions.All(each => !each.Critical || KnownExtensions.Contains(each.Oid?.Value)), "has an unknown critical extension");
            Require(IsSelfSigned(certificate), "has no valid ECDSA self-signature");
            var extension = certificate.Extensions[ExtensionOid] ?? throw Invalid("has no libp2p extension");
            var signedKey = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence();
            var peer = PeerId.FromProtobuf(signedKey.ReadOctetString()) ?? throw Invalid("names a key that is not Ed25519");
            Require(peer.Verify(SignedBytes(certificate.PublicKey), signedKey.ReadOctetString()), "is not signed by the key that it names");
            return peer;
        }
        catch (Exception error) when (error is AsnContentException or CryptographicException)
        {
            throw Invalid("is malformed");
        }
    }

    private static bool IsSelfSigned(X509Certificate2 certificate)
    {
        HashAlgorithmName? hash = certificate.SignatureAlgorithm.Value switch
        {
            "1.2.840.10045.4.3.2" => HashAlgorithmName.SHA256,
            "1.2.840.10045.4.3.3" => HashAlgorithmName.SHA384,
            "1.2.840.10045.4.3.4" => HashAlgorithmName.SHA512,
            _ => null,
        };
        if (hash is null || certificate.GetKeyAlgorithmParameters() is not [(byte)UniversalTagNumber.ObjectIdentifier, ..])
        {
            return false; // The specification requires a named curve and a hash of at least 256 bits.
        }

        var parts = new AsnReader(certificate.RawData, AsnEncodingRules.DER).ReadSequence();
        var signed = parts.ReadEncodedValue();
        parts.ReadEncodedValue();
        using var key = certificate.GetECDsaPublicKey();
        return key is not null && key.VerifyData(signed.Span, parts.ReadBitString(out _), hash.Value, DSASignatureFormat.Rfc3279DerSequence);
    }

    private static byte[] SignedBytes(PublicKey certificateKey) => [.. "libp2p-tls-handshake:"u8, .. certificateKey.ExportSubjectPublicKeyInfo()];

    private static void Require(bool condition, string fault)
    {
        if (!condition)
        {
            throw Invalid(fault);
        }
    }

    private static AuthenticationException Invalid(string fault) => new($"The peer's certificate {fault}.");
}
