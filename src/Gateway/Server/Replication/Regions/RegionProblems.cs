using Quorate.Core.StateMachine.Regions;
using Quorate.Server.Replication.Documents;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Replication.Regions;

/// <summary>The problems of conflicts and guards, and of documents that are in one.</summary>
internal static class RegionProblems
{
    public static readonly ProblemKind ConflictNotFound = new(ErrorCodes.ConflictNotFound, Status404NotFound, "The conflict does not exist");
    public static readonly ProblemKind DeletionGuardNotFound = new(
        ErrorCodes.DeletionGuardNotFound, Status404NotFound, "The deletion guard holds no deletions");
    public static readonly ProblemKind NothingToUndo = new(ErrorCodes.NothingToUndo, Status409Conflict, "There is no resolution to undo");

    public const string LostBlobs =
        "The conflict has ended, and the losing content is no longer stored.";

    private const int OutboxFullRetryMs = 5000;

    private const string Moved =
        "The document was written or deleted since. Read the conflict again. To replace that change, resolve with its 'rev'.";

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        RegionResult.ConflictNotFound =>
            new(ConflictNotFound, "The conflict log has no conflict with this id, or its collection was dropped. "
                + "When the log is full, the oldest resolved conflicts are removed."),
        RegionResult.ConflictOpen open => InConflict(
            "The document has concurrent versions. Resolve the conflict with a POST to its /resolve path before writing the document.", open.Id),
        RegionResult.OtherConflict other => InConflict("The document now has another conflict, which must be resolved first.", other.Id),
        RegionResult.NoSuchVersion none => new(
            ApiProblems.InvalidArgument,
                $"The conflict has no version from that region. It has versions from {string.Join(", ", none.Regions)}.") { Field = "region" },
        RegionResult.DocumentMoved moved => DocumentProblems.Moved(moved.Current, Moved),
        RegionResult.NothingToUndo => new(NothingToUndo, "The conflict is unresolved, or its resolution was already undone."),
        RegionResult.OutboxFull => new(
            ApiProblems.OutboxFull, "Too many changes are waiting to be sent to other regions. Restore the link to the coordinator.")
        {
            RetryAfterMs = OutboxFullRetryMs,
        },
        RegionResult.NoDeletionsHeld => new(DeletionGuardNotFound, "The deletion guard holds no deletions for this collection."),
        _ => null,
    };

    private static ProblemResult InConflict(string detail, string id) => new ProblemResult(DocumentProblems.ConflictOpen, detail).With("conflict", id);
}
