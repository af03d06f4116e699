using Quorate.Gateway.Backends.Adapters;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Primitives.Queues;
using Quorate.Server.Replication.ReadReplicas;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Backends.Own;

/// <summary>Lists a region's own cluster as rows. It reads this gateway's mirror of the state, so it also works without a quorum.</summary>
internal sealed class OwnCluster(
    ClusterClient cluster, ITopologySource topology, SyncMonitor sync, RegionMonitor regions, QueueSampler queues,
    RaftTimeline timeline, TrendSet trends, TimeProvider time)
    : ISystemMonitor
{
    /// <summary>The name of the leader row.</summary>
    public const string Log = ProblemTarget.Log;

    /// <summary>The source in a read replica's lag row.</summary>
    public const string Documents = ProblemTarget.Documents;

    /// <summary>The row type of a link between regions.</summary>
    public const string Link = "region";

    private readonly ConsortiumRows _consortium = new();
    private readonly LockRows _locks = new(cluster);
    private readonly QueueRows _queues = new(cluster, queues, trends);
    private readonly ElectionRows _elections = new(cluster);
    private readonly ConflictRows _conflicts = new(cluster);

    /// <summary>Why the mirror may be out of date; null while it is current.</summary>
    public UnknownScope? Unknown => topology.Current switch
    {
        { UnknownReason: { } reason } now => new(SystemView.Own, null, reason, WhyUnknown(now), now.LeaderlessSince),
        _ when cluster.IsReplaying => new(SystemView.Own, null, UnknownReasons.Connecting, "The gateway is still loading the state.", null),
        _ => null,
    };

    public Task ReadAsync(Reading reading)
    {
        reading.Rows.AddRange(SystemFacets.All.SelectMany(Rows));
        reading.Rows.AddRange(SystemFacets.All.Where(facet => facet != SystemFacets.Leaders).SelectMany(Objects));
        if (Unknown is { } unknown)
        {
            reading.Gaps.Add(new SystemGap("Reading the state", unknown.Detail));
        }

        return Task.CompletedTask;
    }

    /// <summary>
    /// Returns the rows of a facet's locks, queues, elections or conflicts, before health problems are applied.
    /// </summary>
    /// <returns>
    /// In the order of the names. A row remains the same instance until it changes, and so does the list.
    /// </returns>
    public IReadOnlyList<SystemRow> Objects(string facet) => facet switch
    {
        _ when cluster.IsReplaying => [],
        SystemFacets.Leaders => _elections.Read(time.GetUtcNow()),
        SystemFacets.Locks => _locks.Read(time.GetUtcNow()),
        SystemFacets.Queues => _queues.Read(),
        SystemFacets.Conflicts => _conflicts.Read(),
        _ => [],
    };

    /// <summary>Returns the rows of a facet's nodes, log or readers, before health problems are applied.</summary>
    public IEnumerable<SystemRow> Rows(string facet) => facet switch
    {
        SystemFacets.Members when topology.Current is { Consortium: { } view } now => ConsortiumRows.Members(now, view),
        SystemFacets.Leaders when topology.Current.Consortium is { } view => [ConsortiumRows.Consensus(view)],
        SystemFacets.Lag when topology.Current is { Consortium: { } view } now =>
            WithTrends([.. _consortium.Lag(view, now.At), .. sync.Status().Followers.Select(RowOf)]),
        SystemFacets.Members => Members(topology.Current),
        SystemFacets.Leaders => [WithTimeline(topology.Current)],
        SystemFacets.Lag => WithTrends(
        [
            .. NodeRows.LagOf(topology.Current),
            .. sync.Status().Followers.Select(RowOf),
            .. regions.Current.Links.Select(RowOf),
        ]),
        _ => [],
    };

    private static IEnumerable<SystemRow> Members(Topology now) => now.Nodes.Select(node => NodeRows.MemberOf(node, now));

    private static string WhyUnknown(Topology now) => now switch
    {
        { IsStalled: true } => "Committed entries are not applied.",
        { UnreachableLeader: { } leader } => $"This gateway does not reach the leader, {leader}.",
        { IsCutOff: true } => "This gateway reaches no node.",
        _ => "The cluster has no quorum.",
    };

    private SystemLeader WithTimeline(Topology now) => now.IsCutOff
        ? new(Log, "raft", SystemStates.Unknown, now.UnreachableLeader, [], now.Voters, now.Term)
        : timeline.AddTo(Leader(now), now);

    private static SystemLeader Leader(Topology now) => SystemLeader.Of(
        Log, "raft", now.Leader, now.HasQuorum ? [.. VoterGroups.Counting(now).Order(StringComparer.Ordinal)] : [], now.Voters, now.Term);

    private IEnumerable<SystemRow> WithTrends(List<SystemRow> readers) =>
        readers.Cast<SystemLag>()
            .Select(reader => reader.WithTrend(trends.Of(reader.Name, reader.Reads)));

    /// <summary>A disconnected replica without lag may be pulling from another gateway.</summary>
    private SystemLag RowOf(FollowerView view)
    {
        var isConnected = view.State != FollowerStates.Disconnected;
        var state = view.State == FollowerStates.InSync ? SystemStates.Ok
            : isConnected ? SystemStates.CatchingUp
            : view.LagOperations > 0 ? SystemStates.Stopped
            : SystemStates.Unknown;
        var row = Lag(
            view.Id, "follower", Documents, state, isConnected, view.Sequence, view.LagOperations, view.TimeLag);
        return row with { Follower = view, LastReadAt = view.LastContact };
    }

    private SystemLag RowOf(RegionLinkView link)
    {
        var state = link.State switch { RegionLinkStates.Up => SystemStates.Ok, RegionLinkStates.Behind => SystemStates.CatchingUp, _ => SystemStates.Stopped };
        return Lag(link.To, Link, link.From, state, state != SystemStates.Stopped, link.Position, link.LagOperations,
            link.TimeLag)
            with { Region = link.To };
    }

    private SystemLag Lag(
        string name, string type, string source, string state, bool isConnected, long position, long behind,
        Estimate age)
    {
        DateTimeOffset? nextAt = age.IsAtLeast ? null : time.GetUtcNow().AddSeconds(-age.Value);
        var part = new SystemPosition(0, position, position + behind, nextAt);
        return new(name, type, state, source, "records", isConnected ? 1 : 0, [part])
        {
            BehindSeconds = age.Value,
            IsAtLeast = age.IsAtLeast,
        };
    }
}
