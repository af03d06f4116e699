using Microsoft.AspNetCore.Connections;
using Quorate.Logs.Links;

namespace Quorate.Server.Platform.Api.Problems;

/// <summary>
/// Turns what goes wrong under the paths of the API into problem details: exceptions, and statuses that the framework left without a body.
/// Other paths belong to pages and hubs, which have their own ways.
/// </summary>
internal sealed class ProblemMiddleware(RequestDelegate next, ILogger<ProblemMiddleware> logger)
{
    /// <summary>As nginx logs it: the client is gone, nobody reads the answer.</summary>
    private const int ClientClosedRequest = 499;

    public async Task InvokeAsync(HttpContext context)
    {
        var path = context.Request.Path;
        if (!path.StartsWithSegments("/api") && !path.StartsWithSegments("/_api") && !path.StartsWithSegments("/healthz"))
        {
            await next(context);
            return;
        }

        try
        {
            await next(context);
        }
        catch (Exception error) when (IsDisconnect(error, context))
        {
            if (!context.Response.HasStarted)
            {
                context.Response.StatusCode = ClientClosedRequest;
            }

            return;
        }
        catch (Exception error) when (!context.Response.HasStarted)
        {
            context.Response.Clear();
            await ProblemOf(error, context).ExecuteAsync(context);
            return;
        }

        var response = context.Response;
        if (response is { HasStarted: false, ContentType: null } && ApiProblems.Of(response.StatusCode) is { } problem)
        {
            await problem.ExecuteAsync(context);
        }
    }

    /// <summary>Reading the body of a closed connection can fail before the server cancels the request's token.</summary>
    private static bool IsDisconnect(Exception error, HttpContext context) =>
        error is ConnectionResetException or IOException { InnerException: ConnectionAbortedException }
        || (error is OperationCanceledException && context.RequestAborted.IsCancellationRequested);

    private ProblemResult ProblemOf(Exception error, HttpContext context)
    {
        // A cluster on a log backend has no members to wait for.
        if (error is NoQuorumException { Upgrade: null } blocked
            && context.RequestServices?.GetService<ClusterClient>() is { } cluster
            && LogLink.Of(cluster) is { HasMembers: false } log)
        {
            var outcome = blocked.MayHaveHappened ? "The write may still be applied, so retry it with the same Idempotency-Key." : "Nothing was changed.";
            return new(ApiProblems.NoQuorum, $"The log backend is unavailable: {log.Failure?.TrimEnd('.') ?? "it does not respond"}. {outcome}")
            {
                RetryAfterMs = ApiProblems.NoQuorumRetryMs,
            };
        }

        if (error is NoQuorumException { MayHaveHappened: false }
            && context.RequestServices?.GetService<ClusterClient>() is { HasLeader: true, IsReplaying: true })
        {
            return new(ApiProblems.NoQuorum, "This gateway is still loading the state, and nothing was changed. Retry later, or use another gateway.")
            {
                RetryAfterMs = ApiProblems.NoQuorumRetryMs,
            };
        }

        if (ApiProblems.Of(error) is { } problem)
        {
            return problem;
        }

        // The path of a sign-in link or an invitation is a credential.
        var path = context.Request.Path.StartsWithSegments(Routes.SignIn) ? new(Routes.SignIn) : context.Request.Path;
        ProblemLog.Unexpected(logger, context.Request.Method, path, ProblemResult.TraceIdOf(context), error);
        return ApiProblems.Unexpected();
    }
}
