using Quorate.Core.Raft;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Replication.Backups;
using static Quorate.Contracts.ProblemTarget;
using static System.FormattableString;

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
        problem.Info.About != ProblemObject.Log ? null : AlertFigures.Of(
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
            { Info.About: ProblemObject.Node, Subject: { } id } when Topology.Engine is null && node is null =>
                new(AlertEndings.Removed, $"{id} was no longer a member."),
            { Kind: ProblemKinds.NodeAway } when node?.Health is NodeHealths.Healthy or NodeHealths.Lagging =>
                new(AlertEndings.Cleared, $"{node.Id} is back."),
            { Kind: ProblemKinds.NodeBehind } when node?.Condition == NodeConditions.Healthy =>
                new(AlertEndings.Cleared, $"{node.Id} had then caught up."),
            { Kind: ProblemKinds.NoQuorum } when Topology.HasQuorum && NodeCauses.IsCutOff(problem) =>
                new(AlertEndings.Cleared, "The gateway reaches the leader again."),
            { Kind: ProblemKinds.NoQuorum } when Topology.HasQuorum => new(AlertEndings.Cleared, "The quorum is back."),
            { Kind: ProblemKinds.NoSpareVoter } when Topology is { HasQuorum: true, FaultTolerance: > 0 } =>
                new(AlertEndings.Cleared, $"{Topology.HealthyVoters} of {Topology.Voters} voters were then healthy."),
            _ => null,
        };
    }

    /// <summary>A node that is down reports neither its disk nor its clock.</summary>
    public override bool IsUnknown(HealthProblem problem) =>
        problem is { Info.About: ProblemObject.Node, Kind: not ProblemKinds.NodeAway }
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
        { Consortium: { } view } => [new(WholeCluster, ConsortiumRules.WhyHalted(view))],
        { Engine: { } engine } =>
            [new(WholeCluster, $"Writes are blocked by the log backend at {engine.Address}.", Detail: engine.Failure)],
        { UnreachableLeader: { } leader } =>
        [
            new(WholeCluster, $"Gateway {facts.Gateway} does not reach the leader, {leader}, so it rejects writes.")
            {
                Cause = NodeCauses.LeaderNotReachable,
            },
        ],
        { IsCutOff: true } =>
        [
            new(WholeCluster, $"Gateway {facts.Gateway} reaches no node, so it rejects writes.")
            {
                Cause = NodeCauses.NoNodeReachable,
            },
        ],
        _ => [new(WholeCluster, "The cluster has no quorum, so writes are rejected.") { Cause = NodeCauses.QuorumLost }],
    };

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
        ? [new(WholeCluster,
            $"The leader is unstable: it was lost {lost.Count} times within 10 minutes.", lost.Count, Since: lost[0])]
        : [];

    [Finds(ProblemKinds.QuotaFull)]
    public static IEnumerable<Finding> QuotaFull(ClusterFacts facts) =>
        Quota(facts, RoomLevels.Full, "Writes that add data are rejected");

    [Finds(ProblemKinds.QuotaNear)]
    public static IEnumerable<Finding> QuotaNear(ClusterFacts facts) =>
        Quota(facts, RoomLevels.Near, "At 100%, writes that add data are rejected");

    [Finds(ProblemKinds.DiskFull)]
    public static IEnumerable<Finding> FullDisks(ClusterFacts facts) =>
        Disks(facts, DiskStates.Full, "full and accepts no new entries");

    [Finds(ProblemKinds.DiskLow)]
    public static IEnumerable<Finding> LowDisks(ClusterFacts facts) => Disks(facts, DiskStates.Low, "nearly full");

    [Finds(ProblemKinds.DiskSlow)]
    public static IEnumerable<Finding> SlowDisks(ClusterFacts facts) =>
        from node in facts.Topology.Nodes
        where node.FsyncP99Ms is not null
        select new Finding(Named(node.Id), Invariant($"The disk of {node.Id} is slow: fsync takes {node.FsyncP99Ms:0} ms (p99)."),
            node.FsyncP99Ms);

    [Finds(ProblemKinds.ClockOff)]
    public static IEnumerable<Finding> WrongClocks(ClusterFacts facts) =>
        from node in facts.Topology.Engine?.Gateways.Select(each => (Id: each.Name, Ahead: (long?)each.WallClockAheadMs))
            ?? facts.Topology.Nodes.Select(each => (each.Id, Ahead: each.WallClockAheadMs))
        where node.Ahead is not null
        let off = Math.Abs(node.Ahead!.Value)
        let message = Invariant(
            $"{node.Id} has clock skew: its clock is {off / 1000.0:0.0} s {(node.Ahead > 0 ? "fast" : "slow")}.")
        select new Finding(Named(node.Id), message, node.Ahead, Measure: off);

    [Finds(ProblemKinds.TimeAhead)]
    public static IEnumerable<Finding> TimeAhead(ClusterFacts facts)
    {
        var ahead = Math.Max(facts.TimeAheadSeconds, facts.DocumentsAheadSeconds);
        var data = facts.DocumentsAheadSeconds > facts.TimeAheadSeconds + 1 ? "documents" : "data";
        var until = Invariant($"{ahead:N0} s ahead of this gateway's clock");
        var message = $"The cluster dates new {data} {until}, and cannot set that time back. Their ages are wrong.";
        return ahead > 0 ? [new Finding(WholeCluster, message, ahead)] : [];
    }

    [Finds(ProblemKinds.NodeTooSmall)]
    public static IEnumerable<Finding> SmallNodes(ClusterFacts facts) =>
        from node in facts.Topology.State.TooSmall
        select new Finding(Named(node), $"{node} has too little memory for the replicated state and cannot become a voter.");

    [Finds(ProblemKinds.LogUntrimmed)]
    public static IEnumerable<Finding> UntrimmedLog(ClusterFacts facts) => facts.Topology switch
    {
        { Engine: { SnapshotFailure: { } error } engine } =>
            [new(WholeCluster, $"The log in {engine.Address} cannot be trimmed and keeps growing.", Detail: error)],
        { Consortium.Blocks.SnapshotFailure: { } error } =>
            [new(WholeCluster, "Old blocks cannot be trimmed, because the snapshot failed.", Detail: error)],
        _ => [],
    };

    [Finds(ProblemKinds.BackupOld)]
    public static IEnumerable<Finding> OldBackup(ClusterFacts facts) => facts.Now - facts.BackedUpAt is { TotalHours: var hours }
        ? [new(WholeCluster, Invariant($"No backup has been taken for {hours:0} hours."), Math.Round(hours), Measure: hours)]
        : [];

    private static IEnumerable<Finding> Quota(ClusterFacts facts, string level, string consequence) =>
        from state in new[] { facts.Topology.State }
        where state is { QuotaBytes: > 0 } && state.Level == level
        let part = (double)state.Bytes / state.QuotaBytes
        select new Finding(
            WholeCluster, Invariant($"The replicated state uses {100 * part:0}% of its quota. {consequence}."), part);

    private static IEnumerable<Finding> Disks(ClusterFacts facts, string state, string words) =>
        from node in facts.Topology.Nodes
        where node.Disk?.State == state
        let free = node.Disk!.FreeBytes
        select new Finding(Named(node.Id), Invariant($"The disk of {node.Id} is {words}: {free >> 20:N0} MiB free."), free);
}
