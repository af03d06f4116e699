using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Node.Replication;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Replication.Documents;

/// <summary>The problems of collections and documents.</summary>
internal static class DocumentProblems
{
    public static readonly ProblemKind CollectionNotFound = new(ErrorCodes.CollectionNotFound, Status404NotFound, "The collection does not exist");
    public static readonly ProblemKind DocumentNotFound = new(ErrorCodes.DocumentNotFound, Status404NotFound, "The document does not exist");
    public static readonly ProblemKind CollectionExists = new(
        ErrorCodes.CollectionExists, Status409Conflict, "The collection exists with a different conflict strategy");
    public static readonly ProblemKind RevConflict = new(ErrorCodes.RevConflict, Status409Conflict, "The document does not have the expected revision", ("current", typeof(CurrentDocument)));
    public static readonly ProblemKind ConflictOpen = new(
        ErrorCodes.ConflictOpen, Status409Conflict, "The document has an unresolved conflict", ("conflict", typeof(string)));

    public static readonly ProblemResult NoCollection = new(
        CollectionNotFound, "There is no collection with this name. Create it with POST /api/v1/collections.");
    public static readonly ProblemResult NoDocument = new(DocumentNotFound, "The collection has no document with this key.");

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        DocumentResult.CollectionNotFound => NoCollection,
        DocumentResult.NotFound => NoDocument,
        DocumentResult.CollectionDiffers { Strategy: ConflictStrategy.LastWriterWins } => new(
            CollectionExists,
            "A collection of this name exists with the strategy LastWriterWins. The request names another strategy, or "
            + "another value of 'discardsLosers'.") { Field = "conflictStrategy" },
        DocumentResult.CollectionDiffers differs => new(
            CollectionExists, $"A collection of this name exists with the strategy {ConflictStrategyNames.Of(differs.Strategy)}.") { Field = "conflictStrategy" },
        DocumentResult.TooManyCollections many => new(ApiProblems.LimitReached, $"There are already {many.Limit} collections. Drop one first."),
        DocumentResult.Conflict conflict => Moved(conflict.Current),
        _ => null,
    };

    /// <summary>The document does not have the revision that the writer read.</summary>
    public static ProblemResult Moved(Document? current, string? detail = null) => new ProblemResult(
            RevConflict,
            detail ?? (current is null ? "The document does not exist." : $"The document has revision {current.Rev}. Read it again before retrying."))
        .With(
            "current",
            current is { Value.IsEmpty: false }
                ? new CurrentDocument(current.Rev, JsonElement.Parse(current.Value.Span), Times.Of(current.ModifiedAt))
                : null);
}
