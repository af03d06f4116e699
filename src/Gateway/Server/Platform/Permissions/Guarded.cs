using Microsoft.AspNetCore.Components.Endpoints;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.AspNetCore.SignalR;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Permissions;

/// <summary>What guard and audit ask of an endpoint with each request, looked up once.</summary>
internal sealed class Guarded(Endpoint endpoint)
{
    /// <summary>What the audit calls a request to the hub, whose two endpoints cannot have one name.</summary>
    public const string Subscribe = "subscribe";

    private static readonly PathString[] Roots = ["/api", "/_api", "/metrics", "/healthz"];

    /// <summary>Literal text and names of parameters by turns, with text at both ends.</summary>
    private readonly string[] _pattern = Split((endpoint as RouteEndpoint)?.RoutePattern);

    public Endpoint Endpoint => endpoint;

    public Need? Need { get; } = endpoint.Metadata.GetMetadata<Need>();

    public string Operation { get; } = endpoint.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName ?? (endpoint.Metadata.GetMetadata<HubMetadata>() is null ? "" : Subscribe);

    /// <summary>Whether all its paths are the API's; some of a catch-all route may be too.</summary>
    public bool IsApi { get; } = endpoint is RouteEndpoint { RoutePattern.RawText: ['/', ..] pattern } && IsOfApi(new PathString(pattern));

    public bool IsCommand { get; } = endpoint.IsCommand();

    public bool IsPage { get; } = endpoint.Metadata.GetMetadata<ComponentTypeMetadata>() is not null;

    public bool IsHub { get; } = endpoint.Metadata.GetMetadata<HubMetadata>() is not null;

    public bool IsStream { get; } = endpoint.Metadata.GetMetadata<LivePayloadDoc>() is not null;

    public static bool IsOfApi(PathString path) => Array.Exists(Roots, root => path.StartsWithSegments(root));

    /// <summary>The path as the audit has it. In one spelling, whichever the request had: the trail of an object is found by it.</summary>
    public string ResourceOf(HttpRequest request)
    {
        var resource = _pattern[0];
        for (var i = 1; i < _pattern.Length; i += 2)
        {
            var segment = request.RouteValues[_pattern[i]] as string ?? "";
            var name = segment.StartsWith(SegmentName.ReservedMark, StringComparison.OrdinalIgnoreCase)
                ? Uri.UnescapeDataString(segment[SegmentName.ReservedMark.Length..])
                : segment;
            resource = resource + Routes.Segment(Uri.UnescapeDataString(name)) + _pattern[i + 1];
        }

        return resource;
    }

    private static string[] Split(RoutePattern? pattern) => AuditContexts.ResourceOf(string.Concat(
        pattern?.PathSegments.Select(segment => segment.Parts[0] is RoutePatternParameterPart part ? $"/{{{part.Name}}}" : $"/{((RoutePatternLiteralPart)segment.Parts[0]).Content}") ?? [])).Split('{', '}');
}
