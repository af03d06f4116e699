using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing.Patterns;

namespace Quorate.Gateway.Api;

/// <summary>
/// Builds each endpoint of a group at its first request, which saves about 1 ms per route at every start. The router sees only placeholders with a method and
/// a pattern. <see cref="Substitute"/> replaces the matched placeholder, and applies the two rules that the router would have read from its metadata.
/// </summary>
internal sealed class DeferredEndpoints
{
    private static readonly HttpMethodMetadata GetAndHead = new([HttpMethods.Get, HttpMethods.Head]);

    private static readonly Endpoint UnsupportedMediaType = new(
        Results.StatusCode(StatusCodes.Status415UnsupportedMediaType).ExecuteAsync, EndpointMetadataCollection.Empty, "415 Unsupported Media Type");

    private readonly Dictionary<string, Lazy<Target>> _reads = [];

    public static void ApplyTo(IEndpointConventionBuilder group) => group.Add(new DeferredEndpoints().Mark);

    /// <returns>Null if the group's endpoints are built immediately.</returns>
    public static DeferredEndpoints? Of(RouteGroupContext group) => group.Conventions.Select(each => each.Target).OfType<DeferredEndpoints>().FirstOrDefault();

    /// <returns>The endpoint that a placeholder stands for. Any other endpoint is returned unchanged.</returns>
    public static Endpoint Resolve(Endpoint endpoint) => endpoint.Metadata.GetMetadata<Lazy<Target>>()?.Value.Endpoint ?? endpoint;

    /// <summary>Middleware that must directly follow routing.</summary>
    public static RequestDelegate Substitute(RequestDelegate next) => context =>
    {
        if (context.GetEndpoint()?.Metadata.GetMetadata<Lazy<Target>>()?.Value is { } target)
        {
            var isUnsupported = target.TakesJson && !string.IsNullOrEmpty(context.Request.ContentType) && !JsonBody.IsJson(context.Request);
            context.SetEndpoint(isUnsupported ? UnsupportedMediaType : target.Endpoint);
            if (target.SizeLimit is { } limit && context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } body)
            {
                body.MaxRequestBodySize = limit.MaxRequestBodySize;
            }
        }

        return next(context);
    };

    public Endpoint CreatePlaceholder(string method, RoutePattern prefix, string pattern, Func<Endpoint> build)
    {
        var route = RoutePatternFactory.Combine(prefix, RoutePatternFactory.Parse(pattern));
        var target = new Lazy<Target>(() =>
        {
            // The input check of a PUT accepts the members that the GET of the same route returns, and learns them when the GET is built.
            _ = HttpMethods.IsPut(method) ? _reads.GetValueOrDefault(route.RawText!)?.Value : null;
            return new Target(build());
        });
        if (HttpMethods.IsGet(method))
        {
            _reads[route.RawText!] = target;
        }

        // A HEAD route of its own precedes the HEAD that comes with a GET.
        var metadata = new EndpointMetadataCollection(HttpMethods.IsGet(method) ? GetAndHead : new HttpMethodMetadata([method]), target);
        return new RouteEndpoint(NotSubstituted, route, HttpMethods.IsHead(method) ? -1 : 0, metadata, $"{method} {route.RawText}");
    }

    private static Task NotSubstituted(HttpContext context) => throw new InvalidOperationException($"{nameof(Substitute)} is missing from the pipeline.");

    /// <summary>The convention by which <see cref="Of"/> finds this object.</summary>
    private void Mark(EndpointBuilder endpoint) => endpoint.Metadata.Add(this);

    private sealed class Target(Endpoint endpoint)
    {
        public Endpoint Endpoint { get; } = endpoint;

        public bool TakesJson { get; } = endpoint.Metadata.GetMetadata<IAcceptsMetadata>()?.ContentTypes is [Answer.Json];

        public IRequestSizeLimitMetadata? SizeLimit { get; } = endpoint.Metadata.GetMetadata<IRequestSizeLimitMetadata>();
    }
}
