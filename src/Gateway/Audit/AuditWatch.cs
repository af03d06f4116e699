using Microsoft.Net.Http.Headers;
using Quorate.Gateway.Permissions;

namespace Quorate.Gateway.Audit;

/// <summary>
/// Notes what no entry of the log tells of: refusals, copies of everything, and what overrides others without changing the replicated state. Call it before whatever refuses.
/// </summary>
internal sealed class AuditWatch(RequestDelegate next, AuditReporter reporter)
{
    private Func<object, Task>? _completed;

    public Task InvokeAsync(HttpContext context)
    {
        // Also for whoever hung up: he may have got what he wanted.
        context.Response.OnCompleted(_completed ??= state => Completed((HttpContext)state), context);
        return next(context);
    }

    private Task Completed(HttpContext context)
    {
        if (!IsOrdinaryWrite(context) && context.GetEndpoint() is { } endpoint && endpoint.Metadata.GetMetadata<Need>() is { } need)
        {
            Note(context, endpoint, need);
        }

        return Task.CompletedTask;
    }

    private static bool IsOrdinaryWrite(HttpContext context) => context.Response.StatusCode == StatusCodes.Status200OK && WriteHeaders.AuditOf(context) is { Level: AccessLevels.Write };

    private void Note(HttpContext context, Endpoint endpoint, Need need)
    {
        if (context.Request.Path.StartsWithSegments(Routes.SignIn) && context.Response.Headers[HeaderNames.Location].ToString().StartsWith($"{Routes.SignIn}?", StringComparison.Ordinal))
        {
            reporter.Note(WriteHeaders.AuditOf(context) ?? AuditContexts.OfSignIn(context, null, "signIn"), ErrorCodes.Unauthorized, null);
        }
        else if (ApiProblems.Overloaded.Equals(context.Items[typeof(ProblemKind)]))
        {
            // Whatever they were about, so that a flood is one note with a number.
            reporter.Note(AuditContexts.Of(context, endpoint, need) with { Resource = "" }, ApiProblems.Overloaded.Code, null);
        }
        else if (need.Area is not null && IsWorthNoting(context, endpoint, need))
        {
            reporter.Note(AuditContexts.Of(context, endpoint, need), (context.Items[typeof(ProblemKind)] as ProblemKind)?.Code ?? AuditReporter.Done, ReasonOf(context));
        }
    }

    private static bool IsWorthNoting(HttpContext context, Endpoint endpoint, Need need)
    {
        var status = context.Response.StatusCode;
        if (status is StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden)
        {
            return true;
        }

        return context.Caller() is not null && status != StatusCodes.Status400BadRequest && !context.Response.Headers.ContainsKey(Headers.Approval)
            && (need.LevelOf(context.Request) == AccessLevels.Manage ? !endpoint.IsCommand() || status >= StatusCodes.Status500InternalServerError
                : HttpMethods.IsGet(context.Request.Method) && AccessGrant.IsEverything(need.Area, need.NameOf(context, endpoint)));
    }

    /// <summary>Strangers have none, nor has who gives one that cannot be read.</summary>
    private static string? ReasonOf(HttpContext context)
    {
        try
        {
            return context.Caller() is null ? null : ReasonHeader.Read(context.Request.Headers);
        }
        catch (InvalidArgumentException)
        {
            return null;
        }
    }
}
