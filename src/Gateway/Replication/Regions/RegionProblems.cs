using Quorate.Core.StateMachine.Regions;
using Quorate.Gateway.Documents;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Gateway.Regions;

/// <summary>The problems of conflicts and guards, and of documents that are in one.</summary>
internal static class RegionProblems
{
    public static readonly ProblemKind ConflictNotFound = new(ErrorCodes.ConflictNotFound, Status404NotFound, "The conflict does not exist");
    public static readonly ProblemKind DeletionGuardNotFound = new(ErrorCodes.DeletionGuardNotFound, Status404NotFound, "No deletions wait for an operator");
    public static readonly ProblemKind NothingToUndo = new(ErrorCodes.NothingToUndo, Status409Conflict, "There is no decision to take back");

    private const int OutboxFullRetryMs = 5000;

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        RegionResult.ConflictNotFound => new(ConflictNotFound, "The ledger has no conflict with this id. Settled ones are forgotten, the oldest first, when there are too many."),
        RegionResult.ConflictOpen open => InConflict(
            "The document has versions of which none has seen another. Somebody has to decide, by POST to the conflict's /resolve, before it can be written.", open.Id),
        RegionResult.OtherConflict other => InConflict("The document is in another conflict by now, which has to be settled first.", other.Id),
        RegionResult.NoSuchVersion none => new(
            ApiProblems.InvalidArgument, $"No version of the conflict is of that region; there are versions of {string.Join(", ", none.Regions)}.") { Field = "region" },
        RegionResult.DocumentMoved moved => DocumentProblems.Moved(moved.Current),
        RegionResult.NothingToUndo => new(NothingToUndo, "Nobody has decided the conflict, or the decision was taken back already."),
        RegionResult.OutboxFull => new(
            ApiProblems.OutboxFull, "So many changes wait to be sent to the other regions that no further one is taken. Restore the link to the coordinator.")
        {
            RetryAfterMs = OutboxFullRetryMs,
        },
        RegionResult.NoDeletionsHeld => new(DeletionGuardNotFound, "No deletions of this collection wait for an operator."),
        _ => null,
    };

    private static ProblemResult InConflict(string detail, string id) => new ProblemResult(DocumentProblems.ConflictOpen, detail).With("conflict", id);
}
