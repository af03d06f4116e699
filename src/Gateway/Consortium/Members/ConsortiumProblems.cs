using Quorate.Core.StateMachine.Consortium;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Gateway.Consortium;

internal static class ConsortiumProblems
{
    public static readonly ProblemKind MotionNotFound = new(ErrorCodes.MotionNotFound, Status404NotFound, "The motion does not exist");
    public static readonly ProblemKind ReceiptNotFound = new(ErrorCodes.ReceiptNotFound, Status404NotFound, "The receipt does not exist");
    public static readonly ProblemKind MotionConflict = new(ErrorCodes.MotionConflict, Status409Conflict, "The motion conflicts with the cluster's state");

    public static ProblemResult NoMotion => new(MotionNotFound, "The motion does not exist, or it has ended and is no longer retained.") { Field = "id" };

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result is not ConsortiumResult.Rejected rejected ? null : rejected switch
    {
        { Kind: RejectionKind.Invalid } => new(ApiProblems.InvalidArgument, rejected.Message) { Field = rejected.Subject },
        { Kind: RejectionKind.LimitReached } => ApiProblems.Overload(rejected.Message),
        { Kind: RejectionKind.MotionNotFound } => NoMotion,
        { Kind: RejectionKind.Unsupported } => new(OwnNodes.Needed, rejected.Message),
        { Kind: RejectionKind.NeedsSupermajority } or { Kind: RejectionKind.Policy, Required: > 1 } => new(
            ConsortiumRoutes.AgreementRequired,
            $"{rejected.Message} No motion was opened: only a single write or transaction that neither waits nor is fenced can open one."),
        _ => new(ConsortiumRoutes.MemberDenied, rejected.Message),
    };

    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) =>
        result is ConsortiumResult.Voted voted ? new($"motion_{MotionViews.WordOf(voted.Status)}", new { voted.Id }) : null;
}
