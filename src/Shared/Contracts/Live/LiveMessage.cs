using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>One message of the live feed.</summary>
/// <param name="Topic">The topic as named in the subscription.</param>
/// <param name="Version">Position in the topic's history; pass the last one seen to resume. For <c>locks</c> and <c>kv</c> it is a log index.</param>
/// <param name="Kind">One of <see cref="LiveKinds"/>.</param>
/// <param name="Payload">The content. Its type depends on the topic, except in <c>missed</c> messages.</param>
public sealed record LiveMessage(string Topic, long Version, string Kind, DateTimeOffset At, JsonElement Payload)
{
    /// <summary>
    /// Identifies the cluster that the version belongs to. Send it with the version to resume. Omitted for topics whose versions belong to
    /// the gateway.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Cluster { get; init; }

    /// <summary>Stores this message's position in the map with which a subscription resumes.</summary>
    public void RecordIn(IDictionary<string, long> resumeFrom)
    {
        // Only the snapshot that follows a "missed" message reaches its version.
        if (Kind == LiveKinds.Missed)
        {
            return;
        }

        resumeFrom[Topic] = Version;
        if (Cluster is { } cluster)
        {
            resumeFrom[Topics.ClusterOf(Topic)] = cluster;
        }
        else
        {
            resumeFrom.Remove(Topics.ClusterOf(Topic));
        }
    }
}

public static class LiveKinds
{
    /// <summary>The whole state of the topic; replaces what the subscriber had.</summary>
    public const string Snapshot = "snapshot";

    /// <summary>What changed since the previous message of the topic.</summary>
    public const string Delta = "delta";

    /// <summary>
    /// The subscriber was too slow or away too long, or the cluster was replaced; see <see cref="Missed"/>. A snapshot
    /// follows.
    /// </summary>
    public const string Missed = "missed";
}

/// <summary>Names of the live topics, each with the payload it carries.</summary>
public static class Topics
{
    /// <summary><see cref="Contracts.Topology"/>, whole in snapshot and delta.</summary>
    public const string Topology = "topology";

    /// <summary><see cref="LeadersPayload"/>: the newest 100 terms, newest first; a delta carries the terms that began or ended.</summary>
    public const string Leaders = "leaders";

    /// <summary><see cref="LocksPayload"/>.</summary>
    public const string Locks = "locks";

    /// <summary><see cref="KvPayload"/>.</summary>
    public const string Kv = "kv";

    /// <summary><see cref="CachePayload"/>: the last five minutes, then one sample a second.</summary>
    public const string Cache = "cache";

    /// <summary><see cref="MetricsPayload"/>: the last hour, then one sample a second.</summary>
    public const string Metrics = "metrics";

    /// <summary><see cref="EventsPayload"/>: the newest 200 events, newest first.</summary>
    public const string Events = "events";

    /// <summary><see cref="ElectionsPayload"/>.</summary>
    public const string Elections = "elections";

    /// <summary><see cref="WorkflowsPayload"/>: definitions and runs.</summary>
    public const string Workflows = "workflows";

    /// <summary><see cref="ProposalsPayload"/>: change proposals, and requests that require approval.</summary>
    public const string Proposals = "proposals";

    /// <summary><see cref="LagPayload"/>: how far followers are, the last five minutes, then one sample a second.</summary>
    public const string Lag = "lag";

    /// <summary><see cref="BlobStatus"/>, whole in snapshot and delta.</summary>
    public const string Blobs = "blobs";

    /// <summary><see cref="ProblemsView"/>, whole in snapshot and delta.</summary>
    public const string Problems = "problems";

    /// <summary>A page of <see cref="IncidentView"/>, whole in snapshot and delta: the open and recently resolved incidents of the gateway's regions.</summary>
    public const string Incidents = "incidents";

    /// <summary>
    /// <see cref="OpenIncidentsView"/>, whole in snapshot and delta. It takes the filters of <see cref="Overview"/>.
    /// </summary>
    public const string OpenIncidents = "open-incidents";

    /// <summary>A page of <see cref="SystemView"/>, whole in snapshot and delta.</summary>
    public const string Systems = "systems";

    /// <summary>
    /// <c>systems:</c>, one of <see cref="SystemFacets"/> and optionally the query of its REST route, such as
    /// <c>systems:queues?system=cache</c>. The payload is <see cref="RowsPayload{TRow}"/>.
    /// </summary>
    public const string SystemRows = "systems:";

    /// <summary>
    /// <see cref="OverviewView"/>, whole in snapshot and delta, 1 to 4 times per second. <c>overview:REGION/SYSTEM</c> filters it; either part can be
    /// <c>all</c>. <c>overview:REGION/SYSTEM/VIEW</c> also applies a saved view.
    /// </summary>
    public const string Overview = "overview";

    /// <summary>
    /// <c>kv:</c> and a prefix, <see cref="KvWatchPayload"/>: every single change of the keys with that prefix, in order, by revision.
    /// </summary>
    public const string KvWatch = "kv:";

    /// <summary>
    /// <c>events:</c> and a pattern of topics, <see cref="BusPayload"/>: events that are published, one by one and in order, by id.
    /// Version 0 is before the first event.
    /// </summary>
    public const string Bus = "events:";

    public static readonly IReadOnlyList<string> All =
        [Topology, Leaders, Locks, Kv, Cache, Elections, Workflows, Proposals, Lag, Blobs, Problems, Systems, Metrics, Events];

    /// <summary>The key of <c>resumeFrom</c> that holds the <see cref="LiveMessage.Cluster"/> of a topic's version.</summary>
    public static string ClusterOf(string topic) => "cluster:" + topic;
}

public sealed record LeadersPayload(IReadOnlyList<LeaderTerm> Items);

/// <param name="Items">Locks that changed (delta) or all, at most 1000 (snapshot).</param>
/// <param name="Removed">The names of locks that no longer have holders or waiters.</param>
/// <param name="Total">Number of locks in the cluster.</param>
public sealed record LocksPayload(IReadOnlyList<LockView> Items, IReadOnlyList<string> Removed, long Total);

/// <param name="Items">Keys that changed (delta) or the first 1000 in key order (snapshot).</param>
/// <param name="Removed">Keys that were deleted or expired.</param>
/// <param name="Total">Number of keys in the cluster.</param>
public sealed record KvPayload(IReadOnlyList<KeyView> Items, IReadOnlyList<string> Removed, long Total);

/// <param name="Items">
/// The existing keys (snapshot only). The gateway sends the first 1,000, and the client libraries add the others.
/// </param>
/// <param name="Total">
/// The number of keys with the prefix (snapshot only). If it exceeds the length of <paramref name="Items"/>, list the remaining keys separately.
/// </param>
/// <param name="Changes">All changes since the previous message, in order (delta only). Empty if only the version advanced.</param>
public sealed record KvWatchPayload(IReadOnlyList<KeyView> Items, long Total, IReadOnlyList<KvWatchChange> Changes);

/// <summary>One change of one key.</summary>
/// <param name="Change">One of <see cref="KeyChangeKinds"/>.</param>
/// <param name="Item">The key after the change; null if it was deleted or expired. Values larger than 64 KiB are omitted.</param>
/// <param name="Reason">The reason that the writer gave.</param>
public sealed record KvWatchChange(string Key, long Revision, string Change, KeyView? Item, string? Reason);

/// <param name="Events">
/// The newest 100 events (snapshot) or all events since the previous message (delta), oldest first. Empty if only the version advanced.
/// </param>
public sealed record BusPayload(IReadOnlyList<BusEventView> Events);

/// <param name="Items">Elections that changed (delta) or all, at most 1000 (snapshot).</param>
/// <param name="Removed">Names of elections that are forgotten.</param>
/// <param name="Total">The number of elections that the caller may read.</param>
public sealed record ElectionsPayload(IReadOnlyList<ElectionView> Items, IReadOnlyList<string> Removed, long Total)
{
    /// <summary>The gateway's own elections. They are subtracted from the total of a caller who may not read them.</summary>
    internal IReadOnlyList<string> SystemNames { get; init; } = [];
}

/// <param name="Stats">As they are now.</param>
/// <param name="Samples">The last hour (snapshot) or what came since the message before (delta), oldest first.</param>
public sealed record CachePayload(CacheStats Stats, IReadOnlyList<CacheSample> Samples);

public sealed record MetricsPayload(IReadOnlyList<MetricsSample> Samples);

/// <param name="Status">The newest state of the log and its followers.</param>
/// <param name="Samples">Oldest first.</param>
/// <param name="Regions">The regions and the links between them as they are now; null when there is only one.</param>
public sealed record LagPayload(SyncStatus Status, IReadOnlyList<SyncSample> Samples, RegionsView? Regions = null);

public sealed record EventsPayload(IReadOnlyList<EventView> Items);

/// <summary>The payload of <see cref="LiveKinds.Missed"/>, whatever the topic.</summary>
/// <param name="Count">The number of changes that were not delivered individually; 0 if unknown.</param>
public sealed record Missed(long Count, string Reason);
