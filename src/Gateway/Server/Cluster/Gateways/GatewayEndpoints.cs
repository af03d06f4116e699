using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Cluster.Gateways;

internal static class GatewayEndpoints
{
    private static readonly ProblemKind Running =
        new(ErrorCodes.GatewayRunning, StatusCodes.Status409Conflict, "The gateway is running");

    public static IServiceCollection AddGateways(this IServiceCollection services) => services
        .AddSingleton<GatewayRegistry>()
        .AddHostedService(provider => provider.GetRequiredService<GatewayRegistry>())
        .AddRoutes(Map);

    private static void Map(IEndpointRouteBuilder routes)
    {
        var gateways = routes.MapGroup("").WithTags("Cluster").Needs(AccessAreas.Cluster, byName: false);
        gateways.MapOperation(HttpMethods.Get, Routes.Gateways, ListGateways, ApiProblems.NoQuorum);
        gateways.MapCommand(HttpMethods.Delete, Routes.Gateways + "/{id}", RemoveGateway, Running)
            .Needs(AccessAreas.Cluster, AccessLevels.Manage, byName: false);
    }

    /// <summary>
    /// Lists the gateways, including those that have vanished without an orderly stop. Works without a quorum once the
    /// gateway has loaded the replicated state.
    /// </summary>
    private static Ok<Page<GatewayView>> ListGateways(GatewayRegistry registry) =>
        TypedResults.Ok(new Page<GatewayView>(Known(registry), null));

    /// <summary>
    /// Removes a missing gateway from the topology, which ends its alert. If it returns, it is listed again.
    /// </summary>
    private static async Task<Execute<DeletedResponse>> RemoveGateway(
        SegmentName id, GatewayRegistry registry, ClusterClient cluster)
    {
        await cluster.TryCatchUpAsync();
        var found = Known(registry).Find(each => each.Id == id.Value);
        if (found?.State == GatewayStates.Up)
        {
            var detail = $"Gateway '{id.Value}' is running. Stop it, and it leaves the topology by itself.";
            throw new RefusedRequestException(new ProblemResult(Running, detail) { Field = "id" });
        }

        return Execute.Command(
            GatewayRegistry.Records.Put(id.Value, null),
            (CommandResult.Done _) => new DeletedResponse(id.Value, Existed: found is not null));
    }

    private static List<GatewayView> Known(GatewayRegistry registry) =>
        registry.List() ?? throw new NoQuorumException(false);
}
