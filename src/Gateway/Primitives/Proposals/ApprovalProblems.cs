using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Gateway.Proposals;

/// <summary>Errors that change proposals share with requests that await approval.</summary>
internal static class ApprovalProblems
{
    public static readonly ProblemKind NotFound = new(ErrorCodes.ApprovalNotFound, Status404NotFound, "Nobody waits for this approval any more");

    public static ProblemResult Gone => new(
        NotFound, "There is none of this number for you. A request is gone once it is used or rejected, or after 15 minutes; a proposal a week after its end.");
}
