using Quorate.Node.Transport;

namespace Quorate.Node.Hosting;

/// <summary>What a node observes of its peers.</summary>
/// <param name="ElectionTimeout">The shortest. A vote and the first heartbeat must each return within this time.</param>
/// <param name="SavedIndex">The last entry that is durable on this node.</param>
/// <param name="Backlogs">On a leader, the members that lack entries.</param>
/// <param name="ReplacedVoters">The voters whose data directory is lost. Each is a learner until it has caught up.</param>
internal sealed record NodeObservations(
    TimeSpan ElectionTimeout, LogIndex SavedIndex, IReadOnlyList<MemberBacklog> Backlogs,
    IReadOnlyList<NodeId> ReplacedVoters)
{
    public IReadOnlyList<PeerContact> Contacts { get; init; } = [];

    /// <summary>The size of the entries that the node has appended since its start.</summary>
    public long AppendedBytes { get; init; }

    /// <param name="snapshotBytes">Returns the size of a snapshot; null if it has been deleted.</param>
    public static NodeObservations Of(RaftNode node, RaftConfig config, Func<SnapshotMeta, long?> snapshotBytes)
    {
        List<MemberBacklog>? backlogs = null;
        List<NodeId>? replaced = null;
        foreach (var member in node.Membership.Voters)
        {
            if (IsReplaced(node.Membership, member))
            {
                replaced ??= [];
                replaced.Add(member.Name);
            }
        }

        foreach (var lag in node.Lags)
        {
            if (!IsReplaced(node.Membership, lag.Id))
            {
                var total = lag.Snapshot is null ? null : snapshotBytes(lag.Snapshot);
                backlogs ??= [];
                backlogs.Add(new MemberBacklog(
                    lag.Id.Name, TimeSpan.FromMilliseconds(lag.AgeMs), lag.IsAtLeast, lag.SnapshotOffset, total));
            }
        }

        var timeout = TimeSpan.FromMilliseconds((long)config.ElectionTicksMin * config.TickMs);
        return new NodeObservations(timeout, node.SavedIndex, backlogs ?? [], replaced ?? [])
        {
            AppendedBytes = node.AppendedBytes,
        };
    }

    /// <summary>Whether a learner with a new data directory is taking the member's place.</summary>
    public static bool IsReplaced(Membership membership, NodeId member) =>
        membership.Learners.Count > 0
        && !membership.Learners.Contains(member)
        && membership.Learners.Any(learner => learner.Name == member.Name);

    public PeerContact? ContactWith(NodeId peer)
    {
        for (var i = 0; i < Contacts.Count; i++)
        {
            if (Contacts[i].Peer == peer)
            {
                return Contacts[i];
            }
        }

        return null;
    }
}

/// <param name="Age">The age of the oldest entry that the member lacks.</param>
/// <param name="IsAtLeast">Whether that entry is compacted, so that the age is a lower bound.</param>
/// <param name="SnapshotOffset">The bytes of a snapshot that the member has acknowledged.</param>
/// <param name="SnapshotBytes">The size of that snapshot; null if none is being sent.</param>
internal sealed record MemberBacklog(NodeId Id, TimeSpan Age, bool IsAtLeast, long SnapshotOffset, long? SnapshotBytes);
