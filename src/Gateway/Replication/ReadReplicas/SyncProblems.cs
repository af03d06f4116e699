using Quorate.Core.StateMachine.Replication;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Gateway.Replication;

/// <summary>The problems of followers.</summary>
internal static class SyncProblems
{
    public static readonly ProblemKind FollowerNotFound = new(ErrorCodes.FollowerNotFound, Status404NotFound, "The follower is not registered");
    public static readonly ProblemKind SnapshotRequired = new(ErrorCodes.SnapshotRequired, Status410Gone, "The log does not reach back that far", ("lastSequence", typeof(long)));

    public static readonly ProblemResult NotRegistered = new(FollowerNotFound, "No follower is registered with this id. It registers when it reports its position.");

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        SyncResult.FollowerNotFound => NotRegistered,
        SyncResult.TooManyFollowers many => new(ApiProblems.LimitReached, $"{many.Limit} followers are registered already. Remove one that is gone."),
        SyncResult.Ahead ahead => BeginAnew($"The follower has seen changes that were never made here; the last one is {ahead.Last}. It must begin anew with a snapshot.", ahead.Last),
        _ => null,
    };

    /// <summary>What the follower lacks is not in the log.</summary>
    public static ProblemResult Behind(SyncTable sync) => BeginAnew(
        $"The log goes from change {sync.First} to {sync.Last}: what the follower lacks is not in it. It must begin anew with a snapshot.", sync.Last);

    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        SyncResult.Standing standing => new("follower_standing", new { standing.Sequence, standing.First, standing.Last }),
        SyncResult.Retained => new("sync_retained", new { }),
        _ => null,
    };

    private static ProblemResult BeginAnew(string detail, long last) => new ProblemResult(SnapshotRequired, detail).With("lastSequence", last);
}
