using Quorate.Core.StateMachine.Procedures;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Primitives.Procedures;

internal static class ProcedureProblems
{
    public static readonly ProblemKind NotFound = new(ErrorCodes.ProcedureNotFound, Status404NotFound, "The procedure or version does not exist");
    public static readonly ProblemKind Invalid = new(
        ErrorCodes.ProcedureInvalid, Status400BadRequest, "The source is not a valid procedure", ("line", typeof(int)), ("column", typeof(int)));
    public static readonly ProblemKind Failed = new(
        ErrorCodes.ProcedureFailed, Status422UnprocessableEntity, "The procedure threw an exception", ("line", typeof(int)));
    public static readonly ProblemKind LimitExceeded = new(
        ErrorCodes.ProcedureLimitExceeded, Status422UnprocessableEntity, "The procedure exceeded a limit", ("line", typeof(int)), ("limit", typeof(string)));
    public static readonly ProblemKind Conflict = new(ErrorCodes.ProcedureConflict, Status409Conflict, "Other writes kept changing what the procedure read");
    public static readonly ProblemKind Unconfirmed = new(ErrorCodes.ProcedureUnconfirmed, Status409Conflict, "Too few members confirmed the call");

    public static RefusedRequestException InvalidSource(string reason, int line, int column) =>
        new(new ProblemResult(Invalid, $"{reason} at line {line}, column {column}.") { Field = "source" }.With("line", line).With("column", column));

    public static ProblemResult Threw(string message, int line) =>
        new ProblemResult(Failed, $"The procedure failed at line {line}, and nothing was changed: {message}").With("line", line);

    public static ProblemResult Exceeded(string limit, string reason, int line) =>
        new ProblemResult(LimitExceeded, $"The procedure exceeded the {limit} limit at line {line}, and nothing was changed: {reason}.")
            .With("line", line).With("limit", limit);

    public static ProblemResult Contended(int retries) =>
        new(Conflict, $"Other writes changed what the procedure read in each of {retries} attempts, and nothing was changed. Retry the call.");

    public static ProblemResult? ProblemOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        ProcedureResult.NotFound => new(NotFound, $"The procedure or version does not exist. The latest {ProcedureTable.KeptVersions} versions are retained."),
        ProcedureResult.Mismatch mismatch =>
            new ProblemResult(ApiProblems.RevisionMismatch, $"The procedure is at version {mismatch.Version}, which does not match the precondition.")
                .With("current", new CurrentRevision(null, mismatch.Version)),
        _ => null,
    };

    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        ProcedureResult.Defined defined => new("procedure_stored", new { defined.Version, defined.Revision }),
        ProcedureResult.Deleted => new("procedure_deleted", new { }),
        ProcedureResult.Called called => new("procedure_called", new { called.Version, called.Revision }),
        _ => null,
    };
}
