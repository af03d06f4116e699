using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Cluster = Api + "/cluster";
    public const string Leaders = Cluster + "/leaders";
    public const string Beliefs = Cluster + "/beliefs";
    public const string Leadership = Cluster + "/leadership";
    public const string Election = Cluster + "/election";
    public const string Members = Cluster + "/members";
    public const string Consistency = Cluster + "/consistency";
    public const string Backup = Cluster + "/backup";
    public const string BackupConfirmations = Backup + "/confirmations";
    public const string Restores = Cluster + "/restores";
    public const string WatchCluster = Api + "/cluster:watch";

    public static string Member(string id) => $"{Members}/{Segment(id)}";
}

/// <summary>The gateway's current view of the cluster.</summary>
/// <param name="At">When this view was generated.</param>
/// <param name="Environment">The environment label that the operator configured for this cluster.</param>
/// <param name="Leader">The id of the leader; null while no leader has a quorum.</param>
/// <param name="Term">The highest term any node reports.</param>
/// <param name="LeaderSince">When the current leader was elected.</param>
/// <param name="HasQuorum">
/// Whether this gateway reaches a leader that a majority of voters follows, and entries are applied.
/// </param>
/// <param name="Voters">Number of voting members.</param>
/// <param name="HealthyVoters">The voters that could take over now, and the leader.</param>
/// <param name="FaultTolerance">
/// How many more voters may fail before writes stop; 0 when the next failure can stop them or they have stopped. It
/// considers the links that an election needs.
/// </param>
/// <param name="Links">Each direction between two nodes.</param>
/// <param name="FaultInjectionEnabled">Whether nodes can be stopped and isolated through <c>/api/v1/lab</c>.</param>
public sealed record Topology(
    DateTimeOffset At,
    EnvironmentBadge Environment,
    string? Leader,
    long Term,
    DateTimeOffset? LeaderSince,
    bool HasQuorum,
    int Voters,
    int HealthyVoters,
    int FaultTolerance,
    IReadOnlyList<NodeView> Nodes,
    IReadOnlyList<LinkView> Links,
    IReadOnlyList<RegionNodes> Regions,
    IReadOnlyList<PartitionView> Partitions,
    bool FaultInjectionEnabled)
{
    /// <summary>Whether <c>faultTolerance</c> is an upper bound, because it relies on unmeasured links.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsToleranceAtMost { get; init; }

    /// <summary>
    /// A leader that has a quorum, but does not respond to this gateway; otherwise absent. This gateway then rejects
    /// writes, and <c>hasQuorum</c> is false.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? UnreachableLeader { get; init; }

    /// <summary>
    /// Whether the leader or this gateway has applied no committed entry for 5 seconds. Writes then time out, and
    /// <c>hasQuorum</c> is false.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStalled { get; init; }

    /// <summary>Whether <see cref="HasQuorum"/> is false although the nodes may have a leader.</summary>
    internal bool IsCutOff =>
        IsStalled || UnreachableLeader is not null || (Engine is null && Consortium is null && ReachesNoNode);

    /// <summary>False if the voters that are known to be down already explain a lost quorum.</summary>
    private bool ReachesNoNode =>
        Nodes.All(node => node.Condition is NodeConditions.NotReachable or NodeConditions.Down)
        && Nodes.Count(node => node is { Voter: true, Condition: NodeConditions.NotReachable }) > Voters / 2;

    /// <summary>One of <see cref="UnknownReasons"/> while this gateway has no leader; otherwise null.</summary>
    internal string? UnknownReason => this switch
    {
        { IsCutOff: true } => UnknownReasons.Stale,
        { HasQuorum: false } => UnknownReasons.NoQuorum,
        _ => null,
    };

    /// <summary>The links that are down or slow, and that the condition of no node explains.</summary>
    internal IEnumerable<LinkView> BrokenLinks()
    {
        var healthy = Nodes.Where(node => node.Condition == NodeConditions.Healthy).Select(node => node.Id).ToList();
        return Links.Where(link => link.IsBroken && healthy.Contains(link.From) && healthy.Contains(link.To));
    }

    /// <summary>The size of the replicated state and its quota.</summary>
    public StateRoom State { get; init; } = StateRoom.Unknown;

    /// <summary>The gateways, by id. They are not among the nodes. Absent while they are not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<GatewayView>? Gateways { get; init; }

    /// <summary>Present while this gateway loads the replicated state. It publishes no values of that state meanwhile.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StateLoading? Loading { get; init; }

    /// <summary>Since when this gateway has known of no leader with a quorum; absent while there is one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? LeaderlessSince { get; init; }

    /// <summary>The log backend, whose brokers or members are listed as the nodes. Absent if Quorate nodes store the log.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EngineView? Engine { get; init; }

    /// <summary>
    /// The state of consensus in Byzantine mode, whose members are listed as the nodes. Absent in other modes.
    /// Their indexes are block heights. Members take turns to propose, so the leader is nominal: this gateway's member while it is healthy.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ConsortiumView? Consortium { get; init; }
}

/// <summary>The log backend: the etcd or Kafka cluster that stores the log.</summary>
/// <param name="Address">The connection string, without secrets.</param>
/// <param name="Needed">The number of in-sync replicas that a write requires.</param>
/// <param name="RoundTripP99Ms">
/// The 99th percentile of the time from appending a record to reading it back, over the last 10 seconds; null if none was read back.
/// </param>
/// <param name="Failure">The last error; null while appended records are being read back.</param>
/// <param name="SnapshotFailure">Why the log, or its history in etcd, is not trimmed; null if it is.</param>
/// <param name="Gateways">The gateways that currently write to the log.</param>
public sealed record EngineView(
    string Address, int Needed, double? RoundTripP99Ms, string? Failure, string? SnapshotFailure, IReadOnlyList<EngineGateway> Gateways)
{
    /// <summary>The features that are unavailable because the log backend denies a request, one sentence each. Omitted if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Limitations { get; init; }
}

/// <param name="Position">The last log entry that the gateway had read at its last write.</param>
/// <param name="LagMs">How much older that entry was than the newest entry, in milliseconds.</param>
/// <param name="WallClockAheadMs">Milliseconds by which the gateway's clock is ahead of the log's time.</param>
public sealed record EngineGateway(string Name, long Position, long LagMs, long WallClockAheadMs);

/// <summary>The size of the replicated state and its quota. The quota is what the smallest voter can hold in memory.</summary>
/// <param name="Bytes">The accounted size of keys, documents, messages, locks, histories and stored responses.</param>
/// <param name="QuotaBytes">
/// The quota in bytes; null if none is set yet. Above it, writes that would grow the state fail with 507 <c>quota_exceeded</c>.
/// </param>
/// <param name="Level">One of <see cref="RoomLevels"/>.</param>
/// <param name="TooSmall">Ids of nodes that cannot hold the state, and therefore do not become voters.</param>
public sealed record StateRoom(long Bytes, long? QuotaBytes, string Level, IReadOnlyList<string> TooSmall)
{
    public static readonly StateRoom Unknown = new(0, null, RoomLevels.Room, []);
}

public static class RoomLevels
{
    public const string Room = "room";

    /// <summary>Four fifths of the quota are taken.</summary>
    public const string Near = "near";

    /// <summary>Something was refused, and hardly anything was freed since.</summary>
    public const string Full = "full";
}

/// <summary>Name and colour of the environment, shown on every page so that production is never mistaken for a test.</summary>
/// <param name="Color">A CSS colour name or <c>#rrggbb</c>.</param>
public sealed record EnvironmentBadge(string Name, string Color);

/// <summary>One node.</summary>
/// <param name="Role">One of <see cref="NodeRoles"/>.</param>
/// <param name="Condition">The node's state. The current values are <see cref="NodeConditions"/>.</param>
/// <param name="LastContactMs">
/// Milliseconds since this node's last contact with the leader (0 on the leader itself) or, if it does not respond,
/// with any peer; null if unknown.
/// </param>
/// <param name="LagEntries">The entries of the leader's log that this node lacks, also while it is down; null if unknown.</param>
/// <param name="UptimeMs">Milliseconds since the node started; null while it is stopped.</param>
/// <param name="FsyncP99Ms">99th percentile of the log's fsync over the last 10 seconds; null before the first.</param>
/// <param name="KeyCount">The number of keys at the node's applied index; null if the gateway cannot inspect the node's state.</param>
/// <param name="Hlc">
/// The hybrid logical time of the last applied entry, as <c>unixMilliseconds.counter</c>; null if the gateway cannot inspect the node's state.
/// </param>
/// <param name="WallClockAheadMs">
/// Milliseconds by which the node's wall clock is ahead of the majority's (negative if behind); null if unknown. Correct the clock if the offset exceeds
/// <see cref="ClockBudgetMs"/>.
/// </param>
/// <param name="ClockOffsetMs">
/// Milliseconds by which the node's hybrid logical time is ahead of the gateway's clock; 0 if it is not ahead, null if unknown.
/// </param>
/// <param name="Disk">The node's disk usage; null while the node is unreachable.</param>
/// <param name="CertificateEndsAt">When the node's TLS certificate expires; null without TLS, and for a node inside the gateway's process.</param>
public sealed record NodeView(
    string Id,
    string Address,
    string Region,
    string Role,
    bool Voter,
    string Condition,
    long Term,
    long CommitIndex,
    long AppliedIndex,
    long LastIndex,
    long SnapshotIndex,
    double? LastContactMs,
    long? LagEntries,
    long? UptimeMs,
    double? FsyncP99Ms,
    long? KeyCount,
    string? Hlc = null,
    long? ClockOffsetMs = null,
    DiskView? Disk = null,
    long? WallClockAheadMs = null,
    DateTimeOffset? CertificateEndsAt = null) : INodeState
{
    private readonly bool? _canTakeOver;

    /// <summary>The time that the cluster writes down keeps within so much of a majority's wall clocks, milliseconds.</summary>
    public const long ClockBudgetMs = 1000;

    /// <summary>Whether the node's wall clock differs from the others by more than the allowed offset.</summary>
    public bool IsClockOff => Math.Abs(WallClockAheadMs ?? 0) > ClockBudgetMs;

    /// <summary>When the condition began; absent for a healthy node, and if it is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ConditionSince { get; init; }

    /// <summary>Whether the node is a voter that keeps up with the leader, and so counts for the fault tolerance.</summary>
    public bool CanTakeOver
    {
        get => _canTakeOver ?? (Voter && Condition == NodeConditions.Healthy);
        init => _canTakeOver = value;
    }

    /// <summary>
    /// The effect of stopping the node: <c>writes_continue</c>, <c>election</c>, <c>writes_stop</c>, or
    /// <c>needs_leader</c> if the outcome of the election is not proven. Absent if the node is down, or if it is unknown.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StopImpact? IfStopped { get; init; }

    /// <summary>The last entry of the leader's log that the node has; absent if it is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? MatchIndex { get; init; }

    /// <summary>The age of the oldest entry that the node lacks, in seconds; absent if it is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? LagSeconds { get; init; }

    /// <summary>Whether <c>lagSeconds</c> is only a lower bound.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsLagAtLeast { get; init; }

    /// <summary>The snapshot that the node is receiving; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SnapshotTransfer? Snapshot { get; init; }

    /// <summary>Whether the node has not responded since this gateway started. Its term and indexes are then 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStatusUnknown { get; init; }

    /// <summary>Whether the node is down because fault injection has stopped it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStopped { get; init; }

    /// <summary>Whether the node does not respond to this gateway.</summary>
    internal bool IsSilent => Condition is NodeConditions.Down or NodeConditions.NotReachable;

    /// <summary>Whether fault injection has isolated the node. Only the gateway that runs the node knows this.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsIsolated { get; init; }

    /// <summary>
    /// Whether the node is unreachable after an orderly shutdown, or after a stop that this gateway could not classify.
    /// </summary>
    internal bool MayBeRestarting { get; init; }

    /// <summary>The organization that operates this member. Present only in Byzantine mode.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Organization { get; init; }

    /// <summary>The member's voting weight. Present only in Byzantine mode.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Weight { get; init; }

    /// <summary>The member's bonded credit. Present only with proof of stake.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Stake { get; init; }
}

/// <summary>The disk of a node's data directory.</summary>
/// <param name="FreeBytes">Free disk space in bytes.</param>
/// <param name="LogBytes">Bytes used by log segments, including preallocated ones.</param>
/// <param name="State">One of <see cref="DiskStates"/>.</param>
public sealed record DiskView(long FreeBytes, long LogBytes, string State);

public static class DiskStates
{
    public const string Ok = "ok";

    /// <summary>Only a few more segments of the log fit.</summary>
    public const string Low = "low";

    /// <summary>The node takes no new entries.</summary>
    public const string Full = "full";
}

/// <summary>The connection over which <paramref name="From"/> sends to <paramref name="To"/>.</summary>
/// <param name="State">One of <see cref="LinkStates"/>.</param>
/// <param name="RoundTripMs">Last measured append round trip, known on links from the leader.</param>
public sealed record LinkView(string From, string To, string State, double? RoundTripMs)
{
    /// <summary>
    /// The round trip of the probes that the two nodes exchange, in milliseconds; absent if it is unknown.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? ProbeRoundTripMs { get; init; }

    /// <summary>Whether the link is up, but too slow for an election.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsSlow { get; init; }

    /// <summary>When the link began to be down or slow; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? Since { get; init; }

    /// <summary>Whether the link is known not to carry an election.</summary>
    internal bool IsBroken => State is LinkStates.Down or LinkStates.Cut || IsSlow;
}

public sealed record RegionNodes(string Id, IReadOnlyList<string> Nodes);

/// <summary>A Raft group. A cluster has exactly one, partition <c>0</c>.</summary>
public sealed record PartitionView(int Id, string? Leader);

public static class NodeRoles
{
    public const string Leader = "leader";
    public const string Follower = "follower";
    public const string Candidate = "candidate";
    public const string Learner = "learner";
    public const string Offline = "offline";
}

public static class LinkStates
{
    public const string Up = "up";
    public const string Down = "down";

    /// <summary>Cut on purpose by fault injection.</summary>
    public const string Cut = "cut";

    /// <summary>No node reports on it.</summary>
    public const string Unmeasured = "unmeasured";
}

/// <summary>The destination of a planned restore.</summary>
/// <param name="To">A human-readable description of the target machine and directory. 1 to 512 bytes.</param>
/// <example>{ "to": "node-1:/var/lib/quorate" }</example>
public sealed record RestoreRequest(string To);
