using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Audit;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Access;

/// <summary>Breaking the glass: nobody is asked before, and everybody is told.</summary>
internal static class EmergencyEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var glass = routes.MapGroup(Routes.BreakGlass).WithTags("Access").NeedsAccount();
        glass.MapCommand(HttpMethods.Post, "", BreakGlass);
        glass.MapCommand(HttpMethods.Delete, "", EndBreakGlass);
    }

    public static Notice? Tell(StateEvent item) => item switch
    {
        CommandAudited { Command: AccessPut { Kind: AccessKind.Emergency }, Result: AccessResult.Written } broken when ActorOf(broken) is var who =>
            new("system.glass.broken", ProblemSeverities.Critical, who,
                CodedMessage.Of("break_glass.started", ("account", who), ("reason", broken.Reason)), who),
        CommandAudited { Command: AccessDelete { Kind: AccessKind.Emergency }, Result: AccessResult.Deleted { Existed: true } } ended
            when ActorOf(ended) is var who =>
            new("system.glass.ended", Notice.Info, who, CodedMessage.Of("break_glass.ended", ("account", who)), who),
        _ => null,
    };

    private static string ActorOf(CommandAudited audited) => AuditContexts.ActorOf(audited.Member, audited.Context.Account);

    /// <summary>
    /// Starts break-glass access: makes the caller an administrator, exempt from approvals, for 30 minutes. Requires the <c>break-glass</c> role and an
    /// <c>X-Reason</c> header. Raises a critical alert.
    /// </summary>
    private static Execute<BreakGlassResponse> BreakGlass(HttpContext context, TimeProvider time)
    {
        var reason = ReasonHeader.Read(context.Request.Headers)
            ?? throw new InvalidArgumentException(Headers.Reason, "A reason that describes the emergency is required.");
        if (context.Caller() is not { } caller || !caller.Rights.View.Roles.Contains(AccessRoles.BreakGlass))
        {
            throw new RefusedRequestException(new ProblemResult(AccessProblems.NotAllowed, $"This needs the role '{AccessRoles.BreakGlass}'."));
        }

        var emergency = new Emergency(caller.Person, caller.Account, reason, time.GetUtcNow() + Emergency.Lasts);
        return Execute.Command(emergency.Command, (AccessResult.Written _) => new BreakGlassResponse(emergency.Until));
    }

    /// <summary>Ends the caller's break-glass (emergency administrator) access before it expires.</summary>
    private static Execute<DeletedResponse> EndBreakGlass(HttpContext context) => Execute.Command(
        new AccessDelete(AccessKind.Emergency, context.Caller()?.Person ?? ""), (AccessResult.Deleted deleted) => new DeletedResponse(AccessRoles.BreakGlass, deleted.Existed));
}
