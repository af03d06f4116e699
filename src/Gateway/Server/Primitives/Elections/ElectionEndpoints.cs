using Quorate.Core.StateMachine.Elections;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Elections;

internal static class ElectionEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var elections = routes.MapGroup(Routes.Elections)
            .WithTag("Elections", "Leader election for applications, with leases and fencing tokens.")
            .Needs(AccessAreas.Elections);
        elections.MapQuery("", ListElections);

        var named = elections.MapGroup("/{name}")
            .AcceptsBack(typeof(CampaignResponse), typeof(ElectionLeader), typeof(ElectionCandidate));
        named.MapQuery("", GetElection, ElectionProblems.ElectionNotFound).WithMetadata(ListLimits.ElectionDoc);
        named.MapCommand(HttpMethods.Post, "/campaign", Campaign);
        named.MapCommand(HttpMethods.Post, "/renew", RenewTerm);
        named.MapCommand(HttpMethods.Post, "/proclaim", Proclaim);
        named.MapCommand(HttpMethods.Post, "/resign", Resign, ElectionProblems.CandidateNotFound);
    }

    /// <summary>Lists leader elections, each with its most recent past terms.</summary>
    private static Query<Page<ElectionView>> ListElections(TableQuery<ElectionState, ElectionsTable> query, HttpContext context)
    {
        var rights = context.Rights();
        return query.Answer((state, prefix, after) => state.Elections.Range(prefix, after).Where(election => rights.Reads(AccessAreas.Elections, election.Name)), ElectionViews.Listed);
    }

    /// <summary>Returns an election's leader, waiting candidates and past terms.</summary>
    private static Query<ElectionView> GetElection(SegmentName name, HttpContext context)
    {
        var limits = ListLimits.Of(context);
        return Query.Of(
            state => state.Elections.Get(name.Value),
            (found, calendar) => ElectionViews.Of(found, int.MaxValue, calendar, limits.Waiters),
            new ProblemResult(ElectionProblems.ElectionNotFound, $"The election '{name.Value}' has never had a candidate, or is no longer retained."));
    }

    /// <summary>
    /// Enters a candidate in a leader election. Candidates become leader in arrival order. Campaigning again renews the candidacy and keeps its position.
    /// Closing the connection while waiting cancels the candidacy.
    /// </summary>
    private static Execute<CampaignResponse> Campaign(SegmentName name, CampaignRequest request, ChangeFeed feed)
    {
        var command = ElectionRequests.ToCommand(name.Value, request);
        var wait = ElectionRequests.WaitOf(request);
        var respond = Standing(name, request.Candidate);
        var excludesLock = false;
        return Execute.By(ExecuteAsync, (CommandResult.ElectionStanding result, LeaseCalendar calendar) =>
            respond(result, calendar) with { ExcludesLock = excludesLock });

        async Task<CommandResult> ExecuteAsync(ClusterClient cluster, WriteHeaders headers, HttpContext context)
        {
            // Read before the command, because a later raise of the format would not have guarded it.
            excludesLock = cluster.Peek(state => state.Formats.Rules.HasOneLeaderPerName);
            await NameRivals.AwaitHoldersAsync(name.Value, (long)wait.TotalMilliseconds, cluster, context);
            return await cluster.ExecuteAsync(command, headers, context, async result =>
            {
                return result is CommandResult.ElectionStanding { Token: null }
                    ? await feed.ReadUntilAsync(
                        new CandidateDequeued(name.Value, request.Candidate),
                        state => state.Elections.Standing(name.Value, request.Candidate),
                        standing => standing is not { Token: null },
                        wait,
                        context.RequestAborted) ?? result
                    : result;
            });
        }
    }

    /// <summary>Renews the lease of an election's leader, extending its term.</summary>
    private static Execute<CampaignResponse> RenewTerm(
        SegmentName name, RenewTermRequest request, ClusterClient cluster)
    {
        if (request.TtlMs is not null && cluster.Peek(state => state.Elections.Get(name.Value)?.Leader) is { } leader
            && leader.Token == request.FencingToken && leader.Candidate.TtlMs != request.TtlMs)
        {
            throw new InvalidArgumentException(
                "ttlMs", "'ttlMs' differs from the TTL of the campaign. To change the TTL, campaign again.");
        }

        return Execute.Command(ElectionRequests.ToCommand(name.Value, request), Standing(name, request.Candidate));
    }

    /// <summary>Updates the value that an election's leader publishes to observers.</summary>
    private static Execute<CampaignResponse> Proclaim(SegmentName name, ProclaimRequest request) =>
        Execute.Command(ElectionRequests.ToCommand(name.Value, request), Standing(name, request.Candidate));

    /// <summary>
    /// Removes a candidate from an election, whether it is the leader or waiting. An operator can omit the fencing token to force a candidate to resign.
    /// </summary>
    private static Execute<ResignResponse> Resign(SegmentName name, ResignRequest request, ClusterClient cluster) => Execute.Command(
        ElectionRequests.ToCommand(name.Value, request),
        (CommandResult.ElectionResigned resigned) => new ResignResponse(
            name.Value, request.Candidate, resigned.Led, cluster.Peek(state => state.Elections.Get(name.Value)?.Leader?.Candidate.Name)));

    private static Func<CommandResult.ElectionStanding, LeaseCalendar, CampaignResponse> Standing(SegmentName election, string candidate) =>
        (standing, calendar) => new CampaignResponse(
            election.Value, candidate, standing.Token is not null, standing.Token, standing.Position, standing.Leader, Times.Of(standing.ExpiresAt, calendar));
}
