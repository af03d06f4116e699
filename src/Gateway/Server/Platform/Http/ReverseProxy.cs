using System.Net;
using Quorate.Node.Diagnostics;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Server.Platform.Http;

/// <summary>
/// Gives a request the scheme, host and sub-path by which the caller addressed it. The rest of the gateway routes and redirects as if it were at the root:
/// this middleware moves the sub-path into <see cref="HttpRequest.PathBase"/>, and adds it to a <c>Location</c> header that begins with a slash.
/// </summary>
internal sealed partial class ReverseProxy(RequestDelegate next, IConfiguration configuration, ILogger<ReverseProxy> logger)
{
    public const string HostHeader = "X-Forwarded-Host";
    public const string PrefixHeader = "X-Forwarded-Prefix";
    public const string SchemeHeader = "X-Forwarded-Proto";

    private readonly IPNetwork[] _proxies = GatewayConfiguration.IsBehindProxy(configuration) ? GatewayConfiguration.Proxies(configuration, []) : [];
    private readonly PathString _pathBase = new(GatewaySettings.PathBase.Read(configuration).TrimEnd('/'));
    private readonly AllowedHosts _hosts = new(AllowedOrigins.Read(configuration, []));
    private readonly FaultNews _warnings = new();

    /// <summary>Tells nginx to pass a response on as it is written. Otherwise nginx waits until its buffer is full.</summary>
    public static void DisableBuffering(IHeaderDictionary headers) => headers["X-Accel-Buffering"] = "no";

    public Task InvokeAsync(HttpContext context)
    {
        var request = context.Request;
        if (IsTrusted(context.Connection.RemoteIpAddress))
        {
            ApplyHost(request);
            if (request.Headers[PrefixHeader].ToString() is { Length: > 0 } prefix)
            {
                if (!SettingRules.IsPathBase(prefix))
                {
                    return ApiProblems.Of(new InvalidArgumentException(PrefixHeader, $"{PrefixHeader} must be {SettingRules.PathBaseRule}."))!
                        .ExecuteAsync(context);
                }

                request.PathBase = new PathString(prefix.TrimEnd('/'));
            }
        }

        // A proxy may or may not have removed the sub-path. Probes and the console's own requests never have it.
        if ((request.PathBase.HasValue ? request.PathBase : _pathBase) is { HasValue: true } pathBase
            && request.Path.StartsWithSegments(pathBase, StringComparison.Ordinal, out var rest))
        {
            (request.PathBase, request.Path) = (pathBase, rest.HasValue ? rest : new PathString("/"));
        }

        if (request.PathBase.HasValue)
        {
            RebaseLocation(context.Response, request.PathBase.Value!);
        }

        // The hub's server-sent events are written by the framework.
        if (request.Path.StartsWithSegments(Routes.Hub))
        {
            DisableBuffering(context.Response.Headers);
        }

        return next(context);
    }

    private static void RebaseLocation(HttpResponse response, string pathBase)
    {
        var headers = response.Headers;
        response.OnStarting(() =>
        {
            if (headers.Location.ToString() is ['/', ..] location and not [_, '/', ..])
            {
                headers.Location = pathBase + location;
            }

            return Task.CompletedTask;
        });
    }

    /// <summary>In a chain of proxies, the first value is from the one that the caller addressed.</summary>
    private static string First(HttpRequest request, string header) => request.Headers[header].ToString().Split(',')[0].Trim();

    private bool IsTrusted(IPAddress? peer) =>
        _proxies.Length > 0 && peer is not null && Array.Exists(_proxies, proxy => proxy.Contains(peer.IsIPv4MappedToIPv6 ? peer.MapToIPv4() : peer));

    private void ApplyHost(HttpRequest request)
    {
        // Traefik reports a WebSocket upgrade over TLS as "wss".
        if (First(request, SchemeHeader) is "https" or "wss")
        {
            request.Scheme = Uri.UriSchemeHttps;
        }

        // A page on a rebound name can send this header too, from a browser on the gateway's machine. Its own name must not be replaced.
        if (First(request, HostHeader) is { Length: > 0 } forwarded && (_hosts.Contains(request.Host) || AllowedHosts.IsInternal(request.Host)))
        {
            if (Uri.TryCreate($"https://{forwarded}", UriKind.Absolute, out var url) && url is { PathAndQuery: "/", UserInfo: "", Fragment: "" }
                && HostString.FromUriComponent(url.Authority) is var host && _hosts.Contains(host))
            {
                request.Host = host;
            }
            else if (_warnings.IsNews(HostHeader))
            {
                HostIgnored(logger, forwarded);
            }
        }

        request.Host = _hosts.WithPort(request.Host);
    }

    [LoggerMessage(3260, LogLevel.Warning, "X-Forwarded-Host '{Host}' is ignored. If it is this gateway's public name, add it to Gateway:AllowedOrigins.")]
    private static partial void HostIgnored(ILogger logger, string host);
}
