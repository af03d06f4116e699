namespace Quorate.Core.Raft;

/// <summary>The progress of the members, for monitoring. Raft decides nothing by it.</summary>
public sealed partial class RaftNode
{
    /// <summary>The last entry that is durable on this node.</summary>
    public LogIndex SavedIndex => _log.Saved;

    /// <summary>The size of the entries that this node has appended since its start.</summary>
    public long AppendedBytes => _log.AppendedBytes;

    /// <summary>On a leader, the members that lack entries; empty elsewhere.</summary>
    public IEnumerable<MemberLag> Lags
    {
        get
        {
            foreach (var progress in _progress.Values)
            {
                if (progress.Match < _log.LastIndex)
                {
                    yield return LagOf(progress);
                }
            }
        }
    }

    private MemberLag LagOf(Progress progress)
    {
        var isCompacted = progress.Match < _log.Snapshot.Index;
        var appendedAt = isCompacted ? _log.Snapshot.Lease : _log[progress.Match.Next].Lease;
        var ageMs = Math.Max(Lease.Ms - appendedAt.Ms, 0);
        return new MemberLag(progress.Id, ageMs, isCompacted, progress.Snapshot, progress.SnapshotOffset);
    }
}

/// <param name="AgeMs">The age of the oldest entry that the member has not acknowledged, in lease time.</param>
/// <param name="IsAtLeast">Whether that entry is compacted, so that the age is a lower bound.</param>
/// <param name="Snapshot">The snapshot that is being sent; null if there is none.</param>
/// <param name="SnapshotOffset">The bytes of that snapshot that the member has acknowledged.</param>
public readonly record struct MemberLag(
    NodeId Id, long AgeMs, bool IsAtLeast, SnapshotMeta? Snapshot, long SnapshotOffset);
