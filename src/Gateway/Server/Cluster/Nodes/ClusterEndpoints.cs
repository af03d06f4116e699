using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;

namespace Quorate.Server.Cluster.Nodes;

/// <summary>What an operator asks about the nodes themselves. The answers need no quorum: they are wanted most when there is none.</summary>
internal static class ClusterEndpoints
{
    private const string Instead = "The log backend elects its own leaders: use etcdctl move-leader, or kafka-leader-election.";
    private const string InConsortium = "Members take turns to propose blocks.";

    public static void Map(IEndpointRouteBuilder routes)
    {
        var cluster = routes.MapGroup("")
            .WithTag("Cluster", "Topology, leadership, settings, consistency checks and backups.")
            .Needs(AccessAreas.Cluster);
        cluster.MapOperation(HttpMethods.Get, Routes.Cluster, GetCluster);
        cluster.MapOperation(HttpMethods.Get, Routes.Leaders, ListLeaders, ApiProblems.InvalidArgument, RecordReader.Unavailable);
        cluster.MapOperation(HttpMethods.Get, Routes.Beliefs, GetBeliefs);
        cluster.MapOperation(
            HttpMethods.Post, Routes.Leadership, TransferLeadership,
            ApiProblems.InvalidArgument, ClusterProblems.NodeNotFound, ClusterProblems.TransferFailed, ApiProblems.NoQuorum).Needs(AccessAreas.Cluster, AccessLevels.Manage)
            .NeedsNodes(Instead, InConsortium);
        cluster.MapOperation(
            HttpMethods.Post, Routes.Election, HoldElection,
            ApiProblems.InvalidArgument, ClusterProblems.TransferFailed, ApiProblems.NoQuorum)
            .Needs(AccessAreas.Cluster, AccessLevels.Manage)
            .NeedsNodes(Instead, InConsortium);
    }

    /// <summary>Returns the cluster topology: the nodes, the current leader, and how many more node failures the cluster can tolerate.</summary>
    private static Ok<Topology> GetCluster(ITopologySource topology) => TypedResults.Ok(topology.Current);

    /// <summary>
    /// Lists the Raft terms that had a leader, newest first. Returns the terms that the cluster retains; with a time range, also the archived terms in that
    /// range.
    /// </summary>
    private static async Task<PageAnswer<LeaderTerm>> ListLeaders(
        PageQuery page, RangeQuery range, Region region, RecordReader archive, LeaderObservations observations, CancellationToken cancel)
    {
        var kept = region.Cluster.Peek(state => state.Terms.All().ToList()).ConvertAll(term => LeadersTopic.Of(term, null));
        var older = range.IsGiven && !(kept.FirstOrDefault()?.From <= range.From)
            ? archive.ScanAsync(new(RecordKinds.Term, region.Id, null, kept.FirstOrDefault()?.From), null, cancel).Select(row => row.Read<LeaderTerm>())
            : AsyncEnumerable.Empty<LeaderTerm>();
        var (before, terms, end) = (page.AfterNumber ?? long.MaxValue, new List<LeaderTerm>(), (DateTimeOffset?)null);
        LeaderTerm? next = null;
        await foreach (var term in Enumerable.Reverse(kept).ToAsyncEnumerable().Concat(older).TakeWhile(_ => terms.Count <= page.Limit && !(end <= range.From)))
        {
            if (term.Term < before && !(term.From >= range.To))
            {
                terms.Add(observations.WithGaps(term with { To = end }, next));
            }

            (end, next) = (term.From, term);
        }

        return page.Answer(terms, term => term, term => Cursor.Of(term.Term), isOfRegions: true, isDown: true);
    }

    /// <summary>Returns each node's local Raft status: its own view of the leader, term and membership.</summary>
    private static Ok<IReadOnlyList<NodeBelief>> GetBeliefs(ITopologySource topology) => TypedResults.Ok(topology.Beliefs());

    /// <summary>Transfers Raft leadership to another voter. Returns when that voter has become the leader.</summary>
    private static async Task<Results<Ok<TransferLeadershipResponse>, ProblemResult>> TransferLeadership(
        TransferLeadershipRequest? request, ReasonHeader reason, Leadership leadership, CancellationToken cancel)
    {
        var target = request?.Target is { } name ? Names.Require("target", name) : null;
        return await leadership.TransferAsync(target, reason.Value, cancel) switch
        {
            { Leader: { } leader } => TypedResults.Ok(leader),
            { Problem: var problem } => problem!,
        };
    }

    /// <summary>Triggers a Raft election in which the most up-to-date voter other than the leader is the candidate. Returns when a node has won.</summary>
    private static async Task<Ok<TransferLeadershipResponse>> HoldElection(ReasonHeader reason, Leadership leadership, CancellationToken cancel) =>
        TypedResults.Ok(await leadership.HoldElectionAsync(reason.Value, cancel));
}
