using System.Security.Cryptography.X509Certificates;

namespace Quorate.Node.Transport;

internal static class Certificates
{
    /// <summary>Loads a certificate with its private key, so that the platform's TLS library can use it.</summary>
    public static X509Certificate2 Load(string certificatePem, string keyPem)
    {
        var certificate = X509Certificate2.CreateFromPem(certificatePem, keyPem);
        if (OperatingSystem.IsLinux())
        {
            return certificate;
        }

        // The TLS libraries of other systems cannot use a key that exists only in this process's memory.
        using (certificate)
        {
            return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null);
        }
    }

    /// <param name="keyPath">Null if the certificate's file also contains the key.</param>
    public static X509Certificate2 LoadFiles(string certificatePath, string? keyPath) =>
        Load(File.ReadAllText(certificatePath), File.ReadAllText(keyPath ?? certificatePath));
}
