namespace Quorate.Gateway.Api;

/// <summary>
/// Endpoint metadata that calls the handler of a frequent operation without the framework's binding, which costs more than the handler.
/// A shortcut replaces only the binding: middleware, permissions, input checks, approvals and the routing to a region still apply.
/// </summary>
/// <param name="call">Returns the handler's result. For any unusual request it returns null without consuming the body, and the framework binds it.</param>
internal sealed class Shortcut(Func<HttpContext, IResult?> call)
{
    /// <summary>Puts the endpoint's shortcut before its delegate. Filters run inside that delegate, so an endpoint with one takes no shortcut.</summary>
    public static RequestDelegate Before(RequestDelegate bound, EndpointBuilder? endpoint) =>
        endpoint is { FilterFactories.Count: 0 } && endpoint.Metadata.OfType<Shortcut>().FirstOrDefault() is { } shortcut ? shortcut.Or(bound) : bound;

    private RequestDelegate Or(RequestDelegate bound) => context => call(context)?.ExecuteAsync(context) ?? bound(context);
}

internal static class ShortcutExtensions
{
    public static RouteHandlerBuilder WithShortcut(this RouteHandlerBuilder endpoint, Func<HttpContext, IResult?> call) =>
        endpoint.WithMetadata(new Shortcut(call));
}
