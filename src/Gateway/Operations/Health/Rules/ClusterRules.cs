using Quorate.Core.Raft;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Replication.Backups;
using static Quorate.Common.Problems.ProblemTarget;

namespace Quorate.Gateway.Operations.Health.Rules;

internal sealed record ClusterFacts(Topology Topology) : AreaFacts
{
    /// <summary>When leaders were recently elected because their predecessors failed, oldest first.</summary>
    public IReadOnlyList<DateTimeOffset> LeadersLost { get; init; } = [];

    /// <summary>The time of the last backup or, without one, the start of the oldest known term.</summary>
    public DateTimeOffset? BackedUpAt { get; init; }

    /// <summary>The seconds by which the time of entries is ahead of this gateway's clock.</summary>
    public double TimeAheadSeconds { get; init; }

    /// <summary>The same for the time of new document versions, which cannot go back.</summary>
    public double DocumentsAheadSeconds { get; init; }

    /// <summary>The nodes that may be restarting, and since when.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset> Restarting { get; init; } = new Dictionary<string, DateTimeOffset>();

    /// <summary>When the last spare voter stopped responding to this gateway, if that has just happened.</summary>
    public DateTimeOffset? SpareLostAt { get; init; }

    /// <summary>This gateway's name; null while it reaches all nodes.</summary>
    public string? Gateway { get; init; }

    /// <summary>Whether the gateway has just started, and has not yet seen all voters healthy.</summary>
    public bool IsConnecting { get; init; }

    /// <summary>Lets a finding wait while all of these nodes may be restarting.</summary>
    public Finding Excuse(Finding finding, params List<NodeView> nodes) =>
        Topology.HasQuorum && nodes.Count > 0 && nodes.TrueForAll(node => Restarting.ContainsKey(node.Id))
            ? finding with { Grace = Restarts.Grace, GraceFrom = nodes.Min(node => Restarting[node.Id]) }
            : finding;

    /// <summary>Lets a finding wait while the gateway connects to the nodes, which may be starting too.</summary>
    public Finding ExcuseStart(Finding finding) =>
        IsConnecting ? finding with { Grace = ClusterRules.FirstConnection } : finding;

    public override AlertEvidence? EvidenceOf(HealthProblem problem) =>
        problem.Info.About != ObjectKind.Log ? null : AlertFigures.Of(
        Now,
        // Without a leader, no node counts as healthy, although some are running.
        AlertFigures.Value("healthy_voters", Topology.HasQuorum ? Topology.HealthyVoters : null, "nodes"),
        AlertFigures.Value("voters", Topology.Voters, "nodes"),
        AlertFigures.Text("down", string.Join(", ", Topology.Nodes.Where(IsDown).Select(node => node.Id))));

    public override AlertEnding? EndingOf(HealthProblem problem)
    {
        var node = Topology.Nodes.FirstOrDefault(each => each.Id == problem.Subject);
        return problem switch
        {
            { Info.About: ObjectKind.Node, Subject: { } id } when Topology.Engine is null && node is null =>
                new(AlertEndings.Removed, $"{id} was no longer a member."),
            { Kind: ProblemKinds.NodeAway } when node?.Condition is NodeConditions.Healthy or NodeConditions.Behind
                or NodeConditions.CatchingUp =>
                new(AlertEndings.Cleared, $"{node.Id} is back."),
            { Kind: ProblemKinds.NodeBehind } when node?.Condition == NodeConditions.Healthy =>
                new(AlertEndings.Cleared, $"{node.Id} had then caught up."),
            { Cause: NodeCauses.NotApplying } when Topology.HasQuorum =>
                new(AlertEndings.Cleared, "Entries are applied again."),
            { Kind: ProblemKinds.NoQuorum } when Topology.HasQuorum && problem.IsCutOff =>
                new(AlertEndings.Cleared, "The gateway reaches the leader again."),
            { Kind: ProblemKinds.NoQuorum } when Topology.HasQuorum => new(AlertEndings.Cleared, "The quorum is back."),
            { Kind: ProblemKinds.NoSpareVoter } when Topology is { HasQuorum: true, FaultTolerance: > 0 } =>
                new(AlertEndings.Cleared, $"{Topology.HealthyVoters} of {Topology.Voters} voters were then healthy."),
            _ => null,
        };
    }

    /// <summary>A node that is down reports neither its disk nor its clock.</summary>
    public override bool IsUnknown(HealthProblem problem) =>
        problem is { Info.About: ObjectKind.Node, Kind: not ProblemKinds.NodeAway }
        && Topology.Nodes.Any(node => node.Id == problem.Subject && IsSilent(node));

    public static bool IsDown(NodeView node) => node.Condition == NodeConditions.Down;

    /// <summary>Whether the node does not respond to this gateway.</summary>
    public static bool IsSilent(NodeView node) => node.Condition is NodeConditions.Down or NodeConditions.NotReachable;
}

/// <summary>The quorum, the nodes and the replicated state.</summary>
internal sealed class ClusterRules(ClusterClient cluster, ITopologySource source, GatewayId gateway) : IRuleArea
{
    public static readonly TimeSpan FirstConnection = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The leader confirms the loss of a node after its election timeout. Both alerts must fire together, or people
    /// would receive two messages.
    /// </summary>
    public static readonly TimeSpan MaxConfirmation = TimeSpan.FromSeconds(15);

    private readonly Restarts _restarts = new();
    private DateTimeOffset? _spareLostAt;
    private DateTimeOffset? _startedAt;
    private bool _hasConnected;

    public static Finding NotApplying => OfQuorum(new() { IsStalled = true }, NodeCauses.NotApplying);

    public AreaFacts Read(DateTimeOffset now)
    {
        var topology = source.Current;
        _spareLostAt = LacksSpare(topology) ? _spareLostAt ?? now : null;
        _startedAt ??= now;

        // A node that has responded and then gone is not still starting.
        _hasConnected |= (topology.HasQuorum && topology.HealthyVoters == topology.Voters)
            || topology.Nodes.Any(node => ClusterFacts.IsDown(node) && !node.IsStatusUnknown);

        // A winner that never heard from a leader has just started, as all nodes do in a restart of the cluster.
        var elections = cluster.Peek(state => state.Terms.All()
            .Where(term => term is { Cause: ElectionCause.Timeout or ElectionCause.ConnectionLost, LeaderlessMs: >= 0 })
            .Select(term => Times.Of(term.From)).ToList());

        // In Byzantine mode, another member may take the backups, so the alert begins with this member's first one.
        var firstTerm = topology.Consortium is null ? cluster.Peek(state => state.Terms.All().FirstOrDefault()) : null;

        // The servers of a log backend announce no shutdown.
        var areAnnounced = topology.Engine is null;
        return new ClusterFacts(topology)
        {
            Restarting = _restarts.OfNodes(topology, areAnnounced, now),
            IsConnecting = !_hasConnected && now - _startedAt < FirstConnection,
            Gateway = topology.Nodes.Any(ClusterFacts.IsSilent) ? gateway.Value : null,
            SpareLostAt = now - _spareLostAt < MaxConfirmation ? _spareLostAt : null,
            LeadersLost = elections.FindAll(at => (now - at).Duration() < HealthRules.Recently),
            BackedUpAt = Backup.Last.Read(cluster).Values.FirstOrDefault()?.Value.At ?? Times.Of(firstTerm?.From),
            TimeAheadSeconds = SecondsAhead(cluster.Peek(state => state.Time)),
            DocumentsAheadSeconds = SecondsAhead(cluster.Peek(state => state.Regions.Seen)),
        };

        // The nodes use the system's clock.
        static double SecondsAhead(HlcTimestamp time) => (Times.Of(time) - DateTimeOffset.UtcNow).TotalSeconds;
    }

    [Finds(ProblemKinds.NoQuorum)]
    public static IEnumerable<Finding> NoQuorum(ClusterFacts facts) =>
        LostQuorum(facts).Select(found => facts.ExcuseStart(found with { BeganAt = facts.Topology.LeaderlessSince }));

    [Finds(ProblemKinds.NoSpareVoter)]
    public static IEnumerable<Finding> NoSpareVoter(ClusterFacts facts) => LostSpare(facts).Select(facts.ExcuseStart);

    [Finds(ProblemKinds.NodeAway)]
    public static IEnumerable<Finding> NodesAway(ClusterFacts facts) => LostNodes(facts).Select(facts.ExcuseStart);

    [Finds(ProblemKinds.NodeBehind)]
    public static IEnumerable<Finding> NodesBehind(ClusterFacts facts) => NodeFindings.Behind(facts.Topology);

    /// <summary>
    /// If the leader fails, the spare voter is lost before the election ends. Its alert then fires with the node's.
    /// </summary>
    private static bool LacksSpare(Topology topology)
    {
        if (topology.HasQuorum)
        {
            return topology.FaultTolerance == 0;
        }

        return topology.Nodes.Count(node => node.Voter && ClusterFacts.IsDown(node)) == (topology.Voters - 1) / 2;
    }

    private static IEnumerable<Finding> LostQuorum(ClusterFacts facts) => facts.Topology switch
    {
        { HasQuorum: true } => [],
        { IsStalled: true } => [NotApplying],
        { Consortium: { } view } => [new(WholeCluster, ConsortiumRules.WhyHalted(view))],
        { Engine: { } engine } =>
            [new(WholeCluster, new() { Quorum = new() { LogBackend = engine.Address }, Error = engine.Failure })],
        { UnreachableLeader: { } leader } =>
            [OfQuorum(new() { Gateway = facts.Gateway ?? "", Leader = leader }, NodeCauses.LeaderNotReachable)],
        { IsCutOff: true } => [OfQuorum(new() { Gateway = facts.Gateway ?? "" }, NodeCauses.NoNodeReachable)],
        _ => [OfQuorum(new() { Voters = facts.Topology.Voters }, NodeCauses.QuorumLost)],
    };

    private static Finding OfQuorum(QuorumEvidence quorum, string cause) =>
        new(WholeCluster, new() { Quorum = quorum }) { Cause = cause };

    /// <summary>A cluster of one or two voters never has one to spare; that is how it was set up.</summary>
    private static IEnumerable<Finding> LostSpare(ClusterFacts facts) => facts.Topology switch
    {
        { Consortium: { } view } => ConsortiumRules.NoToleranceLeft(view),
        { HasQuorum: true, FaultTolerance: 0, Voters: > 2 } => [NodeFindings.NoSpare(facts)],
        _ => [],
    };

    private static IEnumerable<Finding> LostNodes(ClusterFacts facts) =>
        facts.Topology.Consortium is { } view ? ConsortiumRules.MembersAway(view) : NodeFindings.Away(facts);

    [Finds(ProblemKinds.LeadersLost)]
    public static IEnumerable<Finding> LeadersLost(ClusterFacts facts) => facts.LeadersLost is { Count: > 0 } lost
        ? [new(WholeCluster, new() { Quorum = new() { LeadersLost = lost.Count } }, lost.Count, Since: lost[0])]
        : [];

    [Finds(ProblemKinds.QuotaFull)]
    public static IEnumerable<Finding> QuotaFull(ClusterFacts facts) => Quota(facts, RoomLevels.Full);

    [Finds(ProblemKinds.QuotaNear)]
    public static IEnumerable<Finding> QuotaNear(ClusterFacts facts) => Quota(facts, RoomLevels.Near);

    [Finds(ProblemKinds.DiskFull)]
    public static IEnumerable<Finding> FullDisks(ClusterFacts facts) => Disks(facts, DiskStates.Full);

    [Finds(ProblemKinds.DiskLow)]
    public static IEnumerable<Finding> LowDisks(ClusterFacts facts) => Disks(facts, DiskStates.Low);

    [Finds(ProblemKinds.DiskSlow)]
    public static IEnumerable<Finding> SlowDisks(ClusterFacts facts) =>
        from node in facts.Topology.Nodes
        where node.FsyncP99Ms is not null
        select new Finding(Named(node.Id), new() { Node = new() { FsyncP99Ms = node.FsyncP99Ms } }, node.FsyncP99Ms);

    [Finds(ProblemKinds.ClockOff)]
    public static IEnumerable<Finding> WrongClocks(ClusterFacts facts) =>
        from node in facts.Topology.Engine?.Gateways.Select(each => (Id: each.Name, Ahead: (long?)each.WallClockAheadMs))
            ?? facts.Topology.Nodes.Select(each => (each.Id, Ahead: each.WallClockAheadMs))
        where node.Ahead is not null
        let off = Math.Abs(node.Ahead!.Value)
        select new Finding(Named(node.Id), new() { Node = new() { ClockAheadMs = node.Ahead } }, node.Ahead, Measure: off);

    [Finds(ProblemKinds.TimeAhead)]
    public static IEnumerable<Finding> TimeAhead(ClusterFacts facts)
    {
        var ahead = Math.Max(facts.TimeAheadSeconds, facts.DocumentsAheadSeconds);
        var isOfDocuments = facts.DocumentsAheadSeconds > facts.TimeAheadSeconds + 1;
        var evidence = new ClusterEvidence { AheadSeconds = ahead, IsOfDocuments = isOfDocuments };
        return ahead > 0 ? [new Finding(WholeCluster, new() { Cluster = evidence }, ahead)] : [];
    }

    [Finds(ProblemKinds.NodeTooSmall)]
    public static IEnumerable<Finding> SmallNodes(ClusterFacts facts) =>
        facts.Topology.State.TooSmall.Select(node => new Finding(Named(node), new() { Node = new() }));

    [Finds(ProblemKinds.LogUntrimmed)]
    public static IEnumerable<Finding> UntrimmedLog(ClusterFacts facts) => facts.Topology switch
    {
        { Engine: { SnapshotFailure: { } error } engine } =>
            [new(WholeCluster, new() { Cluster = new() { LogBackend = engine.Address }, Error = error })],
        { Consortium.Blocks.SnapshotFailure: { } error } => [new(WholeCluster, new() { Cluster = new(), Error = error })],
        _ => [],
    };

    [Finds(ProblemKinds.BackupOld)]
    public static IEnumerable<Finding> OldBackup(ClusterFacts facts)
    {
        if (facts.Now - facts.BackedUpAt is { TotalHours: var hours })
        {
            var whole = Math.Round(hours);
            yield return new(WholeCluster, new() { Cluster = new() { BackupAgeHours = whole } }, whole, Measure: hours);
        }
    }

    private static IEnumerable<Finding> Quota(ClusterFacts facts, string level) =>
        from state in new[] { facts.Topology.State }
        where state is { QuotaBytes: > 0 } && state.Level == level
        let part = (double)state.Bytes / state.QuotaBytes
        select new Finding(WholeCluster, new() { Cluster = new() { QuotaShare = part } }, part);

    private static IEnumerable<Finding> Disks(ClusterFacts facts, string state) =>
        from node in facts.Topology.Nodes
        where node.Disk?.State == state
        let free = node.Disk!.FreeBytes
        select new Finding(Named(node.Id), new() { Node = new() { FreeBytes = free } }, free);
}
