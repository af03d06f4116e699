using System.Net;

namespace Quorate.Common.Hosting;

/// <summary>
/// The machine's proxy, for everything but the machine itself. With <c>HTTP_PROXY</c> set, .NET would hand it what this process asks on loopback, in plain text and with its tokens.
/// </summary>
internal sealed class LoopbackBypass(IWebProxy proxy) : IWebProxy
{
    public ICredentials? Credentials
    {
        get => proxy.Credentials;
        set => proxy.Credentials = value;
    }

    /// <summary>For all requests and WebSockets of this process from now on.</summary>
    public static void Begin() => HttpClient.DefaultProxy = HttpClient.DefaultProxy as LoopbackBypass ?? new(HttpClient.DefaultProxy);

    public Uri? GetProxy(Uri destination) => destination.IsLoopback ? null : proxy.GetProxy(destination);

    public bool IsBypassed(Uri host) => host.IsLoopback || proxy.IsBypassed(host);
}
