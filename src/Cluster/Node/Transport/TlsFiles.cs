using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Quorate.Node.Transport;

/// <summary>
/// Encryption with certificates of the cluster's own authority, which both ends show. They lie in a directory under the names that Kubernetes gives them, and are read again when they change:
/// <list type="bullet">
/// <item><c>tls.crt</c>, the certificate, with intermediate ones behind it;</item>
/// <item><c>tls.key</c>, its private key, not encrypted;</item>
/// <item><c>ca.crt</c>, the authorities that are trusted, and no others: two while one takes the place of another.</item>
/// </list>
/// </summary>
public sealed class TlsFiles
{
    private readonly CachedFiles<Set> _files;

    /// <exception cref="TransportException">A file is missing, cannot be read or is not what it should be.</exception>
    public TlsFiles(string directory)
    {
        CertificatePath = Path.Combine(directory, "tls.crt");
        AuthorityPath = Path.Combine(directory, "ca.crt");
        string[] paths = [CertificatePath, Path.Combine(directory, "tls.key"), AuthorityPath];
        try
        {
            _files = new CachedFiles<Set>(paths, texts => Set.Parse(texts, isRenewal: _files is not null));
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
        {
            var location = $"{Path.GetFullPath(directory)} (tls.crt, tls.key, ca.crt)";
            throw new TransportException($"cannot use the certificates in {location}: {e.Message}", e);
        }
    }

    public string CertificatePath { get; }

    public string AuthorityPath { get; }

    /// <summary>What this process shows, with intermediate certificates.</summary>
    public SslStreamCertificateContext Certificate => _files.Current.Certificate;

    /// <summary>Whose signatures count.</summary>
    public IReadOnlyList<X509Certificate2> Authorities => [.. _files.Current.Authorities];

    /// <summary>Why new files are not in use; null when there are none.</summary>
    public string? Problem => _files.Problem;

    /// <summary>For one connection of one who dials. Who answers is judged by what its certificate names, not by the host.</summary>
    public SslClientAuthenticationOptions ForClient(Func<CertificateName, bool> isExpected) => new()
    {
        TargetHost = "quorate",
        ClientCertificateContext = Certificate,
        CertificateChainPolicy = Trust(),
        AllowTlsResume = false,
        RemoteCertificateValidationCallback = Accepts(isExpected),
    };

    /// <summary>For one connection of one who listens.</summary>
    /// <param name="isExpected">Who may connect.</param>
    public SslServerAuthenticationOptions ForServer(Func<CertificateName, bool> isExpected) => new()
    {
        ServerCertificateContext = Certificate,
        ClientCertificateRequired = true,
        CertificateChainPolicy = Trust(),

        // A session that is taken up again shows the certificate of its beginning, and no intermediate ones.
        AllowTlsResume = false,
        RemoteCertificateValidationCallback = Accepts(isExpected),
    };

    internal SslStream Dial(Stream inner) => Authenticated(inner, stream => stream.AuthenticateAsClient(ForClient(name => name.Role == CertificateName.Node)));

    internal SslStream Accept(Stream inner) => Authenticated(inner, stream => stream.AuthenticateAsServer(ForServer(name => name.Role is CertificateName.Node or CertificateName.Gateway)));

    /// <summary>The cluster's authorities alone. Nothing is fetched: a stranger's certificate could name any address.</summary>
    private X509ChainPolicy Trust()
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true };
        policy.CustomTrustStore.AddRange(_files.Current.Authorities);
        return policy;
    }

    private RemoteCertificateValidationCallback Accepts(Func<CertificateName, bool> isExpected) => (_, shown, _, errors) =>
        errors is SslPolicyErrors.None or SslPolicyErrors.RemoteCertificateNameMismatch && shown is X509Certificate2 certificate
        && isExpected(CertificateName.Of(certificate));

    private static SslStream Authenticated(Stream inner, Action<SslStream> authenticate)
    {
        var stream = new SslStream(inner);
        try
        {
            authenticate(stream);
            return stream;
        }
        catch (AuthenticationException e)
        {
            stream.Dispose();
            throw new HandshakeException($"the TLS handshake failed: {e.Message}");
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    private sealed record Set(SslStreamCertificateContext Certificate, X509Certificate2Collection Authorities)
    {
        /// <param name="isRenewal">There is one in use, which a certificate that is not valid now does not replace.</param>
        public static Set Parse(string[] texts, bool isRenewal)
        {
            var (chain, authorities) = (new X509Certificate2Collection(), new X509Certificate2Collection());
            chain.ImportFromPem(texts[0]);
            authorities.ImportFromPem(texts[2]);
            var own = WithKey(texts[0], texts[1]);
            return authorities.Count == 0 ? throw new CryptographicException("ca.crt has no certificate.")
                : isRenewal && (DateTime.Now < own.NotBefore || DateTime.Now > own.NotAfter)
                    ? throw new CryptographicException($"tls.crt is valid only from {own.NotBefore.ToUniversalTime():u} to {own.NotAfter.ToUniversalTime():u}.")
                : new Set(SslStreamCertificateContext.Create(own, chain, offline: true), authorities);
        }

        private static X509Certificate2 WithKey(string certificate, string key)
        {
            try
            {
                return Certificates.Load(certificate, key);
            }
            catch (ArgumentException e)
            {
                throw new CryptographicException("tls.key does not match tls.crt.", e);
            }
        }
    }
}

internal static class TlsFilesExtensions
{
    /// <summary>The stream over a connected socket, which it owns: encrypted, or plain without TLS.</summary>
    public static Stream Over(this TlsFiles? tls, Socket socket)
    {
        var stream = new NetworkStream(socket, ownsSocket: true);
        return tls is null ? stream : tls.Dial(stream);
    }
}
