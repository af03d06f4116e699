using Quorate.Logs.Links;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Api;

internal static class OwnNodes
{
    public static readonly ProblemKind Needed = new(ErrorCodes.NeedsNodes, StatusCodes.Status409Conflict, "The operation requires Quorate nodes");

    /// <summary>Refuses where the cluster runs on an etcd or a Kafka, or in Byzantine mode.</summary>
    /// <param name="instead">What there is instead, in a sentence. Null: the route works on a log backend.</param>
    /// <param name="inConsortium">Replaces <paramref name="instead"/> in Byzantine mode.</param>
    public static RouteHandlerBuilder NeedsNodes(this RouteHandlerBuilder endpoint, string? instead, string? inConsortium = null)
    {
        endpoint.Finally(builder =>
        {
            var next = builder.RequestDelegate!;
            builder.RequestDelegate = context => LogLink.Of(context.RequestServices.GetRequiredService<ClusterClient>()) switch
            {
                { Engine: IBlockEngine } => Refuse($"This cluster runs in Byzantine mode and has no Raft nodes. {inConsortium ?? instead}", context),
                { } log when instead is not null => Refuse($"This cluster runs on the log backend {log.Address} and has no nodes. {instead}", context),
                _ => next(context),
            };
        });
        return endpoint.WithMetadata(new EndpointProblems([Needed]));
    }

    private static Task Refuse(string detail, HttpContext context) => new ProblemResult(Needed, detail).ExecuteAsync(context);
}
