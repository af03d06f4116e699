using System.Net;

namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// The hosts that the gateway responds to. In DNS rebinding, an attacker points a name of their own at the gateway, so that their page can read its
/// responses. That cannot be done with localhost or an IP address, and all other names must be listed.
/// </summary>
/// <param name="origins"><c>Gateway:AllowedOrigins</c>.</param>
internal sealed class AllowedHosts(IEnumerable<string> origins)
{
    private static readonly string[] InternalSuffixes = [".internal", ".svc", ".cluster.local"];

    private readonly ILookup<string, Uri> _origins = origins.Select(origin => new Uri(origin)).ToLookup(url => url.Host, StringComparer.OrdinalIgnoreCase);

    /// <summary>Nearly all requests name the same host, so it is parsed once.</summary>
    private volatile string? _lastAllowed;

    /// <summary>Whether the name cannot be registered in public DNS, like the name of a proxy's upstream.</summary>
    public static bool IsInternal(HostString host) =>
        !host.Host.Contains('.') || Array.Exists(InternalSuffixes, suffix => host.Host.EndsWith(suffix, StringComparison.OrdinalIgnoreCase));

    /// <summary>An HTTP/1.0 request may have no host.</summary>
    public bool Contains(HostString host)
    {
        if (!host.HasValue || host.Value == _lastAllowed)
        {
            return true;
        }

        var name = host.Host;
        var isAllowed = name.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            || name.EndsWith(".localhost", StringComparison.OrdinalIgnoreCase)
            || (IPAddress.TryParse(name, out var address) && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any))
            || _origins.Contains(name);
        if (isAllowed)
        {
            _lastAllowed = host.Value;
        }

        return isAllowed;
    }

    /// <summary>Restores a port that the proxy dropped, as nginx's <c>$host</c> does, if the host is listed with one HTTPS port only.</summary>
    public HostString WithPort(HostString host) =>
        host is { HasValue: true, Port: null }
        && _origins[host.Host].Where(url => url.Scheme == Uri.UriSchemeHttps).Distinct().ToList() is [{ IsDefaultPort: false } only]
            ? new HostString(host.Host, only.Port)
            : host;
}
