using Quorate.Engines.Links;
using Quorate.Gateway.Api.OpenApi;

namespace Quorate.Gateway.Api;

internal static class OwnNodes
{
    private static readonly ProblemKind Needed = new(ErrorCodes.NeedsNodes, StatusCodes.Status409Conflict, "The operation requires Quorate nodes");

    /// <summary>Refuses where the cluster runs on an etcd or a Kafka.</summary>
    /// <param name="instead">What there is instead, in a sentence.</param>
    public static RouteHandlerBuilder NeedsNodes(this RouteHandlerBuilder endpoint, string instead)
    {
        endpoint.Finally(builder =>
        {
            var next = builder.RequestDelegate!;
            builder.RequestDelegate = context => LogLink.Of(context.RequestServices.GetRequiredService<ClusterClient>()) is { } log
                ? new ProblemResult(Needed, $"This cluster runs on the log backend {log.Address} and has no nodes. {instead}").ExecuteAsync(context)
                : next(context);
        });
        return endpoint.WithMetadata(new EndpointProblems([Needed]));
    }
}
