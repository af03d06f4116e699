using Microsoft.Net.Http.Headers;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Api.Retries;

namespace Quorate.Server.Platform.Api;

/// <summary>The routes of a feature.</summary>
internal sealed record FeatureRoutes(Action<IEndpointRouteBuilder> Map);

internal static class FeatureRoutesExtensions
{
    private static readonly ProblemKind[] Reading = [ApiProblems.InvalidArgument, ApiProblems.NoQuorum, ApiProblems.Overloaded];

    private static readonly ProblemKind[] Writing =
    [
        ApiProblems.InvalidArgument, ApiProblems.SessionNotFound, ApiProblems.StaleToken, ApiProblems.SequenceTooOld,
        ApiProblems.IdempotencyKeyReused, ApiProblems.ResultUnavailable, ApiProblems.NoQuorum,
        ApiProblems.ClusterUpgrading,
        ApiProblems.Overloaded, ApiProblems.DiskFull, ApiProblems.QuotaExceeded,
        OwnNodes.Needed, ConsortiumRoutes.Needed, ConsortiumRoutes.MemberDenied, ConsortiumRoutes.AgreementRequired, ConsortiumRoutes.MotionConflict,
    ];

    public static IServiceCollection AddRoutes(this IServiceCollection services, Action<IEndpointRouteBuilder> map) => services.AddSingleton(new FeatureRoutes(map));

    /// <summary>Maps a read that a quorum confirms; see <see cref="Query{T}"/> for its handler.</summary>
    /// <param name="problems">Its own; those of every read need not be named.</param>
    public static RouteHandlerBuilder MapQuery(this IEndpointRouteBuilder routes, string pattern, Delegate handler, params IEnumerable<ProblemKind> problems) =>
        routes.MapOperation(HttpMethods.Get, pattern, handler, [.. Reading, .. problems]);

    /// <summary>Maps a write to the replicated state; see <see cref="Execute{T}"/> for its handler.</summary>
    /// <param name="problems">Its own; those of every write need not be named.</param>
    public static RouteHandlerBuilder MapCommand(this IEndpointRouteBuilder routes, string method, string pattern, Delegate handler, params IEnumerable<ProblemKind> problems) =>
        routes.MapOperation(method, pattern, handler, [.. Writing, .. problems]);

    /// <summary>
    /// Maps what this gateway answers by itself. The operation's id is the handler's name, unless another is given; request and answer follow from its
    /// signature, and the description from its comment.
    /// </summary>
    /// <param name="problems">All that it may answer, but those of every endpoint and of every body.</param>
    public static RouteHandlerBuilder MapOperation(this IEndpointRouteBuilder routes, string method, string pattern, Delegate handler, params IEnumerable<ProblemKind> problems)
    {
        var endpoint = routes.MapLazily(method, pattern, handler).WithMetadata(new EndpointProblems([.. problems]));
        var name = handler.Method.Name;
        endpoint.Finally(builder =>
        {
            if (!builder.Metadata.OfType<IEndpointNameMetadata>().Any())
            {
                builder.Metadata.Add(new EndpointNameMetadata(char.ToLowerInvariant(name[0]) + name[1..]));
            }

            var isRead = HttpMethods.IsGet(method) || HttpMethods.IsHead(method);
            if (!isRead && !builder.Metadata.OfType<ParameterDoc>().Any(parameter => parameter.Name == HeaderNames.IfMatch))
            {
                builder.RequestDelegate = Precondition.Refused(builder.RequestDelegate!);
            }

            if (!isRead)
            {
                FenceCheck.ApplyTo(builder);
                RetryGuard.ApplyTo(builder);
                OptionalBody.ApplyTo(builder);
            }
        });
        return endpoint;
    }

    /// <summary>For writes whose handlers judge by this gateway's copy of the state: first it has all that other gateways have done.</summary>
    public static RouteGroupBuilder CatchesUp(this RouteGroupBuilder group) => group.AddEndpointFilter(async (call, next) =>
    {
        if (call.HttpContext is { Request.Method: var method } context && !HttpMethods.IsGet(method) && !HttpMethods.IsHead(method))
        {
            await context.RequestServices.GetRequiredService<ClusterClient>().ReadAsync(state => state.AppliedIndex, context.RequestAborted);
        }

        return await next(call);
    });

    /// <summary>Describes the <c>ETag</c> of an answer that is the revision of a key.</summary>
    public static RouteHandlerBuilder AnswersWithETag(this RouteHandlerBuilder endpoint) =>
        endpoint.WithMetadata(new ResponseHeaderDoc(HeaderNames.ETag,
            "The revision in quotes. Send it as If-Match to make a write conditional on this revision."));
}
