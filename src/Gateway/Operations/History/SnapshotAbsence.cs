using Quorate.Gateway.Operations.Archive;

namespace Quorate.Gateway.Operations.History;

/// <summary>Explains why the archive has no snapshot for a point in time.</summary>
internal static class SnapshotAbsence
{
    /// <param name="kinds">The kinds of records that were missing.</param>
    public static ProblemResult Explain(DateTimeOffset at, ArchiveWriter writer, params string[] kinds) =>
        Explain(at, writer.DelayedSince, writer.Status.Reach, kinds);

    public static ProblemResult Explain(
        DateTimeOffset at, DateTimeOffset? delayedSince, IEnumerable<ArchiveReach> reach, params string[] kinds)
    {
        if (at >= delayedSince)
        {
            return ProblemOf(
                SnapshotAbsences.Delayed,
                $"History is delayed: what this gateway recorded since {delayedSince:u} is not in the archive yet.");
        }

        // The last evicted snapshot also described the time after it.
        var since = reach.Where(each => kinds.Contains(each.Data)).Max(each => (DateTimeOffset?)each.Since);
        if (at < since + RecordingLog.MaxSnapshotAge)
        {
            return ProblemOf(
                SnapshotAbsences.Evicted,
                $"The archive has reached Archive:MaxBytes, and has evicted the snapshots before {since:u}.");
        }

        return ProblemOf(
            SnapshotAbsences.NotRecorded,
            "No gateway was recording at that time, the gateway crashed before its next snapshot, "
            + "or the snapshot has expired.");
    }

    private static ProblemResult ProblemOf(string absence, string detail) =>
        new ProblemResult(HistoryEndpoints.NotArchived, detail).With(SnapshotAbsences.ProblemMember, absence);
}
