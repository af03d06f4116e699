using System.Net;

namespace Quorate.Server.Platform.Hosting;

/// <summary>Where this gateway can be reached from its own process; known once it listens.</summary>
internal sealed class OwnAddress
{
    private Uri? _url;

    public Uri Url => _url ?? throw new InvalidOperationException("The gateway is not listening yet.");

    /// <summary>Null until the gateway listens.</summary>
    public Uri? Known => _url;

    /// <summary>Whether a listener is reached on loopback without TLS. To the server every name but localhost means all addresses.</summary>
    /// <param name="url">Not checked yet.</param>
    public static bool Suits(string url) => url.StartsWith("http://", StringComparison.OrdinalIgnoreCase)
        && (!Uri.TryCreate(url, UriKind.Absolute, out var parsed) || !IPAddress.TryParse(parsed.Host, out var ip) || IPAddress.IsLoopback(ip) || ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any));

    /// <param name="addresses">As the server reports them. The first that suits is taken; wildcard hosts are replaced by loopback.</param>
    public void Set(IEnumerable<string> addresses)
    {
        var binding = BindingAddress.Parse(addresses.OrderBy(url => !Suits(url)).ThenBy(url => url.StartsWith("https", StringComparison.Ordinal)).First());
        var host = binding.Host is "+" or "*" or "[::]" or "0.0.0.0" ? "127.0.0.1" : binding.Host;
        _url = new UriBuilder(binding.Scheme, host, binding.Port).Uri;
    }
}
