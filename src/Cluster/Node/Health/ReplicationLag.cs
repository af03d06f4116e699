using Quorate.Contracts;
using Quorate.Node.Hosting;

namespace Quorate.Node.Health;

/// <summary>How far one node is behind the leader's log. Times are those of the gateway's monotonic clock.</summary>
internal sealed record ReplicationLag
{
    public static readonly ReplicationLag Unknown = new();

    /// <summary>A node that needs longer to store and apply an entry would delay every write that depends on it.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1);

    /// <summary>The last entry that the node has; null if neither it nor a leader has reported that.</summary>
    public long? Position { get; private init; }

    /// <summary>Null without a position or a leader.</summary>
    public long? Entries { get; private init; }

    /// <summary>When the oldest entry that the node lacks was appended; null if it lacks none.</summary>
    public TimeSpan? LacksSince { get; private init; }

    /// <summary>Whether the node has lacked an entry for longer than <see cref="LacksSince"/> shows.</summary>
    public bool IsAtLeast { get; private init; }

    public SnapshotTransfer? Snapshot { get; private init; }

    public bool IsLate { get; private init; }

    /// <summary>
    /// The leader's last index at a time. The time until the node reaches it measures the lag under any load, also if
    /// the node applies slowly, and with a leader that reports no ages.
    /// </summary>
    private (long Index, TimeSpan At)? Checkpoint { get; init; }

    private bool WasCheckpointLate { get; init; }

    /// <param name="status">Null if the node does not respond.</param>
    public ReplicationLag Next(NodeId node, NodeStatus? status, NodeStatus? leader, TimeSpan now)
    {
        if (leader is null)
        {
            return this with { Entries = null, Snapshot = null, Checkpoint = null };
        }

        var progress = ProgressOf(node, leader);
        var stored = StoredBy(status, progress, leader) ?? Position;
        if (stored is not { } position)
        {
            return Unknown with { IsLate = true };
        }

        // A report of the node is up to 200 ms older than the leader's, so it matters only if the node is late.
        var usable = Math.Min(position, UsableBy(status) ?? position);
        var backlog = leader.Observations?.Backlogs.FirstOrDefault(each => each.Id == node);
        var ownBacklog = progress?.Match.Value == position ? backlog : null;
        var next = WithCheckpoint(usable, leader.LastIndex.Value, now);
        var isLate = next.WasCheckpointLate || ownBacklog?.Age > Limit || progress?.RecentlyActive == false;

        // Without a majority that keeps up, the commit index waits for the late node.
        var shown = isLate ? usable : position;
        var end = isLate ? leader.LastIndex.Value : leader.CommitIndex.Value;
        next = next with
        {
            Position = shown,
            Entries = Math.Max(end - shown, 0),
            IsLate = isLate,
            Snapshot = SnapshotOf(progress, backlog, status?.Observations?.ContactWith(leader.Id)?.PartialBytes ?? 0),
        };

        // The leader knows only the age of what the node has not stored. An entry that is not applied can be older.
        var isOldest = shown == position || now - ownBacklog?.Age <= next.Checkpoint?.At;
        return next.WithAge(this, isOldest ? ownBacklog : null, now);
    }

    private static MemberProgress? ProgressOf(NodeId node, NodeStatus leader)
    {
        foreach (var member in leader.Members)
        {
            if (member.Id == node)
            {
                return member;
            }
        }

        return null;
    }

    private static long? StoredBy(NodeStatus? status, MemberProgress? progress, NodeStatus leader)
    {
        if (status?.Id == leader.Id)
        {
            return (leader.Observations?.SavedIndex ?? leader.LastIndex).Value;
        }

        // A new leader knows a member's position only from its first acknowledgement.
        return progress?.Match.Value > 0 ? progress.Value.Match.Value : status?.CommitIndex.Value;
    }

    /// <summary>A node that has not applied what it knows to be committed could not serve as the leader.</summary>
    private static long? UsableBy(NodeStatus? status) =>
        status?.AppliedIndex < status?.CommitIndex ? status.AppliedIndex.Value : status?.LastIndex.Value;

    private static SnapshotTransfer? SnapshotOf(MemberProgress? progress, MemberBacklog? backlog, int partialBytes)
    {
        if (progress?.State != ProgressState.Snapshot)
        {
            return null;
        }

        if (backlog?.SnapshotBytes is not { } total)
        {
            return new(null, null);
        }

        return new(Math.Min(backlog.SnapshotOffset + partialBytes, total), total);
    }

    private ReplicationLag WithCheckpoint(long position, long lastIndex, TimeSpan now)
    {
        if (position >= lastIndex)
        {
            return this with { Checkpoint = null, WasCheckpointLate = false };
        }

        if (Checkpoint is not { } checkpoint)
        {
            return this with { Checkpoint = (lastIndex, now) };
        }

        var isOverdue = now - checkpoint.At > Limit;
        if (position >= checkpoint.Index)
        {
            return this with { Checkpoint = (lastIndex, now), WasCheckpointLate = isOverdue };
        }

        return this with { WasCheckpointLate = WasCheckpointLate || isOverdue };
    }

    private ReplicationLag WithAge(ReplicationLag before, MemberBacklog? backlog, TimeSpan now)
    {
        if (Entries == 0)
        {
            return this with { LacksSince = null, IsAtLeast = false };
        }

        if (backlog is { IsAtLeast: false })
        {
            return this with { LacksSince = now - backlog.Age, IsAtLeast = false };
        }

        // The entry's time is known from before a compaction or an election, or else it has only a bound.
        var bound = new[] { now - backlog?.Age, Checkpoint?.At }.Min() ?? now;
        if (before.Position == Position && before.LacksSince <= bound)
        {
            return this with { LacksSince = before.LacksSince, IsAtLeast = before.IsAtLeast };
        }

        var wasCurrent = before.Position == Position && before.Entries == 0;
        return this with { LacksSince = bound, IsAtLeast = !wasCurrent };
    }
}
