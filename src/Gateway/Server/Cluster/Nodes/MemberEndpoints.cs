using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Node;
using Quorate.Node.Transport;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Cluster.Nodes;

/// <summary>Who is in the cluster: adding and removing nodes, checking that they agree, taking a backup.</summary>
internal static class MemberEndpoints
{
    private const string Instead = "Add and remove members with the log backend's own tools. A gateway joins by starting with the same Cluster:Log.";
    private const string InConsortium = $"Admit and remove members by a motion: POST {Routes.Motions}.";

    /// <summary>What it does to add or remove one depends on all the others.</summary>
    private static readonly RevisionOf Revision = new((state, _, _) => state.Nodes.All().Select(node => new { node.Id, node.Incarnation, node.Voter, node.Retired }));

    public static void Map(IEndpointRouteBuilder routes)
    {
        var members = routes.MapGroup("").WithTags("Cluster").WithMetadata(Revision).Needs(AccessAreas.Cluster);
        members.MapOperation(HttpMethods.Get, Routes.Members, ListMembers).Needs(AccessAreas.Members);
        members.MapCommand(HttpMethods.Post, Routes.Members, AddMember, ClusterProblems.NodeExists, ClusterProblems.NodeAddressTaken).Needs(AccessAreas.Everything, AccessLevels.Manage)
            .NeedsNodes(Instead, InConsortium);
        members.MapCommand(HttpMethods.Delete, Routes.Members + "/{id}", RemoveMember, ClusterProblems.NodeNotFound, ClusterProblems.UnsafeChange).Needs(AccessAreas.Members, AccessLevels.Manage)
            .NeedsNodes(Instead, InConsortium);
        members.MapCommand(HttpMethods.Get, Routes.Consistency, CheckConsistency).WithMetadata(new ActsOnRead());
    }

    /// <summary>Lists the cluster's members, including nodes that are joining or being removed.</summary>
    private static Ok<Page<MemberView>> ListMembers(Members members) => TypedResults.Ok(new Page<MemberView>(members.List(), null));

    /// <summary>
    /// Adds a node to the cluster as a learner, and promotes it to a voter once it has caught up. Also re-adds a removed node, or updates a member's address
    /// (members usually report a new address themselves). With <c>dryRun=true</c>, only reports the effect on the quorum.
    /// </summary>
    private static async Task<Results<Ok<MemberChange>, Accepted<MemberChange>, Refusal>> AddMember(
        AddMemberRequest request, WriteHeaders headers, DryRunQuery dryRun, Members members, CancellationToken cancel)
    {
        var id = Names.Require("id", request.Id);
        if (!NodeOptions.IsName(id, Core.Raft.NodeId.MaxLength))
        {
            throw new InvalidArgumentException("id", $"The id must have 1 to {Core.Raft.NodeId.MaxLength} letters, digits, '.', '_' or '-'.");
        }

        if (request.Address is null && !members.RunsNodesHere)
        {
            throw new InvalidArgumentException("address", "Specify the node's address as host:port. This gateway cannot start nodes.");
        }

        if (request.Address is not null && !Addresses.TryParse(request.Address, lowestPort: 1, out _))
        {
            throw new InvalidArgumentException("address", "The address must be host:port, with a port from 1 to 65535.");
        }

        if (request.Region is not null && !NodeOptions.IsName(request.Region, Core.Raft.NodeId.MaxLength))
        {
            throw new InvalidArgumentException("region", "The region must have 1 to 64 letters, digits, '.', '_' or '-'.");
        }

        if (members.IsMember(id) && (request.Address is null || members.Find(id)?.Address == request.Address))
        {
            return (Refusal)new ProblemResult(ClusterProblems.NodeExists, $"'{id}' is already a member.") { Field = "id" };
        }

        if (request.Address is not null && members.HolderOf(request.Address, id) is { } holder)
        {
            return (Refusal)new ProblemResult(ClusterProblems.NodeAddressTaken, $"'{holder}' already has this address.") { Field = "address" };
        }

        if (request.Address is null && members.IsAlias(id))
        {
            throw new InvalidArgumentException(
                "id", $"On this file system, '{id}' names the data directory of another node. Choose another id.");
        }

        var known = members.Find(id);
        var voter = request.Voter ?? known?.Voter ?? true;
        var change = members.PreviewAdd(id, voter, dryRun.Value);
        if (dryRun.Value)
        {
            return TypedResults.Ok(change);
        }

        var result = await members.AddAsync(id, request.Address, request.Region ?? known?.Region, voter, headers.Options, cancel);
        return result is CommandResult.Done ? TypedResults.Accepted(Routes.Members, change) : new Refusal(result);
    }

    /// <summary>
    /// Removes a node from the cluster. The node stops, and cannot rejoin until it is added again. With <c>dryRun=true</c>, only reports the effect on the
    /// quorum.
    /// </summary>
    private static async Task<Results<Ok<MemberChange>, Accepted<MemberChange>, Refusal>> RemoveMember(
        SegmentName id, WriteHeaders headers, DryRunQuery dryRun, Members members, CancellationToken cancel)
    {
        // One that is wanted back, and has not come yet, can be given up too.
        if (!members.IsMember(id.Value) && members.Find(id.Value) is null or { Retired: true })
        {
            return (Refusal)ClusterProblems.NoMember(id.Value);
        }

        var change = members.PreviewRemove(id.Value, dryRun.Value);
        if (dryRun.Value)
        {
            return TypedResults.Ok(change);
        }

        if (change.After.FaultTolerance < 0)
        {
            return (Refusal)new ProblemResult(ClusterProblems.UnsafeChange, change.Warnings[0]).With("change", change);
        }

        if (await members.RetireAsync(id.Value, headers.Options, cancel) is not CommandResult.Done and var refused)
        {
            return new Refusal(refused);
        }

        return await members.RemoveAsync(id.Value, cancel) ? TypedResults.Ok(change) : TypedResults.Accepted(Routes.Members, change);
    }

    /// <summary>Checks that the replicas are consistent by comparing every node's state hash at the same log index.</summary>
    private static async Task<Ok<ConsistencyReport>> CheckConsistency(ConsistencyCheck check, CancellationToken cancel) =>
        TypedResults.Ok(await check.RunAsync(WriteOptions.None, cancel));
}
