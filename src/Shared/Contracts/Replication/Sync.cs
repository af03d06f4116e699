using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Sync = "/_api/cluster/sync";
    public const string SyncStatus = Sync + "/status";
    public const string SyncTrigger = Sync + "/trigger";
    public const string SyncRetention = Sync + "/retention";
    public const string SyncLog = Sync + "/log";
    public const string SyncSnapshot = Sync + "/snapshot";
    public const string Followers = Sync + "/followers";
    public const string Chunks = Sync + "/chunks";
    public const string HasChunks = Chunks + ":has";

    public static string Follower(string id) => $"{Followers}/{Segment(id)}";
}

/// <summary>The status of the change log and of each read replica.</summary>
/// <param name="Region">The region that the change log belongs to.</param>
/// <param name="LastSequence">The sequence number of the newest change; 0 if there has been none.</param>
/// <param name="FirstSequence">The sequence number of the oldest retained change; <paramref name="LastSequence"/> + 1 if none is retained.</param>
/// <param name="Entries">The number of retained changes.</param>
/// <param name="Bytes">The total size of the retained changes.</param>
public sealed record SyncStatus(
    DateTimeOffset At,
    string Region,
    long LastSequence,
    long FirstSequence,
    long Entries,
    long Bytes,
    SyncRetentionView Retention,
    IReadOnlyList<FollowerView> Followers)
{
    /// <summary>The value for <c>If-Match</c> in a change of the retention.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? RetentionRevision { get; init; }
}

/// <summary>How much of the change log is retained for lagging read replicas.</summary>
/// <param name="MaxEntries">The maximum number of retained changes: 1 to 10,000,000.</param>
/// <param name="MaxBytes">The maximum size of the retained changes in bytes: 1,024 to 4,294,967,296.</param>
/// <example>{ "maxEntries": 100000, "maxBytes": 67108864 }</example>
public sealed record SyncRetentionView(long MaxEntries, long MaxBytes);

/// <param name="State">One of <see cref="FollowerStates"/>.</param>
/// <param name="Sequence">The sequence number of the last change that is durable on the replica.</param>
/// <param name="LagOperations">The number of changes that the replica has not applied.</param>
/// <param name="LagSeconds">The age of the oldest unapplied change; 0 if there is none.</param>
/// <param name="ReportedAt">When the replica last reported its position.</param>
/// <param name="LastContact">The replica's last request to this gateway; null if there was none since the gateway started.</param>
/// <param name="Embedded">Whether the replica runs inside this gateway's process.</param>
/// <param name="Error">The error that is blocking an embedded replica, if any.</param>
/// <param name="MissingChunks">The number of blob chunks that the replica has yet to fetch, as last reported; null if never reported.</param>
public sealed record FollowerView(
    string Id,
    string State,
    long Sequence,
    long LagOperations,
    double LagSeconds,
    DateTimeOffset RegisteredAt,
    DateTimeOffset ReportedAt,
    DateTimeOffset? LastContact,
    bool Embedded,
    string? Error,
    long? MissingChunks = null)
{
    /// <summary>
    /// Whether <c>lagSeconds</c> is only a lower bound, because the oldest unapplied change is no longer retained.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAtLeast { get; init; }

    /// <summary>The value for <c>If-Match</c> in a removal. It changes when the replica makes progress.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Revision { get; init; }
}

/// <param name="Chunks">The SHA-256 of each chunk to check, as 64 hexadecimal digits. At most 1,000 chunks.</param>
/// <example>{ "chunks": ["e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"] }</example>
public sealed record HasChunksRequest(IReadOnlyList<string> Chunks);

/// <param name="Present">For each requested chunk, whether it is available in this cluster.</param>
public sealed record HasChunksResponse(IReadOnlyList<bool> Present);

public static class FollowerStates
{
    /// <summary>It has everything.</summary>
    public const string InSync = "in_sync";

    /// <summary>It is pulling what it lacks.</summary>
    public const string CatchingUp = "catching_up";

    /// <summary>The log does not reach back to it any more: it gets a snapshot.</summary>
    public const string NeedsSnapshot = "needs_snapshot";

    /// <summary>It has not asked for a while; what it lacks is kept for it.</summary>
    public const string Disconnected = "disconnected";
}

/// <param name="Follower">The id of the read replica to trigger. Null: all replicas.</param>
/// <param name="WaitMs">Milliseconds to wait for the replicas to catch up with the current changes: 0 (default) to 60,000.</param>
/// <example>{ "waitMs": 1000 }</example>
public sealed record TriggerSyncRequest(string? Follower = null, long? WaitMs = null) : IWaitingRequest;

/// <param name="LastSequence">The sequence number of the newest change at the time of the trigger.</param>
/// <param name="Followers">The number of replicas triggered.</param>
/// <param name="InSync">The number of triggered replicas that had reached <c>lastSequence</c> when the response was sent.</param>
public sealed record TriggerSyncResponse(long LastSequence, int Followers, int InSync);

/// <param name="Sequence">The sequence number of the last change that is durable on the replica; 0 if there is none.</param>
/// <example>{ "sequence": 0 }</example>
public sealed record ReportFollowerRequest(long? Sequence);

/// <param name="Sequence">The position that the replica reported.</param>
/// <param name="NeedsSnapshot">Whether the replica needs a snapshot because the change log no longer reaches back to its position.</param>
public sealed record FollowerStanding(string Id, long Sequence, long FirstSequence, long LastSequence, bool NeedsSnapshot);

/// <param name="Entries">Consecutive changes, without gaps.</param>
/// <param name="LastSequence">The sequence number of the newest change in the log.</param>
/// <param name="Cluster">
/// The source cluster's id; empty until it has one. A cluster restored from a backup has a new id and continues from the backup's sequence number.
/// </param>
public sealed record SyncBatch(IReadOnlyList<SyncEntryView> Entries, long LastSequence, string Cluster = "");

/// <summary>The first line of a snapshot; each further line is a <see cref="SyncEntryView"/>, and the last one again a header with <see cref="Complete"/>.</summary>
/// <param name="Sequence">The last change that the snapshot has in it.</param>
/// <param name="Complete">On the last line: how many entries there were. Null on the first.</param>
/// <param name="Cluster">As in <see cref="SyncBatch"/>.</param>
public sealed record SyncSnapshotHeader(long Sequence, long? Complete = null, string Cluster = "");

/// <summary>A committed change.</summary>
/// <param name="Sequence">The sequence number, starting at 1, without gaps.</param>
/// <param name="Hlc">The hybrid logical time, as <c>unixMilliseconds.counter</c>.</param>
/// <param name="Operation">One of <see cref="SyncOperations"/>.</param>
/// <param name="Key">The document's key; null for collection changes.</param>
/// <param name="Rev">The revision of the change; null for collection changes.</param>
/// <param name="Document">The document after an insert or update; null otherwise.</param>
/// <param name="ConflictStrategy">One of <see cref="ConflictStrategies"/>, for a newly created collection; null otherwise.</param>
/// <param name="Blob">The manifest of a written blob; null otherwise.</param>
public sealed record SyncEntryView(
    long Sequence,
    string Hlc,
    string Operation,
    string Collection,
    string? Key,
    string? Rev,
    DocumentView? Document,
    string? ConflictStrategy,
    BlobManifestView? Blob = null);

/// <summary>A blob's manifest: its metadata and chunk hashes.</summary>
/// <param name="Chunks">The concatenated 32-byte SHA-256 hashes of the chunks, in base64.</param>
/// <param name="Index">Log index of the commit.</param>
/// <param name="CreatedAt">The hybrid logical time of the blob's creation, as <c>unixMilliseconds.counter</c>.</param>
public sealed record BlobManifestView(long Size, string Sha256, string Chunks, string ContentType, long Index, string CreatedAt);

public static class SyncOperations
{
    public const string Insert = "Insert";
    public const string Update = "Update";
    public const string Delete = "Delete";
    public const string CreateCollection = "CreateCollection";
    public const string DropCollection = "DropCollection";
    public const string PutBlob = "PutBlob";
    public const string DeleteBlob = "DeleteBlob";
}

/// <summary>Where the log and its followers were at one moment.</summary>
public sealed record SyncSample(DateTimeOffset At, long LastSequence, IReadOnlyList<FollowerSample> Followers);

public sealed record FollowerSample(string Id, long Sequence, long LagOperations, double LagSeconds)
{
    /// <summary>
    /// Whether <c>lagSeconds</c> is only a lower bound, because the oldest unapplied change is no longer retained.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAtLeast { get; init; }
}
