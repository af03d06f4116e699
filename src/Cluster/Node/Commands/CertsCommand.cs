using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Quorate.Node.Storage;
using Quorate.Node.Transport;

namespace Quorate.Node.Commands;

/// <summary>
/// Makes an authority and certificates for a cluster, a directory each, as <see cref="TlsFiles"/> wants them. Where there is an authority already it signs new ones, which running processes
/// take up when they have been copied to them.
/// </summary>
internal static class CertsCommand
{
    private static readonly TimeSpan AuthorityLasts = TimeSpan.FromDays(3650);

    /// <summary>For clocks that are behind.</summary>
    private static readonly TimeSpan Before = TimeSpan.FromHours(1);

    /// <exception cref="DataDirectoryException">The directory cannot be written.</exception>
    /// <exception cref="CryptographicException">The authority there cannot be read.</exception>
    public static int Run(string directory, int days, IReadOnlyList<CertificateName> names, TextWriter output)
    {
        DurableFile.CreateDirectory(directory);
        var (certificatePath, keyPath) = (Path.Combine(directory, "ca.crt"), Path.Combine(directory, "ca.key"));
        if (!File.Exists(keyPath))
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            using var made = MakeAuthority(key);
            Write(directory, ("ca.crt", made.ExportCertificatePem()), ("ca.key", key.ExportPkcs8PrivateKeyPem()));
            output.WriteLine($"{keyPath} is the CA's private key: do not copy it to the nodes");
        }

        using var authority = Certificates.LoadFiles(certificatePath, keyPath);
        foreach (var name in names)
        {
            var own = Path.Combine(directory, name.Id);
            DurableFile.CreateDirectory(own);
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            using var certificate = Sign(authority, name, key, DateTimeOffset.UtcNow.AddDays(days));
            Write(
                own,
                ("tls.crt", certificate.ExportCertificatePem()),
                ("tls.key", key.ExportPkcs8PrivateKeyPem()),
                ("ca.crt", File.ReadAllText(certificatePath)));
            output.WriteLine($"{own} is for {name}, valid until {certificate.NotAfter:yyyy-MM-dd}");
        }

        return ExitCode.Fine;
    }

    private static X509Certificate2 MakeAuthority(ECDsa key)
    {
        // A name of its own, so that two that are trusted at once are told apart.
        var request = new CertificateRequest($"CN=Quorate {DirectoryIdentity.Draw(8)}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request.CreateSelfSigned(DateTimeOffset.UtcNow - Before, DateTimeOffset.UtcNow + AuthorityLasts);
    }

    private static X509Certificate2 Sign(X509Certificate2 authority, CertificateName name, ECDsa key, DateTimeOffset until)
    {
        var request = new CertificateRequest(name.ToSubject(), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: false, hasPathLengthConstraint: false, 0, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1"), new Oid("1.3.6.1.5.5.7.3.2")], critical: false));
        if (authority.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault() is { } signer)
        {
            // RFC 5280 asks for it, and Python from 3.13 on.
            request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(signer));
        }

        if (name.Role == CertificateName.Gateway)
        {
            // Browsers go by the host.
            var hosts = new SubjectAlternativeNameBuilder();
            if (IPAddress.TryParse(name.Id, out var address))
            {
                hosts.AddIpAddress(address);
            }
            else
            {
                hosts.AddDnsName(name.Id);
            }

            request.CertificateExtensions.Add(hosts.Build());
        }

        var first = DateTimeOffset.UtcNow - Before > authority.NotBefore ? DateTimeOffset.UtcNow - Before : authority.NotBefore;
        var last = until < authority.NotAfter ? until : authority.NotAfter;
        return request.Create(authority, first, last, RandomNumberGenerator.GetBytes(16));
    }

    /// <summary>A key and its certificate are useless apart, so all files are durable before any is replaced.</summary>
    private static void Write(string directory, params (string Name, string Text)[] files)
    {
        List<(string From, string To)> staged = [];
        foreach (var (name, text) in files)
        {
            var path = Path.Combine(directory, name);
            staged.Add((DurableFile.Stage(path, Encoding.ASCII.GetBytes(text.TrimEnd() + "\n")), path));
        }

        foreach (var (from, to) in staged)
        {
            Disk.Move(from, to);
        }

        DurableFile.SyncDirectory(directory);
    }
}
