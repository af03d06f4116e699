using Quorate.Contracts;
using Quorate.Node.Hosting;
using static Quorate.Contracts.NodeConditions;

namespace Quorate.Node.Health;

/// <summary>The state of one node, with the memory that keeps it from flapping.</summary>
/// <remarks>
/// <see cref="EvidenceOf"/> is what the present reports show. <see cref="DelayOf"/> is how long that must last before
/// it becomes the state. Times are those of the gateway's monotonic clock.
/// </remarks>
internal sealed record NodeAssessment(NodeId Node) : INodeState
{
    /// <summary>Longer than an election, and than the time between two reports.</summary>
    private static readonly TimeSpan Confirmation = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan Stabilization = TimeSpan.FromSeconds(2);

    /// <summary>Applies to a node whose fault has come back within <see cref="RelapseWindow"/>.</summary>
    private static readonly TimeSpan LongStabilization = TimeSpan.FromSeconds(10);

    /// <summary>The longest time from the failure of a link until the reports show it.</summary>
    private static readonly TimeSpan MaxDetection = ClusterEvidence.SilenceLimit + Confirmation;

    /// <summary>A node is behind if it is late again and again for so long, without a pause of two seconds.</summary>
    private static readonly TimeSpan StutterLimit = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan RelapseWindow = TimeSpan.FromMinutes(1);

    public string Id => Node.Value;

    /// <summary>One of <see cref="NodeConditions"/>.</summary>
    public string Condition { get; private init; } = NotReachable;

    /// <summary>When the condition began, which can precede its detection.</summary>
    public TimeSpan Since { get; private init; }

    public bool Voter { get; private init; }

    public bool CanTakeOver { get; private init; }

    /// <summary>Null while the node does not respond.</summary>
    public NodeStatus? Status { get; private init; }

    /// <summary>Null if the node has not responded since the gateway started.</summary>
    public NodeStatus? LastStatus { get; private init; }

    /// <summary>Whether the node does not respond, but a peer receives from it.</summary>
    public bool IsHeardOnly { get; private init; }

    /// <summary>For a node that does not respond, the time since a peer received from it; null if unknown.</summary>
    public TimeSpan? Silence { get; private init; }

    public ReplicationLag Lag { get; private init; } = ReplicationLag.Unknown;

    private CatchUp? CatchUp { get; init; }

    private (string Condition, TimeSpan Since)? Evidence { get; init; }

    /// <summary>Since when the evidence has shown one fault or another.</summary>
    private TimeSpan? FaultySince { get; init; }

    /// <summary>The latest run of readings that showed the node behind, each soon after the one before.</summary>
    private (TimeSpan From, TimeSpan To)? Stutter { get; init; }

    /// <summary>The leader when the evidence last showed a fault; null if there was none.</summary>
    private NodeId? LeaderAtFault { get; init; }

    /// <summary>When the node last reported its own end. The reports of its peers can be older than that.</summary>
    private TimeSpan? EndedAt { get; init; }

    private bool WasHeardOnly { get; init; }

    private bool WasHealthy { get; init; }

    /// <summary>When the node last recovered from a partition or from being behind.</summary>
    private TimeSpan? RecoveredAt { get; init; }

    private bool HasRelapsed { get; init; }

    /// <summary>Since when the node has had committed entries to apply, and has applied none.</summary>
    private TimeSpan? ApplyingSince { get; init; }

    /// <summary>Whether applying has occupied the node for so long that its lack of contact shows nothing.</summary>
    public bool IsBusy(TimeSpan now) => now - ApplyingSince >= Confirmation;

    public NodeAssessment Next(ClusterEvidence cluster, TimeSpan now)
    {
        var next = Observe(cluster, now);
        var evidence = next.EvidenceOf(cluster, now);
        next = next with
        {
            Evidence = evidence == Evidence?.Condition ? Evidence : (evidence, now),
            FaultySince = evidence == Healthy ? null : FaultySince ?? now,
            Stutter = evidence == Behind ? (StutterStart(now), now) : Stutter,
            LeaderAtFault = evidence == Healthy ? LeaderAtFault : cluster.LeaderId,
        };

        var condition = next.Decide(cluster, isFirstReport: LastStatus is null, now);
        if (condition != Condition || Evidence is null)
        {
            next = next.Become(condition, cluster, now);
        }

        return next with { CanTakeOver = next.IsAble(cluster, evidence) };
    }

    private TimeSpan StutterStart(TimeSpan now) => now - Stutter?.To < Stabilization ? Stutter!.Value.From : now;

    private NodeAssessment Observe(ClusterEvidence cluster, TimeSpan now)
    {
        var status = cluster.StatusOf(Node);
        var lag = Lag.Next(Node, status, cluster.Leader, now);
        CatchUp? catchUp = null;
        if (lag.IsLate && status is not null && cluster.Leader is { } leader && !cluster.AreSeparated(leader.Id, Node))
        {
            var partialBytes = cluster.Contact(leader.Id, Node)?.PartialBytes ?? 0;
            var backlog = Backlog.Of(lag, status, leader, now);
            catchUp = CatchUp ?? CatchUp.Begin(lag, backlog, hasReturned: Condition is not (Healthy or Behind));
            catchUp = catchUp.Next(lag, backlog, partialBytes);
        }

        var endedAt = cluster.HasEnded(Node) ? now : EndedAt;
        return this with
        {
            Voter = cluster.IsVoter(Node),
            Status = status,
            LastStatus = status ?? LastStatus,
            EndedAt = endedAt,
            WasHeardOnly = IsHeardOnly,
            IsHeardOnly = cluster.IsHeardOnly(Node) && !(now - endedAt < ClusterEvidence.SilenceLimit),
            Silence = status is null ? cluster.SilenceOf(Node) : null,
            Lag = lag,
            CatchUp = catchUp,
            ApplyingSince = ApplyingStart(status, now),
        };
    }

    private TimeSpan? ApplyingStart(NodeStatus? status, TimeSpan now)
    {
        if (status is null || status.AppliedIndex >= status.CommitIndex)
        {
            return null;
        }

        return status.AppliedIndex == Status?.AppliedIndex ? ApplyingSince ?? now : now;
    }

    private string EvidenceOf(ClusterEvidence cluster, TimeSpan now)
    {
        if (Status is null)
        {
            // Without any witness, a node that was down stays down.
            var isDown = cluster.IsDown(Node) || (Condition == Down && !IsHeardOnly);
            return isDown ? Down : NotReachable;
        }

        if (SeparatedPeers(cluster).Any())
        {
            return Partitioned;
        }

        if (cluster.LeaderId is null)
        {
            return NoQuorum;
        }

        if (!Lag.IsLate)
        {
            return cluster.ReplacedVoters.Contains(Node) ? CatchingUp : Healthy;
        }

        return CatchUp?.IsGaining(now) == true ? CatchingUp : Behind;
    }

    /// <summary>The nodes that this one needs, and has no contact with: the leader, or else the running voters.</summary>
    private IEnumerable<NodeId> SeparatedPeers(ClusterEvidence cluster)
    {
        IEnumerable<NodeId> needed = cluster.LeaderId is { } leader
            ? [leader]
            : cluster.Membership.Voters.Where(voter => cluster.StatusOf(voter) is not null || cluster.IsHeardOnly(voter));
        return needed.Where(peer => peer != Node && cluster.AreSeparated(peer, Node));
    }

    private string Decide(ClusterEvidence cluster, bool isFirstReport, TimeSpan now)
    {
        var (evidence, since) = Evidence!.Value;
        if (evidence == Condition || evidence == Down)
        {
            return evidence;
        }

        // There is no earlier state to keep. But a node that has just started has not yet connected to its peers.
        var isConnecting = evidence == Partitioned && !(SilenceOf(Partitioned, cluster) >= ClusterEvidence.SilenceLimit);
        if (isFirstReport && !isConnecting)
        {
            return evidence;
        }

        var lasted = now - (Condition == Healthy ? FaultySince ?? since : since);
        if (lasted >= DelayOf(evidence) || NeedsNoDelay(evidence, cluster, now))
        {
            return evidence;
        }

        // A node that responds or is heard cannot remain down, even until its new state is certain.
        var hasReturned = Condition == Down || (Condition == NotReachable && Status is not null);
        return hasReturned ? CatchingUp : Condition;
    }

    private bool NeedsNoDelay(string evidence, ClusterEvidence cluster, TimeSpan now) => (Condition, evidence) switch
    {
        // After an election, the node can be a part of the new leader's quorum.
        (Partitioned, Healthy) => cluster.LeaderId != LeaderAtFault,
        (CatchingUp, Healthy) => cluster.LeaderId == Node,

        // Only the gateway lacked contact.
        (NotReachable, Healthy) => WasHeardOnly,
        (Healthy, Behind) => now - Stutter?.From >= StutterLimit,
        _ => false,
    };

    private TimeSpan DelayOf(string evidence) => (Condition, evidence) switch
    {
        (_, Healthy) when !WasHealthy && Condition is not (Behind or Partitioned) => TimeSpan.Zero,
        (NoQuorum, Healthy) => TimeSpan.Zero,
        (Behind or Partitioned, Healthy or CatchingUp) when HasRelapsed => LongStabilization,
        (_, Healthy or Behind or CatchingUp) => Stabilization,
        _ => Confirmation,
    };

    private NodeAssessment Become(string condition, ClusterEvidence cluster, TimeSpan now)
    {
        var began = Condition == Healthy ? FaultySince ?? now : Evidence!.Value.Since;

        // A link that failed much earlier did not partition the node until the leader changed.
        var earliest = condition == Partitioned && WasHealthy ? began - MaxDetection : TimeSpan.MinValue;
        if (now - SilenceOf(condition, cluster) is { } lastContact && lastContact < began && lastContact >= earliest)
        {
            began = lastContact;
        }

        // A silence can also cover the previous condition.
        if (Condition != NotReachable && began < Since)
        {
            began = Since;
        }

        var isUnsteady = condition is Behind or Partitioned;
        var wasUnsteady = Condition is Behind or Partitioned;
        return this with
        {
            Condition = condition,
            Since = began,
            WasHealthy = WasHealthy || condition == Healthy,
            RecoveredAt = wasUnsteady && !isUnsteady ? now : RecoveredAt,
            HasRelapsed = isUnsteady && (wasUnsteady ? HasRelapsed : now - RecoveredAt < RelapseWindow),
        };
    }

    /// <summary>How long the contact has been missing that defines a condition; null if that is unknown.</summary>
    private TimeSpan? SilenceOf(string condition, ClusterEvidence cluster) => condition switch
    {
        Down => Silence,
        Partitioned => SeparatedPeers(cluster).Max(peer => cluster.SilenceBetween(peer, Node)),
        _ => null,
    };

    private bool IsAble(ClusterEvidence cluster, string evidence)
    {
        if (cluster.Leader is not { } leader || !cluster.Membership.IsVoter(Node) || evidence is Partitioned or Down)
        {
            return false;
        }

        if (Status is not null)
        {
            return Condition == Healthy && Status.HasRoom;
        }

        // Only the leader can vouch for a node that this gateway does not reach.
        var hasRoom = leader.Members.Any(member => member.Id == Node && member.Report.HasRoom);
        var keepsUp = !Lag.IsLate && !cluster.AreSeparated(leader.Id, Node);
        return Condition is Healthy or NotReachable && hasRoom && keepsUp;
    }
}
