using Quorate.Core.StateMachine.Consortium;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Gateway.Consortium.Governance;

internal static class ConsortiumProblems
{
    public static readonly ProblemKind MotionNotFound = new(ErrorCodes.MotionNotFound, Status404NotFound, "The motion does not exist");
    public static readonly ProblemKind ReceiptNotFound = new(ErrorCodes.ReceiptNotFound, Status404NotFound, "The receipt does not exist");

    public static ProblemResult NoMotion => new(MotionNotFound, "The motion does not exist, or it has ended and is no longer retained.") { Field = "id" };

    public static ProblemResult NoMotionOpened(ConsortiumResult.Rejected rejected) => new(
        ConsortiumRoutes.AgreementRequired,
        $"{rejected.Message} No motion was opened: only a single write or transaction that neither waits nor is fenced can open one.");

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        ConsortiumResult.Rejected rejected => Of(rejected),
        ConsortiumResult.Lapsed lapsed => new(
            ConsortiumRoutes.MotionConflict,
            $"The motion for this write lapsed, because '{lapsed.Subject}' changed while it was pending. The write was not applied."),
        ConsortiumResult.Late late => new(
            ConsortiumRoutes.MotionConflict,
            $"Motion {late.Motion} has already applied this write, without this member's vote. It was not applied again. "
            + "To propose it once more, send it as a new request."),
        _ => null,
    };

    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) =>
        result is ConsortiumResult.Voted voted ? new($"motion_{MotionViews.WordOf(voted.Status)}", new { voted.Id }) : null;

    private static ProblemResult Of(ConsortiumResult.Rejected rejected) => rejected switch
    {
        { Kind: RejectionKind.Invalid } => new(ApiProblems.InvalidArgument, rejected.Message) { Field = rejected.Subject },
        { Kind: RejectionKind.LimitReached } => ApiProblems.Overload(rejected.Message),
        { Kind: RejectionKind.MotionNotFound } => NoMotion,
        { Kind: RejectionKind.Unsupported } => new(OwnNodes.Needed, rejected.Message),
        { Kind: RejectionKind.NeedsSupermajority } or { Kind: RejectionKind.Policy, Required: > 1 } => NoMotionOpened(rejected),
        _ => new(ConsortiumRoutes.MemberDenied, rejected.Message),
    };
}
