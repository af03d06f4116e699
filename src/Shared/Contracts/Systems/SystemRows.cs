using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>The questions that every system answers, each with its kind of row.</summary>
public static class SystemFacets
{
    public const string Members = "members";
    public const string Leaders = "leaders";
    public const string Locks = "locks";
    public const string Queues = "queues";
    public const string Lag = "lag";
    public const string Conflicts = "conflicts";

    public static readonly IReadOnlyList<string> All = [Members, Leaders, Locks, Queues, Lag, Conflicts];

    public static string Of(Type row) => All[Array.IndexOf([typeof(SystemMember), typeof(SystemLeader), typeof(SystemLock), typeof(SystemQueue), typeof(SystemLag), typeof(SystemConflict)], row)];
}

public static class SystemStates
{
    public const string Ok = "ok";
    public const string CatchingUp = "catching_up";

    /// <summary>Somebody waits for the lock.</summary>
    public const string Contended = "contended";

    /// <summary>It reads, and falls behind.</summary>
    public const string Slow = "slow";
    public const string UnderReplicated = "under_replicated";

    /// <summary>Something waits, and nobody is there to read it.</summary>
    public const string Stopped = "stopped";

    /// <summary>Somebody is there, but does not move.</summary>
    public const string Stalled = "stalled";
    public const string Unreachable = "unreachable";
    public const string Leaderless = "leaderless";
    public const string Conflict = "conflict";

    /// <summary>The server or the queue has reached its limit.</summary>
    public const string Full = "full";

    /// <summary>The object could not be read. The row has its last known values.</summary>
    public const string Unknown = "unknown";

    /// <summary>The node is running, but its cluster has no quorum.</summary>
    public const string NoQuorum = "no_quorum";

    /// <summary>An alert is firing for an object that is otherwise working.</summary>
    public const string Alerting = "alerting";

    /// <summary>An alert's condition holds for the object, but has not lasted long enough to fire.</summary>
    public const string Pending = "pending";

    /// <summary>A node that neither this gateway nor a peer has contact with, or the lag of such a server.</summary>
    public const string Down = NodeConditions.Down;

    /// <summary>A node that does not respond to this gateway, but is not known to be down.</summary>
    public const string NotReachable = NodeConditions.NotReachable;

    /// <summary>A node that runs, but lacks contact with the nodes that it needs.</summary>
    public const string Partitioned = NodeConditions.Partitioned;

    /// <summary>It has a lag, which is not seen to shrink.</summary>
    public const string Behind = NodeConditions.Behind;

    /// <summary>A read replica or a link between regions that has no connection.</summary>
    public const string Disconnected = "disconnected";

    /// <summary>A read replica whose position the change log no longer has.</summary>
    public const string NeedsSnapshot = "needs_snapshot";

    /// <summary>A reader whose unread records were deleted.</summary>
    public const string LostRecords = "lost_records";

    /// <summary>A server or partition that responds, but rejects writes.</summary>
    public const string RejectsWrites = "rejects_writes";

    /// <summary>A lock without a holder, which is listed for its recent deadlock.</summary>
    public const string Free = "free";

    /// <summary>A lock for which clients wait much longer than usual.</summary>
    public const string Stuck = "stuck";

    /// <summary>A queue whose messages wait for consumers that are working.</summary>
    public const string Busy = "busy";
    public const string Growing = "growing";
    public const string Draining = "draining";
    public const string Paused = "paused";
    public const string RateLimited = "rate_limited";

    /// <summary>A job queue whose jobs keep failing, and have retries left.</summary>
    public const string FailingJobs = "failing_jobs";

    /// <summary>An object without activity, under the option <c>dormant</c>.</summary>
    public const string Dormant = "dormant";

    /// <summary>0 when nothing is to be done, 1 when it needs a look, 2 when something does not work.</summary>
    public static int Rank(string state) => state switch
    {
        Ok or CatchingUp or NoQuorum or Pending or Free or Busy or Growing or Draining or Paused or RateLimited or Dormant => 0,
        Contended or Slow or Behind or UnderReplicated or Unknown or Alerting or Stuck or FailingJobs or NeedsSnapshot => 1,
        _ => 2,
    };
}

/// <summary>What the rows of all systems have in common.</summary>
/// <param name="Type">The object's type, in its system's terminology.</param>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
public abstract record SystemRow(string Name, string Type, string State)
{
    public string System { get; init; } = "";

    /// <summary>An id that is unique within the row's list and region.</summary>
    public virtual string Id => $"{System}/{Name}";

    /// <summary>The object's region or, for an attached system, the region that monitors it. Absent if there is only one region.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Region { get; init; }

    /// <summary>One of <see cref="RowSeverities"/>: the worst of the row's state and its firing alerts.</summary>
    public string Severity
    {
        get => field ?? (RejectsWrites is null || State == SystemStates.Unknown ? RowSeverities.Of(State) : RowSeverities.Critical);
        init;
    }

    /// <summary>The kinds of the object's health problems: firing ones first, most severe first. Absent if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Problems { get; init; }

    /// <summary>The object's dormant problems, under the option <c>dormant</c>. Absent without any.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RowDormancy? Dormant { get; init; }

    /// <summary>Whether the whole object is dormant.</summary>
    internal bool IsDormant => Dormant is { IsActive: false };

    /// <summary>Whether the server does not respond to this gateway.</summary>
    internal bool IsSilent => IsDown || State == SystemStates.NotReachable;

    /// <summary>Whether it is silent, and no peer is known to have contact with it.</summary>
    internal bool IsDown => State is SystemStates.Unreachable or SystemStates.Down;

    /// <summary>Whether a reader does not advance.</summary>
    internal bool IsHalted => State is SystemStates.Stopped or SystemStates.Stalled or SystemStates.Down
        or SystemStates.Partitioned or SystemStates.Disconnected;

    internal bool IsRegionLink => this is SystemLag { System: SystemView.Own, Follower: null, Node: null };

    internal bool IsElection => this is SystemLeader { Election: not null };

    /// <summary>The last known state of a row whose state is <c>unknown</c> or <c>dormant</c>; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LastState { get; init; }

    /// <summary>Why the object rejects writes, which makes the row critical; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RejectsWrites { get; init; }

    /// <summary>One of <see cref="SystemCauses"/>: why the object rejects writes or has no leader; absent if that is not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cause { get; init; }

    /// <summary>Why the row's values are uncertain or incomplete; otherwise absent. The current reasons are <see cref="SystemCaveats"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Caveats { get; init; }
}

/// <summary>A broker, a server or a member.</summary>
/// <param name="Type">The member's role.</param>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
/// <param name="Group">The member's shard, or what it leads.</param>
/// <param name="Bytes">The size of the member's data in bytes.</param>
public sealed record SystemMember(string Name, string Type, string State, string Address, string? Group = null, string? Version = null, long? Bytes = null)
    : SystemRow(Name, Type, State)
{
    /// <summary>The time that <see cref="EvictedKeys"/> covers.</summary>
    public const int EvictionMinutes = 15;

    /// <summary>The keys that a Redis evicted in the last 15 minutes; absent if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? EvictedKeys { get; init; }

    /// <summary>The load of a Redis server that responds; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ServerStatistics? Statistics { get; init; }

    /// <summary>The effect of stopping the member; absent if it is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StopImpact? IfStopped { get; init; }

    /// <summary>How many more members of its attached system can fail; absent unless it is proven.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? FaultTolerance { get; init; }

    /// <summary>Why a Kafka broker that responds has no <c>faultTolerance</c>; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ToleranceUnknownReason { get; init; }

    /// <summary>The number of partitions that a Kafka broker leads; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? LedPartitions { get; init; }

    /// <summary>
    /// For a node of Quorate, the worse direction of its link with each peer: <c>up</c>, <c>slow</c>, <c>down</c> or
    /// <c>unmeasured</c>. For a Redis replica, its link with its primary. Absent for other rows.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? Links { get; init; }

    /// <summary>The details of a Quorate node; absent for attached systems.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NodeView? Node { get; init; }
}

/// <summary>The leader of a partition, a shard, a cluster or an application's election.</summary>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
/// <param name="InSync">The in-sync replicas, including the leader.</param>
/// <param name="Copies">The expected number of replicas.</param>
/// <param name="Epoch">Increases with each new leader.</param>
public sealed record SystemLeader(string Name, string Type, string State, string? Leader, IReadOnlyList<string> InSync, int Copies, long? Epoch) : SystemRow(Name, Type, State)
{
    /// <summary>An id that is unique within the row's list and region.</summary>
    public override string Id => Election is null ? base.Id : SystemElection.IdOf(Name);

    /// <summary>
    /// The details of an application's election; otherwise absent. It has no replicas, and <c>epoch</c> is its fencing
    /// token.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SystemElection? Election { get; init; }

    /// <summary>The last 12 periods that this gateway knows, oldest first; absent without any.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<LeaderPeriod>? Timeline { get; init; }

    /// <summary>Absent if this gateway knows of no change.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LeaderChange? LastChange { get; init; }

    /// <summary>Present in a row that stands for all partitions of a topic.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TopicLeadership? Topic { get; init; }

    internal int InSyncCount => Topic?.InSync ?? InSync.Count;

    public static SystemLeader Of(string name, string type, string? leader, IReadOnlyList<string> inSync, int copies, long? epoch = null) =>
        new(name, type, leader is null ? SystemStates.Leaderless : inSync.Count < copies ? SystemStates.UnderReplicated : SystemStates.Ok, leader, inSync, copies, epoch);
}

/// <param name="State">One of <see cref="SystemStates"/>.</param>
/// <param name="Waiters">The number of waiters; null if this type of lock does not expose it.</param>
/// <param name="ExpiresAt">When the lock expires; null if it does not.</param>
public sealed record SystemLock(string Name, string Type, string State, IReadOnlyList<string> Holders, long? Waiters, DateTimeOffset? ExpiresAt) : SystemRow(Name, Type, State)
{
    /// <summary>The details of a Quorate lock; absent for attached systems.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LockView? Lock { get; init; }

    /// <summary>The waiter that is next in line; absent if there is none, or if the system does not name it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? FirstWaiter
    {
        get => field ?? (Lock?.Waiters is [var first, ..] ? first.Owner : null);
        init;
    }

    /// <summary>
    /// The last deadlock of a Quorate lock in the past 5 minutes; otherwise absent. The lock is then listed even if it
    /// is free.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RecentDeadlock? Deadlock { get; init; }

    /// <summary>When the longest current wait began. Attached systems do not record that.</summary>
    internal DateTimeOffset? WaitingSince => Lock?.Waiters.Min(waiter => (DateTimeOffset?)waiter.Since);

    public static SystemLock Of(string name, string type, IReadOnlyList<string> holders, long? waiters, DateTimeOffset? expiresAt) =>
        new(name, type, waiters > 0 ? SystemStates.Contended : SystemStates.Ok, holders, waiters, expiresAt);
}

/// <summary>A topic, a stream, a list or a queue.</summary>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
/// <param name="Depth">
/// The messages that a new consumer could read now; null if unknown. Delayed messages and those in flight do not count.
/// A topic or stream keeps the messages that its groups have consumed.
/// </param>
/// <param name="OldestAt">The time of the oldest message; null if it is unknown or messages have no timestamps.</param>
public sealed record SystemQueue(string Name, string Type, string State, long? Depth, DateTimeOffset? OldestAt, int? Partitions = null)
    : SystemRow(Name, Type, State)
{
    /// <summary>The details of a Quorate queue; absent for attached systems.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public QueueView? Queue { get; init; }

    /// <summary>The details of a job library's queue; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JobQueueView? Jobs { get; init; }

    /// <summary>When the jobs or dead letters behind the queue's problem failed. Absent if that is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RecentFailures? Failures { get; init; }

    /// <summary>When a Redis queue was last read; otherwise absent. Thousands of queues are read in turns, so it can precede the last poll.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ReadAt { get; init; }

    /// <summary>Whether <c>depth</c> and <c>backlog</c> are upper bounds, because they count offsets and not every offset has a message.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAtMost { get; init; }

    /// <summary>The messages that at least one consumer group has not consumed. Absent if it is unknown, or if consuming removes messages.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Backlog { get; init; }

    /// <summary>
    /// The largest lag of a group that is not dormant. Present only if a group is dormant, or <c>backlog</c> is unknown.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ActiveBacklog { get; init; }

    /// <summary>Whether <c>activeBacklog</c> is only a lower bound.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAtLeast { get; init; }

    /// <summary>
    /// For a topic or stream, the time of the oldest message that one of its groups has not consumed, or of its oldest
    /// message if it has no group. Dormant groups do not count. Absent if there is none, or its time is unknown.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? OldestUnreadAt { get; init; }

    /// <summary>The time of the oldest message that still waits, for any type of queue.</summary>
    internal DateTimeOffset? WaitingSince => IsLog ? OldestUnreadAt : OldestAt;

    /// <summary>The offsets appended to a Kafka topic per second in the last minute; absent if it is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? WritesPerSecond { get; init; }

    /// <summary>
    /// An upper bound of the messages that no replay has passed, in a Kafka topic that has been replayed or is named
    /// like a dead-letter topic. Absent for other topics, and if it is unknown.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Unreplayed { get; init; }

    /// <summary>The trend of the ready messages or the backlog. Archived rows have none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RowTrend? Trend { get; init; }

    /// <summary>
    /// The messages that wait for a consumer; null if unknown. It is <c>depth</c>, except in a topic or stream, where it
    /// is the backlog of the active groups. The console shows it as ready, and the overview ranks by it.
    /// </summary>
    public long? Waiting => IsLog ? ActiveBacklog ?? Backlog : Depth;

    /// <summary>Whether consumer groups read it.</summary>
    internal bool IsLog => Type is "topic" or "stream";

    /// <summary>
    /// The rate that the console shows and sorts by. An archived row has only the rates that were stored.
    /// </summary>
    internal double? InPerSecond => RateOf(Trend?.InPerSecond, Queue?.Rates.Enqueued ?? WritesPerSecond);

    internal double? OutPerSecond => RateOf(Trend?.OutPerSecond, Queue?.Rates.Acked);

    private double? RateOf(double? judged, double? stored)
    {
        if (State == SystemStates.Unknown)
        {
            return null;
        }

        return Trend is null ? stored : judged;
    }
}
