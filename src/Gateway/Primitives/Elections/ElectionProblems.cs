using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Gateway.Elections;

/// <summary>The problems of elections.</summary>
internal static class ElectionProblems
{
    public static readonly ProblemKind ElectionNotFound = new(ErrorCodes.ElectionNotFound, Status404NotFound, "The election does not exist");
    public static readonly ProblemKind CandidateNotFound = new(ErrorCodes.CandidateNotFound, Status404NotFound, "Nobody of that name stands in the election");

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.ElectionLost lost => new ProblemResult(
                ApiProblems.StaleToken, "The candidate does not lead with this fencing token: its term has ended.")
            .With("newestToken", lost.Newest),
        CommandResult.CandidateNotFound => new(CandidateNotFound, "Nobody of that name leads or waits in the election."),
        CommandResult.ElectionFull full => ApiProblems.Overload($"{full.Limit} candidates stand in the election already."),
        _ => null,
    };
}
