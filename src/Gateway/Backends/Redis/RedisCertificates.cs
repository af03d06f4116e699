using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>
/// Validates the certificates of Redis servers. Redis announces its peers by IP address, but certificates usually contain host names. A discovered
/// server is therefore also accepted if its trusted certificate is valid for a configured host, or for a name that resolves to the server's address.
/// </summary>
internal static class RedisCertificates
{
    private const int MaxResolvedNames = 8;

    /// <param name="server">The address that the connection was opened for. In a cluster, the connection also reaches the other hosts.</param>
    /// <param name="reject">Receives the reason why a certificate was rejected.</param>
    public static Func<string, SslClientAuthenticationOptions> Options(ConnectionString address, string server, Action<string> reject) => host =>
    {
        var tls = address.Tls(host);
        var isDiscovered = !address.Hosts.Contains(server) || host != HostOf(server);
        tls.RemoteCertificateValidationCallback = (_, certificate, _, errors) =>
        {
            var isMismatch = errors == SslPolicyErrors.RemoteCertificateNameMismatch;
            if (errors == SslPolicyErrors.None || (isMismatch && isDiscovered && certificate is X509Certificate2 trusted && IsPeer(trusted, host, address)))
            {
                return true;
            }

            reject(isMismatch
                ? $"The server's TLS certificate is not valid for {host}. Add that address to the certificate, or have the server announce its host name."
                : "The server's TLS certificate has expired or is not signed by a trusted CA. Check the option 'ca'.");
            return false;
        };
        return tls;
    };

    private static string HostOf(string server) => server[..server.LastIndexOf(':')].Trim('[', ']');

    private static bool IsPeer(X509Certificate2 certificate, string host, ConnectionString address)
    {
        var configured = address.Hosts.Select(HostOf).Where(name => Uri.CheckHostName(name) == UriHostNameType.Dns);
        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(extension => extension.EnumerateDnsNames());
        return IPAddress.TryParse(host, out var ip) && (configured.Any(name => certificate.MatchesHostname(name))
            || names.Where(name => Uri.CheckHostName(name) == UriHostNameType.Dns).Take(MaxResolvedNames).Any(name => Resolves(name, ip)));
    }

    private static bool Resolves(string name, IPAddress ip)
    {
        try
        {
            return Dns.GetHostAddresses(name).Contains(ip);
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
