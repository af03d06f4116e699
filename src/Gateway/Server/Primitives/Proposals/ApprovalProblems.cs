using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Primitives.Proposals;

/// <summary>Errors that change proposals share with requests that await approval.</summary>
internal static class ApprovalProblems
{
    public static readonly ProblemKind NotFound = new(ErrorCodes.ApprovalNotFound, Status404NotFound, "The approval does not exist");

    public static ProblemResult Gone => new(
        NotFound, "You have no approval or proposal with this id. An approval is removed when it is used or rejected, or after 15 minutes. "
            + "A proposal is removed 7 days after it ends.");
}
