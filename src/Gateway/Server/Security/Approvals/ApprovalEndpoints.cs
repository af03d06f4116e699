using Quorate.Core.StateMachine.Approvals;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Proposals;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Security.Approvals;

/// <summary>What waits for somebody else to agree.</summary>
internal static class ApprovalEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var approvals = routes.MapGroup(Routes.Approvals)
            .WithTag("Approvals", "The two-person rule: requests that another account must approve before they are executed.")
            .NeedsAccount().CatchesUp();
        approvals.MapQuery("", ListApprovals);
        approvals.MapQuery("/ended", ListEndedApprovals);
        approvals.MapCommand(HttpMethods.Post, "/{id}/approve", ApproveRequest, ApprovalProblems.NotFound);
        approvals.MapCommand(HttpMethods.Post, "/{id}/reject", RejectRequest, ApprovalProblems.NotFound);
    }

    public static ApprovalView ViewOf(Approval approval) => new(
        approval.Id, RequestOf(approval).Account, approval.Subject, RequestOf(approval).Body, approval.Reason, Times.Of(approval.CreatedAt), ApprovalRules.EndOf(approval), approval.Voters, approval.Quorum, approval.Agreed);

    public static ProblemResult? ProblemOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        ApprovalResult.NotFound => ApprovalProblems.Gone,
        ApprovalResult.NoVote => new ProblemResult(AccessProblems.NotAllowed, "The request must be approved by an eligible voter other than the requester."),
        _ => null,
    };

    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        ApprovalResult.Waits waits => new("approval_waits", new { waits.Id }),
        ApprovalResult.Voted voted => new("approval_voted", new { voted.Missing }),
        ApprovalResult.Rejected => new("approval_rejected", new { }),
        ApprovalResult.Used => new("approval_used", new { }),
        _ => null,
    };

    /// <summary>Lists the requests awaiting approval under the two-person rule: the caller's own, and those that the caller may approve.</summary>
    private static Query<Page<ApprovalView>> ListApprovals(ApprovalRules rules, HttpContext context) => Query.Of(
        state => state.Approvals.All().Where(approval => !rules.IsOver(approval) && (approval.Account == context.Caller()?.Person || IsFor(context, approval))).ToList(),
        (found, _) => new Page<ApprovalView>([.. found.Select(approval => ViewFor(context, approval))], null));

    /// <summary>
    /// Lists the caller's requests that were used, rejected or expired within the last 24 hours, newest first. A gateway
    /// reports those that ended while it was running.
    /// </summary>
    private static Query<Page<EndedApproval>> ListEndedApprovals(
        EndedApprovals ended, ClusterClient cluster, HttpContext context) =>
        Query.Of(state => new Page<EndedApproval>(ended.Of(cluster, state, context.Caller()?.Person), null));

    /// <summary>Approves another account's request, which that account can then resend. The approver must have permission to make the same request.</summary>
    private static Execute<ApproveResponse> ApproveRequest(NumberSegment id, ApprovalRules rules, ClusterClient cluster, HttpContext context) =>
        Execute.Command(Vote(id.Value, agrees: true, rules, cluster, context), (ApprovalResult.Voted voted) => new ApproveResponse(id.Value, voted.Missing));

    /// <summary>Rejects another account's request for approval. That account can submit the request again.</summary>
    private static Execute<DeletedResponse> RejectRequest(NumberSegment id, ApprovalRules rules, ClusterClient cluster, HttpContext context) =>
        Execute.Command(Vote(id.Value, agrees: false, rules, cluster, context), (ApprovalResult.Rejected _) => new DeletedResponse(id.Value.ToString(CultureInfo.InvariantCulture), true));

    /// <exception cref="RefusedRequestException">Who may not do it himself does not decide about it.</exception>
    private static ApprovalVote Vote(long id, bool agrees, ApprovalRules rules, ClusterClient cluster, HttpContext context)
    {
        var asked = RequestOf(cluster.Peek(state => state.Approvals.Get(id)) is { } found && !rules.IsOver(found)
            ? found
            : throw new RefusedRequestException(ApprovalProblems.Gone));
        if (!asked.IsAllowedTo(context.Rights()))
        {
            throw new RefusedRequestException(AccessProblems.Forbidden(asked.Area, asked.Level, asked.Name));
        }

        return new ApprovalVote(id, context.Caller()?.Person ?? "", agrees);
    }

    /// <summary>The body of a request to an attached system can contain payloads.</summary>
    private static ApprovalView ViewFor(HttpContext context, Approval approval)
    {
        var view = ViewOf(approval);
        var path = RequestOf(approval).Target.Split('?')[0];
        if (!new PathString(path).StartsWithSegments(Routes.Systems, out var below)
            || Array.ConvertAll(below.Value!.Split('/'), Uri.UnescapeDataString) is not ["", var system, var kind, .. var rest])
        {
            return view;
        }

        var isAction = kind.Equals("actions", StringComparison.OrdinalIgnoreCase) && rest.Length == 2;
        var payloads = PayloadAccess.OfStored(
            context, context.RequestServices, system, isAction ? rest[1] : rest.FirstOrDefault(), RequestOf(approval).Payloads);
        var hidden = PayloadViews.HideBody(view.Body, namesKey: isAction && ActionInfo.Of(rest[0]).About == ActionObject.Key);
        if (!hidden.Contains(PayloadPolicies.Placeholder, StringComparison.Ordinal))
        {
            return view;
        }

        if (payloads.IsHidden)
        {
            return view with { Body = hidden, PayloadsHidden = payloads.Policy };
        }

        payloads.NoteRead(AuditContexts.ResourceOf(path));
        return view;
    }

    private static bool IsFor(HttpContext context, Approval approval) => RequestOf(approval).IsAllowedTo(context.Rights());

    private static ApprovedRequest RequestOf(Approval approval) => JsonSerializer.Deserialize<ApprovedRequest>(approval.Content.Span, ContractJson.Options)!;
}
