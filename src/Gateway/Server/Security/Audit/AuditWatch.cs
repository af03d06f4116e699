using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Audit;

/// <summary>
/// Notes what no entry of the log tells of: refusals, copies of everything, and what overrides others without changing the replicated state.
/// </summary>
internal sealed class AuditWatch(AuditReporter reporter) : IRequestEnd
{
    /// <summary>It was ended before its answer began: whether anything was done is not known.</summary>
    private const string Aborted = "aborted";

    /// <summary>An administrative action that writes no log entry must have a durable note before its response reports success.</summary>
    public void Began(HttpContext context)
    {
        if (Admission.Of(context) is Admitted { Audit.Level: AccessLevels.Manage, Route.IsCommand: false }
            && !HttpMethods.IsGet(context.Request.Method))
        {
            context.Features.Set(new PendingAction());
            context.Response.OnStarting(state => StoreAsync((HttpContext)state), context);
        }
    }

    /// <summary>Also for whoever hung up: he may have got what he wanted.</summary>
    public void Ended(HttpContext context)
    {
        var problem = ProblemOf(context);
        var isOrdinaryWrite = problem is null && Admission.Of(context) is Admitted { Audit.Level: AccessLevels.Write, Route.IsCommand: true };
        if (!isOrdinaryWrite && context.GetEndpoint() is { } endpoint && endpoint.Metadata.GetMetadata<Need>() is { } need)
        {
            Note(context, endpoint, need, problem);
        }
    }

    private Task StoreAsync(HttpContext context)
    {
        if (context.Response.StatusCode >= StatusCodes.Status300MultipleChoices)
        {
            return Task.CompletedTask;
        }

        Ended(context);

        // An action on a node can remove the quorum, so its response does not wait for the log.
        return reporter.StoreAsync(replicate: context.GetEndpoint()?.Metadata.GetMetadata<Need>()?.Area == AccessAreas.Systems);
    }

    /// <summary>Without making the items where there are none. The status does not tell: a heartbeat has said 200 before it was known.</summary>
    private static ProblemKind? ProblemOf(HttpContext context) => context.Features.Get<IItemsFeature>()?.Items[typeof(ProblemKind)] as ProblemKind;

    private void Note(HttpContext context, Endpoint endpoint, Need need, ProblemKind? problem)
    {
        // The start of the response and the end of the request can both lead here, in either order.
        if (context.Features[typeof(PendingAction)] is PendingAction action)
        {
            if (action.IsNoted)
            {
                return;
            }

            action.IsNoted = true;
        }

        if (context.Request.Path.StartsWithSegments(Routes.SignIn) && ReturnsToSignIn(context))
        {
            reporter.Note(WriteHeaders.AuditOf(context) ?? AuditContexts.OfSignIn(context, null, "signIn"), ErrorCodes.Unauthorized, null);
        }
        else if (ApiProblems.Overloaded.Equals(problem))
        {
            // Whatever they were about, so that a flood is one note with a number.
            reporter.Note(AuditContexts.Of(context, endpoint, need) with { Resource = "" }, ApiProblems.Overloaded.Code, null);
        }
        else if (need.Area is not null && IsWorthNoting(context, endpoint, need, problem?.Status ?? context.Response.StatusCode))
        {
            // Who is only recalled was told to try again, but has not come as far as an act.
            problem = context.Caller() is { IsRecalled: true } ? AccessProblems.NotAllowed : problem;
            var note = AuditContexts.Of(context, endpoint, need).WithPartsOf(context);
            reporter.Note(note, problem?.Code ?? (context.Response.StatusCode == StatusCodes.Status499ClientClosedRequest ? Aborted : AuditReporter.Done), ReasonOf(context));
        }
    }

    private static bool ReturnsToSignIn(HttpContext context) => context.Response.Headers[HeaderNames.Location].ToString().Split('?') is [var path, _, ..]
        && (path == Routes.SignIn || path == context.Request.PathBase.Value + Routes.SignIn);

    private static bool IsWorthNoting(HttpContext context, Endpoint endpoint, Need need, int status)
    {
        if (status is StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden)
        {
            // A vote that the state machine refused has its entry in the log.
            return context.Items[typeof(CommandResult)] is not ApprovalResult.NoVote;
        }

        return context.Caller() is not null && status != StatusCodes.Status400BadRequest && !context.Response.Headers.ContainsKey(Headers.Approval)
            && (need.LevelOf(context.Request) == AccessLevels.Manage || endpoint.Metadata.GetMetadata<ChangesBesideTheLog>() is not null ? !endpoint.IsCommand() || status >= StatusCodes.Status500InternalServerError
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

    private sealed class PendingAction
    {
        public bool IsNoted { get; set; }
    }
}
