using Quorate.Core.StateMachine.Replication;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Replication.ReadReplicas;

/// <summary>The problems of followers.</summary>
internal static class SyncProblems
{
    public static readonly ProblemKind FollowerNotFound = new(ErrorCodes.FollowerNotFound, Status404NotFound, "The read replica is not registered");
    public static readonly ProblemKind SnapshotRequired = new(
        ErrorCodes.SnapshotRequired, Status410Gone, "The change log does not contain this position", ("lastSequence", typeof(long)));

    public static readonly ProblemResult NotRegistered = new(
        FollowerNotFound, "No read replica is registered with this id. A replica registers when it reports its position.");

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        SyncResult.FollowerNotFound => NotRegistered,
        SyncResult.TooManyFollowers many =>
            new(ApiProblems.LimitReached, $"{many.Limit} read replicas are already registered. Remove one that is no longer used."),
        SyncResult.Ahead ahead =>
            BeginAnew($"The read replica is ahead of this cluster, whose last change is {ahead.Last}. It must resynchronize from a snapshot.", ahead.Last),
        _ => null,
    };

    /// <summary>What the follower lacks is not in the log.</summary>
    public static ProblemResult Behind(SyncTable sync) => BeginAnew(
        $"The change log covers changes {sync.First} to {sync.Last}, and the read replica needs older ones. It must resynchronize from a snapshot.", sync.Last);

    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        SyncResult.Standing standing => new("follower_standing", new { standing.Sequence, standing.First, standing.Last }),
        SyncResult.Retained => new("sync_retained", new { }),
        _ => null,
    };

    private static ProblemResult BeginAnew(string detail, long last) => new ProblemResult(SnapshotRequired, detail).With("lastSequence", last);
}
