using Quorate.Core.Raft;
using Quorate.Node.Health;

namespace Quorate.Server.Cluster.Nodes;

/// <summary>Describes an assessment of the nodes in the terms of the API. It decides no state itself.</summary>
/// <param name="now">The time of the assessment, by the monotonic clock.</param>
/// <param name="origin">The wall time at which that clock was zero.</param>
internal sealed class RaftTopology(ClusterAssessment cluster, TimeSpan now, DateTimeOffset origin)
{
    public QuorumOutlook Outlook { get; } = cluster.Outlook();

    private bool HasLeader => cluster.Leader is not null || cluster.UnreachableLeader is not null;

    public static string RoleOf(RaftRole role) => role switch
    {
        RaftRole.Leader => NodeRoles.Leader,
        RaftRole.Candidate or RaftRole.PreCandidate => NodeRoles.Candidate,
        _ => NodeRoles.Follower,
    };

    public NodeView NodeOf(NodeAssessment node, string address, string region)
    {
        var status = node.Status;
        var last = node.LastStatus;
        var lag = node.Lag;
        var isInContact = node.Condition is not (NodeConditions.Down or NodeConditions.Partitioned);
        return new NodeView(
            node.Id,
            address,
            region,
            RoleOf(node),
            node.Voter,
            node.Condition,
            last?.Term.Value ?? 0,
            last?.CommitIndex.Value ?? 0,
            last?.AppliedIndex.Value ?? 0,
            last?.LastIndex.Value ?? 0,
            last?.SnapshotIndex.Value ?? 0,
            LastContactMs: (status?.SinceLeader ?? node.Silence)?.TotalMilliseconds,
            lag.Entries,
            UptimeMs: (long?)(origin + now - status?.StartedAt)?.TotalMilliseconds,
            status?.Fsync.P99?.TotalMilliseconds,
            KeyCount: null,
            Disk: status is null ? null : DiskWatch.View(status),
            WallClockAheadMs: status is null ? null : ClockAheadMs(node.Node),
            CertificateEndsAt: last?.CertificateEndsAt)
        {
            ConditionSince = node.Condition == NodeConditions.Healthy ? null : origin + node.Since,
            CanTakeOver = node.CanTakeOver,
            IfStopped = IfStopped(node),
            MatchIndex = lag.Position,
            LagSeconds = lag.Entries is null ? null : Math.Round((now - lag.LacksSince)?.TotalSeconds ?? 0, 3),
            IsLagAtLeast = lag is { Entries: not null, IsAtLeast: true },
            Snapshot = isInContact ? lag.Snapshot : null,
            IsStatusUnknown = last is null,
        };
    }

    public LinkView LinkOf(LinkAssessment link)
    {
        var view = link.ToView();
        var isFromLeader = link.From == cluster.Leader?.Id && view.State == LinkStates.Up;
        return view with
        {
            RoundTripMs = isFromLeader ? AppendRoundTripMs(link.To) : null,
            Since = view.IsBroken ? origin + link.Since : null,
        };
    }

    private string RoleOf(NodeAssessment node)
    {
        if (node.Node == (cluster.Leader?.Id ?? cluster.UnreachableLeader))
        {
            return NodeRoles.Leader;
        }

        if (node.Status is null && !node.IsHeardOnly)
        {
            return NodeRoles.Offline;
        }

        if (cluster.Membership.Learners.Contains(node.Node))
        {
            return NodeRoles.Learner;
        }

        // While a large message is on its way, a follower asks for pre-votes again and again, without any effect.
        var follows = HasLeader && node.Condition != NodeConditions.Partitioned;
        return follows || node.Status is null ? NodeRoles.Follower : RoleOf(node.Status.Role);
    }

    private StopImpact? IfStopped(NodeAssessment node)
    {
        var isRunning = node.Status is not null || node.IsHeardOnly;
        return isRunning && cluster.UnreachableLeader is null ? Outlook.IfStopped(node) : null;
    }

    private long? ClockAheadMs(NodeId node)
    {
        if (node == cluster.Leader?.Id)
        {
            return cluster.Leader.ClockAheadMs;
        }

        return cluster.Leader?.Members.Where(member => member.Id == node)
            .Select(member => member.ClockAheadMs).FirstOrDefault();
    }

    private double? AppendRoundTripMs(NodeId follower)
    {
        foreach (var trip in cluster.Leader!.RoundTrips)
        {
            if (trip.Peer == follower)
            {
                return trip.RoundTrip.TotalMilliseconds;
            }
        }

        return null;
    }
}
