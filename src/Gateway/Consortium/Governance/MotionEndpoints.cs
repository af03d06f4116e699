using Microsoft.AspNetCore.Http.Features;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>What the members decide together.</summary>
internal static class MotionEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var group = routes.MapGroup("").WithTags(ConsortiumEndpoints.Tag).Needs(AccessAreas.Cluster, byName: false);
        var needed = ConsortiumRoutes.Needed;
        group.MapQuery(Routes.Policies, ListPolicies, needed);
        group.MapQuery(Routes.Motions, ListMotions, needed);
        group.MapQuery(Routes.Motions + "/{id}", GetMotion, needed, ConsortiumProblems.MotionNotFound);

        var votes = group.MapGroup(Routes.Motions).Needs(AccessAreas.Members, AccessLevels.Manage, byName: false).CatchesUp();
        MotionSettings.KeepBody(votes.MapCommand(HttpMethods.Post, "", ProposeMotion, QuorumGuard.Unsafe))
            .AcceptsBack(typeof(PolicySpec), typeof(ConsortiumMemberView), typeof(ClusterLinkView))
            .AcceptsBack(typeof(DoubleSigningView), typeof(SlashingView));
        votes.MapCommand(HttpMethods.Post, "/{id}/vote", VoteOnMotion, ConsortiumProblems.MotionNotFound, QuorumGuard.Unsafe);
    }

    /// <summary>Lists the policies, ordered by area and prefix. The longest matching prefix applies. Without a policy, every member may write.</summary>
    private static Query<Page<PolicySpec>> ListPolicies(HttpContext context)
    {
        context.Consortium();
        return Query.Of(state => new Page<PolicySpec>(
            [
                .. state.Consortium.Policies.Select(MotionViews.SpecOf)
                    .OrderBy(policy => policy.Area, StringComparer.Ordinal).ThenBy(policy => policy.Prefix, StringComparer.Ordinal),
            ],
            null));
    }

    /// <summary>Lists the pending motions, oldest first. The content of a write is shown only to a caller who may read all data.</summary>
    private static Query<Page<MotionView>> ListMotions(PageQuery page, HttpContext context)
    {
        var views = new MotionViews(context);
        return Query.ByNumber(
            page,
            (state, after) => state.Consortium.Motions()
                .Where(motion => motion is { Status: MotionStatus.Pending, Command: not ProcedureCommit } && !(motion.Id <= after))
                .Select(motion => (Motion: motion, state.Consortium.Roster)),
            (found, calendar) => views.Of(found.Motion, found.Roster, calendar),
            found => found.Motion.Id);
    }

    /// <summary>Returns a motion that is pending or has ended recently.</summary>
    private static Query<MotionView> GetMotion(NumberSegment id, HttpContext context)
    {
        var views = new MotionViews(context);
        return Query.Of(
            state => Find(state, id.Value) is { } motion ? Tuple.Create(motion, state.Consortium.Roster) : null,
            (found, calendar) => views.Of(found.Item1, found.Item2, calendar),
            ConsortiumProblems.NoMotion);
    }

    /// <summary>
    /// Opens a motion with this member's vote, or votes for the pending motion that has the same change. The change is applied when members with over two
    /// thirds of the weight have voted for it. Admitting a member or changing its keys requires <c>manage</c> access to everything.
    /// Changing a link requires <c>manage</c> access to all data.
    /// </summary>
    private static async Task<Execute<MotionResponse>> ProposeMotion(
        MotionRequest request, ClusterClient cluster, TimeProvider time, HttpContext context)
    {
        context.Consortium();
        var ttlMs = Durations.Require("ttlMs", request.TtlMs, MotionPropose.MinTtlMs, MotionPropose.MaxTtlMs) ?? MotionWrites.DefaultTtlMs;
        var change = await ChangeOfAsync(request, cluster, time.GetUtcNow(), context);
        RequireRightsFor(change, context);
        return Vote(MotionPropose.Of(change, ttlMs), request.Force is true ? null : change, request.Member, context);
    }

    /// <summary>
    /// Votes for or against a motion. A member can change its vote while the motion is pending. Voting for a write requires <c>manage</c> access to all data.
    /// </summary>
    private static Execute<MotionResponse> VoteOnMotion(NumberSegment id, MotionVoteRequest? request, ClusterClient cluster, HttpContext context)
    {
        context.Consortium();
        var motion = cluster.Peek(state => Find(state, id.Value)) ?? throw new RefusedRequestException(ConsortiumProblems.NoMotion);
        var agrees = request?.Agrees ?? true;
        if (agrees)
        {
            RequireRightsFor(motion.Command, context);
        }

        var isGuarded = agrees && motion.Status == MotionStatus.Pending && request?.Force is not true;
        return Vote(new MotionVote(id.Value, agrees), isGuarded ? motion.Command : null, request?.Member, context);
    }

    private static async Task<Command> ChangeOfAsync(
        MotionRequest request, ClusterClient cluster, DateTimeOffset now, HttpContext context)
    {
        var consortium = context.Consortium();
        var settings = context.Features.GetRequiredFeature<MotionSettings>();
        try
        {
            return cluster.Peek(state =>
                MotionRequests.ToCommand(settings.Complete(request, state), state, consortium, now));
        }
        catch (RefusedRequestException)
        {
            // A retry can conflict with the change that its own first attempt made. A copy that has the change also has the result.
            var headers = await WriteHeaders.ReadAsync(context);
            if (!cluster.Peek(state => ActingMember.HasResult(state, headers.Options)))
            {
                throw;
            }

            return cluster.Peek(state =>
                MotionRequests.ToRetriedCommand(settings.Complete(request, state), state, consortium, now));
        }
    }

    /// <summary>Gateways confirm a procedure's effects by computing them. No person votes on those.</summary>
    private static Motion? Find(ClusterState state, long id) => state.Consortium.GetMotion(id) is { Command: not ProcedureCommit } motion ? motion : null;

    /// <summary>A key that is admitted receives a copy of everything.</summary>
    private static void RequireRightsFor(Command change, HttpContext context) => context.Rights().Require(
        change is MemberPut ? AccessAreas.Everything : Motion.IsWrite(change) ? AccessAreas.Data : AccessAreas.Members, AccessLevels.Manage, null);

    private static Execute<MotionResponse> Vote(Command vote, Command? guarded, string? member, HttpContext context)
    {
        var (voter, views) = (ActingMember.Of(context.Consortium(), member), new MotionViews(context));
        return voter.Executes(vote, (ConsortiumResult.Voted voted, LeaseCalendar calendar) => views.Of(
            voted, voter.Cluster.Peek(state => MotionViews.MissingOf(state.Consortium.GetMotion(voted.Id), state.Consortium.Roster)), calendar), guarded);
    }
}
