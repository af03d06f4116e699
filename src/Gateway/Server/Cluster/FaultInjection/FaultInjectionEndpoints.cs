using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Api.Retries;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Cluster.FaultInjection;

/// <summary>Failures on demand. All of it answers 404 where fault injection is off.</summary>
internal static class FaultInjectionEndpoints
{
    private static readonly string[] Behaviors =
        [Misbehaviors.Equivocate, Misbehaviors.Silent, Misbehaviors.Censor, Misbehaviors.LieAboutTime, Misbehaviors.Diverge];

    public static IServiceCollection AddFaultInjection(this IServiceCollection services, bool enabled)
    {
        if (enabled)
        {
            // Byzantine mode has registered its own.
            services.TryAddSingleton<IFaultInjector, FaultInjector>();
        }

        return services.AddRoutes(Map);
    }

    private static void Map(IEndpointRouteBuilder routes)
    {
        var nodes = routes.MapGroup(Routes.FaultInjection + "/nodes/{id}")
            .WithTag("Fault injection", "Stops and isolates nodes and cuts region links in a test cluster. Requires `FaultInjection:Enabled=true`.")
            .WithMetadata(StoredResponse.InGateway).Needs(AccessAreas.Cluster, AccessLevels.Manage);
        ProblemKind[] ofNodes = [ApiProblems.InvalidArgument, ApiProblems.NotFound, ClusterProblems.NodeNotFound];
        nodes.MapOperation(HttpMethods.Post, "/" + FaultActions.Stop, StopNode, ofNodes);
        nodes.MapOperation(HttpMethods.Post, "/" + FaultActions.Start, StartNode, ofNodes);
        nodes.MapOperation(HttpMethods.Post, "/" + FaultActions.Isolate, IsolateNode, ofNodes);
        nodes.MapOperation(HttpMethods.Post, "/" + FaultActions.Heal, HealNode, ofNodes);
        nodes.MapOperation(HttpMethods.Post, "/" + FaultActions.Misbehave, Misbehave, [.. ofNodes, ConsortiumRoutes.Needed]);

        var links = routes.MapGroup(Routes.FaultInjection + "/links/{from}/{to}").WithTags("Fault injection")
            .WithMetadata(StoredResponse.InGateway).Needs(AccessAreas.Cluster, AccessLevels.Manage);
        ProblemKind[] ofLinks = [ApiProblems.InvalidArgument, ApiProblems.NotFound];
        links.MapOperation(HttpMethods.Post, "/cut", CutLink, ofLinks);
        links.MapOperation(HttpMethods.Post, "/heal", HealLink, ofLinks);
    }

    /// <summary>Stops a node abruptly to simulate a process crash. Has no effect on a node that is already stopped.</summary>
    private static Task<Results<Ok<NodeFault>, ProblemResult>> StopNode(
        SegmentName id, ReasonHeader reason, [FromServices] IFaultInjector? faults, CancellationToken cancel) =>
        Answer(id, faults?.StopAsync(id.Value, reason.Value, cancel));

    /// <summary>Restarts a stopped node from its data directory. Has no effect on a running node.</summary>
    private static Task<Results<Ok<NodeFault>, ProblemResult>> StartNode(
        SegmentName id, ReasonHeader reason, [FromServices] IFaultInjector? faults, CancellationToken cancel) =>
        Answer(id, faults?.StartAsync(id.Value, reason.Value, cancel));

    /// <summary>Simulates a network partition: blocks traffic in both directions between a running node and the other nodes.</summary>
    private static Task<Results<Ok<NodeFault>, ProblemResult>> IsolateNode(
        SegmentName id, ReasonHeader reason, [FromServices] IFaultInjector? faults, CancellationToken cancel) =>
        Answer(id, faults?.IsolateAsync(id.Value, reason.Value, cancel));

    /// <summary>Makes a member in Byzantine mode deviate from the protocol until it is healed.</summary>
    private static async Task<Results<Ok<MemberFault>, ProblemResult>> Misbehave(
        SegmentName id, MisbehaveRequest? request, ReasonHeader reason, [FromServices] IFaultInjector? faults, HttpContext context)
    {
        var behavior = request?.Behavior ?? Misbehaviors.Equivocate;
        if (!Behaviors.Contains(behavior))
        {
            throw new InvalidArgumentException("behavior", $"'behavior' must be one of {string.Join(", ", Behaviors)}, but is '{behavior}'.");
        }

        if (faults is null)
        {
            return Off();
        }

        context.Consortium();
        return await ((IMisbehaviorInjector)faults).MisbehaveAsync(id.Value, behavior, reason.Value) is { } fault ? TypedResults.Ok(fault) : NoNode(id);
    }

    /// <summary>Reconnects an isolated node to the other nodes. In Byzantine mode, also ends a member's misbehavior.</summary>
    private static Task<Results<Ok<NodeFault>, ProblemResult>> HealNode(
        SegmentName id, ReasonHeader reason, [FromServices] IFaultInjector? faults, CancellationToken cancel) =>
        Answer(id, faults?.HealAsync(id.Value, reason.Value, cancel));

    /// <summary>Simulates a network partition between two regions. Neither region receives the other's writes until the link is healed.</summary>
    private static Results<Ok<LinkFault>, ProblemResult> CutLink(
        SegmentName from, SegmentName to, ReasonHeader reason, RegionSet regions, [FromServices] IFaultInjector? faults) =>
        SetLink(regions.Require(from.Value), regions.Require(to.Value), cut: true, reason, faults);

    /// <summary>Ends a simulated network partition between two regions, so that replication resumes.</summary>
    private static Results<Ok<LinkFault>, ProblemResult> HealLink(
        SegmentName from, SegmentName to, ReasonHeader reason, RegionSet regions, [FromServices] IFaultInjector? faults) =>
        SetLink(regions.Require(from.Value), regions.Require(to.Value), cut: false, reason, faults);

    private static Results<Ok<LinkFault>, ProblemResult> SetLink(Region from, Region to, bool cut, ReasonHeader reason, IFaultInjector? faults)
    {
        if (from.Id == to.Id)
        {
            throw new InvalidArgumentException("to", "A link connects two different regions.");
        }

        return faults is null ? Off() : TypedResults.Ok(faults.SetLink(from.Id, to.Id, cut, reason.Value));
    }

    private static ProblemResult Off() => new(
        ApiProblems.NotFound, "Fault injection is disabled. It requires embedded nodes and FaultInjection:Enabled=true.");

    private static async Task<Results<Ok<NodeFault>, ProblemResult>> Answer(SegmentName id, Task<NodeFault?>? action)
    {
        if (action is null)
        {
            return Off();
        }

        return await action is { } node ? TypedResults.Ok(node) : NoNode(id);
    }

    private static ProblemResult NoNode(SegmentName id) => new(ClusterProblems.NodeNotFound, $"This process has no node '{id.Value}'.") { Field = "id" };
}
