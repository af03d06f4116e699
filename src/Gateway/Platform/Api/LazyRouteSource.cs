using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.Primitives;

namespace Quorate.Gateway.Api;

/// <summary>
/// The routes of a group, each compiled at its first request. The framework would compile all handlers at every start, at about 3 ms each. Under
/// <see cref="DeferredEndpoints"/>, the metadata of a route is deferred too.
/// </summary>
internal sealed class LazyRouteSource : EndpointDataSource
{
    private readonly List<(string Method, string Pattern, EndpointDataSource Source)> _routes = [];

    public override IReadOnlyList<Endpoint> Endpoints => [.. _routes.SelectMany(route => route.Source.Endpoints)];

    public override IChangeToken GetChangeToken() => NullChangeToken.Singleton;

    public override IReadOnlyList<Endpoint> GetGroupedEndpoints(RouteGroupContext context)
    {
        var deferred = DeferredEndpoints.Of(context);
        return _routes.ConvertAll(route =>
        {
            return deferred?.CreatePlaceholder(route.Method, context.Prefix, route.Pattern, Build) ?? Build();

            Endpoint Build() => route.Source.GetGroupedEndpoints(context)[0];
        });
    }

    public RouteHandlerBuilder Add(IEndpointRouteBuilder group, string method, string pattern, Delegate handler)
    {
        // The framework builds all endpoints of a source together, so each route gets a source of its own.
        var single = new SingleRoute(group);
        var builder = RouteHandlerServices.Map(single, pattern, handler, [method], RequestDelegateFactory.InferMetadata, CompileLater);
        _routes.Add((method, pattern, single.DataSources.First()));
        return builder;
    }

    private static RequestDelegateResult CompileLater(Delegate handler, RequestDelegateFactoryOptions options, RequestDelegateMetadataResult? metadata)
    {
        var compiled = new Lazy<RequestDelegate>(() => RequestDelegateFactory.Create(handler, options, metadata).RequestDelegate);
        return new RequestDelegateResult(Shortcut.Before(context => compiled.Value(context), options.EndpointBuilder), []);
    }

    private sealed class SingleRoute(IEndpointRouteBuilder group) : IEndpointRouteBuilder
    {
        public IServiceProvider ServiceProvider => group.ServiceProvider;

        public ICollection<EndpointDataSource> DataSources { get; } = [];

        public IApplicationBuilder CreateApplicationBuilder() => group.CreateApplicationBuilder();
    }
}

internal static class LazyRouteExtensions
{
    public static RouteHandlerBuilder MapLazily(this IEndpointRouteBuilder routes, string method, string pattern, Delegate handler)
    {
        if (routes.DataSources.OfType<LazyRouteSource>().FirstOrDefault() is not { } source)
        {
            routes.DataSources.Add(source = new LazyRouteSource());
        }

        return source.Add(routes, method, pattern, handler);
    }
}
