using Microsoft.AspNetCore.Routing;

namespace Quorate.Server.Platform.Http;

/// <summary>HEAD works wherever GET does (RFC 9110 §9.3.2): the same handler runs, and the server leaves its body out.</summary>
internal static class HeadRequests
{
    public static readonly HttpMethodMetadata GetAndHead = new([HttpMethods.Get, HttpMethods.Head]);

    public static TBuilder AnswersHead<TBuilder>(this TBuilder endpoints)
        where TBuilder : IEndpointConventionBuilder
    {
        endpoints.Finally(endpoint =>
        {
            if (endpoint.Metadata.OfType<IHttpMethodMetadata>().LastOrDefault()?.HttpMethods is ["GET"])
            {
                endpoint.Metadata.Add(GetAndHead);
            }
        });
        return endpoints;
    }
}
