using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>Applies a system that another gateway has just added, edited or removed, before a request uses it.</summary>
internal static class SystemCatchUp
{
    /// <remarks>The filter comes first, because the filter of payloads reads the system's policy.</remarks>
    public static void ApplyTo(IEndpointRouteBuilder routes) => ((IEndpointConventionBuilder)routes).Add(endpoint =>
    {
        if (endpoint is RouteEndpointBuilder { RoutePattern.RawText: { } pattern }
            && pattern.StartsWith(Routes.Systems, StringComparison.Ordinal))
        {
            var usesSystem = pattern.Contains("/{name}/", StringComparison.Ordinal)
                && !pattern.Contains("/connection", StringComparison.Ordinal);
            endpoint.FilterFactories.Insert(0, (_, next) => call => InvokeAsync(call, next, usesSystem));
        }
    });

    private static async ValueTask<object?> InvokeAsync(
        EndpointFilterInvocationContext call, EndpointFilterDelegate next, bool usesSystem)
    {
        var route = call.HttpContext.Request.RouteValues;
        var name = route["name"] as string ?? "";
        var systems = call.HttpContext.RequestServices.GetRequiredService<SystemSet>();

        // Requests for the data of a known system do not pay for a read from the leader.
        if (route.ContainsKey("action") || (name != "" && systems.Find(name) is null))
        {
            await call.HttpContext.RequestServices.GetRequiredService<ClusterClient>().TryCatchUpAsync();
        }

        // A gateway that has just joined receives a system before the key that decrypts its connection string.
        if (systems.IsOutdated || systems.Find(name)?.View.Kind == SystemSet.Unknown)
        {
            await systems.FollowAsync();
        }

        if (usesSystem && systems.Find(name) is { } watch)
        {
            await watch.AwaitFirstPollAsync(call.HttpContext.RequestAborted);
        }

        return await next(call);
    }
}
