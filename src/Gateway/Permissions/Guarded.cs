using System.Buffers;
using Microsoft.AspNetCore.Components.Endpoints;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.AspNetCore.SignalR;
using Quorate.Gateway.Api.OpenApi;

namespace Quorate.Gateway.Permissions;

/// <summary>What guard and audit ask of an endpoint with each request, looked up once.</summary>
internal sealed class Guarded(Endpoint endpoint)
{
    private static readonly PathString[] Roots = ["/api", "/_api", "/metrics", "/healthz"];
    private static readonly SearchValues<char> Plain = SearchValues.Create("abcdefghijklmnopqrstuvwxyz0123456789-._~/");

    public Endpoint Endpoint => endpoint;

    public Need? Need { get; } = endpoint.Metadata.GetMetadata<Need>();

    public string Operation { get; } = endpoint.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName ?? "";

    /// <summary>Whether all its paths are the API's; some of a catch-all route may be too.</summary>
    public bool IsApi { get; } = endpoint is RouteEndpoint { RoutePattern.RawText: ['/', ..] pattern } && IsOfApi(new PathString(pattern));

    public bool IsCommand { get; } = endpoint.IsCommand();

    public bool IsPage { get; } = endpoint.Metadata.GetMetadata<ComponentTypeMetadata>() is not null;

    public bool IsHub { get; } = endpoint.Metadata.GetMetadata<HubMetadata>() is not null;

    public bool IsStream { get; } = endpoint.Metadata.GetMetadata<LivePayloadDoc>() is not null;

    public static bool IsOfApi(PathString path) => Array.Exists(Roots, root => path.StartsWithSegments(root));

    /// <summary>In one spelling, whichever the request had: the trail of an object is found by it.</summary>
    public string PathOf(HttpRequest request) => request.Path.Value is [.., not '/'] path && !path.AsSpan().ContainsAnyExcept(Plain) ? path : Respell(request.RouteValues);

    private string Respell(RouteValueDictionary values) => string.Concat(((RouteEndpoint)endpoint).RoutePattern.PathSegments.Select(segment => "/" + (segment.Parts[0] is RoutePatternParameterPart part
        ? Uri.EscapeDataString(Uri.UnescapeDataString(values[part.Name] as string ?? ""))
        : ((RoutePatternLiteralPart)segment.Parts[0]).Content)));
}
