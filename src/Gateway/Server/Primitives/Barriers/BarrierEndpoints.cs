using Quorate.Core.StateMachine.Barriers;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Primitives.Barriers;

/// <summary>Barriers: their routes, and what the results of their commands are to callers.</summary>
internal static class BarrierEndpoints
{
    private const long DefaultMs = EnterBarrierRequest.DefaultMs;
    private const long MaxWaitMs = 600_000;
    private const long MinTtlMs = 100;
    private const long MaxTtlMs = 86_400_000;

    private static readonly ProblemKind NotFound = new(ErrorCodes.BarrierNotFound, Status404NotFound, "The barrier or the party does not exist");
    private static readonly ProblemKind Incomplete = new(
        ErrorCodes.BarrierIncomplete, Status409Conflict, "Too few parties reached the barrier", ("present", typeof(int)));
    private static readonly ProblemKind Broken = new(ErrorCodes.BarrierBroken, Status409Conflict, "The barrier was broken", ("reason", typeof(string)));
    private static readonly ProblemKind PartiesMismatch = new(
        ErrorCodes.PartiesMismatch, Status409Conflict, "The barrier has a different number of parties", ("parties", typeof(int)));

    public static IServiceCollection AddBarriers(this IServiceCollection services) => services
        .AddRoutes(Map).AddResults(ProblemOf, OutcomeOf)
        .AddClients(state => state.Barriers.Range("").SelectMany(barrier => barrier.Waiting.Select(party => new ClientView(party.Name, Waits: 1))));

    private static void Map(IEndpointRouteBuilder routes)
    {
        var barriers = routes.MapGroup(Routes.Barriers)
            .WithTag("Barriers", "Barriers block each party until a given number of parties have arrived.")
            .Needs(AccessAreas.Barriers);
        barriers.MapQuery("", ListBarriers);

        var named = barriers.MapGroup("/{name}").AcceptsBack(typeof(BarrierMember), typeof(EnterBarrierResponse));
        named.MapQuery("", GetBarrier, NotFound);
        named.MapCommand(HttpMethods.Delete, "", DeleteBarrier, NotFound, ApiProblems.RevisionMismatch);
        named.MapCommand(HttpMethods.Post, "/enter", EnterBarrier, Incomplete, Broken, PartiesMismatch);
        named.MapCommand(HttpMethods.Post, "/leave", LeaveBarrier, NotFound);
        named.MapCommand(HttpMethods.Post, "/break", BreakBarrier, NotFound, ApiProblems.RevisionMismatch);
    }

    /// <summary>Lists the barriers that have parties waiting or inside, ordered by name.</summary>
    private static Query<Page<BarrierView>> ListBarriers(TableQuery<BarrierState, BarriersTable> query) =>
        query.Answer((state, prefix, after) => state.Barriers.Range(prefix, after), ViewOf);

    /// <summary>Returns a barrier's waiting parties, the parties inside, and the number still missing.</summary>
    private static Query<BarrierView> GetBarrier(SegmentName name) => Query.Of(state => state.Barriers.Get(name.Value), ViewOf, new BarrierResult.NotThere());

    /// <summary>
    /// Enters a barrier and waits until all parties have entered, then releases them together. Closing the connection removes a waiting party; a party that has
    /// already been released stays inside.
    /// </summary>
    private static Execute<EnterBarrierResponse> EnterBarrier(SegmentName name, EnterBarrierRequest request) => Execute.Command(
        ToCommand(name.Value, request),
        (BarrierResult.Opened opened) => new EnterBarrierResponse(name.Value, request.Party, request.Parties, opened.Generation));

    /// <summary>
    /// Leaves a barrier, and optionally waits for the other parties of the round to leave. If the barrier has not opened yet, cancels the party's wait.
    /// </summary>
    private static Execute<LeaveBarrierResponse> LeaveBarrier(SegmentName name, LeaveBarrierRequest request, ChangeFeed feed)
    {
        var command = new BarrierLeave(name.Value, Names.Require("party", request.Party));
        var wait = TimeSpan.FromMilliseconds(Durations.Require("waitMs", request.WaitMs, 0, MaxWaitMs) ?? 0);
        return Execute.By(
            async (cluster, headers, context) =>
            {
                var result = await cluster.ExecuteAsync(command, headers, context);
                if (result is not BarrierResult.Left { Generation: { } round } left)
                {
                    return result;
                }

                var inside = await feed.ReadUntilAsync(
                    new BarrierRoundEnded(name.Value, round),
                    state => state.Barriers.Get(name.Value)?.Inside(round) ?? 0,
                    count => count == 0,
                    wait,
                    context.RequestAborted);
                return left with { Inside = inside };
            },
            (BarrierResult.Left left, LeaseCalendar _) => new LeaveBarrierResponse(name.Value, request.Party, left.Generation, left.Inside));
    }

    /// <summary>Breaks a barrier: notifies all waiting parties that it will not open. The barrier can be reused immediately.</summary>
    private static Execute<BreakBarrierResponse> BreakBarrier(SegmentName name, Precondition precondition) =>
        Break(name.Value, precondition, delete: false);

    /// <summary>Deletes a barrier: breaks it and removes the parties inside. Requests that are waiting for those parties to leave return.</summary>
    private static Execute<BreakBarrierResponse> DeleteBarrier(SegmentName name, Precondition precondition) =>
        Break(name.Value, precondition, delete: true);

    private static Execute<BreakBarrierResponse> Break(string name, Precondition precondition, bool delete) =>
        precondition.Write(
            new BarrierBreak(name, delete), (BarrierResult.Broken broken) => new BreakBarrierResponse(name, broken.Told));

    /// <exception cref="InvalidArgumentException">A member is not valid.</exception>
    private static BarrierEnter ToCommand(string name, EnterBarrierRequest request)
    {
        var party = Names.Require("party", request.Party);
        if (request.Parties is < 1 or > BarrierTable.MaxParties)
        {
            throw new InvalidArgumentException("parties", $"'parties' must be 1 to {BarrierTable.MaxParties}, but is {request.Parties}.");
        }

        var wait = Durations.Require("waitMs", request.WaitMs, 0, MaxWaitMs) ?? DefaultMs;
        var ttl = Durations.Require("ttlMs", request.TtlMs, MinTtlMs, MaxTtlMs);
        long? session = request.SessionId is { } id ? SessionIds.Parse(id) : null;
        return new BarrierEnter(name, party, request.Parties, wait, ttl ?? (session is null ? Math.Max(DefaultMs, wait) : null), session);
    }

    private static BarrierView ViewOf(BarrierState barrier, LeaseCalendar calendar)
    {
        var members = barrier.Members.Select(party => new BarrierMember(
            party.Name, party.Generation, Times.Of(party.Since), Times.Of(party.Until, calendar), SessionIds.Text(party.Session))).ToLookup(party => party.Generation is null);
        return new BarrierView(barrier.Name, barrier.Parties, barrier.Parties - members[true].Count(), [.. members[true]], [.. members[false]])
        {
            Revision = ObjectRevision.Of(barrier),
        };
    }

    private static ProblemResult? ProblemOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        BarrierResult.NotThere => new(NotFound, "The barrier has no such party. The party has left, or its TTL or session has expired."),
        BarrierResult.Incomplete incomplete => new ProblemResult(
                Incomplete, $"Only {incomplete.Present} of {incomplete.Parties} parties had arrived when this party timed out or left. "
                    + $"Enter again to wait for the others.")
            .With("present", incomplete.Present),
        BarrierResult.Broken broken =>
            new ProblemResult(Broken, "A caller broke the barrier while parties were waiting. It can be entered again.").With("reason", broken.Reason),
        BarrierResult.PartiesDiffer differ => new ProblemResult(
                PartiesMismatch, $"Other parties are waiting with 'parties' set to {differ.Parties}. All parties of a round must specify the same number.")
            .With("parties", differ.Parties),
        BarrierResult.Full full => ApiProblems.Overload($"The barrier already has {full.Limit} parties, including those that have passed it."),
        _ => null,
    };

    private static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        BarrierResult.Opened opened => new("barrier_entered", new { opened.Generation }),
        BarrierResult.Left left => new("barrier_left", new { left.Generation, left.Inside }),
        _ => null,
    };
}
