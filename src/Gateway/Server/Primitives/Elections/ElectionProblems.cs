using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Primitives.Elections;

/// <summary>The problems of elections.</summary>
internal static class ElectionProblems
{
    public static readonly ProblemKind ElectionNotFound = new(ErrorCodes.ElectionNotFound, Status404NotFound, "The election does not exist");
    public static readonly ProblemKind CandidateNotFound = new(ErrorCodes.CandidateNotFound, Status404NotFound, "The candidate is not in the election");

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.ElectionLost lost => new ProblemResult(
                ApiProblems.StaleToken, "The candidate is not the leader with this fencing token: its term has ended.")
            .With("newestToken", lost.Newest),
        CommandResult.CandidateNotFound => new(CandidateNotFound, "The election has no leader or waiting candidate with this name."),
        CommandResult.ElectionFull full => ApiProblems.Overload($"The election already has {full.Limit} candidates."),
        _ => null,
    };
}
