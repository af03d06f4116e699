using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Options;
using Microsoft.Net.Http.Headers;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Platform.Api.Guards;

/// <summary>
/// Keeps the pages of others from using the gateway through the browser of an operator. Where nobody signs in, whoever
/// reaches it may do everything, and any page that is open on this machine reaches it.
/// <para>
/// A page may send what it likes, but not lie about where it comes from: browsers put that into <c>Origin</c> and <c>Sec-Fetch-Site</c>. A
/// request that acts is refused when one of them names somebody else; another port of localhost is another program. Reads stay open, as
/// browsers keep the answers from pages of others. That would end with a name of the attacker's that leads to this machine, which makes the
/// gateway's answers his own (DNS rebinding), so only names that nobody else can have are answered. Programs send neither header.
/// </para>
/// </summary>
internal sealed class BrowserGuard(RequestDelegate next, IOptions<GatewayOptions> options)
{
    private const string FetchSite = "Sec-Fetch-Site";
    private const string FetchDestination = "Sec-Fetch-Dest";

    private readonly HashSet<string> _origins = new(options.Value.AllowedOrigins, StringComparer.OrdinalIgnoreCase);
    private readonly AllowedHosts _hosts = new(options.Value.AllowedOrigins);

    public Task InvokeAsync(HttpContext context)
    {
        var request = context.Request;
        if (!_hosts.Contains(request.Host))
        {
            return new ProblemResult(
                ApiProblems.ForeignHost,
                $"The host '{request.Host}' is not allowed. Use localhost or an IP address, or add the name to Gateway:AllowedOrigins.").ExecuteAsync(context);
        }

        return IsForeign(request) && Acts(context)
            ? new ProblemResult(
                ApiProblems.ForeignOrigin,
                $"Web pages from {Origin(request) ?? "another site"} cannot send this request. To allow it, add the origin to Gateway:AllowedOrigins.")
                .ExecuteAsync(context)
            : next(context);
    }

    private bool IsForeign(HttpRequest request)
    {
        var origin = Origin(request);
        if (origin is not null && _origins.Contains(origin))
        {
            return false;
        }

        var isOwn = origin is null || origin.Equals($"{request.Scheme}://{request.Host}", StringComparison.OrdinalIgnoreCase);
        return !isOwn || request.Headers[FetchSite].ToString() is not ("" or "same-origin" or "none");
    }

    /// <summary>Whether the request may change or hold anything, as all of a hub's do, or shows a page of ours inside of another, to be clicked there.</summary>
    private static bool Acts(HttpContext context)
    {
        var request = context.Request;
        return !(HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method) || HttpMethods.IsOptions(request.Method))
            || (context.GetEndpoint()?.Metadata is { } endpoint && (endpoint.GetMetadata<HubMetadata>() is not null || endpoint.GetMetadata<ActsOnRead>() is not null))
            || request.Headers[FetchDestination].ToString() is "iframe" or "frame" or "embed" or "object";
    }

    private static string? Origin(HttpRequest request) => request.Headers[HeaderNames.Origin].ToString() is { Length: > 0 } origin ? origin : null;
}
