namespace Quorate.Gateway.Systems;

internal static class SystemProblems
{
    public static readonly ProblemKind NotFound = new(ErrorCodes.SystemNotFound, StatusCodes.Status404NotFound, "There is no such system");
    public static readonly ProblemKind Unavailable = new(ErrorCodes.SystemUnavailable, StatusCodes.Status424FailedDependency, "The system does not answer, or refuses");
    public static readonly ProblemKind NotAllowed = new(ErrorCodes.ActionNotAllowed, StatusCodes.Status409Conflict, "The action is not allowed for this system");

    public static RefusedRequestException Of(SystemGap gap) => new(new ProblemResult(Unavailable, $"{gap.Request} {(gap.IsDenied ? "is denied" : "failed")}: {gap.Why}"));
}
