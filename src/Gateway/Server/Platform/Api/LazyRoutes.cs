using Microsoft.AspNetCore.Routing.Patterns;

namespace Quorate.Server.Platform.Api;

/// <summary>Compiles each handler at its first request. The framework would compile all handlers at every start, at about 3 ms each.</summary>
internal static class LazyRoutes
{
    public static RouteHandlerBuilder MapLazily(this IEndpointRouteBuilder routes, string method, string pattern, Delegate handler) =>
        RouteHandlerServices.Map(routes, pattern, handler, [method], HandlerMetadata.Infer, CompileLater);

    private static RequestDelegateResult CompileLater(
        Delegate handler, RequestDelegateFactoryOptions options, RequestDelegateMetadataResult? _)
    {
        var compiled = new Lazy<RequestDelegate>(() => Compile(handler, options));
        return new RequestDelegateResult(context => compiled.Value(context), []);
    }

    private static RequestDelegate Compile(Delegate handler, RequestDelegateFactoryOptions options)
    {
        // The factory infers the metadata again. The endpoint's own builder must not receive it twice.
        var endpoint = options.EndpointBuilder!;
        var scratch = new RouteEndpointBuilder(null, RoutePatternFactory.Parse(""), order: 0)
        {
            ApplicationServices = endpoint.ApplicationServices,
        };
        foreach (var filter in endpoint.FilterFactories)
        {
            scratch.FilterFactories.Add(filter);
        }

        var scratchOptions = new RequestDelegateFactoryOptions
        {
            ServiceProvider = options.ServiceProvider,
            RouteParameterNames = options.RouteParameterNames,
            ThrowOnBadRequest = options.ThrowOnBadRequest,
            DisableInferBodyFromParameters = options.DisableInferBodyFromParameters,
            EndpointBuilder = scratch,
        };
        return RequestDelegateFactory.Create(handler, scratchOptions).RequestDelegate;
    }
}
