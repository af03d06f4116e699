using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Limits;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Primitives.Limits;

/// <summary>Rate limits: their routes, and what the results of their commands are to callers.</summary>
internal static class LimitEndpoints
{
    private const long MaxWaitMs = 600_000;

    private static readonly ProblemKind LimitNotFound = new(ErrorCodes.LimitNotFound, Status404NotFound, "The rate limit does not exist");
    private static readonly ProblemKind RateLimited = new(
        ErrorCodes.RateLimited, Status429TooManyRequests, "The rate limit is exceeded", ApiProblems.RetryAfter);

    public static IServiceCollection AddLimits(this IServiceCollection services) => services
        .AddSingleton<LimitPermits>()
        .AddSingleton<IStateFollower>(provider => provider.GetRequiredService<LimitPermits>())
        .AddRoutes(Map)
        .AddResults(ProblemOf, OutcomeOf);

    private static void Map(IEndpointRouteBuilder routes)
    {
        var limits = routes.MapGroup(Routes.Limits)
            .WithTag("Rate limits", "Rate limits that apply across all callers and gateways.")
            .Needs(AccessAreas.Limits);
        limits.MapQuery("", ListLimits);

        var named = limits.MapGroup("/{name}");
        named.MapQuery("", GetLimit, LimitNotFound);
        named.MapCommand(HttpMethods.Put, "", PutLimit, ApiProblems.RevisionMismatch).KeepsOmitted(
            "name",
            (state, name) => state.Limits.Get(name),
            limit => new(DefinitionRevision.Of(limit), new PutLimitRequest(limit.Permits, limit.WindowMs)));
        named.MapCommand(HttpMethods.Delete, "", DeleteLimit, LimitNotFound, ApiProblems.RevisionMismatch);
        named.MapOperation(
            HttpMethods.Post, "/acquire", AcquirePermits,
            ApiProblems.InvalidArgument, ApiProblems.NoQuorum, ApiProblems.Overloaded, ApiProblems.DiskFull, ApiProblems.QuotaExceeded,
            LimitNotFound, RateLimited);
    }

    /// <summary>Lists rate limits, ordered by name, with the permits used in the last window.</summary>
    private static Query<Page<LimitView>> ListLimits(TableQuery<LimitView, LimitsTable> query) =>
        query.Answer((state, prefix, after) => state.Limits.Range(prefix, after).Select(limit => ViewOf(limit, state)), (view, _) => view);

    /// <summary>Returns a rate limit and the permits used in the last window.</summary>
    private static Query<LimitView> GetLimit(SegmentName name) => Query.Of(
        state => state.Limits.Get(name.Value) is { } limit ? ViewOf(limit, state) : null, new LimitResult.NotFound());

    /// <summary>
    /// Creates or updates a rate limit. After a limit is lowered, gateways may still grant the permits they already reserved for a few seconds.
    /// </summary>
    private static Execute<PutLimitResponse> PutLimit(
        SegmentName name, PutLimitRequest request, Precondition precondition)
    {
        var permits = Require(request.Permits, RateLimit.MaxPermits);
        var window = Durations.Require("windowMs", request.WindowMs, RateLimit.MinWindowMs, RateLimit.MaxWindowMs)!.Value;
        return precondition.Write(
            new LimitPut(name.Value, permits, window),
            (LimitResult.Written written) => new PutLimitResponse(name.Value, permits, window, !written.Existed)
            {
                Revision = DefinitionRevision.Of(new RateLimit(name.Value, permits, window)),
            });
    }

    /// <summary>Deletes a rate limit and its usage records.</summary>
    private static Execute<DeleteLimitResponse> DeleteLimit(SegmentName name, Precondition precondition) =>
        precondition.Write(new LimitDelete(name.Value), (LimitResult.Written _) => new DeleteLimitResponse(name.Value));

    /// <summary>
    /// Acquires permits from a rate limit: either all requested permits or none. The limit applies to all callers together, across all gateways, in every
    /// window.
    /// </summary>
    private static async Task<Results<Answer<AcquirePermitsResponse>, Refusal>> AcquirePermits(
        SegmentName name, AcquirePermitsRequest? request, LimitPermits limits, HttpContext context)
    {
        var key = request?.Key is { } given ? Names.Require("key", given) : "";
        var permits = Require(request?.Permits ?? 1, RateLimit.MaxPermits);
        var wait = TimeSpan.FromMilliseconds(Durations.Require("waitMs", request?.WaitMs, 0, MaxWaitMs) ?? 0);
        var answer = await limits.AcquireAsync(name.Value, key, permits, wait, context.RequestAborted);
        if (answer.IsGranted && wait > TimeSpan.Zero)
        {
            await FenceCheck.RequireAsync(FencingHeader.Read(context.Request.Headers), context);
        }

        return answer switch
        {
            { Refusal: { } refusal } => new Refusal(refusal),
            { IsGranted: true } => new Answer<AcquirePermitsResponse>(new(permits, answer.Remaining, answer.RetryAfterMs)),
            _ => new Refusal(
                new ProblemResult(RateLimited, $"The rate limit '{name.Value}' has no permits left. Retry later.") { RetryAfterMs = (int)answer.RetryAfterMs }),
        };
    }

    private static int Require(int permits, int most) => permits >= 1 && permits <= most
        ? permits
        : throw new InvalidArgumentException("permits", string.Create(CultureInfo.InvariantCulture, $"'permits' must be 1 to {most:N0}, but is {permits:N0}."));

    private static LimitView ViewOf(RateLimit limit, ClusterState state)
    {
        var (used, held, keys) = (0L, 0L, 0);
        foreach (var (key, shares) in state.Limits.Uses(limit, state.Lease))
        {
            keys += key.Length == 0 ? 0 : 1;
            foreach (var share in shares)
            {
                used += share.Block == 0 ? share.Permits : 0;
                held += share.Block == 0 ? 0 : share.Permits;
            }
        }

        return new LimitView(limit.Name, limit.Permits, limit.WindowMs, used, held, keys)
        {
            Revision = DefinitionRevision.Of(limit),
        };
    }

    private static ProblemResult? ProblemOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        LimitResult.NotFound => new(LimitNotFound, "There is no rate limit with this name. Create it with PUT."),
        LimitResult.TooManyKeys full =>
            ApiProblems.Overload(string.Create(CultureInfo.InvariantCulture, $"The rate limit already has {full.Limit:N0} keys in use.")),
        _ => null,
    };

    private static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        LimitResult.Written written => new("limit_written", new { written.Existed }),
        _ => null,
    };
}
