using Microsoft.Extensions.Options;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Quotas;
using Quorate.Logs.Links;
using Quorate.Node.Health;
using Quorate.Node.Hosting;
using Quorate.Server.Cluster.Gateways;
using Quorate.Server.Platform;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Cluster.Nodes;

/// <summary>
/// Puts together what the nodes say of themselves, several times a second, and tells the live feed when the picture changed.
/// </summary>
public sealed class ClusterMonitor(
    ClusterClient cluster, ClusterOptions options, IOptions<GatewayOptions> gateway, IServiceProvider services) : BackgroundService, ITopologySource
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The wall clock counts as set after a step of this size. Otherwise dates would differ in every reading.
    /// </summary>
    private static readonly TimeSpan MaxClockJitter = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan WatchdogInterval = TimeSpan.FromSeconds(1);

    private readonly EmbeddedCluster? _embedded = services.GetService<EmbeddedCluster>();
    private readonly IConsortium? _consortium = services.GetService<IConsortium>();
    private readonly GatewayRegistry? _gateways = services.GetService<GatewayRegistry>();
    private readonly Lock _gate = new();
    private readonly ApplyStall _stall = new();
    private readonly LoadStall _loadStall = new();
    private volatile Reading? _current;
    private volatile ClusterAssessment _assessment = ClusterAssessment.None;
    private DateTimeOffset _origin;
    private DateTimeOffset? _leaderlessSince;

    /// <summary>A reading waits while an entry is applied. The one before it must not be shown for that long.</summary>
    public Topology Current
    {
        get
        {
            if (_current is not { } last)
            {
                return Refreshed();
            }

            if (BootClock.Now - last.At < ApplyStall.Limit)
            {
                return last.Topology;
            }

            if (!_gate.TryEnter(Interval))
            {
                return ApplyStall.Outdated(last.Topology, id => _embedded?.Find(id) is not null);
            }

            try
            {
                // No reading is blocked: the whole process was paused, or is starved.
                return Refreshed();
            }
            finally
            {
                _gate.Exit();
            }
        }
    }

    public IReadOnlyList<NodeBelief> Beliefs() =>
    [
        .. cluster.Links.OrderBy(link => link.Id).Select(link => Belief(link, link.Status)),
    ];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var feed = services.GetRequiredService<ChangeFeed>();
        var pace = new TopologyPace();
        using var timer = new PeriodicTimer(Interval, TimeProvider.System.OnSharedTicks());
        using var watchdog = TimeProvider.System.OnSharedTicks()
            .CreateTimer(_ => PublishIfOutdated(), null, WatchdogInterval, WatchdogInterval);
        do
        {
            Refreshed();
            Publish();
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));

        void PublishIfOutdated()
        {
            if (BootClock.Now - _current?.At >= ApplyStall.Limit)
            {
                Publish();
            }
        }

        void Publish()
        {
            var topology = Current;
            lock (pace)
            {
                if (pace.Admits(topology))
                {
                    feed.Publish(topology);
                }
            }
        }
    }

    private Topology Refreshed()
    {
        lock (_gate)
        {
            var ofLinks = Compose();
            var topology = _consortium is not null ? ConsortiumTopology.Of(ofLinks, _consortium.View)
                : LogLink.Of(cluster) is { } log ? EngineTopology.Of(ofLinks, log)
                : ofLinks;
            if (IsStalled(topology))
            {
                topology = ApplyStall.Mark(topology);
            }

            _leaderlessSince = topology.Leader is null ? _leaderlessSince ?? topology.At : null;

            // A server in memory does not start the registry, whose gateway id needs a file.
            var gateways = _gateways?.ExecuteTask is null ? null : _gateways.List();
            _current = new(topology with { LeaderlessSince = _leaderlessSince, Gateways = gateways }, BootClock.Now);
            return _current.Topology;
        }
    }

    /// <summary>In the other modes, the mirror is the only state, and a stall blocks the reading itself.</summary>
    private bool IsStalled(Topology topology)
    {
        var followsNodes = topology is { Loading: null, Engine: null, Consortium: null };
        var committed = followsNodes ? _assessment.Leader?.CommitIndex.Value : null;
        var isApplyStalled = _stall.Observe(cluster.AppliedIndex.Value, committed, BootClock.Now);
        var isLoadStalled = _loadStall.Observe(LoadProgress(topology), _assessment.Leader is not null, BootClock.Now);
        return isApplyStalled || isLoadStalled;
    }

    /// <returns>Null unless the state is being loaded from separate nodes.</returns>
    private long? LoadProgress(Topology topology)
    {
        if (topology.Loading is not { } loading || !cluster.Links.All(link => link is TcpNodeLink))
        {
            return null;
        }

        return loading.Applied + cluster.Links.OfType<TcpNodeLink>().Sum(link => link.StateBytes);
    }

    private Topology Compose()
    {
        // Read once: members are added and removed concurrently.
        var links = cluster.Links.OrderBy(link => link.Id).ToList();
        var now = BootClock.Now;
        var at = DateTimeOffset.UtcNow;
        if ((at - now - _origin).Duration() > MaxClockJitter)
        {
            _origin = at - now;
        }

        var electionTimeout = TimeSpan.FromMilliseconds(options.ElectionMaxMs);
        var assessed = _assessment.Next(links.ConvertAll(NodeReport.Of), electionTimeout, now);
        _assessment = assessed;
        var raft = new RaftTopology(assessed, now, _origin);
        var nodes = links.Zip(assessed.Nodes, (link, node) => View(raft, link, node)).ToArray();
        var leader = assessed.Leader;
        var loading = cluster.Loading();
        return new Topology(
            at,
            new EnvironmentBadge(gateway.Value.EnvironmentName, gateway.Value.EnvironmentColor),
            leader?.Id.Value,
            assessed.Nodes.Max(node => node.Status?.Term.Value ?? 0),
            leader is null ? null : LeaderSince(leader),
            HasQuorum: leader is not null,
            assessed.Voters,
            HealthyVoters: raft.Outlook.Able.Count,
            FaultTolerance: Math.Max(raft.Outlook.Margin, 0),
            nodes,
            [.. assessed.Links.Select(link => Labelled(raft.LinkOf(link)))],
            [.. nodes.GroupBy(node => node.Region).Select(group => new RegionNodes(group.Key, [.. group.Select(node => node.Id)]))],
            [new PartitionView(0, leader?.Id.Value)],
            gateway.Value.FaultInjectionEnabled)
        {
            State = loading is null ? Room(leader) : StateRoom.Unknown,
            Loading = loading,
            IsToleranceAtMost = !raft.Outlook.IsProven,
            UnreachableLeader = assessed.UnreachableLeader?.Value,
        };
    }

    private StateRoom Room(NodeStatus? leader)
    {
        var (bytes, quota, level) = cluster.Peek(state => (state.Bytes, state.Quota.Bytes, state.Quota.Level));
        var small = leader?.Members.Where(member => member.Report.QuotaBytes is > 0 and var capacity && capacity < bytes).Select(member => member.Id.Value);
        return new StateRoom(
            bytes,
            quota == 0 ? null : quota,
            level switch
            {
                QuotaLevel.Near => RoomLevels.Near,
                QuotaLevel.Full => RoomLevels.Full,
                _ => RoomLevels.Room,
            },
            [.. small ?? []]);
    }

    private DateTimeOffset? LeaderSince(NodeStatus leader) =>
        cluster.Peek(state => state.Terms.Get(leader.Term.Value)) is { } record ? Times.Of(record.From) : null;

    /// <summary>Adds what only the gateway's own process knows of a node.</summary>
    private NodeView View(RaftTopology raft, INodeLink link, NodeAssessment node)
    {
        var embedded = _embedded?.Find(node.Id);
        var view = raft.NodeOf(node, link.Address, embedded?.Region ?? options.Region);
        var hlc = embedded?.Host?.ReadState(state => state.Time);
        var isStopped = node.Condition == NodeConditions.Down && embedded is { IsRunning: false };
        return view with
        {
            IsStopped = isStopped,
            IsIsolated = embedded is { IsIsolated: true },
            KeyCount = embedded?.Host?.ReadState(state => (long)state.Kv.Count),
            Hlc = hlc is { } shown ? Times.Text(shown) : null,
            ClockOffsetMs =
                hlc is { } time ? Math.Max(0, time.UnixMs - DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()) : null,
            MayBeRestarting = node.Status is null && link is TcpNodeLink { MayBeRestarting: true },
        };
    }

    /// <summary>Fault injection only names the cause of a link that the nodes report as down.</summary>
    private LinkView Labelled(LinkView link)
    {
        var isCut = link.State == LinkStates.Down && (IsIsolated(link.From) || IsIsolated(link.To));
        return isCut ? link with { State = LinkStates.Cut } : link;

        bool IsIsolated(string node) => _embedded?.Find(node) is { IsIsolated: true };
    }

    private NodeBelief Belief(INodeLink link, NodeStatus? status)
    {
        var known = status ?? _assessment.Nodes.FirstOrDefault(node => node.Node == link.Id)?.LastStatus;
        var leader = known is null || known.Leader.IsNone ? null : known.Leader.Value;
        return new NodeBelief(
            link.Id.Value,
            status is not null,
            known is null ? NodeRoles.Offline : RaftTopology.RoleOf(known.Role),
            leader,
            known?.Term.Value ?? 0,
            known is null || known.VotedFor.IsNone ? null : known.VotedFor.Value,
            known?.CommitIndex.Value ?? 0,
            known?.AppliedIndex.Value ?? 0,
            known?.LastIndex.Value ?? 0,
            [.. known?.Membership.Voters.Select(node => node.Value) ?? []],
            [.. known?.Membership.Learners.Select(node => node.Value) ?? []])
        {
            IsStatusUnknown = known is null,
        };
    }

    /// <param name="At">By the monotonic clock.</param>
    private sealed record Reading(Topology Topology, TimeSpan At);
}
