using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Replication.Regions;

/// <summary>
/// Has a request answered by the region that it names, in its path or its query: with the services of that region when this process serves it, else by its
/// own gateway. A list can also be asked for of all regions.
/// </summary>
internal sealed class RegionRouter(RegionSet regions, RegionServices services, RegionsElsewhere elsewhere, AllRegions all)
{
    public Task AnswerAsync(HttpContext context, RequestDelegate handler)
    {
        var request = context.Request;
        var name = request.RouteValues[RegionSet.Parameter] is string segment
            ? Names.Require(RegionSet.Parameter, SegmentName.Decode(segment, RegionSet.Parameter))
            : request.QueryString.HasValue ? request.Query[RegionSet.Parameter].ToString() : "";
        if (elsewhere.Takes(request, name))
        {
            return elsewhere.AnswerAsync(context, name);
        }

        if (name == RegionSet.All && !regions.Options.AreOff && context.GetEndpoint()?.Metadata.GetMetadata<MergesRegions>() is null)
        {
            return all.AnswerAsync(context, handler);
        }

        context.RequestServices = services.Of(name == RegionSet.All ? regions.First : regions.Require(name));
        return handler(context);
    }
}

/// <summary>Marks an endpoint whose handler serves <c>region=all</c> itself.</summary>
internal sealed class MergesRegions;

internal static class RegionRouting
{
    private static readonly ParameterDoc InQuery = new(RegionSet.Parameter, ParameterLocation.Query,
        "The target region. Default: the gateway's own. Lists also accept `all`, which adds `region` to each item.");

    private static readonly ParameterDoc InPath = new(RegionSet.Parameter, ParameterLocation.Path, "The region id.") { Required = true };

    private static readonly ProblemKind[] Problems = [ApiProblems.InvalidArgument, ApiProblems.RegionNotFound, ApiProblems.RegionUnavailable];

    /// <summary>Lets requests name a region; but for those that ask how this very gateway is, and whom it lets in.</summary>
    public static TBuilder AnswersForRegions<TBuilder>(this TBuilder endpoints)
        where TBuilder : IEndpointConventionBuilder
    {
        endpoints.Finally(endpoint =>
        {
            if (endpoint is not RouteEndpointBuilder { RoutePattern: var route } || route.RawText is Routes.Live or Routes.Ready or Routes.Serving
                || route.RawText!.StartsWith(Routes.Access, StringComparison.Ordinal))
            {
                return;
            }

            var (router, handler) = (endpoint.ApplicationServices.GetRequiredService<RegionRouter>(), endpoint.RequestDelegate!);
            endpoint.RequestDelegate = context => router.AnswerAsync(context, handler);
            endpoint.Metadata.Add(route.GetParameter(RegionSet.Parameter) is null ? InQuery : InPath);
            if (endpoint.Metadata.OfType<EndpointProblems>().FirstOrDefault() is { } own)
            {
                endpoint.Metadata[endpoint.Metadata.IndexOf(own)] = new EndpointProblems([.. own.Kinds, .. Problems]);
            }
        });
        return endpoints;
    }
}
