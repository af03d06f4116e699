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
    public const string Restores = Cluster + "/restores";
    public const string WatchCluster = Api + "/cluster:watch";

    public static string Member(string id) => $"{Members}/{Segment(id)}";
}

/// <summary>The cluster as the gateway sees it now.</summary>
/// <param name="At">When this view was put together.</param>
/// <param name="Environment">What the operator calls this cluster.</param>
/// <param name="Leader">Id of the node that leads and has a quorum behind it; null while nobody does.</param>
/// <param name="Term">The highest term any node reports.</param>
/// <param name="LeaderSince">When the current leader was elected.</param>
/// <param name="HasQuorum">Whether a majority of voters is reachable and agrees on the leader.</param>
/// <param name="Voters">Number of voting members.</param>
/// <param name="HealthyVoters">Voters that are running and in contact with the leader.</param>
/// <param name="FaultTolerance">How many more voters may fail before writes stop; 0 when the next failure stops them or they have stopped.</param>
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
    /// <summary>Deprecated: the same as <c>faultInjectionEnabled</c>.</summary>
    public bool LaboratoryEnabled => FaultInjectionEnabled;

    /// <summary>How much the replicated state takes, and how much it may.</summary>
    public StateRoom State { get; init; } = StateRoom.Unknown;

    /// <summary>Since when this gateway knows of no leader with a majority behind it; absent while there is one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? LeaderlessSince { get; init; }

    /// <summary>What keeps the log instead of nodes; its brokers or members stand in their place. Absent with own nodes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EngineView? Engine { get; init; }
}

/// <summary>The etcd or Kafka that a cluster runs on.</summary>
/// <param name="Address">Its connection string, without secrets.</param>
/// <param name="Needed">Copies that must be in sync for a write.</param>
/// <param name="RoundTripP99Ms">From appending a record to reading it back, over the last ten seconds; null when none came back.</param>
/// <param name="Failure">What went wrong last; null while records come back.</param>
/// <param name="SnapshotFailure">Why the log could not be trimmed; null when it could.</param>
/// <param name="Gateways">Who writes the log now.</param>
public sealed record EngineView(string Address, int Needed, double? RoundTripP99Ms, string? Failure, string? SnapshotFailure, IReadOnlyList<EngineGateway> Gateways);

/// <param name="Position">The last entry that it had read when it last wrote.</param>
/// <param name="LagMs">How much older than the newest that entry was.</param>
/// <param name="WallClockAheadMs">How far its clock is ahead of the log's time.</param>
public sealed record EngineGateway(string Name, long Position, long LagMs, long WallClockAheadMs);

/// <summary>The replicated state against its quota, which is what the smallest voter can hold in memory.</summary>
/// <param name="Bytes">What keys, documents, messages, locks, histories and remembered answers count for.</param>
/// <param name="QuotaBytes">Beyond it writes that would let the state grow are answered 507 <c>quota_exceeded</c>; null: there is none yet.</param>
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
/// <param name="Health">One of <see cref="NodeHealths"/>.</param>
/// <param name="LastContactMs">Milliseconds since this node last heard from the leader (0 on the leader itself); null when unknown.</param>
/// <param name="LagEntries">Entries committed by the leader that this node has not applied yet; null when either is unknown.</param>
/// <param name="UptimeMs">Milliseconds since the node started; null while it is stopped.</param>
/// <param name="FsyncP99Ms">99th percentile of the log's fsync over the last 10 seconds; null before the first.</param>
/// <param name="KeyCount">Keys this node holds as of its applied index; null when the gateway cannot look inside.</param>
/// <param name="Hlc">Hybrid logical time of the last entry that it has applied: Unix milliseconds, a dot, a counter; null when the gateway cannot look inside.</param>
/// <param name="WallClockAheadMs">
/// How far the node's wall clock is ahead of a majority's, negative when it is behind; null when it is not known. Beyond
/// <see cref="ClockBudgetMs"/> it needs to be set right.
/// </param>
/// <param name="ClockOffsetMs">How far that is ahead of the gateway's clock; 0 when it is not, null when it is not known.</param>
/// <param name="Disk">Null while the node does not answer.</param>
/// <param name="CertificateEndsAt">Null without TLS, and for a node within the gateway's process.</param>
public sealed record NodeView(
    string Id,
    string Address,
    string Region,
    string Role,
    bool Voter,
    string Health,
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
    DateTimeOffset? CertificateEndsAt = null)
{
    /// <summary>The time that the cluster writes down keeps within so much of a majority's wall clocks, milliseconds.</summary>
    public const long ClockBudgetMs = 1000;

    /// <summary>Whether the wall clock is further away from the others than the budget.</summary>
    public bool IsClockOff => Math.Abs(WallClockAheadMs ?? 0) > ClockBudgetMs;
}

/// <summary>The disk of a node's data directory.</summary>
/// <param name="FreeBytes">What is free on it.</param>
/// <param name="LogBytes">What the segments of the log take, reserved ones included.</param>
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
public sealed record LinkView(string From, string To, string State, double? RoundTripMs);

public sealed record RegionNodes(string Id, IReadOnlyList<string> Nodes);

/// <summary>One Raft group. There is a single one today: partition <c>0</c> holds everything.</summary>
public sealed record PartitionView(int Id, string? Leader);

public static class NodeRoles
{
    public const string Leader = "leader";
    public const string Follower = "follower";
    public const string Candidate = "candidate";
    public const string Learner = "learner";
    public const string Offline = "offline";
}

public static class NodeHealths
{
    public const string Healthy = "healthy";

    /// <summary>In contact, but more than a second of entries behind the leader.</summary>
    public const string Lagging = "lagging";

    /// <summary>Running, but has not heard from a leader for longer than the election timeout.</summary>
    public const string Isolated = "isolated";

    /// <summary>Does not answer the gateway.</summary>
    public const string Unreachable = "unreachable";

    /// <summary>Stopped by fault injection.</summary>
    public const string Stopped = "stopped";
}

public static class LinkStates
{
    public const string Up = "up";
    public const string Down = "down";

    /// <summary>Cut on purpose by fault injection.</summary>
    public const string Cut = "cut";
}

/// <summary>Where a backup is about to be restored.</summary>
/// <param name="To">Machine and directory, for people: 1 to 512 bytes.</param>
/// <example>{ "to": "node-1:/var/lib/quorate" }</example>
public sealed record RestoreRequest(string To);
