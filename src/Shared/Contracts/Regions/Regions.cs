using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Regions = Api + "/regions";

    public static string RegionQueue(string region) => $"{Regions}/{Segment(region)}/queue";

    /// <summary>Changes that wait for an operator are tried again.</summary>
    public static string RetryRegionQueue(string region) => $"{RegionQueue(region)}/retry";

    /// <summary>DeletionGuards of a region: deletions that wait for an operator.</summary>
    public static string RegionDeletionGuards(string region) => $"{Regions}/{Segment(region)}/brakes";

    public static string RegionDeletionGuard(string region, string collection) => $"{RegionDeletionGuards(region)}/{Segment(collection)}";
}

/// <summary>The regions known to this gateway, and the replication links between them.</summary>
/// <param name="Coordinator">The region that relays changes between regions.</param>
/// <param name="Regions">The regions, in configuration order.</param>
/// <param name="Links">One link for each direction between two regions.</param>
/// <param name="ClockBudgetMs">The allowed clock skew in milliseconds. A change with a timestamp further in the future is rejected.</param>
public sealed record RegionsView(
    DateTimeOffset At, string Coordinator, IReadOnlyList<RegionView> Regions, IReadOnlyList<RegionLinkView> Links, long ClockBudgetMs = 10_000);

/// <summary>A region as one of its gateways sees it.</summary>
/// <param name="Local">Whether this gateway is connected to the region's cluster, so that <c>?region=</c> can address it.</param>
/// <param name="Phase">One of <see cref="RegionPhases"/>: the current activity of the region's replication agent.</param>
/// <param name="Clock">The vector clock: the changes that this region has applied from each region, including itself.</param>
/// <param name="Hlc">The region's hybrid logical time, as <c>unixMilliseconds.counter</c>.</param>
/// <param name="ClockOffsetMs">The offset of the region's hybrid clock from this process's clock, in milliseconds.</param>
/// <param name="QueueSize">The number of changes in the outbox, not yet accepted by the coordinator.</param>
/// <param name="Deletions">The number of tombstones (records of deleted documents) retained.</param>
/// <param name="Held">Deletions from other regions that the deletion guard is holding for an operator.</param>
/// <param name="Conflicts">Open conflicts.</param>
/// <param name="Error">The error that prevents the replication agent from reaching the coordinator; null if there is none.</param>
/// <param name="Quorum">The leader and quorum status of the region's cluster; null while this gateway cannot reach it.</param>
public sealed record RegionView(
    string Id,
    bool Local,
    bool IsCoordinator,
    string Phase,
    IReadOnlyDictionary<string, long> Clock,
    string Hlc,
    long ClockOffsetMs,
    long QueueSize,
    long QueueBytes,
    long Documents,
    long Deletions,
    long Held,
    long Conflicts,
    long Failures,
    string? Error,
    CatchUpView CatchUp,
    RegionQuorumView? Quorum = null)
{
    /// <summary>
    /// Whether the gateway has read the outbox, the documents and the conflicts. Otherwise their counts are 0.
    /// </summary>
    internal bool HasCounts => Hlc != "";
}

/// <summary>The write availability and performance of a region's cluster.</summary>
/// <param name="Leader">The leader's id; null while no leader has a quorum.</param>
/// <param name="HealthyVoters">
/// The voters that could take over now, and the leader. Without a leader: the size of the largest group of running voters that reach each other.
/// </param>
/// <param name="WritesPerSecond">Commands committed per second since the previous sample, measured over at least 1 second.</param>
/// <param name="WriteP99Ms">The 99th percentile latency of writes through this gateway over the last 10 seconds; null if there were none.</param>
public sealed record RegionQuorumView(string? Leader, long Term, int Voters, int HealthyVoters, double WritesPerSecond, double? WriteP99Ms)
{
    /// <summary>How many more voters may fail before writes stop. Absent if the region's release does not report it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? FaultTolerance { get; init; }

    /// <summary>Whether <c>leader</c> is null only because the region's gateway does not reach the leader, or any node.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsCutOff { get; init; }
}

/// <summary>What an agent does, in the order of a reconnect.</summary>
public static class RegionPhases
{
    /// <summary>The coordinator is not reached; changes wait in the outbox.</summary>
    public const string Disconnected = "disconnected";

    /// <summary>Asks for what the others changed meanwhile.</summary>
    public const string Fetching = "fetching";

    /// <summary>Sets its own waiting changes against those.</summary>
    public const string Comparing = "comparing";

    /// <summary>Settles conflicts by strategy and takes in the rest.</summary>
    public const string Applying = "applying";

    /// <summary>Hands over what waited.</summary>
    public const string Pushing = "pushing";

    /// <summary>Fell behind what the coordinator keeps, and takes in a copy of its state.</summary>
    public const string Copying = "copying";

    /// <summary>Changes pass as they are made.</summary>
    public const string Streaming = "streaming";

    /// <summary>Its agent runs in another process.</summary>
    public const string Unknown = "unknown";

    public static readonly IReadOnlyList<string> All = [Disconnected, Fetching, Comparing, Applying, Pushing, Copying, Streaming, Unknown];
}

/// <summary>A region's replication backlog and its estimated time to catch up.</summary>
/// <param name="Seconds">Estimated seconds to catch up at the last minute's rate; null if there is no progress, 0 if there is no backlog.</param>
public sealed record CatchUpView(long Operations, long Bytes, double? Seconds);

/// <summary>The replication link in one direction between two regions.</summary>
/// <param name="State">One of <see cref="RegionLinkStates"/>.</param>
/// <param name="Cut">Whether fault injection has cut the link.</param>
/// <param name="Position">The sequence number of the last change from <paramref name="From"/> that <paramref name="To"/> has applied.</param>
/// <param name="LagOperations">Changes from <paramref name="From"/> that <paramref name="To"/> has not applied, including those still in the outbox.</param>
/// <param name="LagSeconds">The age of the oldest unapplied change; 0 if there is none.</param>
/// <param name="Lag">The replication latency of recent changes by stage; null before the first change.</param>
/// <param name="EventsPerSecond">The rate of applied changes over the last 10 seconds.</param>
public sealed record RegionLinkView(
    string From, string To, string State, bool Cut, long Position, long LagOperations, long LagBytes, double LagSeconds,
    LagPartsView? Lag, double EventsPerSecond)
{
    /// <summary>
    /// Whether <c>lagSeconds</c> is only a lower bound. If it is 0, the lag is unknown, as on a disconnected link.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAtLeast { get; init; }

    /// <summary>Whether the link counts as up only because the gateway knows nothing of one of its ends.</summary>
    internal bool IsUnconfirmed => this is { State: RegionLinkStates.Up, IsAtLeast: true, LagOperations: 0 };

    /// <summary>The state that the console shows.</summary>
    internal string ShownState => IsUnconfirmed ? RegionPhases.Unknown : State;
}

public static class RegionLinkStates
{
    public const string Up = "up";
    public const string Behind = "behind";
    public const string Down = "down";
    public const string Cut = "cut";
}

/// <summary>The mean replication latency of recently applied changes by stage, in milliseconds.</summary>
/// <param name="QueueMs">The time from the write until the change left the outbox.</param>
/// <param name="NetworkMs">The time from the outbox through the coordinator to the destination. Includes any clock skew between the machines.</param>
/// <param name="ApplyMs">The time from arrival until the change was readable.</param>
public sealed record LagPartsView(double QueueMs, double NetworkMs, double ApplyMs);

/// <summary>The outbox of a region.</summary>
/// <param name="Priorities">Pending changes by priority: 0 (deletions) to 3 (collections).</param>
/// <param name="InFlight">Changes being sent and not yet acknowledged.</param>
/// <param name="Retrying">Changes that were rejected or not delivered, and are waiting for a retry.</param>
/// <param name="Parked">Changes that were rejected repeatedly and are waiting for an operator. They are never dropped.</param>
/// <param name="Items">The first changes, in sending order.</param>
public sealed record SyncQueueView(
    string Region,
    long Size,
    long Bytes,
    long MaxSize,
    IReadOnlyList<SyncQueuePriorityView> Priorities,
    long InFlight,
    long Retrying,
    long Parked,
    IReadOnlyList<SyncQueueItemView> Items,
    string? NextCursor);

/// <param name="Name">One of <c>DELETE</c>, <c>CREATE</c>, <c>UPDATE</c>, <c>METADATA</c>.</param>
public sealed record SyncQueuePriorityView(int Priority, string Name, long Pending);

/// <param name="State">One of <see cref="SyncQueueStates"/>.</param>
/// <param name="Kind">One of <see cref="SyncOperations"/>.</param>
/// <param name="NextRetry">The time of the next retry; null if none is scheduled.</param>
/// <param name="Error">The reason for the last rejection.</param>
public sealed record SyncQueueItemView(
    long Id, string State, int Priority, string Kind, string Collection, string? Key, int Attempts, DateTimeOffset EnqueuedAt, DateTimeOffset? NextRetry, string? Error);

public static class SyncQueueStates
{
    public const string Pending = "pending";
    public const string InFlight = "inflight";
    public const string Retrying = "retrying";
    public const string Parked = "parked";

    public static readonly IReadOnlyList<string> All = [Pending, InFlight, Retrying, Parked];
}

/// <param name="Retried">The number of changes being retried.</param>
public sealed record RetrySyncQueueResponse(string Region, long Retried);

/// <summary>Deletions from other regions that are held because too many arrived within one minute.</summary>
/// <param name="Since">When the guard began to hold deletions.</param>
/// <param name="Held">The number of held deletions.</param>
/// <param name="Documents">The current number of documents in the collection.</param>
public sealed record DeletionGuardView(
    string Region, string Collection, DateTimeOffset Since, long Held, long Documents, IReadOnlyList<string> Origins)
{
    /// <summary>The value for <c>If-Match</c> in a decision. It changes with each held deletion.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Revision { get; init; }
}

/// <param name="Action">One of <see cref="DeletionGuardActions"/>: the first applies the held deletions, and the second rejects them.</param>
/// <example>{ "action": "release" }</example>
public sealed record DeletionGuardRequest(string? Action);

public static class DeletionGuardActions
{
    /// <summary>The deletions are carried out.</summary>
    public const string Release = "release";

    /// <summary>The documents stay, and come back in the regions that deleted them.</summary>
    public const string Refuse = "refuse";

    public static readonly IReadOnlyList<string> All = [Release, Refuse];
}

/// <param name="Action">One of <see cref="DeletionGuardActions"/>.</param>
/// <param name="Affected">The number of deletions applied or rejected.</param>
public sealed record DeletionGuardResponse(string Region, string Collection, string Action, long Affected);

/// <summary>The fault injection state of a link, in both directions.</summary>
public sealed record LinkFault(string From, string To, bool Cut);
